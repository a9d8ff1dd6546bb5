package sampo.cli.transfer;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.Iterator;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import sampo.backup.file.BackupFile;
import sampo.cli.connect.ClientOptions;
import sampo.cli.process.CommandFailed;
import sampo.cli.process.ProgressBar;
import sampo.datadir.PrivateFiles;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.SnapshotRequest;
import sampo.etcd.etcdserverpb.SnapshotResponse;
import sampo.storage.Directories;
import sampo.tools.client.Connection;

/// `sampo snapshot save`. The file has its name only once it is whole and its digest is right.
@Command(
    name = "save",
    description = {
      "Saves a backup of one member's keys, leases, users and roles.",
      "The file has etcd's format, and gets its name only when it is complete and verified.",
      "With authentication, the user must have the role root, and the member a leader."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
final class SnapshotSave implements Callable<Integer> {

  private static final int DIGEST_BYTES = 32;

  @Parameters(paramLabel = "FILE", description = "The new file, or a pipe such as /dev/stdout.")
  private Path file = Path.of("");

  @Option(
      names = "--allow-stale",
      description = "Log in also at a member without a leader, whose data may be out of date.")
  private boolean allowsStale;

  @Option(
      names = "--fence",
      description =
          "For a move to another cluster: first raise the CORRUPT alarm, so that no key or lease"
              + " changes after the backup. The whole cluster rejects such writes until sampo alarm"
              + " disarm, also if this command fails. The first endpoint must have a leader.")
  private boolean fences;

  @Mixin private ClientOptions options = new ClientOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException {
    PrivateFiles.restrictNewFiles();
    boolean isStream = isStream();
    try {
      if (isStream) {
        saveToStream();
      } else {
        saveToFile();
      }
    } catch (FileSystemException e) {
      throw SnapshotCommand.explained(e);
    }
    var command = spec.commandLine();
    (isStream ? command.getErr() : command.getOut()).println("Snapshot saved at " + file);
    return 0;
  }

  /// Whether the target is a pipe, a device or a file descriptor, which a rename would replace.
  private boolean isStream() {
    return file.toString().matches("/dev/stdout|/dev/fd/\\d+|/proc/self/fd/\\d+")
        || (Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file));
  }

  private void saveToStream() throws IOException {
    try (Connection cluster = options.connectAllowingStale();
        OutputStream out =
            file.toString().equals("/dev/stdout")
                ? new FileOutputStream(FileDescriptor.out)
                : Files.newOutputStream(file)) {
      receive(cluster, out);
    }
  }

  private void saveToFile() throws IOException {
    Path folder = file.toAbsolutePath().getParent();
    if (Files.isDirectory(file) || folder == null || Files.notExists(folder)) {
      throw new IOException(
          Files.isDirectory(file) ? file + " is a folder" : "there is no folder " + folder);
    }
    Path part = file.resolveSibling(file.getFileName() + ".part");
    try (FileChannel channel =
        FileChannel.open(
            part,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      try (Connection cluster = options.connectAllowingStale()) {
        receive(cluster, Channels.newOutputStream(channel));
        channel.force(true);
        Directories.renameDurably(part, file);
      } finally {
        Files.deleteIfExists(part);
      }
    }
  }

  /// A job that gets a stale backup with exit code 0 would rotate the good ones away.
  private static void rejectStale(String member) {
    throw new CommandFailed(
        CommandFailed.FAILED,
        ("%s has no leader, so its backup may lack writes of the cluster: use the --endpoints of"
                + " other members, or --allow-stale to save it anyway")
            .formatted(member));
  }

  /// Writes the chunks of a backup, and compares the digest, which is the last chunk.
  private void receive(Connection cluster, OutputStream out) throws IOException {
    var members = cluster.logIn();
    if (fences) {
      members = members.subList(0, 1);
      WriteFence.raise(cluster, members.getFirst(), spec.commandLine().getErr());
    }
    Iterator<SnapshotResponse> pieces =
        cluster.stream(
            members, MaintenanceGrpc.getSnapshotMethod(), SnapshotRequest.getDefaultInstance());
    if (!allowsStale) {
      members.stream().filter(cluster::isStale).findFirst().ifPresent(SnapshotSave::rejectStale);
    }
    options.warnIfStale(cluster, members);
    MessageDigest digest = BackupFile.sha256();
    var progress = ProgressBar.onTerminal();
    long received = 0;
    try {
      boolean isWhole = false;
      while (pieces.hasNext()) {
        SnapshotResponse piece = pieces.next();
        var blob = piece.getBlob();
        isWhole =
            !pieces.hasNext()
                && blob.size() == DIGEST_BYTES
                && MessageDigest.isEqual(digest.digest(), blob.toByteArray());
        digest.update(blob.asReadOnlyByteBuffer());
        blob.writeTo(out);
        received += blob.size();
        double all = received + piece.getRemainingBytes();
        double done = received / all;
        progress.ifPresent(bar -> bar.show("saving", done));
      }
      if (!isWhole) {
        throw new IOException("the snapshot has arrived with another digest: save it again");
      }
    } finally {
      progress.ifPresent(ProgressBar::clear);
    }
  }
}
