package sampo.autobackup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.backup.archive.Archiver;
import sampo.monitoring.metrics.Metrics;
import sampo.storage.BackendException;

/// Runs the [Archiver] of a member, and reports its failures in the log and in metrics.
final class ContinuousArchive {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// How long a segment waits for the leader's confirmation. It is written without one too.
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration MERGE_RETRY = Duration.ofMinutes(1);

  private final Archiver.Target target;
  private final Archiver archiver;
  private final BackupDirectory directory;
  private final LongAdder failures = new LongAdder();
  private volatile String failure = "";
  private Instant mergeFailed = Instant.EPOCH;

  ContinuousArchive(
      Archiver.Target target,
      BackupDirectory directory,
      ScheduledBackups.Member member,
      InstantSource clock,
      LongSupplier nanoTime) {
    this.target = target;
    this.directory = directory;
    var checks =
        new Archiver.Member() {
          @Override
          public boolean confirm() throws InterruptedException {
            try {
              var _ = member.current().get().get(CONFIRM_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
              return true;
            } catch (ExecutionException | TimeoutException noLeader) {
              return false;
            }
          }

          @Override
          public void requireWritable(long bytes) throws IOException {
            member.requireIntact();
            // The archive stops well before the member would reject writes for lack of space.
            directory.requireSpace(bytes, 2);
          }
        };
    this.archiver = new Archiver(target, member.store(), checks, clock, nanoTime);
  }

  Archiver archiver() {
    return archiver;
  }

  /// The cause of the failure of the last attempt; empty if it succeeded.
  String failure() {
    return failure;
  }

  void register(Metrics metrics, BackupHealth health) {
    metrics.gauge(
        "sampo_archive_lag_seconds",
        "Age of the newest state that the continuous archive restores.",
        () -> health.age().toMillis() / 1000.0);
    metrics.gauge(
        "sampo_archive_revision",
        "Newest revision that the continuous archive restores.",
        health::restorableRevision);
    metrics.gauge(
        "sampo_archive_gap_open",
        "1 while the archive has a gap that no backup has closed.",
        () -> health.hasOpenGap() ? 1 : 0);
    metrics.counter("sampo_archive_gaps_total", "Gaps found in the archive.", health::gaps);
    metrics.counter("sampo_archive_bytes_total", "Bytes written to the archive.", archiver::bytes);
    metrics.counter(
        "sampo_archive_failures_total", "Attempts to archive that failed.", failures::sum);
  }

  /// Archives the changes if that is due. Must be called regularly, by one thread that may wait for
  /// the destination.
  void tick() throws InterruptedException {
    try {
      if (archiver.tick() && !failure.isEmpty()) {
        failure = "";
        LOGGER.info("changes are archived in {} again", directory);
      }
    } catch (IOException | BackendException failed) {
      failed(failed);
    }
  }

  /// Uploads a merged segment if one is ready. Must be called regularly, by another thread than
  /// that of [#tick]. A failure leaves more files than needed, and loses nothing.
  void merge(Instant now) {
    try {
      if (Duration.between(mergeFailed, now).abs().compareTo(MERGE_RETRY) >= 0) {
        target.merger().upload();
      }
    } catch (IOException failed) {
      mergeFailed = now;
      LOGGER.debug("segments are not merged in {}", directory, failed);
    }
  }

  /// Archives the last changes before the member stops, on the thread of [#tick].
  void flush() throws InterruptedException {
    try {
      archiver.flush();
    } catch (IOException | BackendException failed) {
      failed(failed);
    }
  }

  /// Logs the first of a series of failures.
  private void failed(Exception cause) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    failures.increment();
    boolean isFirst = failure.isEmpty();
    failure = directory.reason(cause);
    if (isFirst) {
      LOGGER.error(
          "changes are not archived in {}: {}. The member retries every {} s",
          directory,
          failure,
          Archiver.INTERVAL.toSeconds());
    }
  }
}
