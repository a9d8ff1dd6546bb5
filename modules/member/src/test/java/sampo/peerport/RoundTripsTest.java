package sampo.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.Address;
import org.junit.jupiter.api.Test;
import sampo.monitoring.metrics.Metrics;
import sampo.raft.MemberId;

/// The metric about the round trips of heartbeats.
final class RoundTripsTest {

  private static final MemberId LEADER = new MemberId(0xa);
  private static final MemberId FOLLOWER = new MemberId(0xb);
  private static final Address TO_LEADER = new Address("pekko", "sampo", "a", 1);
  private static final Address TO_FOLLOWER = new Address("pekko", "sampo", "b", 1);
  private static final Raft.Heartbeat HEARTBEAT = new Raft.Heartbeat(LEADER, 3, 0, 7);
  private static final Raft.HeartbeatReply REPLY = new Raft.HeartbeatReply(FOLLOWER, 3, 7);

  private final AtomicLong time = new AtomicLong(Long.MAX_VALUE - 1000);
  private final Metrics metrics = new Metrics();
  private final RoundTrips leader = new RoundTrips(time::get);
  private final RoundTrips follower = new RoundTrips(() -> 42);

  RoundTripsTest() {
    leader.register(metrics, Map.of(TO_LEADER, LEADER, TO_FOLLOWER, FOLLOWER)::get);
    follower.register(new Metrics(), Map.of(TO_LEADER, LEADER)::get);
  }

  private ByteBuffer sent(RoundTrips from, Address to, Object message) {
    var metadata = ByteBuffer.allocate(16);
    from.write(to, message, metadata);
    return metadata.flip();
  }

  private void pass(long millis) {
    time.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  private String scraped() {
    return new String(metrics.scrape(), StandardCharsets.UTF_8);
  }

  @Test
  void measuresARoundTripByTheClockOfTheLeaderAlone() {
    var there = sent(leader, TO_FOLLOWER, HEARTBEAT);
    pass(3);
    follower.read(HEARTBEAT, there);
    var back = sent(follower, TO_LEADER, REPLY);
    pass(2);
    leader.read(REPLY, back);
    assertThat(scraped())
        .contains("etcd_network_peer_round_trip_time_seconds_count{To=\"b\"} 1\n")
        .contains("etcd_network_peer_round_trip_time_seconds_sum{To=\"b\"} 0.005\n")
        .contains("etcd_network_peer_round_trip_time_seconds_bucket{To=\"b\",le=\"0.0001\"} 0\n");
  }

  @Test
  void anAnswerCarriesTheTimeOfTheLatestHeartbeat() {
    var first = sent(leader, TO_FOLLOWER, HEARTBEAT);
    pass(100);
    var second = sent(leader, TO_FOLLOWER, HEARTBEAT);
    pass(1);
    follower.read(HEARTBEAT, first);
    follower.read(HEARTBEAT, second);
    leader.read(REPLY, sent(follower, TO_LEADER, REPLY));
    assertThat(scraped())
        .contains("etcd_network_peer_round_trip_time_seconds_sum{To=\"b\"} 0.001\n");
  }

  @Test
  void addsNoMetadataToOtherMessages() {
    assertThat(sent(leader, TO_FOLLOWER, new Raft.TimeoutNow(LEADER, 3)).remaining()).isZero();
    assertThat(sent(follower, TO_LEADER, REPLY).remaining()).isZero();
  }
}
