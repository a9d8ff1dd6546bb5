package sampo.cli.transfer;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import sampo.autobackup.MemberBackups;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.ExitCodes;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.history.wire.HistoryGrpc;
import sampo.history.wire.SaveBackupRequest;
import sampo.history.wire.SaveBackupResponse;
import sampo.monitoring.insight.BackupState;
import sampo.tools.client.Connection;
import sampo.util.text.Characters;

/// `sampo snapshot now`. It asks one member after the other, those of `--endpoints` first, until
/// one has saved a backup, or all have been asked.
@Command(
    name = "now",
    description = {
      "Makes the cluster save a backup in its --backup-dir, and waits for it.",
      "The backup has all writes from before the command. If the member has no --backup-dir, or"
          + " fails, the other members are asked. With authentication, the user must have the role"
          + " root."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
final class SnapshotNow implements Callable<Integer> {

  private static final String NO_LOCATION =
      "no member has a --backup-dir: set it, or use \"sampo snapshot save FILE\"";

  @Mixin private ClientOptions options = new ClientOptions();

  @Option(names = "--cluster", description = "Make every member save one.")
  private boolean everywhere;

  @Option(
      names = "--make-current",
      description =
          "As --cluster, and give up all other timelines in the members' locations, as after a"
              + " trial, a rehearsal or a rollback. A restore then takes this cluster's. No backup"
              + " is deleted.")
  private boolean makesCurrent;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException, InterruptedException {
    var failures = new ArrayList<String>();
    try (Connection cluster = options.connect()) {
      if (everywhere || makesCurrent) {
        saveAtAll(cluster);
        return 0;
      }
      for (String endpoint : endpoints(cluster)) {
        SaveBackupResponse result = save(cluster, endpoint);
        if (result.hasFile()) {
          failures.forEach(each -> spec.commandLine().getErr().println("warning: " + each));
          spec.commandLine()
              .getOut()
              .printf("Saved revision %d as %s%n", result.getRevision(), result.getFile());
          return 0;
        }
        if (result.hasFailure()) {
          failures.add(endpoint + " has saved no backup: " + result.getFailure());
        }
      }
    }
    throw new IOException(
        failures.isEmpty()
            ? NO_LOCATION
            : String.join("; ", failures)
                + ". For the state of all locations, run: "
                + BackupState.SHOW);
  }

  /// The endpoints come first, because the URL of a member may be unreachable from here.
  private void saveAtAll(Connection cluster) throws IOException, InterruptedException {
    var list = members(cluster);
    Predicate<String> isForeign = endpoint -> makesCurrent && isForeign(cluster, endpoint, list);
    if (cluster.endpoints().stream().anyMatch(isForeign)) {
      throw new IOException(
          "the endpoints belong to different clusters: give only those of the one that has the"
              + " right data");
    }
    var responses = new LinkedHashMap<String, SaveBackupResponse>();
    for (String endpoint : new LinkedHashSet<>(cluster.endpoints())) {
      responses.put(endpoint, save(cluster, endpoint));
    }
    var remaining = new ArrayList<String>();
    for (Member member : list.getMembersList()) {
      String name =
          member.getName().isEmpty() ? Long.toHexString(member.getID()) : member.getName();
      SaveBackupResponse result = responseOf(member, cluster, responses, isForeign);
      if (result.hasFailure()) {
        remaining.add(name);
      }
      print(name, result);
    }
    if (!remaining.isEmpty()) {
      throw new IOException(advice(remaining));
    }
    if (responses.values().stream().noneMatch(SaveBackupResponse::hasFile)) {
      throw new IOException(NO_LOCATION);
    }
  }

  private void print(String name, SaveBackupResponse result) {
    if (result.hasFailure()) {
      spec.commandLine()
          .getErr()
          .println(Characters.visible(name + " has failed: " + result.getFailure()));
    } else if (result.hasFile()) {
      spec.commandLine()
          .getOut()
          .printf(
              "%s has saved revision %d as %s%s%n",
              Characters.visible(name),
              result.getRevision(),
              result.getFile(),
              makesCurrent ? ", and its timeline is the current one there" : "");
    }
  }

  /// Whether another cluster responds at an endpoint. It would give this one's timeline up.
  private static boolean isForeign(Connection cluster, String endpoint, MemberListResponse own) {
    try {
      var request = MemberListRequest.getDefaultInstance();
      var found = cluster.at(endpoint, ClusterGrpc.getMemberListMethod(), request);
      return found.getHeader().getClusterId() != own.getHeader().getClusterId();
    } catch (StatusRuntimeException _) {
      // The request for the backup reports the failure.
      return false;
    }
  }

  private String advice(List<String> remaining) {
    return "%s remain%s. %sWhen that is mended, run: %s"
        .formatted(
            String.join(" and ", remaining),
            remaining.size() == 1 ? "s" : "",
            makesCurrent
                ? "A location that another member has written above is done. In any other one, a"
                    + " restore may still wait, or take another timeline. "
                : "",
            makesCurrent ? BackupState.MAKE_CURRENT : "sampo snapshot now --cluster");
  }

  /// @param responses those so far, by their endpoints; this method adds to them
  private SaveBackupResponse responseOf(
      Member member,
      Connection cluster,
      Map<String, SaveBackupResponse> responses,
      Predicate<String> isForeign)
      throws InterruptedException {
    Predicate<SaveBackupResponse> isOwn = each -> each.getHeader().getMemberId() == member.getID();
    var known = responses.values().stream().filter(isOwn).findFirst();
    if (known.isPresent()) {
      return known.get();
    }
    if (member.getClientURLsCount() == 0) {
      return failure("it has not started yet");
    }
    String endpoint = options.endpoint(member.getClientURLs(0));
    if (!responses.containsKey(endpoint) && isForeign.test(endpoint)) {
      return failure(
          "its client URL leads to another cluster, so add its address to the endpoints");
    }
    SaveBackupResponse found =
        responses.containsKey(endpoint) ? responses.get(endpoint) : save(cluster, endpoint);
    responses.put(endpoint, found);
    return isOwn.test(found) || !found.hasHeader()
        ? found
        : failure("its client URL leads to another member, so add its address to the endpoints");
  }

  private static SaveBackupResponse failure(String reason) {
    return SaveBackupResponse.newBuilder().setFailure(reason).build();
  }

  private static MemberListResponse members(Connection cluster) {
    return cluster.read(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
  }

  private List<String> endpoints(Connection cluster) {
    var list = members(cluster);
    var endpoints = new LinkedHashSet<>(cluster.endpoints());
    // The only member is where the user has found it, which may be the address of a tunnel.
    list.getMembersList().stream()
        .filter(_ -> list.getMembersCount() > 1)
        .flatMap(member -> member.getClientURLsList().stream().limit(1))
        .forEach(url -> endpoints.add(options.endpoint(url)));
    return List.copyOf(endpoints);
  }

  /// @return a response without a state if the member has no `--backup-dir`
  private SaveBackupResponse save(Connection cluster, String endpoint) throws InterruptedException {
    var request =
        SaveBackupRequest.newBuilder().setTicket(makesCurrent ? MemberBackups.MAKE_CURRENT : 0);
    try (var progress = new Progress(spec.commandLine().getErr())) {
      while (true) {
        var response = cluster.at(endpoint, HistoryGrpc.getSaveBackupMethod(), request.build());
        if (response.getTicket() == MemberBackups.MAKE_CURRENT) {
          return response.toBuilder().setFailure("its release cannot do that: upgrade it").build();
        }
        if (!response.hasProgress()) {
          return response;
        }
        request.setTicket(response.getTicket());
        progress.show("saving", response.getProgress());
        Connection.pause();
      }
    } catch (StatusRuntimeException failed) {
      Status.Code code = failed.getStatus().getCode();
      if (code == Status.Code.PERMISSION_DENIED) {
        throw failed;
      }
      String reason =
          code == Status.Code.UNIMPLEMENTED
              ? "its release cannot save one on request"
              : ExitCodes.reason(failed);
      return failure(reason);
    }
  }
}
