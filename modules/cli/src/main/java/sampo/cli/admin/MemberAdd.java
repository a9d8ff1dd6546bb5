package sampo.cli.admin;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import sampo.cli.process.CommandFailed;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberAddRequest;
import sampo.etcd.etcdserverpb.MemberAddResponse;
import sampo.tools.client.Connection;

/// `sampo member add`. With `--peer-urls` it is etcdctl's command: one request, because the script
/// that runs it starts the member afterwards. With the URL as an argument it guides a person.
@Command(
    name = "add",
    description = {
      "Adds a member, and prints the ETCD_ variables that it needs at startup.",
      "With URL instead of --peer-urls, also shows the quorum and the command that starts the"
          + " member, and waits until it has joined. A new member does not vote until it has caught"
          + " up, so the cluster stays available if it never starts."
    })
final class MemberAdd extends MemberChange {

  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(3);

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the new member.")
  private String name = "";

  @Parameters(index = "1", arity = "0..1", paramLabel = "URL", description = "Its peer URL.")
  private @Nullable String url;

  @Option(names = "--peer-urls", paramLabel = "URL", description = "Its peer URL; do not wait.")
  private @Nullable String peerUrls;

  @Option(names = "--learner", description = "Add it as a learner, which does not vote.")
  private boolean asLearner;

  @Option(names = "--no-wait", description = "With URL: do not wait for the member.")
  private boolean noWait;

  @Option(names = "--dry-run", description = "Only show the quorum before and after.")
  private boolean dryRun;

  @Override
  int run(Connection cluster) throws InterruptedException {
    var request =
        MemberAddRequest.newBuilder()
            .addAllPeerURLs(peerUrls(url, peerUrls))
            .setIsLearner(asLearner)
            .build();
    if (url == null && !dryRun) {
      print(new NewMember(name, request, cluster.write(ClusterGrpc.getMemberAddMethod(), request)));
      return 0;
    }
    var before = members(cluster);
    int running = runningVoters(cluster, before).size();
    boolean holds = announce("now", voters(before), running);
    if (!asLearner) {
      announce("once " + name + " votes", voters(before) + 1, running + 1);
    }
    if (!holds || dryRun) {
      return holds ? 0 : 1;
    }
    var added = new NewMember(name, request, add(this, cluster, request));
    print(added);
    if (!noWait) {
      awaitStart(this, cluster, added);
    }
    return 0;
  }

  private void print(NewMember added) {
    var response = added.response();
    var change = response.getMember().getIsLearner() ? "added as learner to" : "added to";
    var answer = answer(response, response.getMember().getID(), change, response.getHeader());
    answer.line("");
    added.variables().forEach(answer::line);
    options.print(answer);
  }

  private static MemberAddResponse add(
      MemberChange command, Connection cluster, MemberAddRequest request)
      throws InterruptedException {
    return command.change(
        cluster,
        ClusterGrpc.getMemberAddMethod(),
        request,
        EtcdError.PEER_URL_EXISTS,
        list -> {
          var response =
              MemberAddResponse.newBuilder()
                  .setHeader(list.getHeader())
                  .addAllMembers(list.getMembersList());
          list.getMembersList().stream()
              .filter(member -> member.getPeerURLsList().contains(request.getPeerURLs(0)))
              .forEach(response::setMember);
          return response.build();
        });
  }

  /// Prints the command that starts a new member, and waits until it has joined.
  private static void awaitStart(MemberChange command, Connection cluster, NewMember added)
      throws InterruptedException {
    command.say(
        "added. Start it with its client URL and the TLS flags of the others:%n%n%s%n"
            .formatted(added.command()));
    command.say("waiting until it has joined; this command may be stopped");
    long id = added.response().getMember().getID();
    boolean asLearner = added.request().getIsLearner();
    var before = status(cluster, cluster.endpoints());
    long addedAt = before == null ? 0 : before.getRaftAppliedIndex();
    long progressDue = System.nanoTime();
    while (true) {
      var members = members(cluster);
      var member = command.find(members, Long.toHexString(id), CommandFailed.FAILED);
      if (runs(cluster, member, asLearner) && hasApplied(cluster, member, addedAt)) {
        command.say(added.name() + (asLearner ? " has the log, and is a learner" : " votes"));
        return;
      }
      if (System.nanoTime() - progressDue >= 0) {
        sayProgress(command, members, id);
        progressDue = System.nanoTime() + PROGRESS_INTERVAL.toNanos();
      }
      Connection.pause();
    }
  }

  /// Whether a member has applied the log up to an index. A learner responds long before, while it
  /// fetches the store.
  private static boolean hasApplied(Connection cluster, Member member, long index) {
    var status = status(cluster, endpoints(member));
    return status != null && status.getRaftAppliedIndex() >= index;
  }

  private static void sayProgress(MemberChange command, List<Member> members, long id)
      throws InterruptedException {
    var names = new HashMap<String, String>();
    members.forEach(member -> names.put(Long.toHexString(member.getID()), name(member)));
    String line =
        TransferProgress.of(
            command.options, Long.toHexString(id), sender -> names.getOrDefault(sender, sender));
    if (line != null) {
      command.say(line);
    }
  }

  /// `sampo member replace MEMBER URL`.
  @Command(
      name = "replace",
      description = "Adds a new member, waits until it votes, and removes an old one.")
  static final class Replace extends MemberChange {
    @Parameters(
        index = "0",
        paramLabel = "MEMBER",
        description = "Name or hexadecimal ID of the old member.")
    private String nameOrId = "";

    @Parameters(index = "1", paramLabel = "URL", description = "Peer URL of the new member.")
    private String url = "";

    @Option(names = "--name", description = "Name of the new member (default: the old name).")
    private @Nullable String name;

    @Option(names = "--dry-run", description = "Only show the quorum after each step.")
    private boolean dryRun;

    @Override
    int run(Connection cluster) throws InterruptedException {
      var request = MemberAddRequest.newBuilder().addPeerURLs(url).build();
      var before = members(cluster);
      var old = find(before, nameOrId);
      var running = runningVoters(cluster, before);
      boolean holds = announce("now", voters(before), running.size());
      announce("once the new one votes", voters(before) + 1, running.size() + 1);
      announce(
          "without " + name(old),
          voters(without(before, old)) + 1,
          without(running, old).size() + 1);
      if (!holds || dryRun) {
        return holds ? 0 : 1;
      }
      var response = add(this, cluster, request);
      awaitStart(this, cluster, new NewMember(name == null ? name(old) : name, request, response));
      remove(cluster, old);
      return 0;
    }
  }
}
