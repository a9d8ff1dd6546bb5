package sampo.node;

import actors.RaftStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.HttpUrl;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.config.Survivor;
import sampo.node.datadir.IdleDirectory;
import sampo.raft.Membership;

/// `--continue-from`: a cluster that has lost its quorum for good continues from one member. All
/// members get the setting. It concerns only those that start with data of the cluster it names.
///
/// 1. Such a member does not start. It tells the others that it gives way to the survivor.
/// 2. The survivor waits until **all** others give way or have no data, in one round. So no member
///    of the old cluster is running, not even behind a partition.
/// 3. It gives the others up, as with `--force-new-cluster`, before it opens a port for clients. A
///    note in its directory makes it repeat this step after a crash.
/// 4. The others see that a cluster with another id has a leader. They move their data aside, and
///    join it.
///
/// A member that sees a leader of the old cluster starts as usual, and notes that the setting is
/// void ([#onReady]). Otherwise it would take effect much later, when all members restart at once.
public final class Continuation {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final Duration TERMINATION = Duration.ofSeconds(30);

  /// The note of step 3.
  private static final String FORCING = "forcing";

  private enum Decision {
    VOID,
    FORCE,
    JOIN
  }

  private final Settings settings;
  private final Survivor survivor;
  private final IdleDirectory directory;

  private Continuation(Settings settings, Survivor survivor, IdleDirectory directory) {
    this.settings = settings;
    this.survivor = survivor;
    this.directory = directory;
  }

  /// Runs the steps that concern this member, if any.
  ///
  /// @return the settings with which the member starts
  /// @throws InvalidSettings if this member is the survivor, and has no data
  public static Settings run(Settings settings) throws IOException, InterruptedException {
    var directory = new IdleDirectory(settings.dataDir());
    var survivor = settings.service().membership().survivor();
    String note = directory.note();
    if (note.equals(FORCING)) {
      try (var _ = new StartupProbes(settings)) {
        force(settings, directory);
      }
    } else if (survivor == null) {
      directory.note("");
    } else if (directory.clusterId() != survivor.clusterId()) {
      LOGGER.info(
          "--continue-from={} does not concern this member, whose cluster is {}",
          survivor,
          directory.clusterId() == 0 ? "unknown" : Long.toHexString(directory.clusterId()));
    } else if (note.equals(survivor.toString())) {
      warnOfVoid(survivor);
    } else {
      try (var _ = new StartupProbes(settings)) {
        return new Continuation(settings, survivor, directory).run();
      }
    }
    return settings;
  }

  /// Makes the setting void in a cluster that has a leader. A member without data learns its
  /// cluster only after [#run], and one that was founded again may have the id of an earlier one.
  public static void onReady(Settings settings) {
    var directory = new IdleDirectory(settings.dataDir());
    var survivor = settings.service().membership().survivor();
    try {
      if (survivor != null && directory.clusterId() == survivor.clusterId()) {
        directory.note(survivor.toString());
      }
    } catch (IOException failed) {
      LOGGER.warn("remove --continue-from, which may take effect at a later startup", failed);
    }
  }

  private static void warnOfVoid(Survivor survivor) {
    LOGGER.warn(
        "--continue-from={} is void, because the cluster has had a leader since it was set. Remove"
            + " it; it can be used again after a startup without it",
        survivor);
  }

  private Settings run() throws IOException, InterruptedException {
    boolean isSurvivor = settings.name().equals(survivor.name());
    List<HttpUrl> peers = isSurvivor ? peersOfSurvivor() : List.of();
    var survey = new PeerSurvey(settings, new Standing.GivesWay(survivor), () -> others(peers));
    switch (survey.until(round -> decide(round, isSurvivor))) {
      case VOID -> warnOfVoid(survivor);
      case FORCE -> {
        directory.note(FORCING);
        force(settings, directory);
      }
      case JOIN -> {
        var aside = directory.moveAside(Long.toHexString(survivor.clusterId()));
        LOGGER.warn("joins the cluster that has continued. Delete {} once that is right", aside);
        return settings.in(Settings.ClusterState.JOINING);
      }
    }
    return settings;
  }

  /// In a StatefulSet, a member without a replica cannot run, and is not waited for.
  private List<HttpUrl> others(List<HttpUrl> peers) {
    var others = new ArrayList<>(PeerSurvey.othersOf(settings, true));
    if (!settings.service().membership().leaveOnScaleIn()) {
      others.addAll(peers);
    }
    return others;
  }

  /// Opens the data, to learn that there are any. A member that has lost them knows its ids too.
  private List<HttpUrl> peersOfSurvivor() throws InterruptedException {
    Core core = Core.start(settings);
    try {
      core.awaitRecovery();
      if (core.status().status().lastIndex() == 0 || core.lacksSnapshot()) {
        throw new InvalidSettings(
            "--continue-from=%s names a member that has lost its data: name one that has them"
                .formatted(survivor));
      }
      var own = core.parts().settings();
      var named = core.parts().state().members().membership();
      var members = named == null ? own.initialCluster().membership() : Membership.of(named);
      return members.peersOf(own.memberId()).stream()
          .map(peer -> HttpUrl.parse(members.urlsOf(peer).getFirst()))
          .toList();
    } finally {
      core.close(TERMINATION);
    }
  }

  private Optional<Decision> decide(PeerSurvey.Round round, boolean isSurvivor) {
    for (Standing.Serving other : round.serving().values()) {
      if (other.hasLeader()) {
        return Optional.of(
            other.clusterId() == survivor.clusterId() ? Decision.VOID : Decision.JOIN);
      }
    }
    var missing = round.except(this::leavesSurvivorAlone);
    if (isSurvivor && missing.isEmpty()) {
      return Optional.of(Decision.FORCE);
    }
    if (round.isLogged() && isSurvivor) {
      LOGGER.warn(
          "continues alone once {} have started with --continue-from={}, or without data: until"
              + " then they may be a quorum",
          missing,
          survivor);
    } else if (round.isLogged()) {
      LOGGER.warn(
          "keeps its data, and waits until {} has continued alone. That member must have data, and"
              + " start with --continue-from={} too",
          survivor.name(),
          survivor);
    }
    return Optional.empty();
  }

  private boolean leavesSurvivorAlone(Standing other) {
    return switch (other) {
      case Standing.GivesWay(var named) -> named.equals(survivor);
      case Standing.Joins _, Standing.Bootstraps _, Standing.Restores _ -> true;
      case Standing.Serving _, Standing.Silent _ -> false;
    };
  }

  /// Runs the member without its services until it has committed that it is alone.
  private static void force(Settings settings, IdleDirectory directory)
      throws IOException, InterruptedException {
    Core core = Core.start(settings.forced());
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
    directory.note("");
    LOGGER.warn(
        "--continue-from: this member has continued as cluster {}, which the others join now. The"
            + " setting has no further effect",
        Long.toHexString(directory.clusterId()));
  }

  private static boolean leadsAlone(RaftStatus status) {
    return status.self().equals(status.leader())
        && status.voters().equals(List.of(status.self()))
        && status.commitIndex() == status.lastIndex();
  }
}
