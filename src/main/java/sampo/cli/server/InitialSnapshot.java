package sampo.cli.server;

import java.util.List;
import java.util.function.ToIntFunction;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.config.Settings.ClusterState;
import sampo.node.Discovery;
import sampo.node.datadir.RestoredDirectory;

/// `--initial-snapshot`: the member that bootstraps a cluster restores a backup first. All others
/// get its data by joining, so they never read the backup, and cannot restore an old one beside a
/// running cluster.
final class InitialSnapshot {

  private InitialSnapshot() {}

  /// Restores the backup if this member bootstraps the cluster.
  ///
  /// @param program runs a command of `sampo`, and returns its exit code
  /// @return settings with which the member cannot bootstrap an empty cluster
  /// @throws InvalidSettings if the flags do not fit, or the restore fails
  static Settings restoreIfFirst(Settings settings, ToIntFunction<List<String>> program) {
    String backup = settings.service().membership().initialSnapshot();
    if (backup.isEmpty() || settings.initialClusterState() == ClusterState.JOINING) {
      return settings;
    }
    if (settings.initialClusterState() != ClusterState.AUTO
        || settings.initialCluster().members().size() > 1) {
      throw new InvalidSettings(
          "--initial-snapshot needs --initial-cluster-state=auto, and exactly one member in"
              + " --initial-cluster, which restores the backup; the others join it");
    }
    if (RestoredDirectory.clearIfUnused(settings.dataDir())
        && new Discovery().find(settings) == null
        && program.applyAsInt(restore(backup, settings)) != 0) {
      throw new InvalidSettings(
          "--initial-snapshot: %s was not restored, so no cluster is bootstrapped"
              .formatted(backup));
    }
    return settings.in(ClusterState.JOINING);
  }

  private static List<String> restore(String backup, Settings settings) {
    String url = settings.initialAdvertisePeerUrls().getFirst().text();
    return List.of(
        "snapshot",
        "restore",
        "--data-dir=" + settings.dataDir(),
        "--name=" + settings.name(),
        "--initial-cluster=" + settings.name() + "=" + url,
        "--initial-cluster-token=" + settings.initialCluster().token(),
        "--initial-advertise-peer-urls=" + url,
        "--",
        backup);
  }
}
