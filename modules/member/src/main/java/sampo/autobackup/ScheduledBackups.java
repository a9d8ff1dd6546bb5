package sampo.autobackup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.backup.archive.Label;
import sampo.backup.archive.MemberFiles;
import sampo.backup.archive.Restorable.Problem;
import sampo.backup.archive.SavedBackup;
import sampo.backup.archive.Stamp;
import sampo.backup.destination.Encryption;
import sampo.backup.file.EtcdBackup;
import sampo.config.BackupSettings;
import sampo.history.wire.SaveBackupResponse;
import sampo.monitoring.metrics.Metrics;
import sampo.raft.Lineage;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreTail.Position;
import sampo.state.mvcc.Throttle;
import sampo.storage.BackendException;
import sampo.storage.IoFailure;

/// Saves backups of this member at the times of [BackupTimes], on request, and whenever
/// [BackupHealth] finds that its files need one. A failure is logged, and the backup is retried.
///
/// A member whose data are stale or corrupt saves nothing, because its backups would replace good
/// ones.
final class ScheduledBackups {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// The most seconds for which a backup waits if its second is taken.
  private static final int LONGEST_DELAY = 4;

  private final BackupSettings settings;
  private final BackupDirectory directory;
  private final Member member;
  private final BackupHealth health;
  private final BackupRequests requests = new BackupRequests();
  private final InstantSource clock;
  private final BackupTimes times;
  private final Instant started;

  private boolean hasLooked;

  /// Whether a backup for a problem is due, or has failed.
  private boolean isHealing;

  /// No backup begins before this time, so that twins take different seconds.
  private Instant notBefore = Instant.EPOCH;

  private volatile String failure = "";
  private final LongAdder failures = new LongAdder();

  /// The member that is saved.
  ///
  /// @param turn the position among the members
  /// @param current as [BackupEpoch]; fails without a leader
  /// @param isCorrupt whether an alarm says that the data are wrong
  /// @param throttle slows the backups down
  record Member(
      Supplier<BackupTimes.Turn> turn,
      Supplier<CompletableFuture<Boolean>> current,
      BooleanSupplier isCorrupt,
      Store store,
      Throttle throttle) {

    void requireIntact() throws IOException {
      if (isCorrupt.getAsBoolean()) {
        throw new IOException(
            "the CORRUPT alarm is on, see docs/operations.md, \"When a member is corrupt\"");
      }
    }
  }

  ScheduledBackups(
      BackupSettings settings,
      BackupDirectory directory,
      Member member,
      BackupHealth health,
      InstantSource clock) {
    this.settings = settings;
    this.directory = directory;
    this.member = member;
    this.health = health;
    this.clock = clock;
    this.started = clock.instant();
    this.times = new BackupTimes(settings.interval(), started);
  }

  void register(Metrics metrics) {
    metrics.gauge(
        "sampo_backup_age_seconds",
        "Age of the last good backup of --backup-dir.",
        () -> age().toMillis() / 1000.0);
    metrics.gauge(
        "sampo_backup_interval_seconds",
        "Time between two backups (--backup-interval).",
        () -> settings.interval().toMillis() / 1000.0);
    metrics.gauge(
        "sampo_backup_bytes", "Size of the last good backup of --backup-dir.", this::bytes);
    metrics.counter(
        "sampo_backup_failures_total", "Backups for --backup-dir that failed.", failures::sum);
  }

  BackupRequests requests() {
    return requests;
  }

  /// The last good backup that the location has, unless it was not listed since one was saved.
  private @Nullable SavedBackup last() {
    var found = health.result();
    return found.attempts() != directory.attempts()
            && failure.isEmpty()
            && directory.lastSaved() != null
        ? directory.lastSaved()
        : found.restorable().backup();
  }

  /// The age of the last good backup. If there is none, the time since startup.
  Duration age() {
    var saved = last();
    return Duration.between(saved == null ? started : saved.at(), clock.instant());
  }

  /// The time of the last good backup, in milliseconds since the epoch; 0 for none.
  long lastMillis() {
    var saved = last();
    return saved == null ? 0 : saved.at().toEpochMilli();
  }

  long bytes() {
    var saved = last();
    return saved == null ? 0 : saved.bytes();
  }

  /// The cause of the failure of the last attempt; empty if it succeeded.
  String failure() {
    return failure;
  }

  /// A step before each backup, when a leader has confirmed the store.
  interface Preparation {
    void run() throws InterruptedException;
  }

  /// Saves a backup if it is time for one. Must be called regularly, by one thread that may wait
  /// for the destination.
  void tick(Preparation preparation) throws InterruptedException {
    Instant now = clock.instant();
    try {
      look(now);
      boolean isDue = requests.isAwaited() || !now.isBefore(times.next(member.turn.get(), now));
      if (isDue
          && !(now.isBefore(notBefore) && now.plusSeconds(LONGEST_DELAY).isAfter(notBefore))) {
        requests.begin();
        save(preparation);
      }
    } catch (CancellationException stopped) {
      throw new InterruptedException();
    } catch (IOException | BackendException failed) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      failed(now, failed);
    } catch (RuntimeException | Error bug) {
      failed(now, bug);
      throw bug;
    }
  }

  /// Plans a backup if the files have a problem, as a listing after the last attempt has shown.
  private void look(Instant now) {
    BackupHealth.Result found = health.result();
    if (found.attempts() != directory.attempts()) {
      return;
    }
    SavedBackup base = found.restorable().backup();
    if (!hasLooked && base != null) {
      times.saved(base.at());
    }
    hasLooked = true;
    if (found.problem() == Problem.NONE && !found.wantsBackup()) {
      isHealing = false;
      times.healed();
      return;
    }
    // An archive needs a backup after its first segment; otherwise the first one has its own time.
    boolean isFirst = found.problem() == Problem.NO_BACKUP && !times.hasSaved();
    if (!isHealing && (settings.continuous() ? found.chain() >= 0 : !isFirst)) {
      isHealing = true;
      times.needed(now);
    }
  }

  private void failed(Instant now, Throwable cause) {
    failures.increment();
    failure = directory.reason(cause);
    times.failed(now);
    directory.countAttempt();
    requests.end(SaveBackupResponse.newBuilder().setFailure(failure));
    LOGGER.error(
        "no backup was saved in {}: {}. The next attempt is at {}",
        directory,
        failure,
        times.next(member.turn.get(), now));
  }

  static IOException unconfirmed(Exception noLeader) {
    return new IOException(
        "no leader confirms that this member has all data (%s), see \"sampo status\""
            .formatted(IoFailure.text(noLeader)));
  }

  private void save(Preparation preparation) throws IOException, InterruptedException {
    member.requireIntact();
    try {
      var _ = member.current.get().get();
    } catch (ExecutionException noLeader) {
      throw unconfirmed(noLeader);
    }
    preparation.run();
    MemberFiles files = directory.prepare(member.store, member.throttle);
    Instant now = clock.instant();
    SavedBackup saved = write(now.truncatedTo(ChronoUnit.SECONDS), files);
    if (saved == null) {
      long delay =
          Math.floorMod(member.store.lineage().hashCode() + now.hashCode(), LONGEST_DELAY - 1);
      notBefore = now.truncatedTo(ChronoUnit.SECONDS).plusSeconds(1 + delay);
      return;
    }
    failure = "";
    isHealing = false;
    times.saved(now);
    directory.countAttempt();
    String file = directory + "/" + saved.name();
    String stored = settings.encryption().fingerprint() == 0 ? file : file + Encryption.SUFFIX;
    requests.end(SaveBackupResponse.newBuilder().setFile(stored).setRevision(saved.revision()));
    LOGGER.info(
        "saved the backup {} of {} MB; the next one is at {}",
        file,
        (saved.bytes() + 999_999) / 1_000_000,
        times.next(member.turn.get(), now));
  }

  /// @return null if the second is taken, or an election has ended the epoch
  private @Nullable SavedBackup write(Instant at, MemberFiles files) throws IOException {
    long keys = member.store.view().keys();
    try (var backup = new EtcdBackup(member.store, directory.clusterId())) {
      Lineage lineage = member.store.lineage();
      if (lineage.open() == null) {
        return null;
      }
      long previous =
          files.in(lineage).backups().reversed().stream()
              .flatMap(last -> Stream.ofNullable(last.label()))
              .mapToLong(Label::hash)
              .findFirst()
              .orElse(0);
      keys = Math.min(keys, member.store.view().keys());
      var stamp = Stamp.of(lineage, keys, settings.encryption().fingerprint(), previous);
      var position = new Position(backup.appliedIndex(), backup.revision());
      var label = new Label(at, 0, position, clock.millis(), backup.length(), stamp);
      return directory.claim(label, lineage, files)
          ? directory.save(backup, label, member.throttle, requests::progress)
          : null;
    }
  }
}
