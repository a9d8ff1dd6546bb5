package sampo.service.space;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import sampo.config.AutoCompaction;
import sampo.history.ClockReading;
import sampo.history.HistoryException;
import sampo.state.mvcc.View;

/// Tells which revisions `--auto-compaction-retention` lets go, on the schedule of etcd
/// (https://etcd.io/docs/latest/op-guide/maintenance/#auto-compaction).
///
/// The age of a revision is the time for which this member has run since it applied it. Each member
/// counts, so that a new leader knows the ages, and a file carries them over a restart.
///
/// That count is too low for revisions from before the startup if the member was stopped, has no
/// such file, or has received them from a peer. [#dated] also asks the times that the store
/// records, which are those of wall clocks. Only one thread may call [#tick], which does not block.
///
/// A restart can keep history longer by the time of the stop and up to 6 minutes more. The count
/// begins at zero when the retention is turned on. A backup has no recorded times, so its revisions
/// age from the restore on, as in etcd.
final class CompactionRetention {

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
  private final LongSupplier wallClock;
  private final long startedAt;
  private final long startedMillis;
  private long sampledAt;
  private long dueAt;
  private long writtenAt;
  private volatile long expired;
  private volatile long due;
  private volatile long recorded;

  /// @param writer runs what reads or writes the disk
  /// @param wallClock in milliseconds
  /// @param now nanoseconds of the monotonic clock
  CompactionRetention(
      AutoCompaction setting,
      Compactor.AgesFile file,
      Executor writer,
      LongSupplier wallClock,
      View view,
      long now) {
    this.setting = setting;
    this.file = file;
    this.writer = writer;
    this.period = setting instanceof AutoCompaction.Periodic(var time) ? time : UNSET;
    this.interval = Math.min(period.toNanos(), LONGEST_INTERVAL.toNanos());
    this.ages = new RevisionAges(period);
    this.wallClock = wallClock;
    this.startedAt = now;
    this.startedMillis = wallClock.getAsLong();
    this.sampledAt = now;
    this.writtenAt = now;
    this.dueAt = now;
    if (setting instanceof AutoCompaction.Periodic) {
      String text = file.read();
      if (text.startsWith(header(view))) {
        ages.restore(text.substring(header(view).length()), now, view.revision());
      }
      writer.execute(() -> readTimes(view, now));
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
      writer.execute(() -> {
        file.write(header(view) + ages.toText(now));
        readTimes(view, now);
      });
    }
  }

  /// Dates only revisions that were written before the startup, because this process has counted
  /// the others. It goes on for a second period, for those that the member had to catch up with.
  private void readTimes(View view, long now) {
    var uptime = Duration.ofNanos(now - startedAt);
    if (uptime.dividedBy(2).compareTo(period) > 0) {
      return;
    }
    // After a step of the wall clock, the earlier of both readings keeps more.
    var wall = ClockReading.of(Math.min(wallClock.getAsLong(), startedMillis + uptime.toMillis()));
    try {
      recorded =
          view.times().revisionOlderThan(uptime.compareTo(period) > 0 ? uptime : period, wall);
    } catch (HistoryException unknown) {
      // No time is that old, or a clock has stepped since. The last result stays true.
    }
  }

  boolean isSet() {
    return !(setting instanceof AutoCompaction.Off);
  }

  /// The newest revision that is older than the retention; 0 if there is none.
  long expired() {
    return expired;
  }

  /// The newest revision that is older than a periodic retention, by the count or by its recorded
  /// time; 0 if there is none. A wrong clock can make it too high.
  long dated() {
    return setting instanceof AutoCompaction.Periodic ? Math.max(expired, recorded) : 0;
  }

  /// The value of [#expired] when a compaction was last due: once per period, and at least hourly.
  long due() {
    return due;
  }
}
