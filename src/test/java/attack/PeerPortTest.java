package attack;

import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft;
import actors.peers.PeerMessage;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.Deploy;
import org.apache.pekko.actor.Kill;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.remote.RemoteScope;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Processes;
import process.fixture.Program;
import process.fixture.Scrape;
import sampo.api.ask.AskProtocol;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.raft.EntryId;
import sampo.raft.MemberId;

/// Attacks of a process that is no member on the peer port of members without TLS or a secret. It
/// may be a Pekko application, a member of another cluster, or any program. This class finds a
/// message of a non-member that reaches an actor.
@Tag("process")
@Tag("slow")
@Timeout(300)
final class PeerPortTest {

  @RegisterExtension
  static final process.fixture.Cluster cluster = process.fixture.Cluster.of(3).withElections();

  private static final MemberId NOBODY = new MemberId(0xbad);

  /// Some of the actors of a member, and paths that lead to none.
  private static final List<String> PATHS =
      List.of(
          "/",
          "/user",
          "/user/raft",
          "/user/raft/journal",
          "/user/raft/journal-store",
          "/user/raft/applier",
          "/user/handshake",
          "/user/cluster-joiner",
          "/system",
          "/system/lessor",
          "/system/inspector",
          "/system/snapshots",
          "/system/door",
          "/system/cluster",
          "/system/cluster/core/daemon",
          "/system/cluster/heartbeatReceiver",
          "/system/IO-TCP",
          "/remote",
          "/remote/pekko/sampo@127.0.0.1:1/user/x",
          "/temp/x",
          "/no/actor");

  private final Stranger stranger = new Stranger();

  /// All members still run and write after each attack.
  @AfterEach
  void nobodyHasEnded() {
    stranger.close();
    for (Member member : cluster.members()) {
      assertThat(member.isRunning()).as("%s runs", member).isTrue();
      var put = PutRequest.newBuilder().setKey(Bytes.of("after")).setValue(Bytes.of("it"));
      assertThat(member.kv(Member.TIMEOUT).put(put.build()).getHeader().getRevision()).isPositive();
      assertThat(member.log()).as("the log of %s", member).hasSizeLessThan(400);
    }
  }

  private static double refused(Member member) {
    try {
      return Scrape.of(member).values("sampo_peer_refused_messages_total").values().stream()
          .mapToDouble(count -> count)
          .sum();
    } catch (IOException | InterruptedException failed) {
      throw new AssertionError(failed);
    }
  }

  private static void awaitRefused(Member member, double least) {
    Awaitility.await("%s has refused %f messages".formatted(member, least))
        .until(() -> refused(member) >= least);
  }

  @Test
  void noActorGetsAMessageThatNoMemberSends() {
    for (Member member : cluster.members()) {
      double before = refused(member);
      int sent = 0;
      for (String path : PATHS) {
        ActorRef actor = stranger.actor(member, path);
        for (Object message :
            List.of("a string", 1L, PoisonPill.getInstance(), Kill.getInstance())) {
          actor.tell(message, stranger.self());
          sent++;
        }
      }
      // Pekko itself drops PoisonPill and Kill.
      awaitRefused(member, before + sent / 2.0);
    }
  }

  @Test
  void aSelectionOfActorsReachesNone() {
    Member member = cluster.awaitLeader();
    double before = refused(member);
    var system = Adapter.toClassic(stranger.system);
    for (String path :
        List.of("/user/*", "/user/raft", "/user/raft/*", "/system/*", "/user/x/..")) {
      system.actorSelection(Stranger.address(member) + path).tell("a string", stranger.self());
      system.actorSelection(Stranger.address(member) + path).tell(1L, stranger.self());
    }
    stranger.actor(member, "/user/raft").tell("the last one", stranger.self());
    awaitRefused(member, before + 1);
  }

  /// Pekko's own means to act on the actors of another process.
  @Test
  void noActorIsWatchedDeployedOrSentAJavaObject() {
    Member member = cluster.awaitLeader();
    double before = refused(member);
    try (var meddler =
        new Stranger(
            Map.of(
                "pekko.actor.provider", "remote",
                "pekko.remote.use-unsafe-remote-features-outside-cluster", "on",
                "pekko.actor.allow-java-serialization", "on",
                "pekko.actor.warn-about-java-serializer-usage", "off"))) {
      var system = Adapter.toClassic(meddler.system);
      var scope = new RemoteScope(AddressFromURIString.parse(Stranger.address(member)));
      for (String path : PATHS) {
        ActorRef actor = meddler.actor(member, path);
        actor.tell(new java.util.Date(), meddler.self());
        system.actorOf(Props.create(Watcher.class, actor));
        system.actorOf(Props.create(Watcher.class, actor).withDeploy(new Deploy(scope)));
        actor.tell("after it", meddler.self());
      }
      // Pekko itself drops the other kinds.
      awaitRefused(member, before + PATHS.size());
    }
  }

  /// Watches an actor, and is to be started in the process of a member.
  static final class Watcher extends AbstractActor {

    Watcher(ActorRef watched) {
      getContext().watch(watched);
    }

    @Override
    public Receive createReceive() {
      return emptyBehavior();
    }
  }

  /// The entries and votes of a process that the cluster does not know must not count.
  @Test
  void aSenderThatIsNoMemberTakesNoPartInRaft() {
    for (Member member : cluster.members()) {
      var header = member.status().getHeader();
      var self = new MemberId(header.getMemberId());
      long term = header.getRaftTerm() + 100;
      var bodies =
          List.<Raft.Rpc>of(
              new Raft.RequestVote(NOBODY, term, new EntryId(1L << 40, term), true),
              new Raft.Committed(NOBODY, term, 1L << 40),
              new Raft.Heartbeat(NOBODY, term, 1L << 40, 1),
              new Raft.TimeoutNow(NOBODY, term),
              new Raft.ForwardProposals(
                  NOBODY, header.getRaftTerm(), 1, List.of(ByteString.copyFromUtf8("no proposal"))),
              new Raft.IsBootstrapped(NOBODY, 0, 1),
              new Raft.RequestPreVote(self, term, new EntryId(1L << 40, term)));
      double before = refused(member);
      ActorRef raft = stranger.actor(member, "/user/raft");
      for (Raft.Rpc body : bodies) {
        raft.tell(new PeerMessage(header.getClusterId(), self, body), stranger.self());
        raft.tell(new PeerMessage(1, self, body), stranger.self());
        raft.tell(new PeerMessage(header.getClusterId(), NOBODY, body), stranger.self());
      }
      awaitRefused(member, before + 3 * bodies.size());
      assertThat(member.status().getHeader().getRaftTerm()).isLessThan(term);
    }
  }

  /// The answer of a member to an application must not go to an actor of a member.
  @Test
  void aRequestCannotDirectItsAnswerToAnActorOfAMember() {
    Member member = cluster.awaitLeader();
    double before = refused(member);
    var request = RangeRequest.newBuilder().setKey(Bytes.of("a")).build().toByteString();
    for (Member other : cluster.members()) {
      var raft = Adapter.<AskProtocol.Answer>toTyped(stranger.actor(other, "/user/raft"));
      stranger
          .actor(member, AskProtocol.PATH)
          .tell(new AskProtocol.Ask(AskProtocol.Kind.RANGE, request, raft), stranger.self());
    }
    awaitRefused(member, before + 1);
  }

  /// A node that joined and crashed would keep members out that restart.
  @Test
  void aStrangerCannotJoinThePekkoClusterNorRemoveMembers() {
    var node = Cluster.get(stranger.system);
    for (Member member : cluster.members()) {
      double before = refused(member);
      var address = AddressFromURIString.parse(Stranger.address(member));
      node.manager().tell(new Join(address));
      node.manager().tell(new Down(address));
      awaitRefused(member, before + 1);
      assertThat(node.selfMember().status()).isEqualTo(MemberStatus.removed());
    }
  }

  @Test
  void malformedFramesAreDropped() throws IOException {
    var random = new Random(5);
    Member member = cluster.awaitLeader();
    long before = Files.size(cluster.folder().resolve(member.name() + ".log"));
    for (int connection = 0; connection < 60; connection++) {
      try (var socket = new Socket(InetAddress.getLoopbackAddress(), member.flags().peerPort())) {
        OutputStream out = socket.getOutputStream();
        out.write(new byte[] {'A', 'K', 'K', 'A', (byte) (1 + connection % 3)});
        for (int frame = 0; frame < 50; frame++) {
          byte[] bytes = new byte[random.nextInt(200)];
          random.nextBytes(bytes);
          out.write(new byte[] {(byte) bytes.length, 0, 0, 0});
          out.write(bytes);
        }
      } catch (IOException closed) {
        // the member may close the connection at any byte
      }
    }
    assertThat(Files.size(cluster.folder().resolve(member.name() + ".log")) - before)
        .isLessThan(100_000);
  }

  /// The most likely stranger is a member of ours with a typing error in its flags.
  @Test
  void aNewMemberWithAnotherTokenIsRefusedInWordsOnBothSides() throws IOException {
    cluster.awaitLeader();
    Member victim = cluster.awaitFollower();
    victim.kill();
    MemberFlags mistyped =
        new MemberFlags(
                victim.name(),
                cluster.folder().resolve("mistyped"),
                victim.flags().clientPort(),
                victim.flags().peerPort(),
                victim.flags().initialCluster(),
                List.of())
            .with("--initial-cluster-token=mistyped");
    Processes.Result refused = Processes.run(Map.of(), "", Program.SAMPO.command(mistyped.words()));
    assertThat(refused.exitCode()).as("%s", refused).isEqualTo(1);
    assertThat(refused.out() + refused.err())
        .contains("refuses this member", "--initial-cluster-token");
    for (Member member : cluster.members()) {
      if (member != victim) {
        assertThat(member.isRunning()).isTrue();
        assertThat(member.log())
            .anyMatch(line -> line.contains("refused a message of member"))
            .anyMatch(line -> line.contains("--initial-cluster-token"));
      }
    }
    victim.start();
    victim.awaitServing();
  }
}
