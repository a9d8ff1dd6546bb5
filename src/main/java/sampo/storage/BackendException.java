package sampo.storage;

import java.io.IOException;
import java.nio.file.Path;

/// The files of the store cannot be opened, read or written, or are damaged. The message is one
/// line that tells the operator what is wrong. The store must be reopened before it is used again.
public final class BackendException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final IoFailure trouble;

  /// @param message one line for the operator
  public BackendException(String message) {
    this(message, IoFailure.OTHER);
  }

  /// @param message one line for the operator
  public BackendException(String message, IoFailure trouble) {
    super(message);
    this.trouble = trouble;
  }

  /// @param message one line for the operator
  public BackendException(String message, Throwable cause) {
    super(message, cause);
    this.trouble = IoFailure.of(cause);
  }

  /// The failure of LevelDB or of the operating system at some files.
  static BackendException of(Path files, Exception cause) {
    Exception known = IoFailure.of(cause) == IoFailure.OTHER ? examined(files, cause) : cause;
    try {
      OpenedDirectory.require(files);
    } catch (OpenedDirectory.Replaced replaced) {
      known = replaced;
    } catch (IOException unknown) {
      cause.addSuppressed(unknown);
    }
    return new BackendException(IoFailure.explain(files, known), known);
  }

  /// The native library reports a read beyond the end of a table like a failure of the operating
  /// system. The checksums of the table decide, unless it was still being written.
  private static Exception examined(Path files, Exception cause) {
    Path table = IoFailure.tableIn(cause).map(files::resolve).orElse(null);
    try {
      return table == null
              || !Manifest.current(files).tables().containsKey(DatabaseFiles.numberOf(table))
              || LevelDbCheck.hasIntactBlocks(table)
          ? cause
          : new CorruptFile(table, "is corrupt: it is incomplete, or fails a checksum");
    } catch (IOException | InternalError unreadable) {
      cause.addSuppressed(unreadable);
      return cause;
    }
  }

  /// The kind of failure.
  public IoFailure trouble() {
    return trouble;
  }
}
