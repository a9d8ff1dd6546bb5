package sampo.node;

import actors.RaftStatus;
import java.time.Duration;
import java.util.List;
import sampo.config.InvalidSettings;
import sampo.config.Settings;

/// Makes a member the only one of a new cluster, before it opens a port for clients.
final class ForcedCluster {

  private static final Duration TERMINATION = Duration.ofSeconds(30);

  private ForcedCluster() {}

  /// Runs the member without its services until it has committed that it is alone. May be repeated
  /// after a crash.
  ///
  /// @param firstRevision the least revision of the new cluster
  static void run(Settings settings, long firstRevision) throws InterruptedException {
    Core core = Core.startUnreachable(settings.forced());
    try {
      core.awaitRecovery();
      while (!leadsAlone(core.status().status())) {
        if (core.status().hasFailed()) {
          throw new InvalidSettings(core.status().explainFailure());
        }
        core.parts().time().sleep(Duration.ofMillis(20));
      }
    } finally {
      core.close(TERMINATION);
    }
  }

  private static boolean leadsAlone(RaftStatus status) {
    return status.self().equals(status.leader())
        && status.voters().equals(List.of(status.self()))
        && status.commitIndex() == status.lastIndex();
  }
}
