package sampo.node.tasks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sampo.node.datadir.PrivateFiles;
import sampo.state.backup.BackupFile;
import sampo.state.backup.BackupFile.Digest;
import sampo.state.backup.EtcdBackup;
import sampo.state.mvcc.Throttle;

/// The folder in which a member saves backups by itself. Members and clusters can share it: a file
/// has the name of its member, the id of the cluster, and the time.
///
/// A backup gets its name in these steps, so that no file with such a name is half or damaged:
///
/// 1. The disk must have the space.
/// 2. The file is written under another name, and synced.
/// 3. It is read again, as a restore would read it.
/// 4. It is renamed, and the folder is synced.
/// 5. Only then older backups of this member and cluster are deleted.
final class BackupDirectory {

  private static final String SUFFIX = ".db";
  private static final String PART = ".part";
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);
  private static final Pattern TIME_FORM = Pattern.compile("\\d{8}T\\d{6}Z");
  private static final Pattern UNUSUAL = Pattern.compile("[^\\p{Alnum}._-]");

  /// The bytes between two syncs of a file. If the disk had to write all of it at once, the journal
  /// would wait for that.
  private static final long SYNC_BYTES = 8 << 20;

  /// The most bytes of one write. The JDK copies them to a direct buffer, and keeps it.
  private static final int WRITE_BYTES = 1 << 20;

  private final Path folder;
  private final String prefix;
  private final Path dataDir;
  private final long reserve;

  /// A backup in the folder.
  ///
  /// @param at the time of its data
  record Saved(Path file, Instant at, long bytes) {}

  /// @param dataDir the folder of the member's data
  /// @param reserve the bytes that must stay free if the data are on the same disk
  BackupDirectory(Path folder, String member, long clusterId, Path dataDir, long reserve) {
    this.folder = folder.toAbsolutePath();
    this.prefix = UNUSUAL.matcher(member).replaceAll("_") + "-%016x-".formatted(clusterId);
    this.dataDir = dataDir;
    this.reserve = reserve;
  }

  @Override
  public String toString() {
    return folder.toString();
  }

  /// The backups of this member and cluster, the newest one first.
  List<Saved> all() throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      var found = files.filter(file -> isOwn(file, SUFFIX)).toList();
      var all = new ArrayList<Saved>();
      for (Path file : found) {
        all.add(new Saved(file, at(file), Files.size(file)));
      }
      all.sort(Comparator.comparing(Saved::at).reversed());
      return all;
    }
  }

  private boolean isOwn(Path file, String suffix) {
    String name = file.getFileName().toString();
    return name.startsWith(prefix)
        && name.endsWith(suffix)
        && TIME_FORM.matcher(time(name, suffix)).matches();
  }

  private String time(String name, String suffix) {
    int end = name.length() - suffix.length();
    return end < prefix.length() ? "" : name.substring(prefix.length(), end);
  }

  private Instant at(Path file) {
    return TIME.parse(time(file.getFileName().toString(), SUFFIX), Instant::from);
  }

  /// Saves a backup, and deletes the oldest ones.
  ///
  /// @param at the time of its data
  /// @param keep the number of backups that stay, with this one
  /// @param throttle slows down writing and reading
  Saved save(EtcdBackup backup, Instant at, int keep, Throttle throttle) throws IOException {
    PrivateFiles.createFolder(folder);
    deleteParts();
    requireSpace(backup.length());
    Path file = folder.resolve(prefix + TIME.format(at) + SUFFIX);
    Path part = folder.resolve(file.getFileName() + PART);
    try {
      write(backup, part, throttle);
      try (var written = BackupFile.open(part, Digest.REQUIRED)) {
        var _ = written.verify(throttle);
      }
      Files.move(part, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
      PrivateFiles.sync(folder);
    } finally {
      Files.deleteIfExists(part);
    }
    for (Saved older :
        all().stream().filter(each -> !each.file.equals(file)).skip(keep - 1).toList()) {
      Files.deleteIfExists(older.file);
    }
    return new Saved(file, at, Files.size(file));
  }

  /// Deletes what a member that was killed has left.
  private void deleteParts() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      for (Path part : files.filter(file -> isOwn(file, SUFFIX + PART)).toList()) {
        Files.deleteIfExists(part);
      }
    }
  }

  private void requireSpace(long bytes) throws IOException {
    FileStore disk = Files.getFileStore(folder);
    long needed = bytes + (disk.equals(Files.getFileStore(dataDir)) ? reserve : 0);
    long free = disk.getUsableSpace();
    if (free < needed) {
      throw new IOException(
          ("the disk of %s has %d MiB free, and the backup needs %d MiB: free some space, or keep"
                  + " fewer backups (--backup-keep)")
              .formatted(folder, free >> 20, (needed >> 20) + 1));
    }
  }

  private static void write(EtcdBackup backup, Path into, Throttle throttle) throws IOException {
    try (FileChannel out =
        FileChannel.open(
            into,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
      long begun = System.nanoTime();
      long synced = 0;
      for (byte[] piece = backup.next(); piece != null; piece = backup.next()) {
        for (int at = 0; at < piece.length; ) {
          at += out.write(ByteBuffer.wrap(piece, at, Math.min(piece.length - at, WRITE_BYTES)));
        }
        if (out.position() - synced >= SYNC_BYTES) {
          out.force(false);
          synced = out.position();
        }
        throttle.rest(System.nanoTime() - begun);
        begun = System.nanoTime();
      }
      out.force(true);
    }
  }
}
