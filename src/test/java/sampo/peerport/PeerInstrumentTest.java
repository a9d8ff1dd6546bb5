package sampo.peerport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import actors.Guardian;
import actors.PeerSystems;
import actors.Raft;
import actors.peers.PeerMessage;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import sampo.monitoring.metrics.Metrics;
import sampo.raft.EntryId;
import sampo.raft.HistoryClaim;
import sampo.raft.LogSummary;
import sampo.raft.MemberId;
import sampo.raft.TermMarks;

/// Pekko remoting carries the metadata of a [PeerInstrument], and reports each message to it.
final class PeerInstrumentTest {

  private static final MemberId SENDER = new MemberId(1);
  private static final MemberId RECEIVER = new MemberId(2);
  private static final Raft.Heartbeat HEARTBEAT = new Raft.Heartbeat(SENDER, 1, 0, 1);

  @AutoClose private final PeerSystems systems = PeerSystems.of(7, 2);
  private final Queue<Raft.Message> received = new ConcurrentLinkedQueue<>();
  private final ActorSystem<Void> sender =
      systems.start(1, Behaviors.empty(), PlainRemoting.LONG_TIMEOUTS);
  private final ActorSystem<Void> receiver =
      systems.start(2, withRaftActor(), PlainRemoting.LONG_TIMEOUTS);

  @Test
  void aClaimInTheMetadataReachesTheActorWithItsMessage() {
    var log = new LogSummary(new EntryId(9, 1), 1, 1, TermMarks.NONE);
    var claim = new HistoryClaim(3, 4, false, 5, 6, log);

    deliver(new PeerMessage(7, RECEIVER, HEARTBEAT).claiming(claim));

    assertThat(received).containsOnly(new Raft.Claimed(HEARTBEAT, claim));
  }

  @Test
  void bothSidesCountTheBytesOfAMessage() {
    deliver(new PeerMessage(7, RECEIVER, HEARTBEAT));

    assertThat(received).containsOnly(HEARTBEAT);
    assertThat(metricsOf(sender)).containsPattern("peer_sent_bytes_total\\{To=\"2\"} [1-9]");
    assertThat(metricsOf(receiver))
        .containsPattern("peer_received_bytes_total\\{From=\"1\"} [1-9]");
  }

  /// The actor may start after the first message has arrived.
  private void deliver(PeerMessage message) {
    var raft = PlainRemoting.resolve(sender, systems.address(2) + Guardian.RAFT_PATH);
    await()
        .until(() -> {
          raft.tell(message, ActorRef.noSender());
          return !received.isEmpty();
        });
  }

  private String metricsOf(ActorSystem<?> member) {
    var metrics = new Metrics();
    PeerTraffic.of(member)
        .register(
            metrics,
            () -> Map.of(systems.address(1), SENDER, systems.address(2), RECEIVER),
            new UnansweredHeartbeats(() -> 0, Duration.ofDays(1)));
    return new String(metrics.scrape(), UTF_8);
  }

  private Behavior<Void> withRaftActor() {
    var raft =
        Behaviors.<Raft.Message>receiveMessage(message -> {
          received.add(message);
          return Behaviors.same();
        });
    return Behaviors.setup(context -> {
      context.spawn(raft, Guardian.RAFT_NAME);
      return Behaviors.empty();
    });
  }
}
