package sampo.datadir;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import actors.snapshot.FileListing;
import actors.snapshot.FileListing.File;
import actors.snapshot.FileTransfer;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;
import sampo.storage.Directories;
import sampo.storage.IoFailure;
import sampo.storage.LevelDbCheck;
import sampo.util.threads.Threads;

/// The files of another member's store while they arrive.
///
/// Tables are collected in `store.partial`, which survives a failed attempt and a restart. The name
/// of each identifies its content: the sender, and its name, size and time there. Nothing in this
/// directory is trusted, so a crash may leave anything in it: each attempt verifies the tables that
/// it finds, and syncs them. The directory is deleted after 10 minutes without an attempt.
///
/// All other files describe one state of the store. They go to `store.received`, which each attempt
/// begins anew. When all files of the listing are intact and durable, the tables are moved there.
final class ReceivedFiles implements FileTransfer.Target {

  /// The most bytes that are written before a sync begins, and the most syncs at a time. More
  /// unwritten data would delay the syncs of a journal on the same disk.
  private static final int SYNC_BYTES = 4 << 20;

  private static final int SYNCS = 4;

  private static final Pattern TABLE = Pattern.compile("[0-9a-f]{16}-.*");

  /// Makes complete files a store.
  @FunctionalInterface
  interface Installer {
    void install(long appliedIndex) throws IOException;
  }

  private final Path partial;
  private final Path received;
  private final Task clear;
  private final Installer installer;

  /// @param clear deletes `received`
  ReceivedFiles(Path partial, Path received, Task clear, Installer installer) {
    this.clear = clear;
    this.partial = partial;
    this.received = received;
    this.installer = installer;
  }

  @Override
  public @Nullable MemberId lastSender() throws IOException {
    return Directories.list(partial).stream()
        .map(table -> table.getFileName().toString())
        .filter(TABLE.asMatchPredicate())
        .map(name -> new MemberId(HexFormat.fromHexDigitsToLong(name, 0, 16)))
        .findAny()
        .orElse(null);
  }

  @Override
  public FileTransfer.Download begin(MemberId sender, FileListing listing) throws IOException {
    clear.run();
    PrivateFiles.createFolder(partial);
    Set<Path> wanted =
        listing.files().stream().map(file -> pathOf(sender, file)).collect(Collectors.toSet());
    long missing = listing.bytes();
    for (Path table : Directories.list(partial)) {
      if (wanted.contains(table)) {
        missing -= Files.size(table);
      } else {
        Files.delete(table);
      }
    }
    long free = Files.getFileStore(partial).getUsableSpace();
    if (missing > free) {
      throw new IOException(
          "it needs %d MB more in %s, but only %d MB are free: make room, or use a larger disk"
              .formatted(missing / 1_000_000, partial.getParent(), free / 1_000_000));
    }
    PrivateFiles.createFolder(received);
    return new Download(sender, listing);
  }

  private Path pathOf(MemberId sender, File file) {
    return file.isTable()
        ? partial.resolve(
            "%016x-%x-%x-%s".formatted(sender.value(), file.size(), file.modified(), file.name()))
        : received.resolve(file.name());
  }

  @Override
  public void discard() throws IOException {
    Directories.delete(partial);
  }

  /// Writes on the caller's thread, and verifies and syncs on others.
  private final class Download implements FileTransfer.Download {
    private final MemberId sender;
    private final FileListing listing;
    private final ExecutorService threads = Threads.pool("received-files", SYNCS);
    private final Deque<Future<?>> running = new ArrayDeque<>();

    /// The file that is being written.
    private @Nullable FileChannel current;

    private long unsyncedBytes;
    private boolean isInstalled;
    private boolean isDiskFull;

    Download(MemberId sender, FileListing listing) {
      this.sender = sender;
      this.listing = listing;
    }

    @Override
    public boolean has(File file) throws IOException {
      Path path = pathOf(sender, file);
      if (!Directories.exists(path) || Files.size(path) != file.size() || !isIntact(file, path)) {
        return false;
      }
      inBackground(() -> Directories.sync(path));
      return true;
    }

    @Override
    public void write(File file, ByteString chunk) throws IOException {
      try {
        append(file, chunk);
      } catch (IOException failed) {
        isDiskFull = IoFailure.of(failed) == IoFailure.NO_SPACE;
        throw failed;
      }
    }

    private void append(File file, ByteString chunk) throws IOException {
      if (current == null) {
        current = FileChannel.open(pathOf(sender, file), CREATE, TRUNCATE_EXISTING, WRITE);
      }
      for (ByteBuffer bytes = chunk.asReadOnlyByteBuffer(); bytes.hasRemaining(); ) {
        current.write(bytes);
      }
      unsyncedBytes += chunk.size();
      if (current.position() == file.size()) {
        current.close();
        current = null;
        inBackground(() -> finish(file));
      } else if (unsyncedBytes >= SYNC_BYTES) {
        inBackground(() -> Directories.sync(pathOf(sender, file)));
      }
    }

    private void finish(File file) throws IOException {
      Path path = pathOf(sender, file);
      if (!isIntact(file, path)) {
        throw new FileTransfer.Corrupt("the file " + file.name());
      }
      Directories.sync(path);
    }

    /// The checkpoint is verified when it is read, and a corrupt one is ignored.
    private static boolean isIntact(File file, Path path) throws IOException {
      return file.isTable()
          ? LevelDbCheck.isIntactTable(path)
          : file.name().equals(FileListing.CHECKPOINT) || LevelDbCheck.isIntactLog(path);
    }

    private void inBackground(Task task) throws IOException {
      awaitAllBut(SYNCS - 1);
      unsyncedBytes = 0;
      running.add(
          threads.submit(() -> {
            task.run();
            return null;
          }));
    }

    private void awaitAllBut(int tasks) throws IOException {
      try {
        while (running.size() > tasks) {
          running.remove().get();
        }
      } catch (ExecutionException failed) {
        throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed);
      } catch (InterruptedException stopping) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("the member stops");
      }
    }

    @Override
    public void install() throws IOException {
      awaitAllBut(0);
      for (File file : listing.files()) {
        if (file.isTable()) {
          Files.move(pathOf(sender, file), received.resolve(file.name()));
        } else if (file.name().startsWith("MANIFEST")) {
          Path root = received.resolve("CURRENT");
          Files.writeString(root, file.name() + "\n");
          Directories.sync(root);
        }
      }
      installer.install(listing.appliedIndex());
      isInstalled = true;
    }

    @Override
    public void close() throws IOException {
      threads.close();
      if (current != null) {
        current.close();
      }
      if (!isInstalled) {
        clear.run();
      }
      // On a full disk, the journal needs the space more.
      if (isInstalled || isDiskFull) {
        discard();
      }
    }
  }

  /// Work on files.
  @FunctionalInterface
  interface Task {
    void run() throws IOException;
  }
}
