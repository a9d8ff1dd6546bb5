package sampo.node.tasks;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import sampo.archive.Label;
import sampo.archive.MemberFiles;
import sampo.archive.Owner;
import sampo.archive.Retention;
import sampo.archive.SavedBackup;
import sampo.config.BackupSettings;
import sampo.destination.Destination;
import sampo.destination.Upload;
import sampo.node.datadir.PrivateFiles;
import sampo.state.backup.BackupFile;
import sampo.state.backup.BackupFile.Digest;
import sampo.state.backup.EtcdBackup;
import sampo.state.mvcc.Throttle;
import sampo.storage.IoFailure;

/// The backups of one member in `--backup-dir`. Members and clusters can share it: a file has the
/// name of its member, the id of the cluster, and the time. Only one thread may use it, except for
/// [#requireSpace].
///
/// A backup gets its name in these steps, so that no file with such a name is partial or corrupt:
///
/// 1. A local disk must have the space.
/// 2. The file is written, invisibly.
/// 3. If it is local and unencrypted, it is read again, as a restore would read it.
/// 4. It is committed, and then its label is written.
/// 5. Only then does the caller delete older backups.
final class BackupDirectory {

  private final BackupSettings settings;
  private final Destination destination;
  private final Owner owner;
  private final Path dataDir;
  private final long reserve;

  /// Whether backups without a label have keys, by their time.
  private final Map<Instant, Boolean> hasKeys = new HashMap<>();

  /// @param dataDir the directory of the member's data
  /// @param reserve the bytes that must stay free if the data are on the same disk
  BackupDirectory(
      BackupSettings settings, Destination destination, Owner owner, Path dataDir, long reserve) {
    this.settings = settings;
    this.destination = destination;
    this.owner = owner;
    this.dataDir = dataDir;
    this.reserve = reserve;
  }

  @Override
  public String toString() {
    return destination.toString();
  }

  long clusterId() {
    return owner.clusterId();
  }

  MemberFiles list() throws IOException {
    return MemberFiles.list(destination, owner);
  }

  /// Saves a backup.
  ///
  /// @param label describes it. It is written if an archive needs it, or if the member cannot read
  ///   the backup again
  /// @param throttle slows down writing and reading
  SavedBackup save(EtcdBackup backup, Label label, Throttle throttle) throws IOException {
    destination.discardUnfinished(owner.backups());
    requireSpace(backup.length(), 1);
    String name = new SavedBackup(owner, label.backup(), 0, null, false).name();
    long bytes = 0;
    Optional<Path> written;
    try (Upload upload = destination.create(name, backup.length())) {
      long begun = System.nanoTime();
      for (byte[] chunk = backup.next(); chunk != null; chunk = backup.next()) {
        upload.write(chunk);
        bytes += chunk.length;
        throttle.rest(System.nanoTime() - begun);
        begun = System.nanoTime();
      }
      written = upload.written();
      if (written.isPresent()) {
        var _ = verify(written.get(), throttle);
      }
      upload.commit();
    }
    if (label.history() > 0 || written.isEmpty()) {
      destination.write(owner.directory() + label.name(), new byte[0]);
    } else {
      hasKeys.put(label.backup(), label.hasKeys());
    }
    return new SavedBackup(owner, label.backup(), bytes, label, false);
  }

  private static BackupFile.Content verify(Path file, Throttle throttle) throws IOException {
    try (var backup = BackupFile.open(file, Digest.REQUIRED)) {
      return backup.verify(throttle);
    }
  }

  /// The content of a backup; empty if the member cannot read it.
  private Optional<BackupFile.Content> content(SavedBackup backup, Throttle throttle) {
    Optional<Path> file = destination.inPlace(backup.name());
    try {
      return file.isPresent() ? Optional.of(verify(file.get(), throttle)) : Optional.empty();
    } catch (IOException corrupt) {
      return Optional.empty();
    }
  }

  /// Deletes the files that [Retention] does not keep.
  ///
  /// @param saved the time in the name of the backup that was just saved; null for none
  void deleteObsolete(@Nullable Instant saved, Instant now, Throttle throttle) throws IOException {
    MemberFiles files = list();
    hasKeys.keySet().retainAll(files.backups().stream().map(SavedBackup::at).toList());
    Retention.Content content =
        backup ->
            backup.label() != null
                ? backup.label().hasKeys()
                : hasKeys.computeIfAbsent(
                    backup.at(),
                    _ -> content(backup, throttle).map(c -> c.status().keys() > 0).orElse(true));
    for (String name : Retention.obsolete(files, settings.keep(), saved, now, content)) {
      destination.delete(name);
    }
  }

  /// Exempts a backup from retention if the cluster was emptied after it. An archive does that for
  /// the backups of its histories.
  ///
  /// @param revision the revision of the cluster at the startup of this member
  /// @param storeBytes the size of the store then
  /// @return whether the cluster was emptied
  boolean keepIfEmptied(SavedBackup backup, long revision, long storeBytes, Throttle throttle)
      throws IOException {
    Label label = backup.label();
    if (backup.isLast() || (label != null && label.history() > 0 && settings.continuous())) {
      return false;
    }
    // Reading a backup takes long, and is needless if the store is about as large.
    boolean isEmptied =
        label != null
            ? label.position().revision() > revision
            : storeBytes < backup.bytes() / 2
                && content(backup, throttle).filter(c -> c.revision() > revision).isPresent();
    if (isEmptied) {
      destination.write(
          backup.name() + SavedBackup.LAST,
          "The cluster was emptied after this backup, which stays until this file is deleted.\n"
              .getBytes(StandardCharsets.US_ASCII));
    }
    return isEmptied;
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
      case TOO_MANY_FILES, IN_USE, DAMAGED, OTHER -> IoFailure.text(failure);
    };
  }
}
