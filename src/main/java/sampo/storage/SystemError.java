package sampo.storage;

import java.lang.foreign.Arena;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// An error of the operating system for which Java has no exception of its own. Java, Netty and
/// LevelDB pass on only the text of the C library, and glibc translates that into the language of
/// the locale. So this class asks glibc for the same translation.
public enum SystemError {
  NOT_PERMITTED(1, "Operation not permitted"),
  NO_SUCH_FILE(2, "No such file or directory"),
  IO_ERROR(5, "Input/output error"),
  TRY_AGAIN(11, "Resource temporarily unavailable"),
  PERMISSION_DENIED(13, "Permission denied"),
  NOT_A_DIRECTORY(20, "Not a directory"),
  TOO_MANY_FILES_IN_SYSTEM(23, "Too many open files in system"),
  TOO_MANY_FILES(24, "Too many open files"),
  NO_SPACE(28, "No space left on device"),
  READ_ONLY(30, "Read-only file system"),
  BROKEN_PIPE(32, "Broken pipe"),
  ADDRESS_IN_USE(98, "Address already in use"),
  ADDRESS_NOT_AVAILABLE(99, "Cannot assign requested address"),
  NETWORK_UNREACHABLE(101, "Network is unreachable"),
  QUOTA_EXCEEDED(122, "Disk quota exceeded");

  private static final int MAX_TEXT_BYTES = 512;

  /// The `errno` on Linux.
  private final int number;

  private final String english;

  SystemError(int number, String english) {
    this.number = number;
    this.english = english;
  }

  /// Whether the message of an exception reports this error, in any language.
  public boolean isReportedBy(Throwable failure) {
    var text = String.valueOf(failure.getMessage());
    return text.contains(english) || translation().filter(text::contains).isPresent();
  }

  /// A message as it would be in an English locale, as far as it has these errors.
  static String inEnglish(String message) {
    var text = message;
    for (var error : values()) {
      text = text.replace(error.translation().orElse(error.english), error.english);
    }
    return text;
  }

  /// The text in the locale of this process; empty with another C library, which has only English.
  private Optional<String> translation() {
    try (var memory = Arena.ofConfined()) {
      var text = memory.allocate(MAX_TEXT_BYTES);
      return Glibc.STRERROR
          .filter(strerror -> strerror.call(number, text.address(), MAX_TEXT_BYTES) == 0)
          .map(_ -> text.getString(0, StandardCharsets.ISO_8859_1))
          .map(bytes -> new String(bytes.getBytes(StandardCharsets.ISO_8859_1), Glibc.CHARSET));
    }
  }

  /// Is loaded with the first text that may be a translation.
  private static final class Glibc {
    static final Charset CHARSET =
        Charset.forName(System.getProperty("native.encoding"), StandardCharsets.UTF_8);

    static final Optional<CFunction> STRERROR = find();

    /// The error that is being explained must not be hidden by that of a JVM without native access.
    private static Optional<CFunction> find() {
      try {
        return CFunction.find("__xpg_strerror_r");
      } catch (LinkageError | IllegalCallerException unavailable) {
        return Optional.empty();
      }
    }
  }
}
