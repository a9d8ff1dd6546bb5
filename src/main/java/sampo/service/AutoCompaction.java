package sampo.service;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.history.ClockReading;
import sampo.history.HistoryException;
import sampo.service.request.MemberContext;
import sampo.util.threads.Failures;

/// Compacts old revisions automatically
/// (https://etcd.io/docs/latest/op-guide/maintenance/#auto-compaction).
///
/// Only the leader requests compactions. The other members record revisions as well, so that a new
/// leader knows which revision was current one period ago. A process that is younger than the
/// period takes that revision from the times in the store, on a thread for bulk reads. Only one
/// thread may call [#tick], which does not block.
public final class AutoCompaction {

  /// Determines which revisions are kept.
  public sealed interface Retention {}

  /// Keeps all revisions.
  public record Everything() implements Retention {}

  /// Keeps the revisions of the last `period`.
  public record Since(Duration period) implements Retention {

    public Since {
      if (!period.isPositive()) {
        throw new IllegalArgumentException("a period of " + period);
      }
    }
  }

  /// Keeps the last `count` revisions.
  public record Revisions(long count) implements Retention {

    public Revisions {
      if (count < 1) {
        throw new IllegalArgumentException("to keep " + count + " revisions");
      }
    }
  }

  private static final Logger LOGGER = LoggerFactory.getLogger(AutoCompaction.class);
  private static final Duration LONGEST = Duration.ofHours(1);
  private static final Duration REVISION_INTERVAL = Duration.ofMinutes(5);

  /// How many times the revision is recorded in each period, or in each hour if the period is
  /// longer.
  private static final int SAMPLES = 10;

  private final MemberContext member;
  private final Function<CompactionRequest, CompletableFuture<?>> compact;
  private final LongSupplier nanoTime;
  private final LongSupplier millis;
  private final long beganMillis;
  private final Retention retention;
  private final Deque<Long> samples = new ArrayDeque<>();
  private final long began;
  private long sampledAt;
  private volatile long compacted;
  private volatile long compactedAt;

  /// @param compact requests a compaction
  /// @param nanoTime the clock, in the units of [System#nanoTime]
  /// @param millis the wall clock
  public AutoCompaction(
      MemberContext member,
      Retention retention,
      Function<CompactionRequest, CompletableFuture<?>> compact,
      LongSupplier nanoTime,
      LongSupplier millis) {
    this.millis = millis;
    this.beganMillis = millis.getAsLong();
    this.member = member;
    this.retention = retention;
    this.compact = compact;
    this.nanoTime = nanoTime;
    this.began = nanoTime.getAsLong();
    this.sampledAt = began;
    this.compactedAt = began - LONGEST.toNanos();
  }

  /// Requests a compaction if one is due. Must be called several times per period.
  public void tick() {
    long now = nanoTime.getAsLong();
    switch (retention) {
      case Everything() -> {}
      case Revisions(long count) -> {
        if (isDue(now, REVISION_INTERVAL)) {
          compactTo(member.views().get().revision() - count, now);
        }
      }
      case Since(Duration period) -> {
        Duration between = Duration.ofNanos(Math.max(1, shorter(period).toNanos() / SAMPLES));
        if (samples.isEmpty() || isDue(now, between)) {
          sample(period, between, now);
        }
      }
    }
  }

  private static Duration shorter(Duration period) {
    return period.compareTo(LONGEST) < 0 ? period : LONGEST;
  }

  private boolean isDue(long now, Duration interval) {
    if (now - sampledAt < interval.toNanos()) {
      return false;
    }
    sampledAt = now;
    return true;
  }

  /// Records the current revision. Once per period, and at least once per hour, compacts to the
  /// revision that was current one period ago.
  private void sample(Duration period, Duration between, long now) {
    samples.addLast(member.views().get().revision());
    if (samples.size() > period.toNanos() / between.toNanos() + 1) {
      samples.removeFirst();
    }
    if (now - compactedAt < shorter(period).toNanos() || !member.isLeader()) {
      return;
    }
    if (now - began >= period.toNanos()) {
      compactTo(samples.getFirst(), now);
    } else if (samples.size() > 1) { // watchers that the restart has interrupted resume first
      // Reads the disk. If two overlap, each finds a revision that is older than the period.
      member.bulkReads().background().execute(() -> compactTo(recorded(period, now), now));
    }
  }

  /// The revision that the store had one period ago; 0 if its times do not tell, or it is
  /// compacted.
  private long recorded(Duration period, long now) {
    // If the wall clock has stepped since the startup, the earlier reading keeps more.
    long wall =
        Math.min(millis.getAsLong(), beganMillis + Duration.ofNanos(now - began).toMillis());
    var view = member.views().get();
    try {
      long revision = view.times().revisionOlderThan(period, ClockReading.of(wall));
      return revision > view.compactRevision() ? revision : 0;
    } catch (HistoryException unknown) {
      return 0;
    }
  }

  private void compactTo(long revision, long now) {
    if (revision <= 0 || revision == compacted || !member.isLeader()) {
      return;
    }
    long before = compactedAt;
    compacted = revision;
    compactedAt = now;
    var request = CompactionRequest.newBuilder().setRevision(revision).build();
    var _ =
        compact
            .apply(request)
            .whenComplete(
                (_, failure) -> {
                  if (failure != null && !isCompactedAlready(Failures.cause(failure))) {
                    compacted = 0;
                    // So the next sample tries again.
                    compactedAt = before;
                    LOGGER.warn("no compaction to revision {}: {}", revision, failure.toString());
                  }
                });
  }

  /// Whether another client has already compacted to this revision or a later one.
  private static boolean isCompactedAlready(Throwable failure) {
    return failure instanceof EtcdException refused && refused.error() == EtcdError.COMPACTED;
  }
}
