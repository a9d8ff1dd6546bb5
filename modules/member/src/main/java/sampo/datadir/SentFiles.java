package sampo.datadir;

import actors.snapshot.FileListing;
import actors.snapshot.FileTransfer;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.state.mvcc.IndexCheckpoint;
import sampo.state.mvcc.View;
import sampo.storage.Directories;
import sampo.storage.LevelDbImage;
import sampo.util.threads.Worker;
import sampo.util.time.Time;

/// The images of this member's store that other members fetch. Each is a directory in `store.sent`
/// with hard links to the files of the store, and with a checkpoint of its index. A startup deletes
/// those that a crash has left.
///
/// 1. The tables are linked, while writes continue.
/// 2. The applier syncs the store, and links the few files that are new since then.
/// 3. The index of that moment is written.
public final class SentFiles implements FileTransfer.Source, AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private final Path member;
  private final Consumer<Consumer<View>> whenSynced;
  private final Worker maker;
  private volatile boolean isClosed;

  /// @param member the directory of the member
  /// @param whenSynced syncs the store, and runs a task with its view before the next write
  public SentFiles(Path member, Consumer<Consumer<View>> whenSynced, Time time) {
    this.member = member;
    this.whenSynced = whenSynced;
    this.maker = Worker.start("sent-store", time);
  }

  static Path directory(Path member) {
    return member.resolve("store.sent");
  }

  /// After [#close] the result never completes: a member that stops is not one whose files cannot
  /// be used.
  @Override
  public CompletableFuture<FileTransfer.Image> open() {
    var image = new CompletableFuture<FileTransfer.Image>();
    maker.execute(() -> make(image));
    return image;
  }

  private synchronized void make(CompletableFuture<FileTransfer.Image> image) {
    try {
      if (!isClosed) {
        PrivateFiles.createFolder(directory(member));
        image.complete(make(Files.createTempDirectory(directory(member), "")));
      }
    } catch (IOException | RuntimeException failed) {
      if (!isClosed) {
        image.completeExceptionally(failed);
      }
    }
  }

  private Links make(Path links) throws IOException {
    try {
      var database = new LevelDbImage(DataDirectory.store(member), links);
      View view = link(database);
      var files = new ArrayList<FileListing.File>();
      for (var file : database.finish().entrySet()) {
        var modified = Files.getLastModifiedTime(links.resolve(file.getKey()));
        files.add(
            new FileListing.File(
                file.getKey(), file.getValue(), modified.to(TimeUnit.NANOSECONDS)));
      }
      Path checkpoint = links.resolve(FileListing.CHECKPOINT);
      new IndexCheckpoint(checkpoint, 0).write(view);
      files.add(new FileListing.File(FileListing.CHECKPOINT, Files.size(checkpoint), 0));
      return new Links(links, new FileListing(view.appliedIndex(), files));
    } catch (IOException | RuntimeException failed) {
      delete(links);
      throw failed;
    }
  }

  private View link(LevelDbImage database) throws IOException {
    database.prepare();
    var taken = new CompletableFuture<View>();
    whenSynced.accept(view -> {
      try {
        database.take();
        taken.complete(view);
      } catch (IOException | RuntimeException failed) {
        taken.completeExceptionally(failed);
      }
    });
    try {
      return taken.get();
    } catch (ExecutionException failed) {
      throw new IOException(failed.getCause());
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the member stops");
    }
  }

  private static void delete(Path links) {
    try {
      Directories.delete(links);
    } catch (IOException e) {
      LOGGER.warn("{} cannot be deleted before the next startup: {}", links, e.toString());
    }
  }

  private record Links(Path directory, FileListing listing) implements FileTransfer.Image {
    @Override
    public Path pathOf(FileListing.File file) {
      return directory.resolve(file.name());
    }

    @Override
    public void close() {
      delete(directory);
    }
  }

  /// Waits until no image is being made, because the next startup deletes their directory.
  @Override
  public void close() {
    isClosed = true;
    maker.close();
    awaitImage();
  }

  private synchronized void awaitImage() {}
}
