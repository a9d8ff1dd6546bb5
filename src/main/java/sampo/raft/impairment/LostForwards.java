package sampo.raft.impairment;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;

/// Remembers that a follower's proposals do not reach a leader that it hears. The leader cannot see
/// that, so the follower reports the link as cut. Times are in the units of [System#nanoTime].
/// Thread-safe.
public final class LostForwards {

  /// Two of the intervals in which a leader asks for reports.
  private static final long EXPIRES = TimeUnit.SECONDS.toNanos(10);

  private record Loss(MemberId leader, long term, long nanos) {}

  private volatile @Nullable Loss latest;

  /// Notes that the bulk connection to the leader has ended while proposals were waiting.
  public void note(MemberId leader, long term, long nanos) {
    latest = new Loss(leader, term, nanos);
  }

  /// The value of [Vitals#heard]. A loss counts only in its term, because a leader that stops ends
  /// its connections too.
  public Set<MemberId> subtractFrom(Set<MemberId> heard, long term, long nanos) {
    Loss loss = latest;
    var rest = new HashSet<>(heard);
    if (loss != null && loss.term == term && nanos - loss.nanos < EXPIRES) {
      rest.remove(loss.leader);
    }
    return rest;
  }
}
