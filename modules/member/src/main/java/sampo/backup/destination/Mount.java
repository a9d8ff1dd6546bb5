package sampo.backup.destination;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import sampo.storage.Directories;

/// The mount point of the file system that has held a directory. If that is unmounted, the same
/// path leads to the disk below it, where backups would be lost with the machine, and hidden by the
/// next mount.
public record Mount(Path point) {

  /// @param directory absolute; it need not exist
  public static Mount of(Path directory) throws IOException {
    Path point = nearest(directory).toRealPath();
    while (!isMountPoint(point)) {
      point = point.resolveSibling("");
    }
    return new Mount(point);
  }

  /// Whether nobody has any permission on a directory, or on its nearest existing parent. That is
  /// how a mount point is kept from filling the disk below it.
  static boolean isSealed(Path directory) throws IOException {
    Path nearest = nearest(directory);
    return !Files.isReadable(nearest)
        && !Directories.isOnWindows(nearest)
        && Files.getPosixFilePermissions(nearest).isEmpty();
  }

  private static Path nearest(Path directory) {
    Path point = directory;
    while (!Files.isDirectory(point) && point.getParent() != null) {
      point = point.getParent();
    }
    return point;
  }

  /// Whether any file system is mounted here. One that was mounted again may have another number.
  boolean isMounted() throws IOException {
    return Files.exists(point) && isMountPoint(point);
  }

  private static boolean isMountPoint(Path path) throws IOException {
    Path parent = path.getParent();
    return parent == null || !device(path).equals(device(parent));
  }

  private static Object device(Path path) throws IOException {
    return Directories.isOnWindows(path)
        ? Files.getFileStore(path)
        : Files.getAttribute(path, "unix:dev");
  }
}
