package sampo.autobackup;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.backup.archive.UncertainTimelineException;
import sampo.history.HistoryException;
import sampo.monitoring.insight.BackupState;
import sampo.monitoring.insight.BackupState.AutoRestore;
import sampo.startup.BackupDirContents;
import sampo.startup.DataState;
import sampo.state.mvcc.Store;

/// Finds out whether `--auto-restore` would bring the running cluster back. It reads the
/// [BackupLocation] as a startup does, with the member's own permissions and key: after each
/// backup, and regularly.
///
/// One thread calls [#tick] and [#check]. The other methods are thread-safe.
final class RestoreCheck {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final Duration IN_BUCKET = Duration.ofMinutes(5);

  /// The interval in a directory, and after a failure.
  private static final Duration SOON = Duration.ofSeconds(30);

  /// @param failure empty unless the state is [AutoRestore#FAILS]
  /// @param rivals the timelines, if [CurrentTimeline] ends the failure; else empty
  record Result(AutoRestore state, String failure, List<String> rivals) {
    Result(AutoRestore state, String failure) {
      this(state, failure, List.of());
    }
  }

  private final BackupLocation location;
  private final long clusterId;
  private final Store store;
  private final InstantSource clock;
  private Instant lastCheck = Instant.EPOCH;
  private Duration interval = SOON;
  private long checkedBackup;
  private volatile Result result = new Result(AutoRestore.UNKNOWN, "");

  RestoreCheck(BackupLocation location, long clusterId, Store store, InstantSource clock) {
    this.location = location;
    this.clusterId = clusterId;
    this.store = store;
    this.clock = clock;
  }

  Result result() {
    return result;
  }

  /// Checks at once.
  void check() {
    lastCheck = clock.instant();
    var reading = location.read(true);
    Result found = resultOf(reading);
    boolean fails = found.state == AutoRestore.FAILS;
    if (fails && result.state != AutoRestore.FAILS && !Thread.currentThread().isInterrupted()) {
      LOGGER.warn(
          "--auto-restore would not bring this cluster back: {}{}",
          found.failure,
          found.rivals.isEmpty()
              ? ""
              : ". If this cluster has the right data, run: " + BackupState.MAKE_CURRENT);
    }
    result = found;
    interval = reading.backups().isBucket() && !fails ? IN_BUCKET : SOON;
    note(reading.use());
  }

  /// @param backupMillis the time of the member's last good backup; 0 for none
  void tick(long backupMillis) {
    Instant now = clock.instant();
    if (backupMillis == 0) {
      result = new Result(AutoRestore.UNKNOWN, "");
    } else if (backupMillis != checkedBackup
        || Duration.between(lastCheck, now).abs().compareTo(interval) >= 0) {
      check();
    }
    checkedBackup = backupMillis;
  }

  private Result resultOf(BackupLocation.Reading reading) {
    BackupDirContents found = reading.backups();
    var kept = found.timelines().stream().filter(each -> each.clusterId() != 0).toList();
    if (reading.failure() instanceof UncertainTimelineException
        && location.isKeyElsewhere()
        && kept.stream().filter(each -> !isReplaced(each)).count() == 1) {
      return new Result(AutoRestore.NEEDS_KEY, "");
    }
    DataState highest =
        kept.stream().max(Comparator.comparingLong(DataState::revision)).orElse(null);
    if (reading.failure() != null && !(reading.lacksKey() && location.isKeyElsewhere())) {
      return failureOf(reading);
    }
    DataState chosen =
        found.timelines().stream()
            .filter(each -> each.timeline() == found.newest())
            .findFirst()
            .orElse(highest);
    if (chosen == null) {
      return new Result(AutoRestore.UNKNOWN, "");
    }
    if (isForeign(chosen)) {
      return new Result(
          AutoRestore.FAILS,
          ("timeline %016x of cluster %016x counts as the newest, and is not this cluster's. Give"
                  + " each installation a --backup-dir of its own")
              .formatted(chosen.timeline(), chosen.clusterId()),
          rivals(reading));
    }
    if (location.isDeclared() && !found.isDeclarationUsed()) {
      return new Result(AutoRestore.DECLARED, "");
    }
    return new Result(reading.failure() == null ? AutoRestore.READY : AutoRestore.NEEDS_KEY, "");
  }

  /// The remedies in the messages of a choice are flags of the restore, which mend nothing here.
  private static Result failureOf(BackupLocation.Reading reading) {
    String place = reading.backups().location();
    return switch (reading.failure()) {
      case UncertainTimelineException _ ->
          new Result(
              AutoRestore.FAILS,
              ("the newest state is ambiguous in %s: it also has the backups of a trial, a"
                      + " rehearsal, another cluster, or the time before a rollback")
                  .formatted(place),
              rivals(reading));
      case HistoryException _ ->
          new Result(
              AutoRestore.FAILS,
              "no backup in %s leads to its newest changes".formatted(place),
              reading.timelines().size() > 1 ? rivals(reading) : List.of());
      case null, default ->
          new Result(AutoRestore.FAILS, reading.backups().problem().lines().findFirst().orElse(""));
    };
  }

  private static List<String> rivals(BackupLocation.Reading reading) {
    return reading.timelines().stream().map(each -> each.candidate().toString()).toList();
  }

  private boolean isForeign(DataState state) {
    var own = store.lineage();
    return state.clusterId() != clusterId
        || (state.root() != 0 && own.bornMillis() > 0 && state.root() != own.timeline());
  }

  /// Without the key, only the store tells what the files would: that a timeline is an ancestor.
  private boolean isReplaced(DataState state) {
    var own = store.lineage();
    return state.toMillis() <= own.bornMillis()
        && own.origins().stream().anyMatch(origin -> origin.timeline() == state.timeline());
  }

  /// The note outlasts the seed's file, and the backups that prove the descent.
  private void note(Declaration.Use use) {
    try {
      if (use instanceof Declaration.Seeded(long first)) {
        location.noteDeclaration(first);
      }
    } catch (IOException failed) {
      LOGGER.debug("the use of --initial-snapshot is noted at the next check", failed);
    }
  }
}
