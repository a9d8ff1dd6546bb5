package sampo.autobackup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.backup.archive.Archiver;
import sampo.backup.archive.BackupRetention;
import sampo.backup.archive.Label;
import sampo.backup.archive.MemberFiles;
import sampo.backup.archive.Restorable;
import sampo.backup.archive.Restorable.Problem;
import sampo.backup.archive.SavedBackup;
import sampo.config.BackupSettings;
import sampo.monitoring.insight.BackupState.Access;
import sampo.monitoring.metrics.Metrics;
import sampo.raft.Lineage;
import sampo.state.mvcc.Store;

/// Finds out what the member's files restore, from a listing and not from its memory of uploads.
///
/// 1. It lists the files every [#INTERVAL], after each backup, and when a chain begins.
/// 2. [ScheduledBackups] reads the [Result], and saves a backup if that has a problem.
/// 3. The same listing shows a second writer, and gives [BackupCleanup] its work.
///
/// One thread calls [#tick]. The other methods are thread-safe.
final class BackupHealth {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// With the empty segments, an idle member stays below two requests a minute.
  private static final Duration INTERVAL = Duration.ofSeconds(45);

  /// How long a second writer counts as running after its last segment.
  private static final Duration WRITER_TIMEOUT = Duration.ofMinutes(15);

  /// The time after which a listing counts as failed although it has not ended, as on a mount that
  /// hangs.
  private static final Duration HANGS = Duration.ofMinutes(1);

  /// The result of a listing.
  ///
  /// @param attempts the number of backups that were saved or had failed before it
  /// @param chain as [Archiver.Progress#chain]; -1 if no segment was written before it
  /// @param oldestMillis as [MemberFiles#oldestMillis]
  /// @param wantsBackup whether a backup is due although the files are restorable: the base is
  ///   shared with a fork, or other data or an older release have used the member's name since. The
  ///   files of that release are adopted with the next backup
  record Result(
      Restorable restorable, long attempts, long chain, long oldestMillis, boolean wantsBackup) {
    Problem problem() {
      return restorable.problem();
    }
  }

  private final BackupSettings settings;
  private final BackupDirectory directory;
  private final BackupCleanup cleanup;
  private final @Nullable BackupDisk disk;
  private final Store store;
  private final @Nullable Archiver archiver;
  private final InstantSource clock;
  private final long startedMillis;

  private Instant lastAttempt = Instant.EPOCH;
  private @Nullable Set<String> listed;
  private @Nullable SavedBackup expected;
  private boolean hasSeenForeign;

  /// The labels of the last listing, by the times of their backups.
  private final Map<Instant, Label> labels = new HashMap<>();

  private volatile Result result = new Result(Restorable.NOTHING, -1, -1, 0, false);
  private volatile boolean hadBackup;
  private final LongAdder gaps = new LongAdder();
  private volatile String failure = "";
  private volatile Access access = Access.PENDING;

  /// When the running listing has begun; null if none runs.
  private volatile @Nullable Instant listingSince;

  /// Whether the next listing must [#acceptLocation].
  private volatile boolean isAccepted;

  private volatile long secondWriterMillis;

  /// Whether the last listing has omitted segments, so that a second writer may show only by its
  /// backups.
  private volatile boolean isPartial;

  /// The keys of the cluster that this one has displaced; -1 until that is known.
  private volatile long displacedKeys = -1;

  /// @param archiver null without a continuous archive
  BackupHealth(
      BackupSettings settings,
      BackupDirectory directory,
      Store store,
      @Nullable Archiver archiver,
      InstantSource clock) {
    this.settings = settings;
    this.directory = directory;
    this.cleanup = new BackupCleanup(settings.keep(), directory);
    this.disk = directory.disk();
    this.store = store;
    this.archiver = archiver;
    this.clock = clock;
    this.startedMillis = clock.millis();
  }

  void register(Metrics metrics) {
    metrics.gauge(
        "sampo_backup_restorable_age_seconds",
        "Age of the newest state that the files in --backup-dir restore.",
        () -> age().toMillis() / 1000.0);
    metrics.gauge(
        "sampo_backup_restorable",
        "1 while the files in --backup-dir restore all that the member has written there.",
        () -> result.problem() == Problem.NONE && access != Access.UNMOUNTED ? 1 : 0);
    metrics.gauge(
        "sampo_backup_location_readable",
        "1 if the last listing of --backup-dir has succeeded; else its content is unknown.",
        () -> access() == Access.READ ? 1 : 0);
    metrics.gauge(
        "sampo_backup_second_writer",
        "1 while another cluster writes to --backup-dir under the name of this member.",
        () -> hasSecondWriter() ? 1 : 0);
    metrics.gauge(
        "sampo_backup_stranded_keys",
        "Keys in --backup-dir of a cluster in whose place this one was founded empty.",
        this::strandedKeys);
    cleanup.register(metrics);
  }

  Result result() {
    return result;
  }

  BackupCleanup cleanup() {
    return cleanup;
  }

  /// Why the last listing has failed; empty if it has succeeded.
  String failure() {
    if (hangs()) {
      return "a listing of %s has not ended within a minute: check its disk or its server"
          .formatted(directory);
    }
    return failure.isEmpty() && disk != null ? disk.failure() : failure;
  }

  Access access() {
    return hangs() ? Access.FAILED : access;
  }

  private boolean hangs() {
    Instant since = listingSince;
    return since != null && clock.instant().isAfter(since.plus(HANGS));
  }

  /// Ends the reports of other writers, of an earlier cluster and of a missing disk, because an
  /// operator has accepted the location as it is. Files that others write later count again.
  void acceptLocation() {
    isAccepted = true;
  }

  /// The archive, if its newest segments extend a chain that the last listing has found whole.
  private Archiver.@Nullable Progress extension() {
    var progress = archiver == null ? null : archiver.progress();
    Result last = result;
    boolean isWhole = last.problem() == Problem.NONE && failure.isEmpty();
    return progress != null && isWhole && progress.chain() == last.chain ? progress : null;
  }

  /// The time of the newest restorable state, in milliseconds since the epoch; 0 for none.
  long restorableMillis() {
    var progress = extension();
    return progress == null || progress.millis() == 0
        ? result.restorable.millis()
        : progress.millis();
  }

  long restorableRevision() {
    var progress = extension();
    return Math.max(result.restorable.revision(), progress == null ? 0 : progress.revision());
  }

  /// The age of the newest restorable state. If there is none, the time since startup.
  Duration age() {
    long millis = restorableMillis();
    return Duration.ofMillis(Math.max(0, clock.millis() - (millis > 0 ? millis : startedMillis)));
  }

  /// Whether an archive that had a backup needs a new one.
  boolean hasOpenGap() {
    return archiver != null && hadBackup && result.problem() != Problem.NONE;
  }

  /// The number of gaps that this process has left or found.
  long gaps() {
    return gaps.sum();
  }

  boolean hasSecondWriter() {
    var timeout =
        archiver == null || isPartial ? settings.interval().multipliedBy(2) : Duration.ZERO;
    return !isAccepted
        && secondWriterMillis > 0
        && clock.millis() - secondWriterMillis < timeout.plus(WRITER_TIMEOUT).toMillis();
  }

  /// Clients soon write to an empty cluster, so it counts as one while it has fewer keys.
  long strandedKeys() {
    return !isAccepted && displacedKeys > 0 && displacedKeys > store.view().keys()
        ? displacedKeys
        : 0;
  }

  /// Does what is due. Must be called regularly, by a thread that may wait for the destination.
  void tick() {
    Instant now = clock.instant();
    var progress = archiver == null ? null : archiver.progress();
    long chain = progress == null ? -1 : progress.chain();
    long attempts = directory.attempts();
    boolean hasNews = attempts != result.attempts || chain != result.chain || isAccepted;
    Duration pause = failure.isEmpty() ? hasNews ? Duration.ZERO : INTERVAL : Archiver.INTERVAL;
    if (Duration.between(lastAttempt, now).abs().compareTo(pause) >= 0) {
      lastAttempt = now;
      try {
        check(progress, attempts, now);
        failure = "";
      } catch (IOException failed) {
        LOGGER.debug("{} cannot be listed", directory, failed);
        failure = directory.reason(failed);
      }
    }
    cleanup.tick(now);
  }

  private void check(Archiver.@Nullable Progress progress, long attempts, Instant now)
      throws IOException {
    SavedBackup saved = attempts == result.attempts ? null : directory.lastSaved();
    forgetIfAccepted();
    MemberFiles all = listWatched(now);
    Lineage lineage = store.lineage();
    MemberFiles own = all.in(lineage);
    expected = saved == null ? expected : saved;
    var restorable = Restorable.of(own, settings.encryption().fingerprint(), progress, expected);
    if (restorable.problem() == Problem.NONE) {
      expected = restorable.backup();
    } else if (result.problem() == Problem.NONE
        || restorable.problem() == Problem.OTHER_RECIPIENTS) {
      report(restorable.problem());
    }
    hadBackup |= restorable.problem() != Problem.NO_BACKUP;
    long chain = progress == null ? -1 : progress.chain();
    boolean hasLost = result.problem() == Problem.NONE && restorable.problem() != Problem.NONE;
    gaps.add(Math.max(chain - Math.max(0, result.chain), hasLost && result.chain >= 0 ? 1 : 0));
    var retention = new BackupRetention(all, lineage);
    boolean wantsBackup = wantsBackup(restorable.backup(), all, retention);
    result = new Result(restorable, attempts, chain, own.oldestMillis(), wantsBackup);
    access = disk == null || disk.failure().isEmpty() ? Access.READ : Access.UNMOUNTED;
    watchForeign(all, own, now);
    // Both show that a leader has confirmed the lineage, which may be stale after a rollback.
    if (progress != null || directory.lastSaved() != null) {
      cleanup.plan(retention, attempts, now);
      directory.markForks(all, lineage);
    }
    if (displacedKeys < 0 && lineage.timeline() != 0) {
      displacedKeys = directory.displacedKeys(lineage);
    }
  }

  private void forgetIfAccepted() throws IOException {
    if (isAccepted) {
      listed = null;
      secondWriterMillis = 0;
      displacedKeys = -1;
      isAccepted = false;
      if (disk != null) {
        disk.forget();
      }
    }
  }

  private MemberFiles listWatched(Instant now) throws IOException {
    listingSince = now;
    try {
      MemberFiles all = list();
      if (disk != null) {
        disk.check(all.backups());
      }
      return all;
    } catch (IOException failed) {
      // A report must not show the state without its cause.
      failure = directory.reason(failed);
      access = Access.FAILED;
      throw failed;
    } finally {
      listingSince = null;
    }
  }

  private boolean wantsBackup(
      @Nullable SavedBackup base, MemberFiles all, BackupRetention retention) {
    if (base == null) {
      return false;
    }
    MemberFiles own = all.in(store.lineage());
    boolean wasAway =
        directory.lastSaved() == null
            && all.backups().stream()
                .anyMatch(b -> b.at().isAfter(base.at()) && !own.backups().contains(b));
    return wasAway || retention.isShared(base);
  }

  /// Lists the files, and writes the labels again that have vanished without their backups.
  private MemberFiles list() throws IOException {
    MemberFiles all = directory.list(store.lineage());
    List<SavedBackup> unlabeled = all.backups().stream().filter(b -> b.label() == null).toList();
    boolean hasWritten = false;
    for (SavedBackup backup : unlabeled) {
      Label lost = labels.get(backup.at());
      if (lost != null) {
        directory.write(lost, store.lineage());
        hasWritten = true;
      }
    }
    all = hasWritten ? directory.list(store.lineage()) : all;
    labels.clear();
    all.in(store.lineage()).labels().forEach(label -> labels.put(label.backup(), label));
    return all;
  }

  private void report(Problem problem) {
    if (problem != result.problem()) {
      LOGGER.warn(
          "{} does not restore the newest state of this member: {}. The member saves a new backup",
          directory,
          switch (problem) {
            case NONE, NO_BACKUP -> "its last backup is missing";
            case BROKEN_CHAIN -> "changes after its last backup are missing";
            case OTHER_RECIPIENTS -> "its last backup is encrypted to other recipients";
          });
    }
  }

  private void watchForeign(MemberFiles all, MemberFiles own, Instant now) {
    Set<String> before = listed;
    listed = all.names();
    Set<String> foreign = all.foreignTo(own);
    // Old segments can enter a partial listing.
    boolean mayBeNew =
        !isPartial || all.without(own).lastMillis() > now.minus(WRITER_TIMEOUT).toEpochMilli();
    isPartial = all.isPartial();
    if (before != null && mayBeNew && !before.containsAll(foreign)) {
      if (!hasSecondWriter()) {
        LOGGER.warn(
            "another running cluster has the same id and member name, and writes to {}. Both keep"
                + " their files, but a restore needs --timeline: give each its own --backup-dir",
            directory);
      }
      secondWriterMillis = now.toEpochMilli();
    } else if (!hasSeenForeign && !foreign.isEmpty() && !own.backups().isEmpty()) {
      hasSeenForeign = true;
      LOGGER.info(
          "{} has files of another timeline with the name of this member, as after the cluster was"
              + " emptied or restored. They stay; \"sampo snapshot status\" lists them",
          directory);
    }
  }
}
