package sampo.cli.transfer;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.BiConsumer;
import java.util.function.DoubleConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import sampo.backup.archive.ArchiveCheck;
import sampo.backup.file.BackupFile;
import sampo.backup.file.BackupFile.Digest;
import sampo.cli.connect.BackupArgument;
import sampo.cli.connect.BackupSource;
import sampo.config.InitialCluster;
import sampo.config.InvalidSettings;
import sampo.config.Urls;
import sampo.datadir.DirectoryBackup;
import sampo.datadir.EtcdWalCheck;
import sampo.datadir.PrivateFiles;
import sampo.datadir.RestoredDirectory;
import sampo.datadir.RestoredMembers;
import sampo.raft.Recovered;
import sampo.util.text.Characters;
import sampo.util.text.Verbatim;

/// `sampo snapshot`: backups of Sampo and of etcd. The subcommands take the options of `etcdctl
/// snapshot` and `etcdutl snapshot`, so that run books for etcd hold.
@Command(
    name = "snapshot",
    description = "Saves, verifies or restores a backup of Sampo or etcd.",
    subcommands = {
      SnapshotSave.class,
      SnapshotNow.class,
      SnapshotCommand.Status.class,
      SnapshotCommand.Restore.class,
      SnapshotTimelines.class,
      SnapshotLocation.class
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class SnapshotCommand {

  private static final String NO_EFFECT = "Has no effect; for scripts that use etcdutl.";

  private static final String INPUT =
      "A backup (a file or a pipe, plain, gzip or zip; - for stdin), a --backup-dir, or a data"
          + " directory.";

  private SnapshotCommand() {}

  /// The error with its cause. For the common causes, the JDK's message is only the path.
  static IOException explained(FileSystemException error) {
    String cause =
        switch (error) {
          case AccessDeniedException _ -> "permission denied";
          case NoSuchFileException _ -> "no such file or directory";
          case NotDirectoryException _, FileAlreadyExistsException _ -> "not a directory";
          default ->
              Objects.requireNonNullElse(error.getReason(), error.getClass().getSimpleName());
        };
    return new IOException(error.getFile() + ": " + cause, error);
  }

  /// The store in an argument that is a member's directory. A `--backup-dir` may be one too, and
  /// takes precedence.
  private static Optional<Path> storeIn(String file) throws IOException {
    boolean isPath = !file.isEmpty() && !file.equals("-") && !file.startsWith("s3://");
    return isPath ? DirectoryBackup.findStore(Path.of(file)) : Optional.empty();
  }

  /// `sampo snapshot status`.
  @Command(
      name = "status",
      description = {
        "Verifies a backup and prints its summary.",
        "The columns are hash, revision, number of keys, size and storage version. A pipe, an"
            + " archive or a data directory is copied to temporary files in TMPDIR.",
        "For a --backup-dir, it verifies all backups and the continuous archive, and prints the"
            + " times that can be restored. It fails if a file is corrupt, or no backup has closed"
            + " a gap."
      },
      exitCodeOnInvalidInput = 128,
      mixinStandardHelpOptions = true)
  static final class Status implements Callable<Integer> {

    @Parameters(paramLabel = "FILE", description = INPUT)
    private String file = "";

    @Mixin private BackupSource source = new BackupSource();

    @Option(
        names = {"-w", "--write-out"},
        defaultValue = "simple",
        description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
    private SnapshotStatus.Format format = SnapshotStatus.Format.simple;

    @Mixin
    @SuppressWarnings("UnusedVariable")
    private SnapshotOptions ignoredOptions = new SnapshotOptions();

    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException {
      var argument = new BackupArgument(file, source);
      try {
        if (argument.isDirectory()) {
          checkDirectory();
          return 0;
        }
        var store = storeIn(file);
        if (store.isPresent()) {
          checkStore(store.get());
          return 0;
        }
        try (var backup = argument.open(Digest.CHECKED, BackupFile.temporaryDirectory())) {
          var status = new SnapshotStatus(backup.verify().status());
          EtcdWalCheck.of(backup, file)
              .ifPresent(found -> spec.commandLine().getErr().println(found.line()));
          spec.commandLine().getOut().println(status.in(format));
        }
      } catch (FileSystemException e) {
        throw explained(e);
      }
      return 0;
    }

    private void checkStore(Path store) throws IOException {
      Path scratch = BackupFile.temporaryDirectory();
      try (var progress = new Progress(spec.commandLine().getErr());
          var backup = DirectoryBackup.of(store, OptionalLong.empty(), scratch, progress::follow)) {
        progress.follow("verifying", () -> 0);
        var status = new SnapshotStatus(backup.file().verify().status());
        progress.clear();
        backup.notes().forEach(spec.commandLine().getErr()::println);
        spec.commandLine().getOut().println(status.in(format));
      }
    }

    private void checkDirectory() throws IOException {
      var progress = new Progress(spec.commandLine().getErr());
      ArchiveStatus status;
      try (var destination = source.open(file)) {
        status =
            new ArchiveStatus(
                ArchiveCheck.run(
                    destination,
                    BackupFile.temporaryDirectory(),
                    done -> progress.show("verifying", done)));
      } finally {
        progress.clear();
      }
      if (!status.clusters().isEmpty()) {
        spec.commandLine().getOut().println(status.in(format));
      }
      status.requireIntact(file);
    }
  }

  /// `sampo snapshot restore`.
  @Command(
      name = "restore",
      description = {
        "Creates the data directory of a member of a new cluster from a backup.",
        "Restore the same backup for every member. With --initial-cluster, the members and the"
            + " token given here replace those of the member's flags; without it, the flags of the"
            + " first startup decide.",
        "Revisions continue --bump-revision above the backup's, and all earlier ones count as"
            + " compacted, so that watches and caches reload.",
        "After an interrupted restore, run it again, or the member does not start."
      },
      exitCodeOnInvalidInput = 128,
      mixinStandardHelpOptions = true)
  static final class Restore implements Callable<Integer> {

    @Parameters(paramLabel = "FILE", description = INPUT)
    private String file = "";

    @Mixin private BackupSource source = new BackupSource();

    @Mixin private PointOptions point = new PointOptions();

    @Option(
        names = "--data-dir",
        paramLabel = "DIR",
        description = "The new data directory (default: NAME.etcd).")
    private @Nullable Path dataDir;

    @Option(
        names = "--name",
        defaultValue = "default",
        description = "The name of the member (default: ${DEFAULT-VALUE}).")
    private String name = "";

    @Option(
        names = "--initial-cluster",
        paramLabel = "NAME=URL[,NAME=URL]",
        description = "The members of the new cluster.")
    private @Nullable String cluster;

    @Option(
        names = "--initial-cluster-token",
        defaultValue = "etcd-cluster",
        paramLabel = "TOKEN",
        description =
            "The token of the new cluster; used with --initial-cluster (default:"
                + " ${DEFAULT-VALUE}).")
    private String token = "";

    @Option(
        names = "--initial-advertise-peer-urls",
        paramLabel = "URL",
        description = "The peer URL of this member, as in --initial-cluster.")
    private @Nullable String peerUrl;

    @Option(
        names = "--bump-revision",
        paramLabel = "N",
        defaultValue = "1000000000",
        description = "Revisions to skip; 0 for none (default: ${DEFAULT-VALUE}).")
    private long bump;

    @Option(
        names = "--min-revision",
        paramLabel = "N",
        description = "Skip more revisions if the member would start below this one.")
    private long minRevision;

    @Option(names = "--automatic", hidden = true, description = "A member has chosen the state.")
    private boolean isAutomatic;

    @Option(
        names = "--skip-hash-check",
        arity = "0..1",
        description = "Accept a file whose SHA-256 is missing or wrong, such as member/snap/db.")
    private boolean skipsDigest;

    @Option(names = "--mark-compacted", arity = "0..1", description = NO_EFFECT)
    private boolean ignored;

    @Option(
        names = {"--wal-dir", "--initial-memory-map-size"},
        paramLabel = "VALUE",
        description = NO_EFFECT)
    private List<String> unusedValues = List.of();

    @Option(
        names = {"-w", "--write-out"},
        hidden = true,
        description = NO_EFFECT)
    private String unusedFormat = "";

    @Mixin
    @SuppressWarnings("UnusedVariable")
    private SnapshotOptions ignoredOptions = new SnapshotOptions();

    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() throws IOException {
      PrivateFiles.restrictNewFiles();
      if (bump < 0) {
        throw new InvalidSettings("--bump-revision cannot be negative");
      }
      Path into = dataDir();
      var members = members();
      var argument = new BackupArgument(file, source);
      var progress = new Progress(spec.commandLine().getErr());
      Restored restored;
      try {
        boolean isDirectory = argument.isDirectory();
        Path store = isDirectory ? null : storeIn(file).orElse(null);
        var revision = store == null ? OptionalLong.empty() : point.revisionOfStore(file);
        if (!isDirectory && store == null) {
          point.requireNone(file);
        }
        progress.follow("step 1 of 2: verifying the backup", source::bytesRead);
        try (var directory = RestoredDirectory.begin(into)) {
          if (store != null) {
            restored = fromStore(store, revision, directory, members, progress);
          } else if (isDirectory) {
            restored = fromDirectory(directory, members, progress);
          } else {
            restored = fromFile(argument, directory, members, progress);
          }
        }
      } catch (FileSystemException e) {
        throw explained(e);
      } finally {
        progress.clear();
      }
      report(restored, argument, into);
      return 0;
    }

    private void report(Restored restored, BackupArgument argument, Path into) {
      restored.notes.forEach(spec.commandLine().getErr()::println);
      spec.commandLine().getOut().println("restored " + restored + " into " + into);
      if (bump > 0) {
        spec.commandLine()
            .getErr()
            .printf(
                "the member starts at revision %d, and all earlier ones count as compacted;"
                    + " --bump-revision=0 keeps the history readable%n",
                restored.revision + bump);
      }
      RevisionWarning.of(argument, restored.revision, bump)
          .ifPresent(spec.commandLine().getErr()::println);
    }

    private Restored fromFile(
        BackupArgument argument,
        RestoredDirectory directory,
        @Nullable RestoredMembers members,
        Progress progress)
        throws IOException {
      var digest = skipsDigest ? Digest.IGNORED : Digest.REQUIRED;
      try (var backup = argument.open(digest, directory.scratch())) {
        Instant time = argument.namedTime().orElse(Instant.EPOCH);
        var content = fill(directory, backup, time, members, progress);
        var notes = new ArrayList<>(List.of(argument.describeTime()));
        EtcdWalCheck.of(backup, file).ifPresent(found -> notes.add(found.line()));
        return Restored.of(content, notes);
      }
    }

    private Restored fromStore(
        Path store,
        OptionalLong revision,
        RestoredDirectory directory,
        @Nullable RestoredMembers members,
        Progress progress)
        throws IOException {
      BiConsumer<String, LongSupplier> steps =
          (step, bytes) -> progress.follow("step 1 of 2: " + step, bytes);
      try (var backup = DirectoryBackup.of(store, revision, directory.scratch(), steps)) {
        steps.accept("verifying the backup", () -> 0);
        var content = fill(directory, backup.file(), backup.time(), members, progress);
        return Restored.of(content, backup.notes());
      }
    }

    private BackupFile.Content fill(
        RestoredDirectory directory,
        BackupFile backup,
        Instant time,
        @Nullable RestoredMembers members,
        Progress progress)
        throws IOException {
      var content = backup.verify();
      beforeWriting(content.revision(), content.indexBytes(), directory, progress);
      directory.describe(description(content.revision(), time));
      directory.fill(backup, content, backup.digest(), bump, members);
      return content;
    }

    private Restored fromDirectory(
        RestoredDirectory directory, @Nullable RestoredMembers members, Progress progress)
        throws IOException {
      try (var destination = source.open(file)) {
        var choice = point.choose(destination, directory.scratch());
        DoubleConsumer reading = done -> progress.show("step 1 of 2: reading the archive", done);
        try (var state = choice.archive().load(choice.point(), bump == 0, reading)) {
          var content = state.summary(choice.point().clusterId());
          beforeWriting(content.revision(), content.indexBytes(), directory, progress);
          directory.describe(description(content.revision(), choice.time(state.written())));
          RestoredDirectory.Rows rows =
              (store, skipped) -> {
                // The temporary files must not become part of the member's directory.
                try (state) {
                  state.restore(store, skipped);
                }
              };
          directory.fill(rows, content.bytes(), content.digest().toByteArray(), bump, members);
          var notes = new ArrayList<>(List.of(choice.describe(state.written())));
          state.warnings().forEach(warning -> notes.add("warning: " + warning));
          return new Restored(
              content.revision(),
              content.compactRevision(),
              content.rows(),
              content.bytes(),
              notes);
        }
      }
    }

    private Recovered description(long revision, Instant time) {
      var kind = isAutomatic ? Recovered.Kind.AUTOMATIC_RESTORE : Recovered.Kind.RESTORE;
      return new Recovered(kind, revision, time.toEpochMilli());
    }

    private void beforeWriting(
        long revision, long indexBytes, RestoredDirectory directory, Progress progress) {
      if (minRevision < 0 || minRevision > BackupFile.MAX_BUMPED_REVISION) {
        throw new InvalidSettings(
            "--min-revision must be between 0 and " + BackupFile.MAX_BUMPED_REVISION);
      }
      bump = Math.max(bump, minRevision - revision);
      long most = Math.max(0, BackupFile.MAX_BUMPED_REVISION - revision);
      if (bump > most) {
        throw new InvalidSettings("--bump-revision can be at most " + most + " for this backup");
      }
      progress.clear();
      MemoryWarning.beforeRestore(indexBytes, spec.commandLine().getErr());
      progress.follow("step 2 of 2: writing the data directory", directory::bytesWritten);
    }

    /// An empty flag is a variable of a script that was not set.
    private Path dataDir() {
      if (dataDir == null ? name.isBlank() : dataDir.toString().isBlank()) {
        throw new ParameterException(
            spec.commandLine(),
            (dataDir == null ? "--name" : "--data-dir")
                + " is empty: give a value, or omit the flag");
      }
      Path directory = dataDir == null ? Path.of(name + ".etcd") : dataDir;
      var doubt = Verbatim.doubtOfNew(directory);
      if (doubt.isPresent()) {
        throw new ParameterException(
            spec.commandLine(),
            "the data directory \"%s\" %s: write the path itself, or create it if it is meant"
                .formatted(Characters.visible(directory.toString()), doubt.get()));
      }
      return directory;
    }

    /// The members of the new cluster; null if the first startup decides who they are.
    private @Nullable RestoredMembers members() {
      if (cluster == null) {
        return null;
      }
      var members = InitialCluster.parse(cluster, token);
      var urls = members.urls(name);
      if (peerUrl != null
          && !Set.copyOf(urls)
              .equals(Set.copyOf(Urls.parseForPeers("--initial-advertise-peer-urls", peerUrl)))) {
        throw new InvalidSettings(
            "--initial-cluster has %s for %s, and --initial-advertise-peer-urls has %s"
                .formatted(urls, name, peerUrl));
      }
      return new RestoredMembers(members, name);
    }
  }

  /// The result of a restore.
  ///
  /// @param notes lines for the standard error
  private record Restored(
      long revision, long compactRevision, long rows, long bytes, List<String> notes) {

    static Restored of(BackupFile.Content content, List<String> notes) {
      return new Restored(
          content.revision(), content.compactRevision(), content.rows(), content.bytes(), notes);
    }

    @Override
    public String toString() {
      return "revision %d, readable from %d, %d rows, %d bytes"
          .formatted(revision, Math.max(1, compactRevision), rows, bytes);
    }
  }
}
