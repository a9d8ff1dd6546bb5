package sampo.node;

import actors.RaftStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.backup.file.BackupFile;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.datadir.DataDirectory;
import sampo.datadir.IdleDirectory;
import sampo.storage.IoFailure;

/// Makes a member the only one of a new cluster, before it opens a port for clients or peers.
///
/// 1. The member runs until it has applied its whole log, and that it is alone, at the peer URL of
///    its flags. The directory may have been that of a member with another name and URL.
/// 2. The revision of its closed store is raised ([sampo.state.mvcc.RevisionBump]).
/// 3. It runs once more, which deletes the log before the bump.
///
/// After a crash, all steps can be run again. [sampo.startup.Disk.Continuing] makes the next
/// startup do so.
public final class ForcedCluster {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final Duration TERMINATION = Duration.ofSeconds(30);

  private ForcedCluster() {}

  /// Carries `--force-new-cluster` out, if it is set and the member has data.
  ///
  /// @return the settings without that flag, so that a restart in this process does not force again
  /// @throws InvalidSettings if the member cannot continue alone; it then stays in its cluster
  public static Settings runIfSet(Settings settings) throws InterruptedException {
    if (!settings.service().membership().forceNewCluster()) {
      return settings;
    }
    var directory = new IdleDirectory(settings.dataDir());
    try {
      if (directory.read().hasNoData()) {
        LOGGER.warn("--force-new-cluster has no effect: {} has no data", settings.dataDir());
      } else {
        bumpBy(settings, settings.service().membership().bumpAmount(), directory);
        LOGGER.warn(
            "--force-new-cluster: this member gives all others up, and goes on alone as cluster {}."
                + " Start it without this flag from now on, and add new members",
            Long.toHexString(directory.clusterId()));
      }
      return settings.unforced();
    } catch (IOException unusable) {
      throw new InvalidSettings(IoFailure.explain(DataDirectory.of(settings.dataDir()), unusable));
    }
  }

  private static void bumpBy(Settings settings, long amount, IdleDirectory directory)
      throws IOException, InterruptedException {
    long stored = runUntil(settings.unforced(), _ -> true);
    if (amount == 0) {
      run(settings, 0);
      LOGGER.warn(
          "--force-new-cluster: revisions that only the other members had may be used again, so"
              + " that watches miss events and fencing tokens fall."
              + " --force-new-cluster-bump-amount=1000000000 prevents that");
      return;
    }
    long most = Math.max(0, BackupFile.MAX_BUMPED_REVISION - stored);
    if (amount > most) {
      throw new InvalidSettings(
          "--force-new-cluster-bump-amount can be at most " + most + " for this member");
    }
    directory.noteContinuing(stored + amount);
    force(settings, applied -> applied + amount);
    directory.clearNote();
  }

  /// @param firstRevision the least revision of the new cluster; 0 keeps revisions and history
  static void run(Settings settings, long firstRevision) throws IOException, InterruptedException {
    force(settings, _ -> firstRevision);
  }

  private static void force(Settings settings, LongUnaryOperator firstRevision)
      throws IOException, InterruptedException {
    long applied = runUntil(settings.forced(), ForcedCluster::leadsAlone);
    long first = firstRevision.applyAsLong(applied);
    if (first > 0) {
      new IdleDirectory(settings.dataDir()).bumpRevision(first);
      long bumped = runUntil(settings.unforced(), _ -> true);
      LOGGER.info(
          "the keys of revision {} continue at revision {}; all earlier ones count as compacted",
          applied,
          bumped);
    }
  }

  /// Runs the member without its services.
  ///
  /// @return the revision of its store
  private static long runUntil(Settings settings, Predicate<RaftStatus> isDone)
      throws InterruptedException {
    Core core = Core.startUnreachable(settings, settings.forced());
    try {
      core.awaitRecovery();
      requireComplete(core, settings);
      while (!isDone.test(core.status().status())) {
        if (core.status().hasFailed()) {
          throw new InvalidSettings(core.status().explainFailure());
        }
        core.parts().time().sleep(Duration.ofMillis(20));
      }
      return core.parts().state().store().view().revision();
    } finally {
      core.close(TERMINATION);
    }
  }

  /// A member that waits for the data of others never leads.
  private static void requireComplete(Core core, Settings settings) {
    if (core.lacksSnapshot() || core.status().hasLostData()) {
      throw new InvalidSettings(
          ("this member cannot continue alone, because %s has lost its %s: keep that directory, and"
                  + " continue from another member, or restore a backup into another --data-dir")
              .formatted(settings.dataDir(), core.lacksSnapshot() ? "store" : "journal"));
    }
  }

  private static boolean leadsAlone(RaftStatus status) {
    return status.self().equals(status.leader())
        && status.voters().equals(List.of(status.self()))
        && status.lastApplied() == status.lastIndex();
  }
}
