package sampo.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The files to which LevelDB appends at each compaction, until the database is closed: the
/// manifest, and the native library's `LOG`. Decides when they must begin anew.
final class MetadataFiles {

  /// The default of how much the files of a small database may grow.
  static final long GROWTH_BYTES = 2 << 20;

  /// A new manifest names all tables, so the files of a large database may grow further.
  private static final int GROWTH_FACTOR = 4;

  /// Room for the tables of two write buffers, and as much again for a compaction.
  private static final long FREE_BYTES = 64 << 20;

  private final Path directory;
  private final long limit;

  /// @param directory that of a database which has just been opened
  MetadataFiles(Path directory, long growthBytes) {
    this.directory = directory;
    this.limit = growthBytes + GROWTH_FACTOR * manifestBytes(directory);
  }

  /// Whether the files are above their limit, and the disk has room to reopen the database.
  boolean needReopening() {
    long manifest = manifestBytes(directory);
    return manifest > 0
        && manifest + directory.resolve("LOG").toFile().length() > limit
        && directory.toFile().getUsableSpace() > FREE_BYTES;
  }

  /// Deletes the `LOG` of the previous run if it is large.
  static void deleteLargeOldLog(Path directory) throws IOException {
    Path old = directory.resolve("LOG.old");
    if (old.toFile().length() > GROWTH_BYTES / 8) {
      Files.deleteIfExists(old);
    }
  }

  /// 0 if the size is unknown.
  private static long manifestBytes(Path directory) {
    try {
      return Files.size(DatabaseFiles.currentManifest(directory));
    } catch (IOException _) {
      return 0;
    }
  }
}
