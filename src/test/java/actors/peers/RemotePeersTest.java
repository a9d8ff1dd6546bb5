package actors.peers;

import static org.assertj.core.api.Assertions.assertThat;

import actors.Guardian;
import actors.PeerSystems;
import actors.Raft;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SpawnProtocol;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.apache.pekko.remote.artery.GracefulShutdownQuarantinedEvent;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sampo.raft.EntryId;
import sampo.raft.HistoryFence;
import sampo.raft.Lineage;
import sampo.raft.MemberId;
import sampo.raft.TermMarks;

/// Actor systems with real remoting and the settings of a release. Running Raft actors must reach
/// each other, whatever happens to another member or to the Pekko cluster.
final class RemotePeersTest {

  private static final Duration POLL = Duration.ofMillis(20);

  private final PeerSystems systems = PeerSystems.of(7, 3);

  /// The actor system of a member, and the messages that its Raft actor has received.
  private record Node(
      MemberId id, ActorSystem<SpawnProtocol.Command> actors, Queue<Raft.Message> received) {

    Address address() {
      return Cluster.get(actors).selfMember().address();
    }

    void spawnRaft() {
      var raft =
          Behaviors.<Raft.Message>receiveMessage(message -> {
            received.add(message);
            return Behaviors.same();
          });
      ActorRef<ActorRef<Raft.Message>> ignored = actors.ignoreRef();
      actors.tell(new SpawnProtocol.Spawn<>(raft, Guardian.RAFT_NAME, Props.empty(), ignored));
    }

    Peers<Raft.Rpc> peers(PeerAddresses cluster) {
      return RemotePeers.of(actors, cluster, Guardian.RAFT_PATH);
    }

    void stop() {
      actors.terminate();
      actors.getWhenTerminated().toCompletableFuture().join();
    }
  }

  /// Sends numbered heartbeats from one member to another.
  private record Connection(Node from, Node to, Peers<Raft.Rpc> peers, AtomicLong round) {

    Raft.Heartbeat send() {
      var heartbeat = new Raft.Heartbeat(from.id, 1, 0, round.incrementAndGet());
      peers.tell(to.id, heartbeat);
      return heartbeat;
    }

    /// Sends heartbeats until one of them arrives. Heartbeats that were sent before do not count.
    void awaitDelivery() {
      long before = round.get();
      await(to.id + " receives heartbeats from " + from.id)
          .until(() -> {
            send();
            return to.received.stream().anyMatch(message -> isLater(message, before));
          });
    }

    private boolean isLater(Raft.Message message, long before) {
      return message instanceof Raft.Heartbeat heartbeat
          && heartbeat.from().equals(from.id)
          && heartbeat.round() > before;
    }
  }

  @AfterEach
  void stop() {
    systems.close();
  }

  private Connection between(Node from, Node to) {
    return new Connection(from, to, from.peers(systems.cluster()), new AtomicLong());
  }

  /// Remoting accepts messages before the Raft actor exists. Artery compresses the path of a
  /// frequent receiver to a number, which must not stay bound to the missing actor.
  @Test
  void deliversMessagesAfterTheRaftActorHasStartedLate() {
    var sender = start(1);
    var receiver = start(2);
    var connection = between(sender, receiver);
    await("many messages to a missing actor").until(() -> connection.send().round() > 50);
    receiver.spawnRaft();
    for (int i = 0; i < 20; i++) {
      connection.awaitDelivery();
    }
  }

  /// A message without a claim passes the fence of its receiver, whatever the history of its
  /// sender.
  @Test
  void aMessageCarriesTheClaimOfItsSender() {
    var fence = new HistoryFence(5, false, EntryId.ZERO, TermMarks.NONE, () -> Lineage.NONE);
    var sender = start(1);
    var receiver = start(2);
    receiver.spawnRaft();
    var peers = sender.peers(new PeerAddresses(7, systems.cluster().members(), fence));
    var heartbeat = new Raft.Heartbeat(sender.id(), 1, 0, 1);
    await("a heartbeat")
        .until(() -> {
          peers.tell(receiver.id(), heartbeat);
          return !receiver.received().isEmpty();
        });
    assertThat(receiver.received().peek())
        .isEqualTo(new Raft.Claimed(heartbeat, fence.claimFor(receiver.id())));
  }

  /// The other members quarantine an actor system that leaves the Pekko cluster. This must affect
  /// neither other members nor the same member after its restart.
  @Test
  @Tag("slow")
  void aMemberThatLeavesThePekkoClusterIsReachableAfterItsRestart() {
    var remaining = start(1);
    var other = start(2);
    var leaving = start(3);
    List.of(remaining, other, leaving).forEach(Node::spawnRaft);
    List.of(leaving, remaining, other).forEach(node -> join(node, leaving));
    Queue<GracefulShutdownQuarantinedEvent> quarantines = quarantinesSeenBy(remaining);
    var toOther = between(remaining, other);
    var toLeaving = between(remaining, leaving);
    List.of(toOther, between(other, remaining), toLeaving).forEach(Connection::awaitDelivery);

    leaving.stop();
    await("the quarantine").until(() -> !quarantines.isEmpty());
    List.of(toOther, between(other, remaining)).forEach(Connection::awaitDelivery);

    var restarted = start(3);
    restarted.spawnRaft();
    between(restarted, remaining).awaitDelivery();
    new Connection(remaining, restarted, toLeaving.peers(), new AtomicLong()).awaitDelivery();
  }

  private static void join(Node node, Node first) {
    var cluster = Cluster.get(node.actors());
    cluster.manager().tell(new Join(first.address()));
    await(node.id() + " is up")
        .until(() -> cluster.selfMember().status().equals(MemberStatus.up()));
  }

  private static Queue<GracefulShutdownQuarantinedEvent> quarantinesSeenBy(Node node) {
    Queue<GracefulShutdownQuarantinedEvent> seen = new ConcurrentLinkedQueue<>();
    var listener =
        Behaviors.<GracefulShutdownQuarantinedEvent>receiveMessage(event -> {
          seen.add(event);
          return Behaviors.same();
        });
    ActorRef<GracefulShutdownQuarantinedEvent> ref =
        node.actors().systemActorOf(listener, "listener", Props.empty());
    var eventStream = node.actors().eventStream();
    eventStream.tell(new EventStream.Subscribe<>(GracefulShutdownQuarantinedEvent.class, ref));
    return seen;
  }

  private static ConditionFactory await(String what) {
    return Awaitility.await(what).pollDelay(Duration.ZERO).pollInterval(POLL);
  }

  private Node start(long id) {
    return new Node(
        new MemberId(id), systems.start(id, SpawnProtocol.create()), new ConcurrentLinkedQueue<>());
  }
}
