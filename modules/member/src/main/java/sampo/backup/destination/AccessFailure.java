package sampo.backup.destination;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/// A file could not be reached or opened. That says nothing about its content, so a caller must not
/// take it for a missing file, which is a [NoSuchFileException], or for a corrupt one.
///
/// The message is complete: the operation, the place, the cause and the remedy. The library's
/// exception is attached as a suppressed one, because logs and commands print the innermost cause.
public final class AccessFailure extends IOException {

  private static final long serialVersionUID = 1;

  /// The change that a retry needs to succeed.
  public enum Kind {
    /// The store, the network or the disk has to come back.
    UNAVAILABLE,
    /// The credentials or their permissions have to change.
    DENIED,
    /// A setting has to change, such as the bucket, the region or the CA.
    MISCONFIGURED,
    /// The file is encrypted, and its private key has to be given.
    NO_KEY
  }

  private final Kind kind;

  public AccessFailure(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  /// The message of a failure with its cause before the name of the file, which can fill lines.
  public static String causeFirst(String message) {
    return message.replaceFirst("^(cannot [a-z ]+ s3://.*?): (.+)", "$2 ($1)");
  }

  /// Whether a failure of any [Destination], or one of its causes, is about the access to a file,
  /// and not about its existence or its content.
  public static boolean isCauseOf(Throwable failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof AccessFailure
          || cause instanceof InterruptedIOException
          || (cause instanceof FileSystemException && !(cause instanceof NoSuchFileException))) {
        return true;
      }
    }
    return false;
  }
}
