package sampo.autobackup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.backup.archive.SavedBackup;
import sampo.backup.destination.Mount;
import sampo.storage.Directories;
import sampo.storage.OpenedDirectory;

/// Remembers across restarts on which disk the backups of a directory are. If that disk is not
/// mounted at a startup, the path leads to the disk below it, where all seems to work.
///
/// The disk counts as missing only if the directory is no longer below its mount point, and lacks
/// the last backup from then. So a directory that was moved with its files is accepted.
///
/// The file `backup-disk` has three lines and no checksum: the directory, its mount point, and the
/// second of the last backup there. It exists only if the backups are on another disk than the
/// data, and can be deleted.
///
/// One thread calls [#check] and [#forget]. [#failure] is thread-safe.
final class BackupDisk {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private final Path directory;
  private final Path dataDir;
  private final Path file;
  private volatile String failure = "";

  BackupDisk(Path directory, Path dataDir) {
    this.directory = directory.toAbsolutePath();
    this.dataDir = dataDir.toAbsolutePath();
    this.file = dataDir.resolve("backup-disk");
  }

  /// Says which disk is missing; empty if none is.
  String failure() {
    return failure;
  }

  /// Accepts the disk that the directory is on now.
  void forget() throws IOException {
    Directories.delete(file);
  }

  /// @param backups those of the member in a listing
  void check(List<SavedBackup> backups) throws IOException {
    Path point = Mount.of(directory).point();
    var seconds = backups.stream().map(b -> b.at().getEpochSecond()).toList();
    List<String> noted = read();
    boolean isMissing =
        !noted.isEmpty()
            && noted.get(0).equals(directory.toString())
            && !point.startsWith(noted.get(1))
            && !seconds.contains(Long.parseLong(noted.get(2)));
    if (isMissing) {
      report(noted.get(1));
      return;
    }
    failure = "";
    var now =
        List.of(
            directory.toString(),
            point.toString(),
            seconds.stream().reduce(0L, Math::max).toString());
    if (point.equals(Mount.of(dataDir).point())) {
      forget();
    } else if (!backups.isEmpty() && !now.equals(noted)) {
      write(now);
    }
  }

  private void report(String point) {
    String text =
        "the disk at %s, which has the earlier backups of %s, is not mounted: mount it again"
            .formatted(point, directory);
    if (failure.isEmpty()) {
      LOGGER.warn("{}. Until then, new backups go to the disk below it", text);
    }
    failure = text;
  }

  /// The directory, the mount point and the second of a backup; empty if that is not noted.
  private List<String> read() {
    try {
      String text = Files.readString(file);
      return text.matches("(\\P{Cntrl}+\n){2}\\d{1,18}\n") ? text.lines().toList() : List.of();
    } catch (IOException _) {
      return List.of();
    }
  }

  private void write(List<String> lines) {
    try {
      Files.writeString(OpenedDirectory.require(file), String.join("\n", lines) + "\n");
    } catch (IOException failed) {
      LOGGER.debug("{} is written after the next listing", file, failed);
    }
  }
}
