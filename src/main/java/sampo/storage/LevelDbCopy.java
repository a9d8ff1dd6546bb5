package sampo.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Makes a database from LevelDB's files in a directory, which may be of different moments, as a
/// file copy of an open database leaves them. The directory is only read, and may be in use.
///
/// 1. The files are copied, and each is verified ([RowFile]).
/// 2. [WholeRows] finds the newest state that they have without a hole.
/// 3. If that state lacks something and the directory has changed meanwhile, the steps are repeated
///    for the new files.
/// 4. The files of that state become a database with a manifest of its own.
///
/// Only one thread at a time may call [#assemble].
public final class LevelDbCopy {

  /// A round is repeated only if a flush or a compaction has ended during it.
  private static final int MAX_ROUNDS = 20;

  /// The evidence that a database had later writes than its copy has.
  ///
  /// @param cause names a file, and says what is wrong with it
  /// @param laterFile a file whose rows lie behind a hole; null if none has later rows
  public record Loss(String cause, @Nullable String laterFile) {}

  private final Path source;
  private final Map<String, RowFile> verified = new HashMap<>();
  private volatile long bytesRead;

  public LevelDbCopy(Path source) {
    this.source = source;
  }

  /// Whether a path is a directory with any file of LevelDB.
  ///
  /// @throws IOException if that is unknown, as without the permission to read it
  public static boolean hasFiles(Path directory) throws IOException {
    return Directories.isDirectory(directory) && !list(directory).isEmpty();
  }

  /// The manifests in a database that are of another database, or of another of its openings. A
  /// copy that deletes nothing leaves them, and so does a crash during an opening.
  public static List<Path> otherManifests(Path directory) throws IOException {
    var others = new ArrayList<>(DatabaseFiles.in(directory).manifests().values());
    return others.remove(DatabaseFiles.currentManifestOrNull(directory)) ? others : List.of();
  }

  /// The opening that `CURRENT` names, see [DatabaseFiles]; 0 if it is unknown.
  public static long opening(Path directory) throws IOException {
    Path current = DatabaseFiles.currentManifestOrNull(directory);
    return current == null ? 0 : DatabaseFiles.opening(DatabaseFiles.numberOf(current));
  }

  /// Whether a directory has a manifest of an opening, while `CURRENT` is of another database. One
  /// database gets that far from an opening only after about 500 reopenings without a restart, and
  /// only a mirror that deletes nothing still has the manifest then.
  public static boolean isDisplaced(Path directory, long opening) throws IOException {
    return Math.abs(opening(directory) - opening) > DatabaseFiles.SAME_DATABASE
        && otherManifests(directory).stream()
            .anyMatch(file -> DatabaseFiles.opening(DatabaseFiles.numberOf(file)) == opening);
  }

  /// The size of the files that are copied and verified so far. Thread-safe.
  public long bytesRead() {
    return bytesRead;
  }

  /// Creates a database that has exactly the rows that the source had after one of its writes, or
  /// none. It is not durable.
  ///
  /// @param copies a directory that does not exist; the caller deletes it
  /// @param database the same, in the same file system
  /// @return null if no file shows that the source had later writes
  public @Nullable Loss assemble(Path copies, Path database) throws IOException {
    Files.createDirectory(copies);
    Set<String> before = Set.of();
    Set<String> listed = list(source);
    for (int round = 1; ; round++) {
      copy(listed, before, copies);
      before = listed;
      listed = list(source);
      boolean isLast = listed.equals(before) || round == MAX_ROUNDS;
      try {
        var rows = WholeRows.of(copies, verified);
        Loss loss = rows.loss();
        if (loss == null || isLast) {
          rows.moveTo(Files.createDirectory(database));
          return loss;
        }
      } catch (CorruptFile mixed) {
        if (isLast) {
          throw new BackendException(String.valueOf(mixed.getMessage()), mixed);
        }
      }
    }
  }

  /// Copies the tables first: the other files are small, so that little changes between them.
  private void copy(Set<String> listed, Set<String> before, Path copies) throws IOException {
    for (String name : listed) {
      if (RowFile.isTable(name) && !(before.contains(name) && verified.containsKey(name))) {
        copy(name, copies);
      }
    }
    for (String name : listed) {
      if (!RowFile.isTable(name)) {
        copy(name, copies);
      }
    }
  }

  /// A stream, because the copy must not get the permissions of a read-only file.
  private void copy(String name, Path copies) throws IOException {
    InputStream in;
    try {
      in = Files.newInputStream(source.resolve(name));
    } catch (NoSuchFileException compacted) {
      return;
    }
    try (in) {
      long bytes = Files.copy(in, copies.resolve(name), StandardCopyOption.REPLACE_EXISTING);
      verified.remove(name);
      RowFile rows = RowFile.read(copies.resolve(name));
      if (rows != null) {
        verified.put(name, rows);
      }
      bytesRead = Math.addExact(bytesRead, bytes);
    }
  }

  /// The names of LevelDB's files.
  private static Set<String> list(Path directory) throws IOException {
    var files = DatabaseFiles.in(directory);
    var names = new TreeSet<String>(files.hasCurrent() ? Set.of(DatabaseFiles.CURRENT) : Set.of());
    files.numbered().forEach(file -> names.add(file.getFileName().toString()));
    return names;
  }
}
