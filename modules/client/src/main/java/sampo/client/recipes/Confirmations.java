package sampo.client.recipes;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The last moment at which the keys of a cache were certainly those of the cluster. Times are in
/// the units of a monotonic clock. Not thread-safe.
///
/// - A list confirms the moment at which its first page was asked for.
/// - A watch that has no events confirms the moment at which it was asked. So a process that was
///   suspended while the response arrived does not take old keys for new ones.
/// - Events confirm nothing: they may have waited in a buffer for any time. So a busy cache reads
///   the newest revision, and the moment before that read is confirmed when the cache has reached
///   that revision.
public final class Confirmations {

  /// One read of the newest revision.
  public static final class Check {
    private final long sentNanos;
    private long revision = Long.MAX_VALUE;

    private Check(long sentNanos) {
      this.sentNanos = sentNanos;
    }
  }

  private final long intervalNanos;
  private long confirmedNanos;
  private @Nullable Check check;

  /// @param interval the age of the confirmation from which a busy cache reads the revision
  public Confirmations(Duration interval) {
    this.intervalNanos = interval.toNanos();
  }

  /// The confirmed moment. It has a meaning after the first [#confirm].
  public long lastNanos() {
    return confirmedNanos;
  }

  /// Notes the moment of a list, or of a watch without events.
  public void confirm(long askedNanos) {
    confirmedNanos = askedNanos;
    check = null;
  }

  /// Begins a check, if one is due and none is open; otherwise null.
  public @Nullable Check beginIfDue(long nowNanos) {
    if (check != null || nowNanos - confirmedNanos < intervalNanos) {
      return null;
    }
    check = new Check(nowNanos);
    return check;
  }

  public void succeeded(Check ended, long newestRevision) {
    ended.revision = newestRevision;
  }

  public void failed(Check ended) {
    if (check == ended) {
      check = null;
    }
  }

  /// Notes the revision of the cache.
  public void reached(long revision) {
    if (check != null && revision >= check.revision) {
      confirm(check.sentNanos);
    }
  }
}
