package sampo.raft.impairment;

import java.time.Duration;

/// Whether a member offers itself for a [Succession], by the facts that only it knows. It keeps
/// them itself, so that they hold for every later leader. Elections and `move-leader` ignore them.
/// Times are in the units of [System#nanoTime]. Thread-safe.
public final class Candidacy {

  /// Long, because a follower cannot find out whether its entries would arrive now, and each
  /// attempt may stop all writes for seconds.
  private final Backoff afterStall = new Backoff(Duration.ofMinutes(5), Duration.ofDays(1));

  private boolean isStopping;

  /// Notes that the member has begun to stop.
  public synchronized void noteStopping() {
    isStopping = true;
  }

  /// Notes that the member gives leadership up because entries or proposals do not move.
  public synchronized void noteStall(long nanos) {
    afterStall.start(nanos);
  }

  /// The value of [Vitals#offersToLead].
  public synchronized boolean offersToLead(long nanos) {
    return !isStopping && afterStall.isOver(nanos);
  }
}
