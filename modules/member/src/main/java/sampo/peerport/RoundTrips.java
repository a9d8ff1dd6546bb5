package sampo.peerport;

import actors.Raft;
import io.prometheus.metrics.core.metrics.Histogram;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.jspecify.annotations.Nullable;
import sampo.monitoring.metrics.Metrics;
import sampo.raft.MemberId;

/// Measures the time from each heartbeat to its answer. This is a good measure of the network,
/// because heartbeats are answered without a write to disk.
///
/// 1. The leader adds the time of its clock to each heartbeat, as metadata of remoting.
/// 2. The follower keeps the time of the latest heartbeat, and adds it to its answer.
/// 3. The leader subtracts this time from its clock. So clocks of different members are never
///    compared.
///
/// If two heartbeats arrive in quick succession, the answer to the first may carry the time of the
/// second. This is still a valid round trip. Thread-safe.
final class RoundTrips {

  /// Stands for the time in a response that follows no heartbeat, if other metadata come after it.
  static final long NO_TIME = Long.MIN_VALUE;

  /// etcd's buckets: from 0.1 ms to 3.3 s.
  private static final double FIRST_BUCKET = 0.0001;

  private static final int BUCKETS = 16;
  private static final double NANOS = 1e9;
  private static final Duration RECENT = Duration.ofSeconds(5);

  private final LongSupplier nanoTime;

  /// The time in the latest heartbeat of each leader, by the leader's clock.
  private final Map<MemberId, Long> heartbeatTimes = new ConcurrentHashMap<>();

  /// The latest round trip to each member.
  private final Map<MemberId, Sample> latest = new ConcurrentHashMap<>();

  /// @param nanos the round trip, smoothed
  /// @param at the time at which it ended
  private record Sample(long nanos, long at) {

    Sample next(Sample measured) {
      return new Sample((3 * nanos + measured.nanos) / 4, measured.at);
    }
  }

  private volatile Function<Address, @Nullable MemberId> peers = _ -> null;
  private volatile @Nullable Histogram times;

  RoundTrips(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /// Adds the metric to `metrics`, and begins to measure.
  ///
  /// @param members finds a member by the address of its actor system
  void register(Metrics metrics, Function<Address, @Nullable MemberId> members) {
    peers = members;
    times =
        metrics.histogram(
            "etcd_network_peer_round_trip_time_seconds",
            "Time from a heartbeat of this member, while it leads, to its answer.",
            FIRST_BUCKET,
            BUCKETS,
            "To");
  }

  /// Whether the metadata of a message begin with a time.
  static boolean isTimed(Object message) {
    return message instanceof Raft.Heartbeat || message instanceof Raft.HeartbeatReply;
  }

  /// Writes the metadata of a message that is sent to another member.
  void write(Address to, Object message, ByteBuffer metadata) {
    if (message instanceof Raft.Heartbeat) {
      metadata.putLong(nanoTime.getAsLong());
    } else if (message instanceof Raft.HeartbeatReply) {
      var leader = peers.apply(to);
      var sent = leader == null ? null : heartbeatTimes.get(leader);
      if (sent != null) {
        metadata.putLong(sent);
      }
    }
  }

  /// Reads the metadata of a message that has arrived from another member.
  void read(Object message, ByteBuffer metadata) {
    if (message instanceof Raft.Heartbeat heartbeat) {
      heartbeatTimes.put(heartbeat.from(), metadata.getLong());
    } else if (message instanceof Raft.HeartbeatReply reply) {
      long sent = metadata.getLong();
      if (sent != NO_TIME) {
        observe(reply.from(), nanoTime.getAsLong() - sent);
      }
    }
  }

  /// The latest round trips, without those that ended long ago, because this member no longer leads
  /// or the other one does not answer.
  Map<MemberId, Duration> latest() {
    long oldest = nanoTime.getAsLong() - RECENT.toNanos();
    return latest.entrySet().stream()
        .filter(sample -> sample.getValue().at - oldest > 0)
        .collect(
            Collectors.toMap(
                Map.Entry::getKey, sample -> Duration.ofNanos(sample.getValue().nanos)));
  }

  private void observe(MemberId to, long nanos) {
    latest.merge(to, new Sample(nanos, nanoTime.getAsLong()), Sample::next);
    var measured = times;
    if (measured != null) {
      measured.labelValues(Long.toHexString(to.value())).observe(nanos / NANOS);
    }
  }
}
