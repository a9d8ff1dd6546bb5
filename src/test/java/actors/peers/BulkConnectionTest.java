package actors.peers;

import static org.assertj.core.api.Assertions.assertThat;

import actors.Guardian;
import actors.PeerSystems;
import actors.Raft;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.event.Logging;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import process.fixture.Ports;
import sampo.backup.destination.FaultyLink;
import sampo.config.ApplicationConf;
import sampo.peerport.PeerPortSettings;
import sampo.raft.MemberId;
import sampo.remoting.Capability;

/// Large messages have a connection of their own, with those peers that announce it.
final class BulkConnectionTest {

  private static final MemberId SENDER = new MemberId(1);
  private static final MemberId RECEIVER = new MemberId(2);
  private static final Raft.Heartbeat HEARTBEAT = new Raft.Heartbeat(SENDER, 1, 0, 1);

  @AutoClose private final PeerSystems systems = PeerSystems.of(7, 2);
  private final Queue<Raft.Message> received = new ConcurrentLinkedQueue<>();

  @Test
  void heartbeatsPassALargeMessageThatIsStuck() throws Exception {
    int port = Ports.free();
    try (var link = new FaultyLink(port, FaultyLink.Fault.STALL_REQUESTS, 100_000)) {
      var members =
          Map.of(
              SENDER,
              systems.address(1),
              RECEIVER,
              link.url().replace("http://", "pekko://sampo@"));
      systems.cluster().follow(members);
      start(RECEIVER, withBulk(Map.of("pekko.remote.artery.bind.port", port)));
      var peers = startSender();
      awaitDelivery(peers, proposals(10));

      peers.tell(RECEIVER, proposals(400_000));
      received.clear();

      awaitDelivery(peers, HEARTBEAT);
      assertThat(received).doesNotContain(proposals(400_000));
    }
  }

  @Test
  void theEndOfThatConnectionIsReported() {
    var lost = new ConcurrentLinkedQueue<MemberId>();
    var receiver = start(RECEIVER, withBulk(Map.of()));
    var peers = startSender();
    awaitDelivery(peers, proposals(10));
    systems.cluster().onBulkConnectionLost(lost::add);

    receiver.terminate();

    await(() -> lost.contains(RECEIVER));
  }

  @Test
  void aPeerThatWasRolledBackGetsLargeMessagesOnTheOrdinaryConnection() {
    var upgraded = start(RECEIVER, withBulk(Map.of()));
    var peers = startSender();
    upgraded.terminate();
    upgraded.getWhenTerminated().toCompletableFuture().join();

    start(RECEIVER, Map.of());

    await(() -> !systems.cluster().supports(RECEIVER, Capability.BULK_CONNECTION));
    awaitDelivery(peers, proposals(400_000));
  }

  /// Both messages take the ordinary connection, which keeps their order.
  @Test
  void onlyAPeerThatHasAnnouncedAnExtensionGetsIt() {
    var rejection = new Raft.ProposalsRejected(SENDER, 1, List.of());
    start(RECEIVER, withBulk(Map.of()));
    var sender = start(SENDER, withBulk(Map.of()));
    awaitDelivery(RemotePeers.of(sender, systems.cluster(), Guardian.RAFT_PATH), rejection);
    var older = new PeerAddresses(7, systems.cluster().members());
    older.announced(RECEIVER, Set.of(Capability.BULK_CONNECTION));
    Peers<Raft.Rpc> asOlder = RemotePeers.of(sender, older, Guardian.RAFT_PATH);

    var unread = new Raft.ProposalsRejected(SENDER, 2, List.of());
    asOlder.tell(RECEIVER, unread);

    awaitDelivery(asOlder, HEARTBEAT);
    assertThat(received).doesNotContain(unread);
  }

  @Test
  void aPeerIsReachedAfterRemotingHasRemovedItsAssociation() {
    var stopped = start(RECEIVER, Map.of());
    var settings =
        Map.<String, Object>of(
            "pekko.remote.artery.advanced.remove-quarantined-association-after", "200ms");
    var sender = systems.start(SENDER.value(), Behaviors.<Void>empty(), settings);
    Peers<Raft.Rpc> peers = RemotePeers.of(sender, systems.cluster(), Guardian.RAFT_PATH);
    awaitDelivery(peers, HEARTBEAT);
    var provider =
        (RemoteActorRefProvider) ((ExtendedActorSystem) sender.classicSystem()).provider();
    var association =
        ((ArteryTransport) provider.transport())
            .association(AddressFromURIString.parse(systems.address(2)));
    stopped.terminate();
    await(association::isRemovedAfterQuarantined);
    stopped.getWhenTerminated().toCompletableFuture().join();

    start(RECEIVER, Map.of());

    awaitDelivery(peers, proposals(10));
  }

  @Test
  void aProcessWithoutThatConnectionLogsNoWarning() {
    var old = start(RECEIVER, Map.of());
    var warnings = new ConcurrentLinkedQueue<String>();
    var listener =
        old.systemActorOf(
            Behaviors.<Logging.Warning>receiveMessage(warning -> {
              warnings.add(String.valueOf(warning.message()));
              return Behaviors.same();
            }),
            "listener",
            Props.empty());
    old.classicSystem().eventStream().subscribe(Adapter.toClassic(listener), Logging.Warning.class);
    var sender = start(SENDER, withBulk(Map.of()));
    awaitDelivery(RemotePeers.of(sender, systems.cluster(), Guardian.RAFT_PATH), HEARTBEAT);
    sender.terminate();
    sender.getWhenTerminated().toCompletableFuture().join();
    assertThat(warnings).noneMatch(warning -> warning.contains("large message"));
  }

  private Peers<Raft.Rpc> startSender() {
    var sender = start(SENDER, withBulk(Map.of()));
    await(() -> systems.cluster().supports(RECEIVER, Capability.BULK_CONNECTION));
    return RemotePeers.of(sender, systems.cluster(), Guardian.RAFT_PATH);
  }

  private static Map<String, Object> withBulk(Map<String, Object> more) {
    var all = new HashMap<>(PeerPortSettings.of(ApplicationConf.load(), 0, Duration.ofSeconds(1)));
    all.putAll(more);
    return all;
  }

  private ActorSystem<Void> start(MemberId id, Map<String, Object> settings) {
    Behavior<Void> guardian =
        Behaviors.setup(context -> {
          context.spawn(Behaviors.receiveMessage(this::receive), Guardian.RAFT_NAME);
          var member =
              new Handshake.Context(
                  id, systems.cluster(), () -> Handshake.Stake.MEMBER, () -> true);
          context.spawn(Handshake.create(member), Handshake.NAME);
          return Behaviors.empty();
        });
    return systems.start(id.value(), guardian, settings);
  }

  private Behavior<Raft.Message> receive(Raft.Message message) {
    received.add(message);
    return Behaviors.same();
  }

  private static Raft.ForwardProposals proposals(int bytes) {
    return new Raft.ForwardProposals(SENDER, 1, 1, List.of(ByteString.copyFrom(new byte[bytes])));
  }

  private void awaitDelivery(Peers<Raft.Rpc> peers, Raft.Rpc message) {
    await(() -> {
      peers.tell(RECEIVER, message);
      return received.contains(message);
    });
  }

  private static void await(Callable<Boolean> condition) {
    Awaitility.await().atMost(Duration.ofSeconds(60)).until(condition);
  }
}
