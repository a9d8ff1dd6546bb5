package sampo.node;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.HostAddresses;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.config.Settings.ClusterState;
import sampo.config.Survivor;
import sampo.datadir.DataDirectory;
import sampo.datadir.IdleDirectory;
import sampo.health.OwnMachine;
import sampo.node.tasks.RootUser;
import sampo.remedy.Remedy;
import sampo.remedy.Supervisor;
import sampo.startup.AddedUrl;
import sampo.startup.Decision;
import sampo.startup.Disk;
import sampo.startup.Standing;
import sampo.startup.Startup;
import sampo.startup.StartupFlags;
import sampo.storage.IoFailure;
import sampo.util.time.Time;

/// Runs the [Startup] of a member in this process: asks the others every second, and says what the
/// member waits for.
public final class MemberStartup {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  /// The rounds after which the log repeats an unchanged reason.
  private static final int ROUNDS_PER_LINE = 10;

  private final Settings settings;
  private final Time time = Time.SYSTEM;
  private final IdleDirectory directory;
  private final Supervisor supervisor;
  private @Nullable StartupProbes probes;
  private Decision.@Nullable Wait logged;
  private int roundsSinceLogged;

  private MemberStartup(Settings settings) {
    this.settings = settings;
    this.directory = new IdleDirectory(settings.dataDir());
    this.supervisor = OwnMachine.of(settings).supervisor();
  }

  /// The startup of `sampo server`, which also recovers a cluster.
  ///
  /// @param program runs a command of `sampo`, and returns its exit code
  /// @return settings that have the decision, so that [#run] does not repeat it
  /// @throws InvalidSettings if the member must not start
  public static Settings runWithRecovery(Settings given, ToIntFunction<List<String>> program)
      throws InterruptedException {
    PortCheck.requireFree(given);
    RootUser.requireUsable(given.security().auth());
    Settings settings = StoredSettings.resolve(given);
    var startup = new MemberStartup(settings);
    var flags = StartupFlags.of(settings).at(startup.time.instant());
    Settings decided = startup.decide(flags, false, program);
    // A later decision in this process restores nothing, and must not begin empty instead.
    return flags.restore().isOn() && flags.state() == ClusterState.AUTO
        ? decided.in(ClusterState.JOINING)
        : decided;
  }

  /// The startup of a member that recovers no cluster.
  ///
  /// @return the settings with which the member opens its directory
  public static Settings run(Settings settings) throws InterruptedException {
    return settings.initialCluster().identity() == null
        ? withoutRecovery(settings, false)
        : settings;
  }

  /// As [#run], after [Core#isInWrongCluster].
  public static Settings afterRejection(Settings settings) throws InterruptedException {
    return withoutRecovery(settings.beganWith(0), true);
  }

  private static Settings withoutRecovery(Settings given, boolean isRejected)
      throws InterruptedException {
    Settings settings = StoredSettings.resolve(given);
    return new MemberStartup(settings)
        .decide(StartupFlags.of(settings).withoutRecovery(), isRejected, _ -> 1);
  }

  /// Makes `--continue-from` void in a cluster that has a leader. Otherwise it would take effect
  /// much later, when all members restart at once.
  public static void onReady(Settings settings) {
    var directory = new IdleDirectory(settings.dataDir());
    var survivor = settings.service().membership().survivor();
    try {
      if (survivor != null && directory.clusterId() == survivor.clusterId()) {
        directory.noteVoid(survivor.toString());
        LOGGER.warn(
            "--continue-from={} is void, because the cluster has had a leader since it was set."
                + " Remove it; it can be used again after a startup without it",
            survivor);
      }
    } catch (IOException failed) {
      LOGGER.warn("remove --continue-from, which may take effect at a later startup", failed);
    }
  }

  /// Lets a member that has removed itself ask to be added at its next startup.
  public static void onLeft(Settings settings) {
    try {
      new IdleDirectory(settings.dataDir()).noteLeft();
    } catch (IOException failed) {
      LOGGER.warn("to let this member join again later, add it with \"sampo member add\"", failed);
    }
  }

  /// A sentence with the command for a member that has stopped because of its data; else empty.
  public static String wayBack(Core core, Settings settings) {
    var status = core.status();
    if (!status.wasRejected() && !status.isSecondCluster() && !status.hasLostLog()) {
      return "";
    }
    var remedy = StartupFlags.of(settings).rejoining();
    var supervisor = OwnMachine.of(settings).supervisor();
    return supervisor.command(remedy).isEmpty()
        ? ""
        : supervisor.explain("", List.of(remedy)).lines();
  }

  private Settings decide(
      StartupFlags flags, boolean isRejected, ToIntFunction<List<String>> program)
      throws InterruptedException {
    Settings decided = decideAtOwnUrl(flags, isRejected, program);
    if (decided.initialAdvertisePeerUrls().equals(settings.initialAdvertisePeerUrls())) {
      return decided;
    }
    LOGGER.info(
        "{} takes the peer URL under which it was added: {}",
        settings.name(),
        decided.initialAdvertisePeerUrls());
    return new MemberStartup(decided)
        .decide(StartupFlags.of(decided).withoutRecovery(), isRejected, program);
  }

  /// @return settings with the decision, or undecided ones with the [AddedUrl]
  private Settings decideAtOwnUrl(
      StartupFlags flags, boolean isRejected, ToIntFunction<List<String>> program)
      throws InterruptedException {
    try (var survey = new PeerSurvey(settings)) {
      Disk disk = isRejected ? Disk.Vacant.REJECTED : readDisk(flags);
      if (disk.hasNoData()) {
        settings.given().requireConsistent();
      }
      if (flags.survivor() != null || (flags.restore().isOn() && !(disk instanceof Disk.Used))) {
        var _ = probes();
      }
      var machine = new LocalMachine(settings, survey, program, time);
      Settings decided = steps(new Startup(flags, disk, machine), survey);
      var _ = directory.clearStaged();
      return decided;
    } catch (IOException unusable) {
      throw new InvalidSettings(IoFailure.explain(DataDirectory.of(settings.dataDir()), unusable));
    } finally {
      if (probes != null) {
        probes.close();
      }
    }
  }

  private Disk readDisk(StartupFlags flags) throws IOException {
    Disk disk = directory.read();
    if (disk instanceof Disk.Removed && isPod()) {
      return Disk.Vacant.LEFT;
    }
    Survivor survivor = flags.survivor();
    if (disk instanceof Disk.Used(long cluster, String voided)) {
      if (survivor == null && flags.canRestore() && !voided.isEmpty()) {
        directory.clearNote();
      } else if (survivor != null && survivor.clusterId() != cluster) {
        LOGGER.warn(
            "--continue-from={} has no effect, because this member's cluster is {}. If the cluster"
                + " has continued, remove the setting; otherwise correct the id",
            survivor,
            Long.toHexString(cluster));
      }
    }
    return disk;
  }

  /// The replicas of a StatefulSet say which members its operator wants.
  private boolean isPod() {
    return settings.service().membership().leaveOnScaleIn()
        || StatefulSet.ofThisPod()
            .has(settings.name(), settings.initialAdvertisePeerUrls().getFirst());
  }

  private Settings steps(Startup startup, PeerSurvey survey)
      throws IOException, InterruptedException {
    for (Map<String, Standing> responses = Map.of();
        ;
        responses = survey.ask(startup.toAsk(), startup::standing)) {
      switch (startup.step(responses)) {
        case Decision.Resume() -> {
          return settings;
        }
        case Decision.Join(var identity) -> {
          return settings.identifiedAs(identity);
        }
        case Decision.Bootstrap(var identity) -> {
          settings.given().requireMayBeEmpty();
          if (!responses.isEmpty()) {
            LOGGER.info(
                "none of {} has responded with data: this member bootstraps the cluster",
                responses.keySet());
          }
          return settings.identifiedAs(identity);
        }
        case Decision.Reject(var cause, String reason) ->
            throw new InvalidSettings(
                supervisor.explain(reason, startup.remedies(cause, List.of())).lines());
        case Decision.Ask() -> {}
        case Decision.Wait wait -> {
          var own = settings.initialAdvertisePeerUrls().getFirst();
          if (wait.cause() == Decision.Cause.NOT_ADDED) {
            var added = AddedUrl.find(own, responses.values(), HostAddresses::of);
            if (added.isPresent()) {
              return settings.advertising(List.of(added.get()));
            }
          }
          show(wait, startup.remedies(wait.cause(), wait.members()));
          survey.explain(probes().reason());
          time.sleep(INTERVAL);
        }
      }
    }
  }

  private void show(Decision.Wait wait, List<Remedy> remedies) {
    probes().show(wait, remedies);
    if (!wait.equals(logged) || ++roundsSinceLogged == ROUNDS_PER_LINE) {
      boolean isUsual = wait.cause() == Decision.Cause.OTHERS || !wait.equals(logged);
      (isUsual ? LOGGER.atInfo() : LOGGER.atWarn())
          .log("{}", supervisor.explain(wait.reason(), remedies).lines());
      logged = wait;
      roundsSinceLogged = 0;
    }
  }

  private StartupProbes probes() {
    if (probes == null) {
      probes = new StartupProbes(settings, time);
    }
    return probes;
  }
}
