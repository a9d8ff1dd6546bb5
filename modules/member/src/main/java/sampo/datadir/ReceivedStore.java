package sampo.datadir;

import actors.snapshot.FileListing;
import actors.snapshot.FileTransfer;
import actors.snapshot.SnapshotTransfer;
import com.typesafe.config.Config;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.state.mvcc.BackupStream;
import sampo.state.mvcc.RestoredRows;
import sampo.state.mvcc.Store;
import sampo.storage.Backend;
import sampo.storage.BackendException;
import sampo.storage.Directories;
import sampo.storage.IoFailure;
import sampo.util.threads.Worker;
import sampo.util.time.Time;

/// The store that another member sends, because the logs no longer have the entries that this
/// member needs. It is written beside the store that is in use, and replaces it at a start of the
/// member.
///
/// 1. [#restore] writes the rows to the directory `store.received`, or [ReceivedFiles] puts files
///    there. Until the next step this directory does not count: a startup deletes it.
/// 2. Once the member has stopped, [#accept] renames the folder to `store.next`. This is the moment
///    from which the new store counts.
/// 3. The next start deletes the old store and moves the new one to its place ([#putInPlace]).
///    After a crash in between, the start after it does the same.
public final class ReceivedStore implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private final Path member;
  private final Path received;
  private final Path partial;
  private final Path next;
  private final Worker writer;
  private final CompletableFuture<Void> arrived = new CompletableFuture<>();

  /// The last entry of the received store; null while there is none.
  private volatile Store.@Nullable Installed last;

  private volatile boolean isClosed;

  /// @param member the folder of the member
  ReceivedStore(Path member, Time time) {
    this.member = member;
    this.writer = Worker.start("received-store", time);
    this.received = member.resolve("store.received");
    this.partial = member.resolve("store.partial");
    this.next = member.resolve("store.next");
  }

  /// Takes the store of another member from the network.
  public SnapshotTransfer.Target target(Config file) {
    return new SnapshotTransfer.Target(
        snapshot -> restore(snapshot, file),
        task -> writer.execute(() -> runLocked(task)),
        () -> arrived.complete(null));
  }

  private synchronized void runLocked(Runnable task) {
    if (!isClosed) {
      task.run();
    }
  }

  /// Takes the files of another member's store. For the thread of [#target].
  public FileTransfer.Target files(Config file) {
    return new ReceivedFiles(
        partial, received, this::clear, appliedIndex -> adopt(appliedIndex, file));
  }

  private void clear() throws IOException {
    last = null;
    Directories.delete(received);
  }

  /// Makes the files in `store.received` a store that [#accept] takes.
  private void adopt(long appliedIndex, Config file) throws IOException {
    Store.Installed installed;
    try (Backend rows = new StoreFiles(received).open(file)) {
      installed = new RestoredRows(rows).adopt(appliedIndex);
    } catch (BackendException unusable) {
      if (unusable.trouble() == IoFailure.DAMAGED) {
        throw new FileTransfer.Corrupt("the store (" + unusable.getMessage() + ")");
      }
      throw unusable;
    }
    if (installed == null) {
      throw new FileTransfer.Corrupt(
          "the store, which does not end with entry " + appliedIndex + ",");
    }
    PrivateFiles.restrictAll(received);
    Directories.sync(received);
    last = installed;
  }

  /// Completes once a store has arrived. It is used from the next start of the member on.
  public CompletableFuture<Void> arrived() {
    return arrived;
  }

  /// Writes the store that arrives, durably.
  ///
  /// @throws IOException if the transfer fails or the data are damaged
  synchronized void restore(InputStream snapshot, Config file) throws IOException {
    clear();
    Directories.delete(partial);
    PrivateFiles.createFolder(received);
    try {
      Store.Installed installed;
      try (Backend rows = new StoreFiles(received).open(file)) {
        installed = new BackupStream(snapshot).install(rows);
      }
      new StoreFiles(received).settle(file);
      PrivateFiles.restrictAll(received);
      Directories.sync(received);
      last = installed;
    } finally {
      if (last == null) {
        Directories.delete(received);
      }
    }
  }

  /// Decides that the received store replaces the one that was in use, unless that one has reached
  /// the same entry in the meantime. To be called after the last use of both.
  ///
  /// @param applied the index of the last entry that the store in use has applied
  /// @param stamp the number of the store in the manifest
  void accept(long applied, long stamp) throws IOException {
    Store.Installed installed = last;
    last = null;
    if (installed == null || installed.index() <= applied) {
      return;
    }
    new StampedDirectory(received).stamp(stamp, stamp);
    Files.move(received, next);
    Directories.sync(member);
  }

  /// Ends a transfer, and waits until its files are closed and deleted: the next start of the
  /// member uses the same folder.
  @Override
  public void close() {
    isClosed = true;
    writer.close();
    awaitRestore();
  }

  /// Waits for the lock that each task of the writer holds.
  private synchronized void awaitRestore() {}

  /// Puts an accepted store into its place, and deletes one that was not accepted.
  ///
  /// @param stamp as for [#accept]. A store with another one is left from other data
  void putInPlace(long stamp) throws IOException {
    Directories.delete(received);
    Directories.delete(SentFiles.directory(member));
    if (new StampedDirectory(next).state(stamp) != StampedDirectory.State.OWN) {
      Directories.delete(next);
    } else {
      Directories.delete(DataDirectory.store(member));
      Directories.delete(DataDirectory.storeIndex(member));
      moveCheckpoint();
      Files.move(next, DataDirectory.store(member));
      Directories.sync(member);
      LOGGER.info("the store was replaced by the one that another member has sent");
    }
  }

  /// Moves the checkpoint of the index that came with the files to its place. A crash before the
  /// store follows loses it, which costs only time.
  private void moveCheckpoint() throws IOException {
    Path checkpoint = next.resolve(FileListing.CHECKPOINT);
    if (Directories.exists(checkpoint)) {
      Path index = DataDirectory.storeIndex(member);
      new StampedDirectory(index).stampAs(new StampedDirectory(next));
      Files.move(checkpoint, index.resolve(FileListing.CHECKPOINT));
    }
  }
}
