package sampo.storage;

import java.io.IOException;

/// A file of a database fails a checksum, or the database names a file that does not exist.
final class CorruptFile extends IOException {
  private static final long serialVersionUID = 1L;

  /// @param what the fault, as the rest of a sentence about the file
  CorruptFile(Object file, String what) {
    super(file + " " + what);
  }

  /// The text ends as that of the libraries does, which scripts may match.
  static CorruptFile missing(Object file) {
    return new CorruptFile(file, "is missing: No such file or directory");
  }
}
