package sampo.cli.admin;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import sampo.cli.connect.ClientOptions;
import sampo.cli.output.Answer;
import sampo.cli.output.OutputFormat;
import sampo.cli.process.CommandFailed;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.etcd.etcdserverpb.MemberRemoveRequest;
import sampo.etcd.etcdserverpb.MemberRemoveResponse;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.etcd.etcdserverpb.StatusResponse;
import sampo.net.GrpcErrors;
import sampo.net.RetryPolicy;
import sampo.tools.client.Connection;
import sampo.tools.client.Reasons;

/// A command that changes the membership or the leader.
///
/// Its result is printed as etcdctl prints it. Lines about the quorum and the progress come before
/// it in the format `simple`; in other formats they go to standard error, so that programs can
/// parse the output.
@Command(exitCodeOnInvalidInput = 128, mixinStandardHelpOptions = true)
abstract class MemberChange implements Callable<Integer> {

  /// The exit code for a member that does not exist, which released versions have too.
  static final int NOT_FOUND = 2;

  /// The time for which a change is retried while the cluster has no leader or is unhealthy.
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);

  @Mixin ClientOptions options = new ClientOptions();
  @Spec CommandSpec spec = CommandSpec.create();

  abstract int run(Connection cluster) throws InterruptedException;

  @Override
  public final Integer call() throws InterruptedException {
    try (Connection cluster = options.connect()) {
      return run(cluster);
    }
  }

  final void say(String line) {
    if (options.format() == OutputFormat.simple) {
      options.print(Answer.ofText(line));
    } else {
      spec.commandLine().getErr().println(line);
    }
  }

  /// Prints a response, in the format `simple` as `Member ID removed from cluster ID`.
  final void print(Message response, long member, String change, ResponseHeader header) {
    options.print(answer(response, member, change, header));
  }

  final Answer answer(Message response, long member, String change, ResponseHeader header) {
    return Members.answer(response, Members.isHex(spec))
        .line("Member %16x %s cluster %16x".formatted(member, change, header.getClusterId()));
  }

  /// The peer URLs of a command line, which has them either as an argument or in `--peer-urls`.
  final List<String> peerUrls(@Nullable String argument, @Nullable String flag) {
    if (argument != null && flag != null) {
      throw options.misuse("too many arguments: give either a URL or --peer-urls");
    }
    var text = argument == null ? flag : argument;
    if (text == null || text.isEmpty()) {
      throw options.misuse("member peer urls not provided: add --peer-urls=URL");
    }
    return List.of(text.split(",", -1));
  }

  static List<Member> members(Connection cluster) {
    return list(cluster).getMembersList();
  }

  private static MemberListResponse list(Connection cluster) {
    var request = MemberListRequest.newBuilder().setLinearizable(true).build();
    return cluster.read(ClusterGrpc.getMemberListMethod(), request);
  }

  final Member find(List<Member> members, String nameOrId) {
    return find(members, nameOrId, NOT_FOUND);
  }

  /// The only member with a hexadecimal ID or, if there is none, with a name.
  ///
  /// @param notFound the exit code if there is no such member
  final Member find(List<Member> members, String nameOrId, int notFound) {
    if (nameOrId.isEmpty()) {
      // A member that has not started has no name, and must not match an unset variable.
      throw options.misuse("member ID is not provided");
    }
    var id = nameOrId.replaceFirst("^0+", "");
    var found = members.stream().filter(one -> id.equalsIgnoreCase(id(one))).toList();
    if (found.isEmpty()) {
      found = members.stream().filter(one -> one.getName().equals(nameOrId)).toList();
    }
    if (found.isEmpty()) {
      throw new CommandFailed(
          notFound,
          "%s: no member has the name or id \"%s\"; there are %s"
              .formatted(
                  EtcdError.MEMBER_NOT_FOUND.text(),
                  nameOrId,
                  joined(members, MemberChange::name)));
    }
    if (found.size() > 1) {
      throw options.misuse(
          "several members are named \"%s\": use one of the IDs %s"
              .formatted(nameOrId, joined(found, MemberChange::id)));
    }
    return found.getFirst();
  }

  private static String joined(List<Member> members, Function<Member, String> text) {
    return members.stream().map(text).collect(Collectors.joining(", "));
  }

  private static String id(Member member) {
    return Long.toHexString(member.getID());
  }

  static String name(Member member) {
    return member.getName().isEmpty() ? id(member) : member.getName();
  }

  static int voters(List<Member> members) {
    return (int) members.stream().filter(member -> !member.getIsLearner()).count();
  }

  static List<Member> without(List<Member> members, Member gone) {
    return members.stream().filter(member -> !member.equals(gone)).toList();
  }

  static List<String> endpoints(Member member) {
    return member.getClientURLsList().stream()
        .map(url -> url.replaceFirst("^http://", ""))
        .toList();
  }

  /// The voters that respond and have a leader.
  static List<Member> runningVoters(Connection cluster, List<Member> members) {
    return members.stream()
        .filter(member -> !member.getIsLearner() && runs(cluster, member, false))
        .toList();
  }

  /// Whether a member responds, has a leader, and regards itself as a learner or as a voter.
  static boolean runs(Connection cluster, Member member, boolean asLearner) {
    var status = status(cluster, endpoints(member));
    return status != null && status.getLeader() != 0 && status.getIsLearner() == asLearner;
  }

  /// The status of the first endpoint that responds; null if none does.
  static @Nullable StatusResponse status(Connection cluster, List<String> endpoints) {
    for (String endpoint : endpoints) {
      try {
        return cluster.at(
            endpoint, MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
      } catch (StatusRuntimeException silent) {
        // The next one may respond.
      }
    }
    return null;
  }

  /// Prints the quorum after a step.
  ///
  /// @return whether the cluster keeps it
  final boolean announce(String step, int voters, int running) {
    int quorum = voters / 2 + 1;
    boolean holds = running >= quorum;
    say(
        "%s: %d voters, %d of them run, %d are needed%s"
            .formatted(
                step,
                voters,
                running,
                quorum,
                holds
                    ? "; %d more may fail".formatted(running - quorum)
                    : ": the cluster would stop"));
    return holds;
  }

  /// Sends an idempotent change, and retries it while the cluster is unavailable.
  final <Q, A> A change(Connection cluster, MethodDescriptor<Q, A> method, Q request)
      throws InterruptedException {
    return change(cluster, method, request, null, null);
  }

  /// Sends a change, and retries it while the cluster is unavailable.
  ///
  /// @param applied the error of a retry if an earlier attempt was applied
  /// @param lostResponse creates the response of that attempt from the list of members
  final <Q, A> A change(
      Connection cluster,
      MethodDescriptor<Q, A> method,
      Q request,
      @Nullable EtcdError applied,
      @Nullable Function<MemberListResponse, A> lostResponse)
      throws InterruptedException {
    long deadline = System.nanoTime() + RETRY_TIMEOUT.toNanos();
    for (boolean isRetry = false; ; isRetry = true) {
      try {
        return cluster.write(method, request);
      } catch (StatusRuntimeException e) {
        boolean isApplied = isRetry && applied != null && GrpcErrors.is(applied, e.getStatus());
        if (isApplied && lostResponse != null) {
          return lostResponse.apply(list(cluster));
        }
        if (!RetryPolicy.FAILOVER.isRetryable(e.getStatus()) || System.nanoTime() - deadline > 0) {
          throw e;
        }
        say("not yet: " + Reasons.of(e.getStatus()));
        Connection.pause();
      }
    }
  }

  final void remove(Connection cluster, Member member) throws InterruptedException {
    var response =
        change(
            cluster,
            ClusterGrpc.getMemberRemoveMethod(),
            MemberRemoveRequest.newBuilder().setID(member.getID()).build(),
            EtcdError.MEMBER_NOT_FOUND,
            list ->
                MemberRemoveResponse.newBuilder()
                    .setHeader(list.getHeader())
                    .addAllMembers(list.getMembersList())
                    .build());
    // An empty member with the state auto would add itself again.
    say(
        "removed %s, which stops; its data folder may be deleted once its service is disabled"
            .formatted(name(member)));
    print(response, member.getID(), "removed from", response.getHeader());
  }
}
