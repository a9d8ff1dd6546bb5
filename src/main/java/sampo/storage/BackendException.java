package sampo.storage;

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
    return new BackendException(IoFailure.explain(files, cause), cause);
  }

  /// The kind of failure.
  public IoFailure trouble() {
    return trouble;
  }
}
