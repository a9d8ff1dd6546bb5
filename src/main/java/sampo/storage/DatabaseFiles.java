package sampo.storage;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.iq80.leveldb.impl.Filename;
import org.jspecify.annotations.Nullable;

/// One listing of the directory of a LevelDB database: its files of each kind, by their numbers.
///
/// The upper half of a number names the *opening* of the database that has created the file, and is
/// random. So the files of another database, or of a later opening, replace none of these files in
/// a copy that deletes nothing, and cannot pass for them. Releases up to 0.6.0 keep the upper half,
/// which is 0 in a database that only they have opened.
record DatabaseFiles(
    boolean hasCurrent,
    NavigableMap<Long, Path> manifests,
    NavigableMap<Long, Path> logs,
    NavigableMap<Long, Path> tables) {

  /// The file that names the manifest. LevelDB creates it first, and never deletes it.
  static final String CURRENT = "CURRENT";

  /// The manifest with which both libraries begin a database.
  static final String FIRST_MANIFEST = Filename.descriptorFileName(1);

  /// Earlier releases read numbers of up to 18 digits, which last for a million openings.
  private static final long MAX_OPENING = opening(999_999_999_999_999_999L) - 1;

  /// Two openings that are further apart are of two databases, or have hundreds between them.
  static final long SAME_DATABASE = 1 << 16;

  private static final Pattern NUMBERED =
      Pattern.compile("MANIFEST-(\\d{1,18})|(\\d{1,18})\\.(log|sst)");

  static DatabaseFiles in(Path directory) throws IOException {
    var names = Directories.list(directory);
    var found =
        new DatabaseFiles(
            names.contains(directory.resolve(CURRENT)),
            new TreeMap<>(),
            new TreeMap<>(),
            new TreeMap<>());
    for (Path file : names) {
      Matcher name = NUMBERED.matcher(inAsciiDigits(file.getFileName().toString()));
      if (!name.matches()) {
        continue;
      }
      if (name.group(1) != null) {
        found.manifests.put(Long.valueOf(name.group(1)), file);
      } else {
        var kind = name.group(3).equals("log") ? found.logs : found.tables;
        kind.put(Long.valueOf(name.group(2)), file);
      }
    }
    return found;
  }

  /// A name that an earlier release has written may have the digits of a locale such as ar_EG.
  static String inAsciiDigits(String name) {
    return name.chars()
        .map(one -> Character.isDigit(one) ? '0' + Character.digit(one, 10) : one)
        .mapToObj(Character::toString)
        .collect(Collectors.joining());
  }

  static long opening(long number) {
    return number >>> Integer.SIZE;
  }

  static long numberOf(Path file) {
    return Filename.parseFileName(file.toFile()).getFileNumber();
  }

  /// The manifest that [#CURRENT] names. It may not exist.
  ///
  /// On Windows, LevelDB in Java overwrites that file in place once a new manifest is complete. A
  /// crash then leaves it empty, which stands for the newest manifest.
  ///
  /// @throws CorruptFile if that file is missing, or names none
  static Path currentManifest(Path directory) throws IOException {
    Path current = directory.resolve(CURRENT);
    try {
      var name = new String(Files.readAllBytes(current), StandardCharsets.US_ASCII);
      if (name.isEmpty() && Directories.isOnWindows(directory)) {
        var newest = in(directory).manifests().lastEntry();
        if (newest != null) {
          return newest.getValue();
        }
      }
      if (!name.matches("MANIFEST-\\d{1,18}\n")) {
        throw new CorruptFile(current, "names no manifest");
      }
      return directory.resolve(name.strip());
    } catch (NoSuchFileException _) {
      throw CorruptFile.missing(current);
    }
  }

  /// As [#currentManifest]; null in place of [CorruptFile].
  static @Nullable Path currentManifestOrNull(Path directory) throws IOException {
    try {
      return currentManifest(directory);
    } catch (CorruptFile _) {
      return null;
    }
  }

  Stream<Path> numbered() {
    return Stream.of(manifests, logs, tables).flatMap(kind -> kind.values().stream());
  }

  /// Whether LevelDB would begin anew here, and delete files that may have rows.
  boolean hasLostCurrent() {
    return !hasCurrent && !(logs.isEmpty() && tables.isEmpty());
  }

  /// The manifests of the opening that [#CURRENT] names, up to the current one. There are several
  /// only if that opening was interrupted. LevelDB in Java overwrites that file with the name of
  /// the first manifest if it fails to look it up, so that name excludes none.
  ///
  /// @throws CorruptFile if the current one is missing
  List<Path> ownManifests(Path directory) throws IOException {
    Path current = currentManifest(directory);
    if (!manifests.containsValue(current)) {
      throw CorruptFile.missing(current);
    }
    long number = numberOf(current);
    long first = opening(number) == 0 ? number : opening(number) << Integer.SIZE;
    var own = number == 1 ? manifests : manifests.subMap(first, true, number, true);
    return List.copyOf(own.values());
  }

  /// The highest number that a file can have if it was created after the oldest log of a manifest,
  /// by the same opening. A later manifest begins another one, also in an earlier release.
  long lastOfOpening(Path manifest, long oldestLog) {
    long last = oldestLog | 0xffff_ffffL;
    Long next = manifests.higherKey(Math.max(numberOf(manifest), oldestLog));
    return next == null ? last : Math.min(last, next);
  }

  /// The first number of a new opening, which is above those of all files. The lower half counts
  /// on, because LevelDB in Java orders tables by that half alone. The upper half must rise too, so
  /// it has 26 random bits for a new database, and a step of 8 random bits for each later opening.
  ///
  /// @param next the first number that the manifest knows no file for
  long newOpening(long next) {
    long opening = opening(next);
    long count = next & 0xffff_ffffL;
    for (long number : numbered().mapToLong(DatabaseFiles::numberOf).toArray()) {
      opening = Math.max(opening, opening(number));
      count = Math.max(count, (number & 0xffff_ffffL) + 1);
    }
    long step = 1L + new SecureRandom().nextInt(opening == 0 ? 1 << 26 : 1 << 8);
    return (opening + step <= MAX_OPENING ? opening + step : opening) << Integer.SIZE | count;
  }
}
