package sampo.node.tasks;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.archive.Archiver;
import sampo.archive.Owner;
import sampo.destination.Destination;
import sampo.metrics.Metrics;
import sampo.storage.BackendException;

/// Runs the [Archiver] of a member, and reports its failures in the log and in metrics.
final class ContinuousArchive {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// How long a segment waits for the leader's confirmation. It is written without one too.
  private static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(1);

  private final Archiver archiver;
  private final BackupDirectory directory;
  private final InstantSource clock;
  private final long startedMillis;
  private final LongAdder failures = new LongAdder();
  private volatile String failure = "";

  ContinuousArchive(
      Destination destination,
      Owner owner,
      BackupDirectory directory,
      ScheduledBackups.Member member,
      InstantSource clock,
      LongSupplier nanoTime) {
    this.directory = directory;
    this.clock = clock;
    this.startedMillis = clock.millis();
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
    this.archiver = new Archiver(destination, owner, member.store(), checks, clock, nanoTime);
  }

  Archiver archiver() {
    return archiver;
  }

  /// The cause of the failure of the last attempt; empty if it succeeded.
  String failure() {
    return failure;
  }

  /// Whether there is a gap that no backup has closed yet.
  boolean hasOpenGap() {
    return archiver.gap() != null && archiver.awaitedBackup() != null;
  }

  /// The age of the newest state that is archived. If there is none, the time since startup.
  Duration lag() {
    long archived = archiver.archivedMillis();
    return Duration.ofMillis(
        Math.max(0, clock.millis() - (archived > 0 ? archived : startedMillis)));
  }

  void register(Metrics metrics) {
    metrics.gauge(
        "sampo_archive_lag_seconds",
        "Age of the newest state in the continuous archive.",
        () -> lag().toMillis() / 1000.0);
    metrics.gauge(
        "sampo_archive_revision",
        "Newest revision in the continuous archive.",
        archiver::archivedRevision);
    metrics.gauge(
        "sampo_archive_gap_open",
        "1 while the archive has a gap that no backup has closed.",
        () -> hasOpenGap() ? 1 : 0);
    metrics.counter("sampo_archive_gaps_total", "Gaps found in the archive.", archiver::gaps);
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
