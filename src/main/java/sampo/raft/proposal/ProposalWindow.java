package sampo.raft.proposal;

/// Bounds the cost of the proposals that a member has sent to the log and not applied yet.
///
/// The log, the connections between members and the applier are first in, first out, so every
/// write, linearizable read and lease renewal waits for what is in flight. The window is therefore
/// only as large as throughput needs, which depends on the network and the disks. It is found as in
/// TCP's delay-based congestion control:
///
/// 1. A round ends when a proposal is applied that was sent after the round began. Its latency is
///    that of the round. Only rounds in which proposals waited for the window count.
/// 2. The base latency is that of a round with the minimum window.
/// 3. The window is scaled so that the latency approaches [#LATENCY_FACTOR] times the base. So it
///    stays small if CPU time limits the throughput, and grows if round trips do.
/// 4. Every [#PROBE_ROUNDS] rounds, one round has the minimum window, to measure the base again.
/// 5. If [#ROUNDS_AT_MINIMUM] rounds in a row are too slow although the window is at its minimum,
///    the network has changed, or the leader. The fastest of them is the new base.
///
/// A position is the sum of all costs sent so far. Proposals are applied in the order in which they
/// were sent, or are lost, so an applied proposal also releases all before it. Not thread-safe.
final class ProposalWindow {

  private static final double LATENCY_FACTOR = 2;
  private static final int PROBE_ROUNDS = 64;
  private static final int ROUNDS_AT_MINIMUM = 5;

  /// If rounds take longer, requests could time out before small steps have opened the window.
  private static final long SLOW_ROUND_NANOS = 100_000_000;

  private static final int CONNECTIONS_IN_MINIMUM = 8;

  /// The largest window, as a multiple of the minimum.
  private static final int MAX_FACTOR = 128;

  private final long minimum;
  private long limit;
  private long floor;
  private long sent;
  private long released;

  /// The round ends with the first proposal beyond this position.
  private long roundEnd;

  private int roundsToProbe;
  private long baseNanos = Long.MAX_VALUE / 2;

  /// The consecutive rounds with the minimum window, and the least latency among them.
  private int roundsAtMinimum;

  private long fastestAtMinimum;

  /// @param minimum the cost that may always be in flight
  ProposalWindow(long minimum) {
    this.minimum = minimum;
    this.limit = minimum;
  }

  private long currentLimit() {
    return roundsToProbe == 0 ? minimum : Math.max(limit, floor);
  }

  /// Keeps the window large enough for some connections, whatever the latency is.
  void reserveFor(int connections) {
    floor = Math.min(connections * minimum / CONNECTIONS_IN_MINIMUM, MAX_FACTOR * minimum);
  }

  /// Whether a proposal may be sent. One of any cost may be while nothing is in flight.
  boolean fits(long cost) {
    return sent == released || sent - released + cost <= currentLimit();
  }

  /// Whether enough is free for a batch that is worth its messages and its write to the disk.
  boolean hasRoomForBatch() {
    return sent - released <= currentLimit() - currentLimit() / 4;
  }

  /// Counts a proposal as in flight, and returns its position.
  long send(long cost) {
    sent += cost;
    return sent;
  }

  /// Takes back the proposals after a position, which were dropped instead of being sent.
  void rewind(long position) {
    sent = Math.max(position, released);
  }

  /// The position up to which proposals are no longer in flight.
  long released() {
    return released;
  }

  /// Notes that the proposal at a position has been applied.
  ///
  /// @param latencyNanos the time since it was sent
  /// @param isSaturated whether proposals wait for the window
  void applied(long position, long latencyNanos, boolean isSaturated) {
    release(position);
    if (position > roundEnd) {
      roundEnd = sent;
      if (isSaturated) {
        adapt(Math.max(1, latencyNanos));
      }
    }
  }

  private void adapt(long latencyNanos) {
    if (roundsToProbe == 0) {
      // One garbage collection during a probe must not open the window wide.
      baseNanos = Math.min(latencyNanos, 2 * baseNanos);
      roundsToProbe = PROBE_ROUNDS;
      return;
    }
    roundsToProbe--;
    baseNanos = Math.min(baseNanos, latencyNanos);
    followSlowerNetwork(latencyNanos);
    double scale = Math.clamp(LATENCY_FACTOR * baseNanos / latencyNanos, 0.5, 2);
    // A change shows in the latency only a round later, so full steps oscillate.
    double step = latencyNanos > SLOW_ROUND_NANOS ? scale : Math.sqrt(scale);
    limit = Math.clamp((long) (limit * step), minimum, MAX_FACTOR * minimum);
  }

  private void followSlowerNetwork(long latencyNanos) {
    if (Math.max(limit, floor) > minimum) {
      roundsAtMinimum = 0;
      return;
    }
    fastestAtMinimum =
        roundsAtMinimum == 0 ? latencyNanos : Math.min(fastestAtMinimum, latencyNanos);
    if (++roundsAtMinimum == ROUNDS_AT_MINIMUM) {
      roundsAtMinimum = 0;
      baseNanos = fastestAtMinimum;
    }
  }

  /// Stops counting the proposals up to a position.
  void release(long position) {
    released = Math.max(released, position);
  }

  /// Stops counting all proposals, because they may have been lost.
  void releaseAll() {
    released = sent;
  }
}
