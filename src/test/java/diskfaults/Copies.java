package diskfaults;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import process.fixture.Folders;
import sampo.storage.Directories;

/// Copies of directories, as `cp -r` makes them.
final class Copies {

  /// A member that finds this file does not have to allocate its 64 MiB again.
  private static final String RESERVE = "member/reserve";

  private Copies() {}

  static void delete(Path directory) {
    if (Files.exists(directory)) {
      Folders.delete(directory);
    }
  }

  /// Replaces a directory by a copy of another one. It leaves out the reserve, which is large and
  /// has no content, and files that vanish meanwhile.
  static void replace(Path target, Path source) throws IOException {
    delete(target);
    Files.createDirectories(target);
    for (Path entry : Directories.list(source)) {
      Path copy = target.resolve(entry.getFileName());
      try {
        if (Files.isDirectory(entry)) {
          replace(copy, entry);
        } else if (!List.of("reserve", "libleveldbjni.so")
            .contains(entry.getFileName().toString())) {
          Files.copy(entry, copy);
        }
      } catch (NoSuchFileException _) {
        // A running member has deleted it.
      }
    }
  }

  /// Gives all files new identities, as if the process that has locked them had ended. LevelDB in
  /// Java keeps its lock if it fails to open a database.
  static void unlock(Path directory) throws IOException {
    Path old = directory.resolveSibling(directory.getFileName() + ".locked");
    Files.move(directory, old);
    replace(directory, old);
    if (Files.exists(old.resolve(RESERVE))) {
      Files.move(old.resolve(RESERVE), directory.resolve(RESERVE));
    }
    Folders.delete(old);
  }

  /// Makes a store reopen at its next compaction, as after some GB of writes.
  static void age(Path store) {
    try (var log = new RandomAccessFile(store.resolve("LOG").toFile(), "rw")) {
      log.setLength(3 << 20);
    } catch (IOException _) {
      // These calls can fail like those of the member. It then does not reopen.
    }
  }
}
