package sampo.cli.server;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.ToIntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.InvalidSettings;
import sampo.config.RestoreSettings;
import sampo.config.Settings;
import sampo.node.Discovery;
import sampo.node.datadir.IdleDirectory;

/// `--initial-snapshot` and `--auto-restore`, for the member that would bootstrap the cluster.
///
/// 1. It waits until a cluster lists it, or all others have said that they have no data.
/// 2. It chooses what to restore: see [RestoreSource].
/// 3. It restores that beside its data directory, as the only member of a new cluster.
/// 4. That may take hours, so it asks the others again. If one has data now, it discards the
///    result.
///
/// With `--auto-restore`, it logs why a step has failed, and begins again after a backoff. It
/// bootstraps an empty cluster only if it has read `--backup-dir`, and found no backup.
final class InitialSnapshot {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);
  private static final Duration MAX_BACKOFF = Duration.ofMinutes(1);

  private final Settings settings;
  private final RestoreSettings restore;
  private final IdleDirectory directory;
  private final RestoreSource source;
  private final ToIntFunction<List<String>> program;

  /// @param program runs a command of `sampo`, and returns its exit code
  InitialSnapshot(Settings settings, ToIntFunction<List<String>> program) {
    this.settings = settings;
    this.restore = settings.service().membership().restore();
    this.directory = new IdleDirectory(settings.dataDir());
    this.source = new RestoreSource(settings);
    this.program = program;
  }

  /// @return false if the cluster is new, and begins empty
  /// @throws InvalidSettings if the restore fails without `--auto-restore`
  boolean restoreUnlessRunning() throws IOException, InterruptedException {
    for (Duration backoff = FIRST_BACKOFF; ; backoff = doubled(backoff)) {
      Path staged = directory.clearStaged();
      if (Discovery.findsCluster(settings)) {
        return true;
      }
      switch (source.choose()) {
        case RestoreSource.NoBackup() -> {
          return false;
        }
        case RestoreSource.Undecided(String reason) -> logWait(reason);
        case RestoreSource.State state -> {
          LOGGER.info("no member has data: restores {}", state.location());
          if (program.applyAsInt(command(state, staged)) == 0) {
            accept(state, staged);
            return true;
          }
          onFailure(state.location());
        }
      }
      Thread.sleep(backoff);
    }
  }

  private static Duration doubled(Duration backoff) {
    Duration twice = backoff.multipliedBy(2);
    return twice.compareTo(MAX_BACKOFF) < 0 ? twice : MAX_BACKOFF;
  }

  private void accept(RestoreSource.State state, Path staged) throws IOException {
    if (Discovery.findsCluster(settings)) {
      LOGGER.warn("the cluster has returned during the restore: this member joins it instead");
      var _ = directory.clearStaged();
    } else {
      source.noteRestored(state, new IdleDirectory(staged).clusterId());
      directory.acceptStaged();
    }
  }

  private void onFailure(String location) {
    if (!restore.automatic()) {
      throw new InvalidSettings(
          "--initial-snapshot: %s was not restored, so no cluster is bootstrapped"
              .formatted(location));
    }
    logWait(location + " was not restored, for the reason above");
  }

  private void logWait(String reason) {
    LOGGER.warn(
        "waits, and bootstraps no empty cluster: {}. {}In place of --to, --timeline and --identity,"
            + " a member takes --initial-snapshot-to, -timeline and -identity (Helm:"
            + " recovery.restoreTo, recovery.timeline and recovery.identitySecret)",
        reason,
        source.lacksIdentity()
            ? "If the backups are encrypted: the key " + restore.identity() + " does not exist. "
            : "");
  }

  private List<String> command(RestoreSource.State chosen, Path staged) {
    RestoreSettings state = chosen.state();
    String url = settings.initialAdvertisePeerUrls().getFirst().text();
    // Two restores of one state must not get the same cluster id: their histories differ.
    String unique = restore.automatic() ? "-" + UUID.randomUUID() : "";
    var words = new ArrayList<>(List.of("snapshot", "restore", "--data-dir=" + staged));
    words.add("--name=" + settings.name());
    words.add("--initial-cluster=" + settings.name() + "=" + url);
    words.add("--initial-cluster-token=" + settings.initialCluster().token() + unique);
    words.add("--initial-advertise-peer-urls=" + url);
    words.add("--bump-revision=" + chosen.bump());
    addIfSet(words, "--to=", state.to());
    addIfSet(words, "--timeline=", state.timeline());
    addIfSet(words, "--identity=", state.identity());
    words.addAll(List.of("--", chosen.location()));
    return words;
  }

  private static void addIfSet(List<String> words, String flag, String value) {
    if (!value.isEmpty()) {
      words.add(flag + value);
    }
  }
}
