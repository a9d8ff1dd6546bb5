package sampo.autobackup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.backup.archive.BackupRetention;
import sampo.backup.archive.Keep;
import sampo.monitoring.metrics.Metrics;

/// Deletes the files that [BackupRetention] chooses. A failure is a warning of its own: it stops no
/// backup, and the other files are still tried.
///
/// One thread calls [#plan] and [#tick]. The other methods are thread-safe.
final class BackupCleanup {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// So few deletions at a time delay no listing.
  private static final int PER_TICK = 200;

  /// The time from a failed deletion to the next attempt, unless a backup comes first.
  private static final Duration RETRY = Duration.ofHours(1);

  private final Keep keep;
  private final BackupDirectory directory;
  private final Deque<BackupRetention.Deletion> waiting = new ArrayDeque<>();
  private final LongAdder failures = new LongAdder();
  private long plannedAttempts;

  /// The time of the last failure since the last plan.
  private @Nullable Instant failed;

  private volatile String failure = "";

  BackupCleanup(Keep keep, BackupDirectory directory) {
    this.keep = keep;
    this.directory = directory;
  }

  void register(Metrics metrics) {
    metrics.counter(
        "sampo_backup_deletion_failures_total",
        "Deletions of expired files in --backup-dir that failed.",
        failures::sum);
    metrics.gauge(
        "sampo_backup_deletion_failing",
        "1 while expired files in --backup-dir cannot be deleted.",
        () -> failure.isEmpty() ? 0 : 1);
  }

  /// Why expired files stay; empty if the last deletions have succeeded.
  String failure() {
    return failure;
  }

  /// Chooses the files. They expire only after a backup, also a failed one: expired segments may be
  /// what fills the disk.
  ///
  /// @param attempts the number of backups that were saved or have failed
  void plan(BackupRetention retention, long attempts, Instant now) {
    boolean isRetry = failed != null && Duration.between(failed, now).abs().compareTo(RETRY) >= 0;
    boolean expires = attempts != plannedAttempts || (isRetry && attempts > 0);
    if (!keep.deletes() || !(expires || isRetry || (failed == null && waiting.isEmpty()))) {
      return;
    }
    plannedAttempts = attempts;
    failed = null;
    waiting.clear();
    waiting.addAll(retention.merged());
    if (expires) {
      waiting.addAll(retention.expired(keep, now));
    }
  }

  void tick(Instant now) {
    for (int i = 0; i < PER_TICK && !waiting.isEmpty(); i++) {
      BackupRetention.Deletion file = waiting.remove();
      try {
        directory.delete(file.name());
        for (String label : file.labels()) {
          directory.delete(label);
        }
      } catch (IOException rejected) {
        if (Thread.currentThread().isInterrupted()) {
          return;
        }
        failed(rejected, now);
      }
    }
    if (waiting.isEmpty() && failed == null) {
      failure = "";
    }
  }

  private void failed(IOException cause, Instant now) {
    failures.increment();
    failed = now;
    boolean isFirst = failure.isEmpty();
    failure = directory.reason(cause);
    if (isFirst) {
      LOGGER.warn(
          "expired files stay in {}: {}. Backups continue. Allow deletions, or leave retention to"
              + " the bucket with --backup-delete=false",
          directory,
          failure);
    }
  }
}
