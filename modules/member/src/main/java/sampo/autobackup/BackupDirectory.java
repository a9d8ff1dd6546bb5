package sampo.autobackup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import sampo.backup.archive.Archive;
import sampo.backup.archive.GivenUpMark;
import sampo.backup.archive.Label;
import sampo.backup.archive.MemberFiles;
import sampo.backup.archive.Owner;
import sampo.backup.archive.SavedBackup;
import sampo.backup.archive.UnstampedFiles;
import sampo.backup.destination.Destination;
import sampo.backup.destination.Upload;
import sampo.backup.file.BackupFile;
import sampo.backup.file.BackupFile.Digest;
import sampo.backup.file.EtcdBackup;
import sampo.config.BackupSettings;
import sampo.datadir.PrivateFiles;
import sampo.raft.Lineage;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.Throttle;
import sampo.storage.IoFailure;

/// The backups of one member in `--backup-dir`. Members and clusters can share it: a file has the
/// name of its member, the id of the cluster, and the time, and its label says whose data it has.
/// Only one thread may call [#prepare] and [#save]. The other methods are thread-safe.
///
/// A backup gets its name in these steps, so that no file with such a name is partial or corrupt,
/// and none of a twin is replaced:
///
/// 1. A local disk must have the space.
/// 2. The label is written, and claims the second. If a listing then shows another claim, the
///    member gives up this second. Of two writers, at least one sees the other.
/// 3. The file is written, invisibly.
/// 4. If it is local and unencrypted, it is read again, as a restore would read it.
/// 5. It is committed.
final class BackupDirectory {

  private final BackupSettings settings;
  private final Destination destination;
  private final Owner owner;
  private final Path dataDir;
  private final long reserve;
  private final LongSupplier nanoTime;

  private final AtomicLong attempts = new AtomicLong();
  private volatile @Nullable SavedBackup lastSaved;

  /// The backups without a label that were read already.
  private final Set<Instant> examined = new HashSet<>();

  private boolean isPrepared;
  private volatile boolean isOnDataDisk;

  /// @param dataDir the directory of the member's data
  /// @param reserve the bytes that must stay free if the data are on the same disk
  BackupDirectory(
      BackupSettings settings,
      Destination destination,
      Owner owner,
      Path dataDir,
      long reserve,
      LongSupplier nanoTime) {
    this.settings = settings;
    this.destination = destination;
    this.owner = owner;
    this.dataDir = dataDir;
    this.reserve = reserve;
    this.nanoTime = nanoTime;
  }

  @Override
  public String toString() {
    return destination.toString();
  }

  long clusterId() {
    return owner.clusterId();
  }

  /// Only retention needs the segments from before the last backup.
  MemberFiles list(Lineage lineage) throws IOException {
    Path folder = settings.folder();
    boolean withHidden = folder != null;
    isOnDataDisk =
        folder != null
            && Files.isDirectory(folder)
            && Files.getFileStore(folder).equals(Files.getFileStore(dataDir));
    return settings.keep().deletes()
        ? MemberFiles.list(destination, owner, withHidden)
        : MemberFiles.listRecent(destination, owner, withHidden, all -> all.in(lineage));
  }

  /// As of the last listing, so that a report never waits for the disk.
  boolean isOnDataDisk() {
    return isOnDataDisk;
  }

  /// The number of backups that were saved or have failed.
  long attempts() {
    return attempts.get();
  }

  void countAttempt() {
    attempts.incrementAndGet();
  }

  /// The last backup that this process has saved; null for none.
  @Nullable SavedBackup lastSaved() {
    return lastSaved;
  }

  /// The epoch of [#lastSaved], which must exist.
  long lastSavedEpoch() {
    return Objects.requireNonNull(lastSaved).stamp().epoch();
  }

  /// Null for a bucket.
  @Nullable BackupDisk disk() {
    Path directory = settings.folder();
    return directory == null ? null : new BackupDisk(directory, dataDir);
  }

  /// Removes the remains of interrupted backups, and adopts those of an older release.
  ///
  /// @param store has all commits, and an epoch
  /// @return the listing before that
  MemberFiles prepare(Store store, Throttle throttle) throws IOException {
    MemberFiles all = list(store.lineage());
    MemberFiles own = all.in(store.lineage());
    if (!isPrepared && all.labels().stream().noneMatch(label -> label.stamp().exists())) {
      destination.discardUnfinished(owner.backups());
    }
    isPrepared = true;
    for (Label label : own.labels()) {
      if (own.backups().stream().noneMatch(backup -> label.equals(backup.label()))) {
        if (!all.hasBackupAt(label.backup())) {
          destination.discardUnfinished(SavedBackup.name(owner, label.backup()));
        }
        withdraw(all.path(label));
      }
    }
    for (Label label :
        UnstampedFiles.adopt(all, store, backup -> content(backup, store.lineage(), throttle))) {
      write(label, store.lineage());
    }
    return all;
  }

  /// Deletes a label that has no backup. It does no harm if it stays.
  private void withdraw(String label) {
    try {
      if (settings.keep().deletes()) {
        destination.delete(label);
      }
    } catch (IOException rejected) {
      LoggerFactory.getLogger("sampo.node").debug("{} stays", label, rejected);
    }
  }

  /// @param lineage as for [MemberFiles#missingMarks]
  void markForks(MemberFiles all, Lineage lineage) throws IOException {
    for (var mark : all.missingMarks(lineage)) {
      destination.write(path(mark.name()), mark.name().getBytes(StandardCharsets.US_ASCII));
    }
  }

  private String path(String name) {
    boolean isPlain =
        settings.folder() != null
            && !settings.continuous()
            && settings.encryption().fingerprint() == 0;
    return (isPlain ? owner.hiddenDirectory() : owner.directory()) + name;
  }

  void write(Label label, Lineage lineage) throws IOException {
    destination.write(path(label.name()), label.content(owner, lineage));
  }

  void delete(String name) throws IOException {
    destination.delete(name);
  }

  private static boolean isClaimed(MemberFiles files, Label own) {
    return files.hasBackupAt(own.backup())
        || files.labels().stream().anyMatch(l -> l.backup().equals(own.backup()) && !l.equals(own));
  }

  /// Claims the name of a backup.
  ///
  /// @param before the result of [#prepare]
  /// @return false if another backup has that second
  boolean claim(Label label, Lineage lineage, MemberFiles before) throws IOException {
    if (isClaimed(before, label)) {
      return false;
    }
    requireSpace(label.bytes(), 1);
    write(label, lineage);
    if (isClaimed(list(lineage), label)) {
      withdraw(path(label.name()));
      return false;
    }
    return true;
  }

  /// Saves a backup whose name is claimed.
  ///
  /// @param throttle slows down writing and reading
  /// @param progress receives the fraction that is written
  SavedBackup save(EtcdBackup backup, Label label, Throttle throttle, DoubleConsumer progress)
      throws IOException {
    String name = SavedBackup.name(owner, label.backup());
    long bytes = 0;
    try (Upload upload = destination.create(name, backup.length())) {
      long begun = nanoTime.getAsLong();
      for (byte[] chunk = backup.next(); chunk != null; chunk = backup.next()) {
        upload.write(chunk);
        bytes += chunk.length;
        progress.accept(Math.min(1, bytes / (double) backup.length()));
        throttle.rest(nanoTime.getAsLong() - begun);
        begun = nanoTime.getAsLong();
      }
      Optional<Path> written = upload.written();
      if (written.isPresent()) {
        var _ = verify(written.get(), throttle);
      }
      upload.commit();
    }
    var saved = new SavedBackup(owner, label.backup(), bytes, label, false);
    lastSaved = saved;
    return saved;
  }

  private static BackupFile.Content verify(Path file, Throttle throttle) throws IOException {
    try (var backup = BackupFile.open(file, Digest.REQUIRED)) {
      return backup.verify(throttle);
    }
  }

  /// The content of a backup; empty if it names a foreign source, or if the member cannot read it
  /// or has read it before.
  private Optional<BackupFile.Content> content(
      SavedBackup backup, Lineage lineage, Throttle throttle) {
    Optional<Path> file = destination.inPlace(backup.name()).filter(_ -> examined.add(backup.at()));
    try {
      boolean isOwn =
          file.isPresent() && backup.source(destination).map(lineage::contains).orElse(true);
      return isOwn ? Optional.of(verify(file.get(), throttle)) : Optional.empty();
    } catch (IOException corrupt) {
      return Optional.empty();
    }
  }

  /// The keys of a cluster with this id that had ended when a store was founded empty, and that was
  /// not given up; 0 for none.
  long displacedKeys(Lineage lineage) throws IOException {
    long keys = 0;
    if (lineage.origins().isEmpty()
        && lineage.isComplete()
        && lineage.epochs().getFirst().revision() == 1) {
      for (Owner each : Archive.owners(destination)) {
        if (each.clusterId() == owner.clusterId()) {
          boolean withHidden = settings.folder() != null;
          var files = MemberFiles.listRecent(destination, each, withHidden, all -> all.in(lineage));
          if (files.isPartial() && !files.foreignTo(files.in(lineage)).isEmpty()) {
            files = MemberFiles.list(destination, each, withHidden);
          }
          long found = files.keysBefore(lineage.bornMillis());
          if (found > keys) {
            var kept = GivenUpMark.uncovered(files, GivenUpMark.list(destination));
            keys = Math.max(keys, kept.keysBefore(lineage.bornMillis()));
          }
        }
      }
    }
    return keys;
  }

  /// Requires free space on a local disk. Thread-safe.
  ///
  /// @param reserves how many times the reserve must stay free if the data are on that disk
  void requireSpace(long bytes, int reserves) throws IOException {
    Path folder = settings.folder();
    if (folder == null) {
      return;
    }
    PrivateFiles.createFolder(folder.toAbsolutePath());
    FileStore disk = Files.getFileStore(folder);
    long needed = bytes + (disk.equals(Files.getFileStore(dataDir)) ? reserves * reserve : 0);
    long free = disk.getUsableSpace();
    if (free < needed) {
      throw new IOException(
          ("the disk of %s has %d MiB free, and the backup needs %d MiB: free some space, or keep"
                  + " fewer backups (--backup-keep)")
              .formatted(this, free >> 20, (needed >> 20) + 1));
    }
  }

  /// The cause of a failure in words, with what an operator can do.
  String reason(Throwable failure) {
    if (settings.folder() == null) {
      return IoFailure.text(failure);
    }
    return switch (IoFailure.of(failure)) {
      case NO_SPACE -> "the disk is full: free some space, or keep fewer backups (--backup-keep)";
      case READ_ONLY ->
          "the folder is read-only for this process: mount it for writing, and allow it in the unit"
              + " of systemd (ReadWritePaths)";
      case NOT_PERMITTED -> "the folder must belong to the user of the member";
      case NOT_A_FOLDER -> "it is no folder: give another --backup-dir";
      case DISK_FAILED -> "the disk fails, see the log of the operating system";
      case TOO_MANY_FILES, IN_USE, DAMAGED, REPLACED, OTHER -> IoFailure.text(failure);
    };
  }
}
