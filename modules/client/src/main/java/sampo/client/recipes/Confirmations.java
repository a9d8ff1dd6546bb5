package sampo.client.recipes;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The last moment at which the keys of a cache were certainly those of the cluster. Times are in
/// the units of a monotonic clock. Not thread-safe.
///
/// Only linearizable reads confirm a moment. A watch does not: its member may lag, and its events
/// may have waited in a buffer for any time.
///
/// - A list confirms the moment at which its first page was asked for.
/// - A read of the newest revision confirms the moment at which it was sent, as soon as the cache
///   has reached that revision.
/// - The watches of etcd before 3.4.31 and 3.5.13 reach no revision without an event. So a cache
///   that [#isBehind] compares its keys with those of the cluster.
public final class Confirmations {

  /// One read of the newest revision.
  public static final class Check {
    private NewestRevision.@Nullable Read read;
    private long receivedNanos;

    private Check() {}
  }

  private final long intervalNanos;
  private boolean isConfirmed;
  private long confirmedNanos;
  private @Nullable Check check;
  private boolean isComparing;

  /// @param interval the age of the confirmation from which the cache reads the revision
  public Confirmations(Duration interval) {
    this.intervalNanos = interval.toNanos();
  }

  /// The confirmed moment. It has a meaning after the first [#confirm].
  public long lastNanos() {
    return confirmedNanos;
  }

  /// Notes that the cache has all writes from before a moment.
  public void confirm(long sentNanos) {
    if (!isConfirmed || sentNanos - confirmedNanos > 0) {
      confirmedNanos = sentNanos;
    }
    isConfirmed = true;
    check = null;
  }

  /// Begins a check, if one is due and none is open; otherwise null.
  public @Nullable Check beginIfDue(long nowNanos) {
    if (check != null || nowNanos - confirmedNanos < intervalNanos) {
      return null;
    }
    check = new Check();
    return check;
  }

  public void succeeded(Check ended, NewestRevision.Read newest, long nowNanos) {
    ended.read = newest;
    ended.receivedNanos = nowNanos;
  }

  public void failed(Check ended) {
    if (check == ended) {
      check = null;
    }
  }

  /// Notes the revision of the cache.
  public void reached(long revision) {
    if (check != null && check.read != null && revision >= check.read.revision()) {
      confirm(check.read.sentNanos());
    }
  }

  /// Whether a watch without events has failed to reach the newest revision, although that was read
  /// before the watch responded; and no comparison is under way.
  public boolean isBehind(long nowNanos) {
    return !isComparing
        && check != null
        && check.read != null
        && nowNanos - check.receivedNanos >= intervalNanos / 2;
  }

  public void compareKeys() {
    isComparing = true;
  }

  public void keysCompared() {
    isComparing = false;
  }
}
