package sampo.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.autobackup.BackupLocation;
import sampo.components.NodeConfig;
import sampo.config.HttpUrl;
import sampo.config.Identity;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.datadir.IdleDirectory;
import sampo.raft.EntryId;
import sampo.raft.Lineage;
import sampo.startup.BackupDirContents;
import sampo.startup.DataState;
import sampo.startup.Decision;
import sampo.startup.Disk;
import sampo.startup.StartupEnvironment;
import sampo.util.time.Time;

/// The data directory, the backup location and the connections of a member that starts.
final class LocalMachine implements StartupEnvironment {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final Duration TERMINATION = Duration.ofSeconds(30);

  private final Settings settings;
  private final PeerSurvey survey;
  private final ToIntFunction<List<String>> program;
  private final IdleDirectory directory;
  private final BackupLocation location;

  /// @param program runs a command of `sampo`, and returns its exit code
  LocalMachine(
      Settings settings, PeerSurvey survey, ToIntFunction<List<String>> program, Time time) {
    this.settings = settings;
    this.survey = survey;
    this.program = program;
    this.directory = new IdleDirectory(settings.dataDir());
    this.location = new BackupLocation(settings, time);
  }

  private HttpUrl url() {
    return settings.initialAdvertisePeerUrls().getFirst();
  }

  @Override
  public Set<String> replicas() throws Unavailable, InterruptedException {
    if (!settings.service().membership().leaveOnScaleIn()) {
      return Set.of();
    }
    try {
      return StatefulSet.ofThisPod().peerUrls(settings.name(), url()).stream()
          .map(HttpUrl::address)
          .collect(Collectors.toSet());
    } catch (IOException | RuntimeException failed) {
      throw new Unavailable(failed.toString());
    }
  }

  @Override
  public Disk.Inspected inspect() throws InterruptedException {
    Core core = Core.startUnreachable(settings);
    try {
      core.awaitRecovery();
      var store = core.parts().state().store();
      EntryId log = core.status().recoveredEnd();
      boolean hasLog = core.status().status().lastIndex() > 0 && !core.status().hasLostData();
      EntryId end = hasLog ? log : new EntryId(store.appliedIndex(), store.appliedTerm());
      Lineage lineage = store.lineage();
      var state =
          new DataState(
              core.parts().peers().clusterId(),
              lineage.timeline(),
              lineage.bornMillis() > 0 ? lineage.timeline() : 0,
              end.term(),
              end.index(),
              store.view().revision(),
              lineage.bornMillis() > 0 || lineage.epochs().isEmpty()
                  ? lineage.bornMillis()
                  : lineage.epochs().getFirst().millis(),
              0);
      var peers = core.parts().peers();
      var members =
          peers.named().entrySet().stream()
              .filter(each -> !each.getKey().equals(core.parts().settings().memberId()))
              .map(each -> NodeConfig.hostAndPort(each.getValue()))
              .collect(Collectors.toSet());
      boolean isRestored = end.index() > 0 && end.term() == 0;
      return new Disk.Inspected(
          end.index() == 0 ? null : state,
          (hasLog || isRestored) && !core.lacksSnapshot() && core.status().status().isMember(),
          members);
    } finally {
      core.close(TERMINATION);
    }
  }

  @Override
  public BackupDirContents readBackups() {
    return location.read();
  }

  @Override
  public void requestJoin(String address) {
    survey.requestJoin(address);
  }

  @Override
  public NewCluster stage(Decision.Restore restore) throws Unavailable, IOException {
    Path staged = directory.clearStaged();
    if (!restore.isDeclared() && settings.service().membership().restore().isDeclared()) {
      LOGGER.warn(
          "the declared state was restored before, and the cluster has gone on since: restores the"
              + " newest state instead. restoring.md says how to repeat a declared restore");
    }
    LOGGER.info(
        restore.isDeclared()
            ? "no member has data: restores the declared state from {}"
            : "no member's data are as new as the backups: restores {}",
        restore.location());
    if (program.applyAsInt(command(restore, staged)) == 0) {
      var restored = new IdleDirectory(staged);
      return new NewCluster(restored.clusterId(), restored.restoredRevision());
    }
    if (isOnlyDeclared(restore)) {
      throw new InvalidSettings(
          "--initial-snapshot: %s was not restored, so no cluster is bootstrapped"
              .formatted(restore.location()));
    }
    throw new Unavailable(
        restore.location()
            + " was not restored, for the reason above in the log"
            + location.missingKey());
  }

  /// Without `--auto-restore`, a declared restore is tried once, with the token of the flags.
  private boolean isOnlyDeclared(Decision.Restore restore) {
    return restore.isDeclared() && !settings.service().membership().restore().automatic();
  }

  private List<String> command(Decision.Restore restore, Path staged) {
    // Two restores of one state must not get the same cluster id: their histories differ.
    String unique = isOnlyDeclared(restore) ? "" : "-" + UUID.randomUUID();
    var words = new ArrayList<>(List.of("snapshot", "restore", "--data-dir=" + staged));
    words.add("--name=" + settings.name());
    words.add("--initial-cluster=" + settings.name() + "=" + url());
    words.add("--initial-cluster-token=" + settings.initialCluster().token() + unique);
    words.add("--initial-advertise-peer-urls=" + url());
    words.add("--min-revision=" + restore.firstRevision());
    words.add("--automatic=" + !restore.isDeclared());
    addIfSet(words, "--to=", restore.to());
    addIfSet(words, "--timeline=", restore.timeline());
    addIfSet(words, "--identity=", location.identity());
    words.addAll(List.of("--", restore.location()));
    return words;
  }

  private static void addIfSet(List<String> words, String flag, String value) {
    if (!value.isEmpty()) {
      words.add(flag + value);
    }
  }

  @Override
  public void reserve(NewCluster cluster, Set<String> addresses, boolean isDeclared)
      throws Unavailable {
    try {
      location.reserve(cluster, addresses, isDeclared);
    } catch (IOException failed) {
      throw new Unavailable(
          "the new revisions cannot be reserved in %s, so a later recovery could use them again: %s"
              .formatted(settings.service().backups().location(), failed.getMessage()));
    }
  }

  @Override
  public void acceptStaged() throws IOException {
    if (directory.hasData()) {
      moveAside("goes on with the restored backup");
    }
    directory.acceptStaged();
  }

  @Override
  public void continueAlone(long firstRevision) throws IOException, InterruptedException {
    directory.noteContinuing(firstRevision);
    ForcedCluster.run(settings, firstRevision);
    directory.clearNote();
    LOGGER.warn(
        "--continue-from: this member has continued as cluster {}, which the others join now. The"
            + " setting has no further effect",
        Long.toHexString(directory.clusterId()));
  }

  @Override
  public void vacateFor(Identity identity) throws IOException {
    if (!directory.belongsTo(identity)) {
      moveAside("joins the cluster that has continued");
    }
  }

  private void moveAside(String why) throws IOException {
    LOGGER.warn(
        "{}. Delete {} once that is right",
        why,
        directory.moveAside(Long.toHexString(directory.clusterId())));
  }
}
