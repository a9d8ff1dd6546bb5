package sampo.cli.transfer;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import sampo.cli.process.ProgressBar;
import sampo.config.InitialCluster;
import sampo.config.InvalidSettings;
import sampo.config.Urls;
import sampo.node.datadir.PrivateFiles;
import sampo.node.datadir.RestoredDirectory;
import sampo.node.datadir.RestoredMembers;
import sampo.state.backup.BackupFile;
import sampo.state.backup.BackupFile.Digest;

/// `sampo snapshot`: backups of Sampo and of etcd. The subcommands take the options of `etcdctl
/// snapshot` and `etcdutl snapshot`, so that run books for etcd hold.
@Command(
    name = "snapshot",
    description = "Saves, verifies or restores a backup of Sampo or etcd.",
    subcommands = {SnapshotSave.class, SnapshotCommand.Status.class, SnapshotCommand.Restore.class},
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
public final class SnapshotCommand {

  private static final String NO_EFFECT = "Has no effect; for scripts that use etcdutl.";

  private static final String INPUT =
      "The backup: a file or a pipe, plain or packed with gzip or zip; - for standard input.";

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

  /// `sampo snapshot status`.
  @Command(
      name = "status",
      description = {
        "Verifies a backup and prints its summary.",
        "The columns are hash, revision, number of keys, size and storage version. A pipe or an"
            + " archive is copied to a temporary file in TMPDIR."
      },
      exitCodeOnInvalidInput = 128,
      mixinStandardHelpOptions = true)
  static final class Status implements Callable<Integer> {

    @Parameters(paramLabel = "FILE", description = INPUT)
    private Path file = Path.of("");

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
      try (var backup = BackupFile.open(file, Digest.CHECKED)) {
        var status = new SnapshotStatus(backup.verify().status());
        spec.commandLine().getOut().println(status.in(format));
      } catch (FileSystemException e) {
        throw explained(e);
      }
      return 0;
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
        "After an interrupted restore, run it again: the member does not start until then."
      },
      exitCodeOnInvalidInput = 128,
      mixinStandardHelpOptions = true)
  static final class Restore implements Callable<Integer> {

    @Parameters(paramLabel = "FILE", description = INPUT)
    private Path file = Path.of("");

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
      var digest = skipsDigest ? Digest.IGNORED : Digest.REQUIRED;
      var progress = ProgressBar.onTerminal();
      BackupFile.Content content;
      progress.ifPresent(bar -> bar.say("step 1 of 2: verifying the backup"));
      try (var directory = RestoredDirectory.begin(into);
          var backup = BackupFile.open(file, digest, directory.scratch())) {
        content = backup.verify();
        long most = Math.max(0, BackupFile.MAX_BUMPED_REVISION - content.revision());
        if (bump > most) {
          throw new InvalidSettings("--bump-revision can be at most " + most + " for this backup");
        }
        progress.ifPresent(ProgressBar::clear);
        MemoryWarning.beforeRestore(content.indexBytes(), spec.commandLine().getErr());
        progress.ifPresent(bar -> bar.say("step 2 of 2: writing the data directory"));
        directory.fill(backup, content, backup.digest(), bump, members);
      } catch (FileSystemException e) {
        throw explained(e);
      } finally {
        progress.ifPresent(ProgressBar::clear);
      }
      spec.commandLine().getOut().println("restored " + line(content) + " into " + into);
      if (bump > 0) {
        spec.commandLine()
            .getErr()
            .printf(
                "the member starts at revision %d, and all earlier ones count as compacted;"
                    + " --bump-revision=0 keeps the history readable%n",
                content.revision() + bump);
      }
      return 0;
    }

    /// An empty flag is a variable of a script that was not set.
    private Path dataDir() {
      if (dataDir == null ? name.isBlank() : dataDir.toString().isBlank()) {
        throw new ParameterException(
            spec.commandLine(),
            (dataDir == null ? "--name" : "--data-dir")
                + " is empty: give a value, or omit the flag");
      }
      return dataDir == null ? Path.of(name + ".etcd") : dataDir;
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

  private static String line(BackupFile.Content content) {
    return "revision %d, readable from %d, %d rows, %d bytes"
        .formatted(
            content.revision(),
            Math.max(1, content.compactRevision()),
            content.rows(),
            content.bytes());
  }
}
