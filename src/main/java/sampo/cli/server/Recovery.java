package sampo.cli.server;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.function.ToIntFunction;
import sampo.SampoNode;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.config.Settings.ClusterState;
import sampo.node.Continuation;
import sampo.node.Discovery;
import sampo.node.StartupProbes;
import sampo.node.datadir.IdleDirectory;
import sampo.storage.IoFailure;

/// The steps before a member starts that bring its cluster back after a disaster: a [Continuation],
/// or an [InitialSnapshot].
///
/// Only one member ever restores: the first of `--initial-cluster` by name. All others get its data
/// by joining, so all begin with the same state, and none restores beside a running cluster.
final class Recovery {

  private Recovery() {}

  /// Runs the steps, and starts the member.
  ///
  /// @param program runs a command of `sampo`, and returns its exit code
  /// @throws InvalidSettings if the flags do not fit, or a step fails for good
  static SampoNode start(Settings settings, Server.Start start, ToIntFunction<List<String>> program)
      throws Exception {
    SampoNode member = start.start(prepare(settings, program));
    var _ = member.whenReady().thenRunAsync(() -> Continuation.onReady(settings));
    return member;
  }

  /// @return settings with which the member cannot bootstrap an empty cluster by mistake
  private static Settings prepare(Settings given, ToIntFunction<List<String>> program)
      throws InterruptedException {
    try {
      Settings settings =
          given.initialClusterState().joinsByItself() ? Continuation.run(given) : given;
      return settings.service().membership().restore().isOn()
          ? restoreIfFirst(settings, program)
          : settings;
    } catch (IOException unusable) {
      throw new InvalidSettings(IoFailure.explain(given.dataDir(), unusable));
    }
  }

  private static Settings restoreIfFirst(Settings settings, ToIntFunction<List<String>> program)
      throws IOException, InterruptedException {
    boolean isFirst = isFirst(settings);
    Settings joining = settings.in(ClusterState.JOINING);
    if (new IdleDirectory(settings.dataDir()).hasData()) {
      return joining;
    }
    try (var _ = new StartupProbes(settings)) {
      if (isFirst) {
        return new InitialSnapshot(settings, program).restoreUnlessRunning() ? joining : settings;
      }
      var _ = Discovery.findsCluster(joining);
      return joining;
    }
  }

  private static boolean isFirst(Settings settings) {
    var state = settings.initialClusterState();
    var names = settings.initialCluster().members().keySet();
    if (state != ClusterState.JOINING
        && !settings.service().membership().restore().automatic()
        && (state != ClusterState.AUTO || names.size() > 1)) {
      throw new InvalidSettings(
          "--initial-snapshot needs --initial-cluster-state=auto, and exactly one member in"
              + " --initial-cluster, which restores the backup; the others join it");
    }
    return state == ClusterState.AUTO && settings.name().equals(Collections.min(names));
  }
}
