package sampo.backup.destination;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// A place for files that are written once, as a whole. A reader sees a complete file or none.
///
/// A name is relative, and may have directories, separated by `/`. All methods may block, and may
/// be called concurrently. `toString` returns the location, for messages.
///
/// [AccessFailure#isCauseOf] tells a failed access from a missing or a corrupt file. Reads and
/// large uploads wait for minutes if a bucket becomes unavailable; other operations fail at once.
public interface Destination extends Closeable {

  /// A complete file.
  ///
  /// @param bytes the stored size, which includes the overhead of encryption
  /// @param modified the time of the upload, by the clock of the destination
  record Entry(String name, long bytes, Instant modified) {}

  /// The files whose names begin with a prefix and have no `/` after it, sorted by name. A
  /// directory that does not exist has none.
  List<Entry> list(String prefix) throws IOException;

  /// As [#list], with the files in directories whose names begin with the prefix, at any depth. A
  /// bucket needs one request for 1,000 files, however many directories they are in.
  List<Entry> listAll(String prefix) throws IOException;

  /// The files of [#listAll] whose names sort after a text. It ends early only with at least
  /// `enough`.
  default List<Entry> listAfter(String prefix, String after, int enough) throws IOException {
    return listAll(prefix).stream().filter(file -> file.name().compareTo(after) > 0).toList();
  }

  /// @throws java.nio.file.NoSuchFileException if there is no such file
  InputStream read(String name) throws IOException;

  /// The file itself, for random access without a copy; empty unless it is local and unencrypted.
  Optional<Path> inPlace(String name);

  /// Begins a file. Its commit replaces a file of the same name.
  ///
  /// @param expectedBytes the approximate size, from which a bucket chooses the size of its chunks
  Upload create(String name, long expectedBytes) throws IOException;

  /// Writes a file atomically and durably.
  default void write(String name, byte[] content) throws IOException {
    try (Upload upload = create(name, content.length)) {
      upload.write(content);
      upload.commit();
    }
  }

  /// Deletes a file, if it exists. That is one request if this object has listed or written it.
  void delete(String name) throws IOException;

  /// Deletes the remains of uploads whose process was killed. The caller must be the only writer of
  /// names with this prefix, and have no such upload in progress.
  void discardUnfinished(String prefix) throws IOException;
}
