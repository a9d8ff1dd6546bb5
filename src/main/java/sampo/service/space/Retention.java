package sampo.service.space;

import java.time.Duration;
import java.util.concurrent.Executor;
import sampo.config.AutoCompaction;
import sampo.state.mvcc.View;

/// Tells which revisions `--auto-compaction-retention` lets go, on the schedule of etcd
/// (https://etcd.io/docs/latest/op-guide/maintenance/#auto-compaction).
///
/// The age of a revision is the time for which this member has run since it applied it. Each member
/// counts, so that a new leader knows the ages, and a file carries them over a restart. Only one
/// thread may call [#tick], which does not block.
final class Retention {

  /// Without a retention, history of this age goes once the store is three quarters full. Under
  /// Kubernetes, clients expect no more.
  private static final Duration UNSET = Duration.ofMinutes(5);

  private static final Duration REVISION_INTERVAL = Duration.ofMinutes(5);
  private static final Duration LONGEST_INTERVAL = Duration.ofHours(1);
  private static final Duration LEAST_BETWEEN_WRITES = Duration.ofSeconds(1);

  /// How many times the revision is recorded in each interval.
  private static final int SAMPLES = 10;

  private final AutoCompaction setting;
  private final Duration period;
  private final long interval;
  private final RevisionAges ages;
  private final Compactor.AgesFile file;
  private final Executor writer;
  private long sampledAt;
  private long dueAt;
  private long writtenAt;
  private volatile long expired;
  private volatile long due;

  /// @param now nanoseconds of the monotonic clock
  Retention(AutoCompaction setting, Compactor.AgesFile file, Executor writer, View view, long now) {
    this.setting = setting;
    this.file = file;
    this.writer = writer;
    this.period = setting instanceof AutoCompaction.Periodic(var time) ? time : UNSET;
    this.interval = Math.min(period.toNanos(), LONGEST_INTERVAL.toNanos());
    this.ages = new RevisionAges(period);
    this.sampledAt = now;
    this.writtenAt = now;
    this.dueAt = now;
    if (setting instanceof AutoCompaction.Periodic) {
      String text = file.read();
      if (text.startsWith(header(view))) {
        ages.restore(text.substring(header(view).length()), now, view.revision());
      }
    }
    ages.record(now, view.revision());
  }

  /// The revisions of another timeline have the same numbers, and other ages.
  private static String header(View view) {
    return "ages of timeline " + Long.toHexString(view.lineage().timeline()) + "\n";
  }

  /// Nothing expires before the first sample, so watchers that a restart has interrupted resume.
  void tick(View view, long now) {
    if (now - sampledAt < interval / SAMPLES) {
      return;
    }
    sampledAt = now;
    ages.record(now, view.revision());
    expired =
        setting instanceof AutoCompaction.Revisions(long count)
            ? Math.max(0, view.revision() - count)
            : ages.olderThan(period, now);
    boolean isDue =
        switch (setting) {
          case AutoCompaction.Off _ -> false;
          case AutoCompaction.Revisions _ -> now - dueAt >= REVISION_INTERVAL.toNanos();
          case AutoCompaction.Periodic _ -> due == 0 || now - dueAt >= interval;
        };
    if (isDue) {
      due = expired;
      dueAt = now;
    }
    if (setting instanceof AutoCompaction.Periodic
        && view.compactRevision() < view.revision()
        && now - writtenAt >= LEAST_BETWEEN_WRITES.toNanos()) {
      writtenAt = now;
      writer.execute(() -> file.write(header(view) + ages.toText(now)));
    }
  }

  boolean isSet() {
    return !(setting instanceof AutoCompaction.Off);
  }

  /// The newest revision that is older than the retention; 0 if there is none.
  long expired() {
    return expired;
  }

  /// The value of [#expired] when a compaction was last due: once per period, and at least hourly.
  long due() {
    return due;
  }
}
