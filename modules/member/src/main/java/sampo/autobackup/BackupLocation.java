package sampo.autobackup;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import sampo.backup.archive.Candidate;
import sampo.backup.archive.Timelines;
import sampo.backup.destination.AccessFailure;
import sampo.backup.destination.Destination;
import sampo.backup.destination.Encryption;
import sampo.backup.file.BackupFile;
import sampo.config.BackupSettings;
import sampo.config.RestoreSettings;
import sampo.config.Settings;
import sampo.history.HistoryException;
import sampo.startup.BackupDirContents;
import sampo.startup.DataState;
import sampo.startup.MemberRecord;
import sampo.startup.StartupEnvironment;
import sampo.storage.IoFailure;
import sampo.util.threads.Threads;

/// A member's `--backup-dir`, as evidence for its startup.
public final class BackupLocation {

  /// A member that has written this shortly before the last file is taken for a member at the end.
  /// An idle one writes a segment more often.
  private static final Duration RECENT = Duration.ofMinutes(10);

  /// The first reading has a fifth of the usual timeouts, because a new member waits for it.
  private static final int FIRST_TIMEOUT_DIVISOR = 5;

  /// How long a directory may take for its first response.
  private static final Duration DIRECTORY_TIMEOUT = Duration.ofSeconds(12);

  /// @param failure why no state can be restored; null if one can, or there is no backup
  /// @param timelines all of them, also those that were given up
  record Reading(
      BackupDirContents backups,
      Declaration.Use use,
      @Nullable Exception failure,
      List<Timelines.Entry> timelines) {

    /// Whether the choice was made and its file was fetched, but no key decrypts it.
    boolean lacksKey() {
      return failure instanceof AccessFailure access && access.kind() == AccessFailure.Kind.NO_KEY;
    }
  }

  private final Settings settings;
  private final RestoreSettings declared;
  private final BackupSettings backups;
  private final Declaration declaration;
  private final InstantSource clock;
  private final Duration directoryTimeout;
  private boolean hasRead;

  /// The last question to a directory. While it hangs, no other one is asked.
  private @Nullable FutureTask<?> probe;

  public BackupLocation(Settings settings, InstantSource clock) {
    this(settings, clock, DIRECTORY_TIMEOUT);
  }

  BackupLocation(Settings settings, InstantSource clock, Duration directoryTimeout) {
    this.directoryTimeout = directoryTimeout;
    this.settings = settings;
    this.declared = settings.service().membership().restore();
    this.backups = settings.service().backups();
    this.declaration = new Declaration(declared, backups);
    this.clock = clock;
  }

  /// The file with the private keys; empty for none. It may be kept elsewhere until a restore needs
  /// it.
  public String identity() {
    return Files.exists(Path.of(declared.identity())) ? declared.identity() : "";
  }

  boolean isKeyElsewhere() {
    return backups.encryption().encrypts() && identity().isEmpty();
  }

  boolean isDeclared() {
    return declared.isDeclared();
  }

  /// A sentence to append to a failure, if the file of [#identity] is missing.
  public String missingKey() {
    return identity().equals(declared.identity())
        ? ""
        : ". If the backups are encrypted: the key " + declared.identity() + " does not exist";
  }

  /// See [StartupEnvironment#readBackups].
  public BackupDirContents read() {
    return backups.location() == null ? BackupDirContents.NONE : read(false).backups;
  }

  /// @param isRunning whether a running member checks what it would find without its data
  Reading read(boolean isRunning) {
    int divisor = hasRead || isRunning ? 1 : FIRST_TIMEOUT_DIVISOR;
    hasRead = true;
    Encryption keys = Encryption.NONE;
    String badKey = missingKey();
    try {
      keys = identity().isEmpty() ? keys : Encryption.withIdentities(List.of(Path.of(identity())));
    } catch (IOException | IllegalArgumentException unusable) {
      badKey = ". The key %s cannot be used: %s".formatted(identity(), IoFailure.text(unusable));
    }
    List<MemberRecord> records = List.of();
    try (var destination =
        Objects.requireNonNull(backups.location()).open(keys, backups.atStore(), divisor)) {
      requireResponse(destination);
      records = MemberRecords.list(destination).newest();
      return choose(destination, Timelines.list(destination, isRunning), records, keys, badKey);
    } catch (IOException | IllegalArgumentException unreadable) {
      var found =
          new BackupDirContents(
              BackupDirContents.Status.UNREADABLE,
              backups.absoluteLocation(),
              backups.folder() == null,
              IoFailure.text(unreadable),
              List.of(),
              0,
              records,
              Set.of(),
              false);
      return new Reading(found, new Declaration.Unused(), unreadable, List.of());
    }
  }

  /// A call to a mount that hangs has no timeout, and cannot be interrupted. So another thread
  /// makes the first one. A failure other than silence shows again in the calls that follow.
  private void requireResponse(Destination destination) throws IOException {
    if (backups.folder() == null) {
      return;
    }
    if (probe == null || probe.isDone()) {
      probe = new FutureTask<>(() -> destination.list(""));
      Threads.named("backup-probe").newThread(probe).start();
    }
    try {
      var _ = probe.get(directoryTimeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException _) {
      // The directory has responded.
    } catch (TimeoutException silent) {
      throw new AccessFailure(
          AccessFailure.Kind.UNAVAILABLE,
          "cannot list %s: no response within %d s: check its disk or its server"
              .formatted(destination, directoryTimeout.toSeconds()));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("cannot list " + destination + ": interrupted");
    }
  }

  private Reading choose(
      Destination destination,
      Timelines timelines,
      List<MemberRecord> records,
      Encryption keys,
      String badKey)
      throws IOException {
    Path scratch =
        Files.isDirectory(settings.dataDir())
            ? settings.dataDir()
            : BackupFile.temporaryDirectory();
    List<Timelines.Entry> all = timelines.entries();
    Declaration.Use use = declaration.use(destination, all, keys, scratch);
    long newest = 0;
    Exception failure = null;
    try {
      if (!all.isEmpty()) {
        var point = timelines.newest(Declaration.notedClusters(destination), scratch);
        timelines.requireReadable(point);
        requireKnown(use);
        newest = point.timeline();
      }
    } catch (IOException | HistoryException failed) {
      failure = failed;
    }
    var found =
        new BackupDirContents(
            BackupDirContents.Status.READ,
            backups.absoluteLocation(),
            backups.folder() == null,
            failure == null ? "" : failure.getMessage() + badKey,
            all.stream().map(BackupLocation::end).toList(),
            newest,
            records,
            lastWriters(all, newest),
            !(use instanceof Declaration.Unused));
    return new Reading(found, use, failure, all);
  }

  private void requireKnown(Declaration.Use use) throws IOException {
    if (use instanceof Declaration.Unknown(String cause)) {
      throw new IOException(
          ("the backups in %s may descend from --initial-snapshot, and be newer (%s). For their"
                  + " newest state, remove that flag (Helm: startFromSnapshot). To begin with the"
                  + " snapshot, and lose their writes, give the current time as"
                  + " --initial-snapshot-declared-at (Helm: recovery.declaredAt)")
              .formatted(backups.location(), cause));
    }
  }

  /// A timeline that was given up tells only its id and its revision. So it is nobody's rival, but
  /// can still be declared, and a recovery begins above it.
  private static DataState end(Timelines.Entry timeline) {
    Candidate files = timeline.candidate();
    if (timeline.isGivenUp()) {
      return new DataState(0, files.timeline(), 0, 0, 0, Math.max(0, files.revision()), 0, 0);
    }
    return new DataState(
        files.clusterId(),
        files.timeline(),
        timeline.lineage().bornMillis() > 0 ? timeline.lineage().timeline() : 0,
        timeline.term(),
        timeline.index(),
        Math.max(0, files.revision()),
        files.from().toEpochMilli(),
        files.to().toEpochMilli());
  }

  /// The members of a timeline at its end.
  private static Set<String> lastWriters(List<Timelines.Entry> all, long timeline) {
    var names = new TreeSet<String>();
    for (Candidate each : all.stream().map(Timelines.Entry::candidate).toList()) {
      if (each.timeline() == timeline) {
        var members = new TreeMap<>(each.members());
        members.values().removeIf(written -> written.isBefore(each.to().minus(RECENT)));
        names.addAll(members.keySet());
      }
    }
    return names;
  }

  /// See [StartupEnvironment#reserve].
  public void reserve(
      StartupEnvironment.NewCluster cluster, Set<String> addresses, boolean isDeclared)
      throws IOException {
    if (backups.location() == null) {
      return;
    }
    try (var destination = backups.open()) {
      requireResponse(destination);
      var records = MemberRecords.list(destination);
      Set<Long> tokens = records.tokensOf(cluster.clusterId());
      tokens.add(MemberRecord.hash(settings.initialCluster().token()));
      records.write(
          cluster.clusterId(), tokens, addresses, Set.of(), cluster.revision(), clock.millis());
    }
    if (isDeclared) {
      noteDeclaration(cluster.clusterId());
    }
  }

  /// Notes that a cluster descends from the declared state.
  void noteDeclaration(long clusterId) throws IOException {
    try (var destination = backups.open()) {
      declaration.note(destination, clusterId);
    }
  }
}
