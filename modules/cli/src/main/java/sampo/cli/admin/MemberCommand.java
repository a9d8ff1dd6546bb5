package sampo.cli.admin;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import sampo.cli.output.Answer;
import sampo.cli.process.CommandFailed;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.MemberPromoteRequest;
import sampo.etcd.etcdserverpb.MemberPromoteResponse;
import sampo.etcd.etcdserverpb.MemberUpdateRequest;
import sampo.etcd.etcdserverpb.MoveLeaderRequest;
import sampo.etcd.etcdserverpb.StatusRequest;
import sampo.tools.client.Connection;

/// `sampo member`: lists and changes the members of a running cluster.
@Command(
    name = "member",
    description = "Lists, adds, replaces and removes members.",
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      Members.ListAll.class,
      MemberAdd.class,
      MemberCommand.Remove.class,
      MemberAdd.Replace.class,
      MemberCommand.Promote.class,
      MemberCommand.Update.class
    })
public final class MemberCommand {

  private MemberCommand() {}

  /// `sampo member remove MEMBER`.
  @Command(
      name = "remove",
      description = {
        "Removes a member, unless the cluster would lose its quorum.",
        "A leader transfers leadership first."
      })
  static final class Remove extends MemberChange {
    @Parameters(paramLabel = "MEMBER", description = "Name or hexadecimal ID of the member.")
    private String nameOrId = "";

    @Option(names = "--dry-run", description = "Only show the quorum before and after.")
    private boolean dryRun;

    @Override
    int run(Connection cluster) throws InterruptedException {
      var before = members(cluster);
      var member = find(before, nameOrId);
      var running = runningVoters(cluster, before);
      var rest = without(before, member);
      boolean seesQuorum = announce("now", voters(before), running.size());
      if (!announce("without " + name(member), voters(rest), without(running, member).size())) {
        if (seesQuorum) {
          throw new CommandFailed(
              CommandFailed.FAILED,
              EtcdError.MEMBER_NOT_ENOUGH_STARTED.text() + ": start or add other members first");
        }
        // The list was linearizable, so a quorum runs, for example behind a tunnel.
        say("a quorum runs, but its client URLs are not reachable from here: the leader decides");
      }
      if (!dryRun) {
        remove(cluster, member);
      }
      return 0;
    }
  }

  /// `sampo member promote MEMBER`.
  @Command(name = "promote", description = "Promotes a learner to a voting member.")
  static final class Promote extends MemberChange {
    @Parameters(paramLabel = "MEMBER", description = "Name or hexadecimal ID of the learner.")
    private String nameOrId = "";

    @Override
    int run(Connection cluster) throws InterruptedException {
      var member = find(members(cluster), nameOrId);
      var request = MemberPromoteRequest.newBuilder().setID(member.getID()).build();
      var response =
          change(
              cluster,
              ClusterGrpc.getMemberPromoteMethod(),
              request,
              EtcdError.MEMBER_NOT_LEARNER,
              list ->
                  MemberPromoteResponse.newBuilder()
                      .setHeader(list.getHeader())
                      .addAllMembers(list.getMembersList())
                      .build());
      say(name(member) + " votes");
      print(response, member.getID(), "promoted in", response.getHeader());
      return 0;
    }
  }

  /// `sampo member update MEMBER --peer-urls=URL`.
  @Command(
      name = "update",
      description = {"Changes the peer URL of a member.", "Restart the member at that URL then."})
  static final class Update extends MemberChange {
    @Parameters(index = "0", paramLabel = "MEMBER", description = "Name or hexadecimal ID.")
    private String nameOrId = "";

    @Parameters(
        index = "1",
        arity = "0..1",
        paramLabel = "URL",
        description = "The same as --peer-urls.")
    private @Nullable String url;

    @Option(names = "--peer-urls", paramLabel = "URL", description = "The new peer URL.")
    private @Nullable String peerUrls;

    @Override
    int run(Connection cluster) throws InterruptedException {
      List<String> urls = peerUrls(url, peerUrls);
      var member = find(members(cluster), nameOrId, url == null ? CommandFailed.FAILED : NOT_FOUND);
      var request =
          MemberUpdateRequest.newBuilder().setID(member.getID()).addAllPeerURLs(urls).build();
      var response = change(cluster, ClusterGrpc.getMemberUpdateMethod(), request);
      if (url != null) {
        say("the others now expect " + name(member) + " at " + url);
      }
      print(response, member.getID(), "updated in", response.getHeader());
      return 0;
    }
  }

  /// `sampo move-leader MEMBER`.
  @Command(name = "move-leader", description = "Transfers leadership to another voting member.")
  public static final class MoveLeader extends MemberChange {
    private static final int WRONG_ARGUMENTS = 128;

    @Parameters(paramLabel = "MEMBER", description = "Name or hexadecimal ID of the new leader.")
    private String nameOrId = "";

    @Override
    int run(Connection cluster) {
      var members = members(cluster);
      var next = find(members, nameOrId, WRONG_ARGUMENTS);
      long leader =
          cluster
              .read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
              .getLeader();
      // The given endpoints come first: the leader's own URLs may be unreachable from here.
      var endpoints = new ArrayList<>(cluster.endpoints());
      members.stream()
          .filter(member -> member.getID() == leader)
          .forEach(member -> endpoints.addAll(endpoints(member)));
      var request = MoveLeaderRequest.newBuilder().setTargetID(next.getID()).build();
      var response =
          cluster.at(
              leaderAmong(cluster, endpoints), MaintenanceGrpc.getMoveLeaderMethod(), request);
      say(name(next) + " leads");
      options.print(
          Answer.of(response)
              .line("Leadership transferred from %x to %x".formatted(leader, next.getID())));
      return 0;
    }

    private static String leaderAmong(Connection cluster, List<String> endpoints) {
      for (var endpoint : endpoints) {
        var status = status(cluster, List.of(endpoint));
        if (status != null && status.getLeader() == status.getHeader().getMemberId()) {
          return endpoint;
        }
      }
      throw new CommandFailed(
          CommandFailed.FAILED,
          "no leader endpoint given at %s: add the leader to --endpoints".formatted(endpoints));
    }
  }
}
