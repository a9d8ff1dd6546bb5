package sampo.autobackup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import org.slf4j.LoggerFactory;
import sampo.backup.archive.Archive;
import sampo.backup.archive.GivenUpMark;
import sampo.backup.archive.MemberFiles;
import sampo.backup.archive.Owner;
import sampo.backup.archive.Timelines;
import sampo.backup.destination.Destination;
import sampo.history.wire.SaveBackupResponse;
import sampo.state.mvcc.Store;

/// Makes the timeline of the running member the current one of its location, when an operator asks
/// for that. It neither reads nor deletes a backup.
///
/// 1. The member begins an epoch, which no copy of its data has.
/// 2. It saves a backup, so that the location has that epoch.
/// 3. It reserves the highest revision of the location. A later recovery begins above it, also
///    after the other timelines were removed.
/// 4. It writes a [GivenUpMark] for each other timeline.
/// 5. The checks of the member take notice, before the request ends.
///
/// One thread calls [#tick]. The other methods are thread-safe.
final class CurrentTimeline {

  /// @param saves the requests of [ScheduledBackups]
  /// @param recheck step 5
  record Member(
      Store store,
      BackupEpoch epoch,
      BackupRequests saves,
      MemberRecorder recorder,
      Runnable recheck) {}

  private final Destination destination;
  private final BackupDirectory directory;
  private final Member member;
  private final BackupRequests requests = new BackupRequests();

  /// The ticket of step 2; 0 outside that step.
  private long saving;

  CurrentTimeline(Destination destination, BackupDirectory directory, Member member) {
    this.destination = destination;
    this.directory = directory;
    this.member = member;
  }

  BackupRequests requests() {
    return requests;
  }

  /// Must be called regularly, by a thread that may wait for the destination.
  void tick() throws InterruptedException {
    try {
      if (saving != 0) {
        awaitBackup();
      } else if (requests.isAwaited()) {
        requests.begin();
        var _ = member.epoch.next().get();
        saving = member.saves.ask(0).getTicket();
      }
    } catch (ExecutionException | CancellationException noLeader) {
      fail(ScheduledBackups.unconfirmed(noLeader));
    } catch (IOException failed) {
      fail(failed);
    } catch (RuntimeException | Error bug) {
      fail(bug);
      throw bug;
    }
  }

  private void fail(Throwable cause) {
    requests.end(SaveBackupResponse.newBuilder().setFailure(directory.reason(cause)));
  }

  private void awaitBackup() throws IOException, InterruptedException {
    SaveBackupResponse backup = member.saves.ask(saving);
    if (backup.hasProgress()) {
      requests.progress(backup.getProgress());
      return;
    }
    saving = 0;
    if (backup.hasFile()) {
      giveUpOthers();
      member.recheck.run();
    }
    requests.end(backup.toBuilder().clearTicket());
  }

  private void giveUpOthers() throws IOException, InterruptedException {
    var all = new ArrayList<MemberFiles>();
    for (Owner owner : Archive.owners(destination)) {
      all.add(MemberFiles.list(destination, owner, true));
    }
    member.recorder.reserve(Timelines.highestRevision(all));
    long keeper = directory.lastSavedEpoch();
    for (GivenUpMark mark : GivenUpMark.against(all, member.store.lineage(), keeper)) {
      mark.write(destination);
    }
    LoggerFactory.getLogger("sampo.node")
        .warn("an operator has made this cluster's timeline the current one in {}", destination);
  }
}
