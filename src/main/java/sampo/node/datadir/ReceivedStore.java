package sampo.node.datadir;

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
import sampo.state.mvcc.Store;
import sampo.storage.Backend;
import sampo.threads.Worker;

/// The store that another member sends, because the logs no longer have the entries that this
/// member needs. It is written beside the store that is in use, and replaces it at a start of the
/// member.
///
/// 1. [#restore] writes the rows to the folder `store.received`. Until the next step this folder is
///    nothing: a start of the member deletes it.
/// 2. Once the member has stopped, [#accept] renames the folder to `store.next`. This is the moment
///    from which the new store counts.
/// 3. The next start deletes the old store and moves the new one to its place ([#putInPlace]).
///    After a crash in between, the start after it does the same.
public final class ReceivedStore implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private final Path member;
  private final Path received;
  private final Path next;
  private final Worker writer = Worker.start("received-store");
  private final CompletableFuture<Void> arrived = new CompletableFuture<>();

  /// The last entry of the received store; null while there is none.
  private volatile Store.@Nullable Installed last;

  /// @param member the folder of the member
  ReceivedStore(Path member) {
    this.member = member;
    this.received = member.resolve("store.received");
    this.next = member.resolve("store.next");
  }

  /// Takes the store of another member from the network.
  public SnapshotTransfer.Target target(Config file) {
    return new SnapshotTransfer.Target(
        snapshot -> restore(snapshot, file), writer, () -> arrived.complete(null));
  }

  /// Completes once a store has arrived. It is used from the next start of the member on.
  public CompletableFuture<Void> arrived() {
    return arrived;
  }

  /// Writes the store that arrives, durably.
  ///
  /// @throws IOException if the transfer fails or the data are damaged
  synchronized void restore(InputStream snapshot, Config file) throws IOException {
    last = null;
    new StampedDirectory(received).delete();
    PrivateFiles.createFolder(received);
    boolean complete = false;
    try {
      Store.Installed installed;
      try (Backend rows = new StoreFiles(received).open(file)) {
        installed = new BackupStream(snapshot).install(rows);
      }
      PrivateFiles.restrictAll(received);
      PrivateFiles.sync(received);
      last = installed;
      complete = true;
    } finally {
      if (!complete) {
        new StampedDirectory(received).delete();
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
    PrivateFiles.sync(member);
  }

  /// Ends a transfer, and waits until its files are closed and deleted: the next start of the
  /// member uses the same folder.
  @Override
  public void close() {
    writer.close();
    awaitRestore();
  }

  /// Waits for the lock that [#restore] holds.
  private synchronized void awaitRestore() {}

  /// Puts an accepted store into its place, and deletes one that was not accepted.
  void putInPlace() throws IOException {
    new StampedDirectory(received).delete();
    if (Files.exists(next)) {
      new StampedDirectory(DataDirectory.store(member)).delete();
      new StampedDirectory(DataDirectory.storeIndex(member)).delete();
      Files.move(next, DataDirectory.store(member));
      PrivateFiles.sync(member);
      LOGGER.info("the store was replaced by the one that another member has sent");
    }
  }
}
