package sampo.health;

import actors.JournalPlugin;
import actors.Raft;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.components.MemberActors;
import sampo.components.MemberComponents;
import sampo.datadir.DataDirectory;
import sampo.monitoring.insight.FileDiagnosis;
import sampo.storage.BackendException;
import sampo.storage.RecordLog;
import sampo.util.threads.Worker;

/// Looks periodically whether another program has removed, shortened or replaced files of a running
/// member, which would otherwise acknowledge writes that no startup finds.
///
/// The journal and the store report a loss themselves, as they report corruption. But the loss of
/// older events stops no member: a cleanup hits all of them at once, and none could then vote. A
/// look-up that fails is no evidence, and has no effect.
public final class FileChecks implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// The time for which a deletion is a finding: longer than the interval of a daily cleanup.
  private static final Duration REMEMBERED = Duration.ofHours(25);

  /// The last loss that has not stopped the member.
  ///
  /// @param isOfOlderEvents whether each check finds it again until these events are deleted
  private record Deletion(long nanos, boolean isOfOlderEvents) {}

  private final MemberComponents parts;
  private final DataDirectory folder;
  private final MemberActors actors;
  private final Worker worker;
  private volatile Optional<String> reported = Optional.empty();
  private volatile @Nullable Deletion deletion;
  private volatile long reportedEvent;

  /// Checks nothing before [#start].
  public FileChecks(MemberComponents parts, DataDirectory folder, MemberActors actors) {
    this.parts = parts;
    this.folder = folder;
    this.actors = actors;
    this.worker = Worker.start("file-checks", parts.time());
  }

  /// To be called once the journal is recovered and the directory confirmed.
  public void start() {
    var interval = parts.config().file().getDuration("sampo.integrity.file-check-interval");
    if (interval.isPositive()) {
      var _ = worker.every("the check of the files", interval, this::check);
    }
    parts.instruments().checks().add(found -> addTo(new FileDiagnosis(found), interval));
  }

  private void addTo(FileDiagnosis found, Duration interval) {
    noteSavedLogs();
    reported.ifPresent(found::lostRecord);
    var last = deletion;
    if (last != null) {
      var ago = Duration.ofNanos(parts.time().nanoTime() - last.nanos);
      if (ago.compareTo(REMEMBERED) < 0) {
        found.deleted(ago, !last.isOfOlderEvents || ago.compareTo(interval.multipliedBy(2)) > 0);
      }
    }
  }

  private void noteSavedLogs() {
    if (folder.takeSavedLog()) {
      var last = deletion;
      deletion = new Deletion(parts.time().nanoTime(), last != null && last.isOfOlderEvents);
    }
  }

  private void check() {
    if (parts.status().hasFailed()) {
      return;
    }
    JournalPlugin.checkFiles(actors.system(), this::compactPast);
    try {
      parts.state().files().backend().checkFiles();
      noteSavedLogs();
      report(folder.lostRecord());
    } catch (BackendException | IOException failed) {
      LOGGER.debug("the check of the files has failed", failed);
    }
  }

  /// Each check repeats this until the events are deleted.
  private void compactPast(RecordLog.Lost lost) {
    deletion = new Deletion(parts.time().nanoTime(), true);
    if (reportedEvent != lost.lastNumber()) {
      reportedEvent = lost.lastNumber();
      LOGGER.warn(
          "another program has destroyed older entries of the journal: {}. The log is compacted as"
              + " soon as the store has caught up with it. Exclude the data directory from every"
              + " cleanup: a stopped member would lose data",
          lost.cause());
    }
    actors.raft().tell(new Raft.EventsLost(lost.lastNumber()));
  }

  /// The data are whole, so a stop would only take from the operator the chance to save them.
  private void report(Optional<String> fault) {
    if (fault.isPresent() && !fault.equals(reported)) {
      LOGGER.error(
          "{}. This member still has all data, but will not start again with this directory: save"
              + " a backup now, with \"sampo snapshot save\"",
          fault.get());
    }
    reported = fault;
  }

  @Override
  public void close() {
    worker.close();
  }
}
