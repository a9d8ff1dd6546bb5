package sampo.storage;

import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Why files cannot be used. Java and LevelDB report most causes only as a text of the operating
/// system, and an operator needs the cause and what to do.
///
/// The order matters: texts about damage are the least specific.
public enum IoFailure {
  NO_SPACE(
      "the disk of %s is full: free some space and start the member again",
      "no space left", "disk quota exceeded"),
  READ_ONLY(
      "%s cannot be written, because its file system is read-only: mount it for writing",
      "read-only file system"),
  NOT_PERMITTED(
      "this user may not use %s: it and everything in it must belong to the user of the member",
      "permission denied", "operation not permitted"),
  TOO_MANY_FILES(
      "%s cannot be opened, because this process has too many open files: raise the limit"
          + " (ulimit -n, or LimitNOFILE of systemd)",
      "too many open files"),
  DISK_FAILED("the disk of %s fails: see the log of the operating system", "input/output error"),
  IN_USE(
      "%s is in use by another process: stop it, or give another --data-dir",
      "resource temporarily unavailable", "already held by process", "unable to acquire lock"),
  NOT_A_FOLDER("%s is not a directory: give another --data-dir", "not a directory"),
  DAMAGED(
      "%s is damaged",
      "corrupt",
      "checksum",
      "manifest",
      "descriptor",
      "current file",
      "table",
      "no such file",
      "does not exist",
      // LevelDB has found a place outside of a file in its index.
      "invalid argument"),
  OTHER("%s cannot be used");

  private final String words;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
  private final List<String> signs;

  IoFailure(String words, String... signs) {
    this.words = words;
    this.signs = List.of(signs);
  }

  /// The trouble that an exception, or one of its causes, reports.
  public static IoFailure of(Throwable failure) {
    return causes(failure).stream()
        .map(IoFailure::ofOne)
        .filter(trouble -> trouble != OTHER)
        .findFirst()
        .orElse(OTHER);
  }

  private static IoFailure ofOne(Throwable cause) {
    return switch (cause) {
      case AccessDeniedException _ -> NOT_PERMITTED;
      case NotDirectoryException _, FileAlreadyExistsException _ -> NOT_A_FOLDER;
      case OverlappingFileLockException _ -> IN_USE;
      case NoSuchFileException _ -> DAMAGED;
      case FileSystemException other -> ofText(String.valueOf(other.getReason()));
      default -> ofText(String.valueOf(cause.getMessage()));
    };
  }

  private static IoFailure ofText(String text) {
    // Paths are left out: the name of a file such as LOCK says nothing about the cause.
    String lower = text.replaceAll("(^|\\s)(/[^/:\\s]+)+", " ").toLowerCase(Locale.ROOT);
    return List.of(values()).stream()
        .filter(trouble -> trouble.signs.stream().anyMatch(lower::contains))
        .findFirst()
        .orElse(OTHER);
  }

  private static List<Throwable> causes(Throwable failure) {
    var causes = new ArrayList<Throwable>();
    for (Throwable t = failure; t != null && !causes.contains(t); t = t.getCause()) {
      causes.add(t);
    }
    return causes;
  }

  /// One line for the operator: the cause, what to do, and the text of the library.
  ///
  /// @param place the path of the files, or a name for them
  public static String explain(Object place, Throwable failure) {
    return "%s: %s".formatted(of(failure).words.formatted(place), text(failure));
  }

  /// The first line of what the library or the operating system has said.
  public static String text(Throwable failure) {
    Throwable root = causes(failure).getLast();
    String text = root.getMessage() == null ? root.toString() : root.getMessage();
    return text.lines().findFirst().orElse("");
  }
}
