package sampo.datadir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import sampo.storage.Directories;
import sampo.storage.LevelDbCopy;
import sampo.storage.OpenedDirectory;
import sampo.storage.Volumes;

/// A folder within a data folder that must not come from anywhere else. A file in it has the number
/// that the [DirectoryManifest] names.
///
/// Every start gives all parts a new number, so an older copy of a part is recognized too. The
/// parts get it before the manifest does. After a crash in between, a part still names the number
/// before, which the manifest has. The upper half of a store's number is LevelDB's opening, so that
/// the stamp does not vouch for the files of another store. It is random up to 0.6.0.
///
/// The file `stamp` is a `CheckedText` with the number and its predecessor, in hexadecimal.
///
/// @param folder the folder of the part
record StampedDirectory(Path folder) {

  private static final String FILE = "stamp";

  /// The file that says which damage was found. The part is not used again, although most of it may
  /// still be readable.
  private static final String DAMAGED = "damaged";

  /// The empty file of a directory that replaces a lost one, until it has its first stamp.
  private static final String NEW = "new";

  /// Begins the last line of [#DAMAGED], which has the number of the part. Releases up to 0.6.0
  /// write no such line.
  private static final String FOUND_IN = "\nstamp ";

  /// The names that show data in a part. A file system or another program may add others.
  private static final Pattern OWN_NAME =
      Pattern.compile("stamp|new|damaged|id|CURRENT|MANIFEST-.*|\\p{Nd}.*|checkpoint|snapshot-.*");

  /// The relation of a part to a manifest.
  enum State {
    /// There is nothing, or a directory without data.
    MISSING,
    OWN,
    /// The part is that of another data folder, or an older copy of this one's.
    FOREIGN,
    /// The number of the part is unreadable.
    UNKNOWN
  }

  /// Why a part cannot be used.
  ///
  /// @param text the rest of a sentence about the part
  record Fault(State state, String text) {

    static final Fault FOREIGN =
        new Fault(
            State.FOREIGN, "is not the last one of this member: it is another member's, or a copy");

    static Fault damaged(String cause) {
      return new Fault(State.OWN, "is damaged: " + cause);
    }
  }

  /// Null if the part can be used; `expected` is as for [#state].
  @Nullable Fault fault(long expected) throws IOException {
    State state = state(expected);
    // LevelDB would begin anew. The journal has volumes, and the store is one database.
    boolean isStamped = state == State.OWN && expected != 0;
    if (isStamped
        && !Directories.exists(folder.resolve("CURRENT"))
        && new Volumes(folder).all().isEmpty()) {
      return Fault.damaged("its file CURRENT is missing");
    }
    if (isStamped && LevelDbCopy.isDisplaced(folder, expected >>> Integer.SIZE)) {
      return new Fault(State.FOREIGN, "has the files stamp and CURRENT of two different stores");
    }
    return switch (state) {
      case OWN -> damageFound(expected);
      case FOREIGN -> Fault.FOREIGN;
      case UNKNOWN ->
          Fault.damaged("its file stamp, which says whose it is, is not what was written");
      case MISSING -> expected == 0 ? null : new Fault(state, "is missing");
    };
  }

  /// Whether a fault proves that the files are another's, which a lost stamp does not.
  boolean isProvenForeign(Fault fault) throws IOException {
    return fault.state == State.FOREIGN && !CheckedText.isUnwritten(folder.resolve(FILE));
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

  /// Whether the part has the number that follows that of the manifest, as after an interrupted
  /// startup.
  boolean isAhead(long expected) throws IOException {
    return state(expected) == State.OWN
        && !CheckedText.isUnwritten(folder.resolve(FILE))
        && !Files.readString(folder.resolve(FILE)).startsWith(DirectoryManifest.hex(expected));
  }

  boolean isEmpty() throws IOException {
    return Directories.list(folder).stream()
        .noneMatch(entry -> OWN_NAME.matcher(entry.getFileName().toString()).matches());
  }

  /// The damage that was found in this part at an earlier time; null if there was none. A note does
  /// not count once the copy of another startup has been unpacked over the part.
  ///
  /// @param number that of the part in the manifest; 0 if it is unknown
  @Nullable Fault damageFound(long number) throws IOException {
    Path note = folder.resolve(DAMAGED);
    if (!Directories.exists(note)) {
      return null;
    }
    String[] parts = Files.readString(note).split(FOUND_IN, 2);
    return parts.length == 1 || number == 0 || parts[1].equals(DirectoryManifest.hex(number))
        ? new Fault(State.OWN, "is damaged, as was found before: " + parts[0])
        : null;
  }

  /// Notes that the part with a number is damaged.
  void noteDamage(String damage, long number) throws IOException {
    Files.writeString(
        OpenedDirectory.require(folder.resolve(DAMAGED)),
        damage + FOUND_IN + DirectoryManifest.hex(number));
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
  void setAside(Path aside) throws IOException {
    for (int number = 1; Directories.exists(aside); number++) {
      Path earlier = aside.resolveSibling(aside.getFileName() + "." + number);
      if (!Directories.exists(earlier)) {
        Files.move(aside, earlier);
      }
    }
    Files.move(folder, aside);
  }
}
