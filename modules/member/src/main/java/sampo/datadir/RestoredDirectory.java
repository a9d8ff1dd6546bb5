package sampo.datadir;

import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import sampo.backup.file.BackupFile;
import sampo.config.ApplicationConf;
import sampo.config.InvalidSettings;
import sampo.raft.Recovered;
import sampo.state.mvcc.RestoredRows;
import sampo.storage.Backend;
import sampo.storage.Directories;

/// The data directory of a member of a new cluster, made from a backup.
///
/// 1. [#begin] creates and locks `member.restoring`, before the backup is read. No member starts
///    while that directory exists without `member`: it would serve an empty store.
/// 2. [#fill] writes the store and the manifest, and renames the directory to `member`.
/// 3. After a failure, [#close] deletes what was created. The `member.restoring` of an earlier
///    restore that was killed stays.
///
/// The manifest names the backup, so that a member does not join others which began with other
/// data. Nobody would notice that their stores differ before they are compared.
///
/// The backup counts as the first entry of the new cluster's log. A member without the backup lacks
/// that entry as if it had been compacted, and fetches the store of another member. So a restore
/// needs no protocol of its own.
///
/// `member` must be created last, because a script that restores only once tests for it.
public final class RestoredDirectory implements Closeable {

  private static final String UNFINISHED = "member.restoring";

  private final Path member;
  private final Path unfinished;

  /// The directories that did not exist before, the deepest first.
  private final List<Path> created = new ArrayList<>();

  private @Nullable DirectoryLock lock;
  private @Nullable Recovered description;
  private boolean finished;

  private RestoredDirectory(Path dataDir) throws IOException {
    this.member = DataDirectory.of(dataDir);
    this.unfinished = member.resolveSibling(UNFINISHED);
    Path each = unfinished.toAbsolutePath();
    for (; each != null && !Directories.exists(each); each = each.getParent()) {
      created.add(each);
    }
  }

  /// Begins a restore.
  ///
  /// @throws InvalidSettings if the directory has a member already, or another restore is running
  public static RestoredDirectory begin(Path dataDir) throws IOException {
    var restored = new RestoredDirectory(dataDir);
    if (Directories.exists(restored.member, LinkOption.NOFOLLOW_LINKS)
        && !(Directories.isDirectory(restored.member, LinkOption.NOFOLLOW_LINKS)
            && Directories.list(restored.member).isEmpty())) {
      throw new InvalidSettings(
          "%s holds a member already: move %s away, or give another --data-dir"
              .formatted(dataDir, restored.member));
    }
    try {
      restored.prepare();
      return restored;
    } catch (IOException | RuntimeException failed) {
      restored.close();
      throw failed;
    }
  }

  private void prepare() throws IOException {
    Path existing = created.isEmpty() ? unfinished : created.getLast().getParent();
    if (existing != null && !Directories.isDirectory(existing)) {
      throw new NotDirectoryException(existing.toString());
    }
    PrivateFiles.createFolder(unfinished);
    lock = DirectoryLock.acquire(unfinished, "another restore");
    clear();
    Files.deleteIfExists(member); // empty; a mount point fails here, and not after all the work
  }

  /// Deletes all files but the lock.
  private void clear() throws IOException {
    for (Path entry : Directories.list(unfinished)) {
      if (!entry.endsWith(DirectoryLock.FILE)) {
        Directories.delete(entry);
      }
    }
  }

  /// Rejects the startup of a member whose restore has not finished.
  ///
  /// @param member the directory `member`
  /// @throws InvalidSettings if the member has no other data
  static void requireFinished(Path member) throws IOException {
    Path unfinished = member.resolveSibling(UNFINISHED);
    if (!Directories.exists(unfinished)) {
      return;
    }
    if (!Directories.exists(member.resolve(DirectoryManifest.FILE))) {
      throw new InvalidSettings(
          ("%s is a restore that was interrupted or is still running: run \"sampo snapshot"
                  + " restore\" again, or wait for it. To start without the backup, move that"
                  + " directory to another place")
              .formatted(unfinished));
    }
    // Sampo 0.2 has started in spite of it, and may have acknowledged writes since.
    LoggerFactory.getLogger("sampo.node")
        .warn("{} is an interrupted restore, whose backup this member has not loaded", unfinished);
  }

  /// A directory for temporary files, on the disk of the data.
  public Path scratch() {
    return unfinished;
  }

  /// The size of the store so far. Thread-safe.
  public long bytesWritten() {
    File[] files = DataDirectory.store(unfinished).toFile().listFiles();
    return files == null ? 0 : Stream.of(files).mapToLong(File::length).sum();
  }

  /// Sets what the new cluster tells its operators about the restore. To be called before [#fill].
  public void describe(Recovered restore) {
    description = restore;
  }

  /// Writes the content of a backup, and puts the directory into its place.
  ///
  /// @param content the result of verifying the backup
  /// @param digest identifies the backup
  /// @param bump the number of revisions that are skipped
  /// @param members null if the first startup decides who they are
  /// @throws InvalidSettings if the disk has too little space
  public void fill(
      BackupFile backup,
      BackupFile.Content content,
      byte[] digest,
      long bump,
      @Nullable RestoredMembers members)
      throws IOException {
    fill(backup::restore, content.rowBytes(), digest, bump, members);
  }

  /// The source of the rows of a store; see [BackupFile#restore].
  @FunctionalInterface
  public interface Rows {
    void restore(Backend into, long bump) throws IOException;
  }

  /// The same for rows of any source.
  public void fill(
      Rows backup, long rowBytes, byte[] digest, long bump, @Nullable RestoredMembers members)
      throws IOException {
    requireSpace(rowBytes);
    try (var store = new StoreFiles(DataDirectory.store(unfinished)).open(ApplicationConf.load())) {
      backup.restore(store, bump);
      if (description != null) {
        new RestoredRows(store).describe(description);
      }
    }
    new StoreFiles(DataDirectory.store(unfinished)).settle(ApplicationConf.load());
    long origin = origin(digest, bump);
    new StampedDirectory(DataDirectory.store(unfinished)).stamp(origin, origin);
    var manifest = new DirectoryManifest(0, 0, origin, 0, origin, false, false);
    if (members != null) {
      members.write(unfinished);
      manifest = members.identify(manifest);
    }
    manifest.write(unfinished);
    PrivateFiles.restrictAll(unfinished);
    Directories.sync(unfinished);
    Objects.requireNonNull(lock).allowRemoval();
    Directories.rename(unfinished, member);
    finished = true;
    Directories.sync(member.toAbsolutePath().resolveSibling("."));
  }

  private void requireSpace(long bytes) throws IOException {
    long free = Files.getFileStore(unfinished).getUsableSpace();
    if (free < bytes) {
      throw new InvalidSettings(
          "the disk of %s has %d MB free, and the snapshot needs %d MB"
              .formatted(member.getParent(), free / 1_000_000, bytes / 1_000_000 + 1));
    }
  }

  /// Identifies the data that a backup leads to; never 0.
  private static long origin(byte[] digest, long bump) {
    var sha = BackupFile.sha256();
    sha.update(digest);
    sha.update(ByteBuffer.allocate(Long.BYTES).putLong(bump).flip());
    return ByteBuffer.wrap(sha.digest()).getLong() | 1;
  }

  @Override
  public void close() throws IOException {
    try (DirectoryLock held = lock) {
      if (finished) {
        return;
      }
      if (held != null && held.isHeld()) {
        clear();
        Files.delete(unfinished.resolve(DirectoryLock.FILE));
        held.allowRemoval();
      }
      // A parent stays if the restore of another member has begun to use it.
      for (Path directory : created) {
        if (Directories.isDirectory(directory) && Directories.list(directory).isEmpty()) {
          Files.delete(directory);
        }
      }
    }
  }
}
