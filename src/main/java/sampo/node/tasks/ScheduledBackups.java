package sampo.node.tasks;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.archive.Archiver;
import sampo.archive.Label;
import sampo.archive.MemberFiles;
import sampo.archive.SavedBackup;
import sampo.config.BackupSettings;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.metrics.Metrics;
import sampo.state.backup.EtcdBackup;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreTail.Position;
import sampo.state.mvcc.Throttle;
import sampo.storage.BackendException;
import sampo.storage.IoFailure;

/// Saves backups of this member at the times of [BackupTimes], and whenever its archive needs one.
/// A failure is logged, and the backup is retried.
///
/// A member whose data are stale or corrupt saves nothing, because its backups would replace good
/// ones.
final class ScheduledBackups {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private static final RangeRequest ALL_KEYS =
      RangeRequest.newBuilder()
          .setKey(KeyRange.ZERO_BYTE)
          .setRangeEnd(KeyRange.ZERO_BYTE)
          .setCountOnly(true)
          .build();

  private final BackupSettings settings;
  private final BackupDirectory directory;
  private final Member member;
  private final @Nullable Archiver archiver;
  private final InstantSource clock;
  private final BackupTimes times;
  private final Instant started;

  /// Whether the first attempt to find the backups of earlier runs was made.
  private boolean hasLooked;

  /// Completes with the size of the store when the member first has all commits.
  private CompletableFuture<StoreSize> atStartup =
      CompletableFuture.failedFuture(new IllegalStateException("not asked yet"));

  /// Whether the newest backup of an earlier run was compared with [#atStartup], and whether that
  /// was tried.
  private boolean hasCompared;

  private boolean hasTried;

  private Archiver.@Nullable Start awaited;
  private volatile @Nullable SavedBackup last;
  private volatile long oldestMillis;
  private volatile String failure = "";
  private final LongAdder failures = new LongAdder();

  private record StoreSize(long revision, long bytes) {}

  /// The member that is saved.
  ///
  /// @param turn the position among the members
  /// @param current waits until the member has all that is committed; fails without a leader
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

  /// @param archiver null without a continuous archive
  ScheduledBackups(
      BackupSettings settings,
      BackupDirectory directory,
      Member member,
      @Nullable Archiver archiver,
      InstantSource clock) {
    this.settings = settings;
    this.directory = directory;
    this.member = member;
    this.archiver = archiver;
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

  /// The age of the last good backup. If there is none, the time since startup.
  Duration age() {
    var saved = last;
    return Duration.between(saved == null ? started : saved.at(), clock.instant());
  }

  /// The time of the last good backup, in milliseconds since the epoch; 0 for none.
  long lastMillis() {
    var saved = last;
    return saved == null ? 0 : saved.at().toEpochMilli();
  }

  long bytes() {
    var saved = last;
    return saved == null ? 0 : saved.bytes();
  }

  /// As [MemberFiles#oldestMillis].
  long oldestMillis() {
    return oldestMillis;
  }

  /// The cause of the failure of the last attempt; empty if it succeeded.
  String failure() {
    return failure;
  }

  /// Saves a backup if it is time for one. Must be called regularly, by one thread that may wait
  /// for the destination.
  void tick() throws InterruptedException {
    Instant now = clock.instant();
    try {
      look();
      Archiver.Start wanted = archiver == null ? null : archiver.awaitedBackup();
      if (wanted != null && !wanted.equals(awaited)) {
        times.needed(now);
      }
      awaited = wanted;
      // A second backup within one second would have the name of the first.
      boolean hasName = now.getEpochSecond() != lastMillis() / 1000;
      if (hasName && !now.isBefore(times.next(member.turn.get(), now))) {
        save(now);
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

  /// Looks for the backups of earlier runs. If they cannot be listed, the next backup says why.
  private void look() {
    if (atStartup.isCompletedExceptionally()) {
      atStartup = member.current.get().thenApply(_ -> size());
    }
    try {
      if (!hasLooked) {
        hasLooked = true;
        MemberFiles files = directory.list();
        oldestMillis = files.oldestMillis();
        if (!files.backups().isEmpty()) {
          last = files.backups().getFirst();
          times.saved(files.backups().getFirst().at());
        }
      }
      if (!hasTried && atStartup.state() == Future.State.SUCCESS) {
        hasTried = true;
        compare(atStartup.resultNow());
      }
    } catch (IOException unreadable) {
      LOGGER.debug("{} is not readable", directory, unreadable);
    }
  }

  private StoreSize size() {
    var view = member.store.view();
    return new StoreSize(view.revision(), view.liveBytes());
  }

  /// Protects the newest backup of an earlier run if the cluster was emptied since.
  private void compare(StoreSize size) throws IOException {
    for (SavedBackup newest : directory.list().backups().stream().limit(1).toList()) {
      if (directory.keepIfEmptied(newest, size.revision, size.bytes, member.throttle)) {
        LOGGER.warn(
            "the cluster is at revision {}, behind its backup {}/{}: it was emptied or restored."
                + " That backup stays until it is deleted by hand",
            size.revision,
            directory,
            newest.name());
      }
    }
    hasCompared = true;
  }

  private void failed(Instant now, Throwable cause) {
    failures.increment();
    failure = directory.reason(cause);
    times.failed(now);
    LOGGER.error(
        "no backup was saved in {}: {}. The next attempt is at {}",
        directory,
        failure,
        times.next(member.turn.get(), now));
  }

  private void save(Instant now) throws IOException, InterruptedException {
    member.requireIntact();
    try {
      var _ = member.current.get().get();
    } catch (ExecutionException noLeader) {
      throw new IOException(
          "no leader confirms that this member has all data (%s), see \"sampo status\""
              .formatted(IoFailure.text(noLeader)));
    }
    if (!hasCompared) {
      hasTried = true;
      compare(atStartup.exceptionally(_ -> size()).getNow(size()));
    }
    if (archiver != null && !failure.isEmpty()) {
      // Expired segments may be what fills the disk.
      directory.deleteObsolete(null, now, member.throttle);
    }
    SavedBackup saved = write(now.truncatedTo(ChronoUnit.SECONDS));
    directory.deleteObsolete(saved.at(), now, member.throttle);
    oldestMillis = archiver == null ? 0 : directory.list().oldestMillis();
    last = saved;
    failure = "";
    times.saved(now);
    LOGGER.info(
        "saved the backup {}/{} of {} MB; the next one is at {}",
        directory,
        saved.name(),
        (saved.bytes() + 999_999) / 1_000_000,
        times.next(member.turn.get(), now));
  }

  private SavedBackup write(Instant at) throws IOException {
    int history = archiver == null ? 0 : archiver.history();
    boolean hadKeys = hasKeys();
    try (var backup = new EtcdBackup(member.store, directory.clusterId())) {
      var position = new Position(backup.appliedIndex(), backup.revision());
      var label = new Label(at, history, position, clock.millis(), hadKeys && hasKeys());
      SavedBackup saved = directory.save(backup, label, member.throttle);
      if (archiver != null) {
        archiver.backedUp(label);
      }
      return saved;
    }
  }

  private boolean hasKeys() {
    return member.store.view().range(ALL_KEYS).getCount() > 0;
  }
}
