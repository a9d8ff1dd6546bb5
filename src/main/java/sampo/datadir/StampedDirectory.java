package sampo.datadir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.storage.Directories;
import sampo.storage.RecordLog;

/// A folder within a data folder that must not come from anywhere else. A file in it has the number
/// that the [DirectoryManifest] names.
///
/// Every start gives all parts a new number, so an older copy of a part is recognized too. The
/// parts get it before the manifest does. After a crash in between, a part still names the number
/// before, which the manifest has.
///
/// @param folder the folder of the part
record StampedDirectory(Path folder) {

  private static final String FILE = "stamp";

  /// The file that says which damage was found. The part is not used again, although most of it may
  /// still be readable.
  private static final String DAMAGED = "damaged";

  /// The empty file of a directory that replaces a lost one, until it has its first stamp.
  private static final String NEW = "new";

  /// The file that LevelDB creates first and never deletes, see [RecordLog#hasLostRoot].
  private static final String LEVELDB_ROOT = "CURRENT";

  /// The relation of a part to a manifest.
  enum State {
    /// There is nothing, or an empty folder.
    MISSING,
    OWN,
    /// The part is that of another data folder, or an older copy of this one's.
    FOREIGN,
    /// The number of the part is unreadable.
    UNKNOWN
  }

  /// @param expected the number in the manifest; 0 if the part has none yet
  State state(long expected) throws IOException {
    if (isEmpty()) {
      return State.MISSING;
    }
    if (expected == 0 && CheckedText.isUnwritten(folder.resolve(FILE))) {
      return State.OWN;
    }
    String text;
    try {
      text = CheckedText.read(folder.resolve(FILE));
    } catch (CheckedText.Damaged damaged) {
      return State.UNKNOWN;
    }
    if (text == null) {
      return State.FOREIGN;
    }
    boolean own =
        Arrays.stream(text.strip().split(" ", -1))
            .anyMatch(number -> HexFormat.fromHexDigitsToLong(number) == expected);
    return own ? State.OWN : State.FOREIGN;
  }

  /// Whether the first file of LevelDB is missing although others are there. The journal has
  /// several databases, the store has one.
  boolean hasLostItsRoot() throws IOException {
    List<Path> volumes = RecordLog.volumes(folder);
    for (Path volume : volumes) {
      if (RecordLog.hasLostRoot(volume)) {
        return true;
      }
    }
    return volumes.isEmpty() && !Directories.exists(folder.resolve(LEVELDB_ROOT));
  }

  private boolean isEmpty() throws IOException {
    return Directories.list(folder).isEmpty();
  }

  /// The damage that was found in this part at an earlier time; null if there was none.
  @Nullable String damageFound() throws IOException {
    Path note = folder.resolve(DAMAGED);
    return Directories.exists(note)
        ? "is damaged, as was found before: " + Files.readString(note)
        : null;
  }

  /// Notes that the part is damaged.
  void noteDamage(String damage) throws IOException {
    Files.writeString(folder.resolve(DAMAGED), damage);
  }

  /// Creates the directory in the place of a lost one. The manifest still has the number of that
  /// one, so without this note the new files would look foreign after a crash before [#stamp].
  void createAnew() throws IOException {
    PrivateFiles.createFolder(folder);
    Files.createFile(folder.resolve(NEW));
    Directories.sync(folder);
  }

  /// Whether the directory is from [#createAnew], and has no number yet.
  boolean isNew() throws IOException {
    return Directories.exists(folder.resolve(NEW)) && CheckedText.isUnwritten(folder.resolve(FILE));
  }

  /// Gives the part a new number, and remembers the one before.
  void stamp(long number, long before) throws IOException {
    PrivateFiles.createFolder(folder);
    CheckedText.write(
        folder.resolve(FILE),
        "%s %s\n".formatted(DirectoryManifest.hex(number), DirectoryManifest.hex(before)));
    Directories.sync(folder);
    Files.deleteIfExists(folder.resolve(NEW));
  }

  /// Gives a new part the numbers of another one.
  void stampAs(StampedDirectory other) throws IOException {
    PrivateFiles.createFolder(folder);
    Files.copy(other.folder.resolve(FILE), folder.resolve(FILE));
  }

  /// Keeps the files of this part as `aside`, and those that were kept there before as `aside.1`,
  /// `aside.2` and so on. Any of them may have the only copy of a write.
  ///
  /// @return false if the part has no files
  boolean setAside(Path aside) throws IOException {
    if (isEmpty()) {
      return false;
    }
    for (int number = 1; Directories.exists(aside); number++) {
      Path earlier = aside.resolveSibling(aside.getFileName() + "." + number);
      if (!Directories.exists(earlier)) {
        Files.move(aside, earlier);
      }
    }
    Files.move(folder, aside);
    return true;
  }

  /// Deletes the part.
  void delete() throws IOException {
    if (!Directories.exists(folder)) {
      return;
    }
    List<Path> all;
    try (Stream<Path> files = Files.walk(folder)) {
      all = files.sorted(Comparator.reverseOrder()).toList();
    } catch (UncheckedIOException failed) {
      throw failed.getCause();
    }
    for (Path path : all) {
      Files.delete(path);
    }
  }
}
