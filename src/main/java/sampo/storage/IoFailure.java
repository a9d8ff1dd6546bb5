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
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/// Why files cannot be used. Java and LevelDB report most causes only as a text, and an operator
/// needs the cause and what to do. This is the only class that reads such texts.
///
/// [#DAMAGED] makes a member replace its files, so it needs proof: a failed checksum, a missing
/// file of a database, or LevelDB's status for corruption. An unknown text is [#OTHER].
public enum IoFailure {
  NO_SPACE(
      "the disk of %s is full: free some space and start the member again",
      "no space left", "disk quota exceeded", "not enough space on the disk"),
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
  REPLACED(
      "%s was moved, replaced or deleted while the member ran. The member writes nothing there:"
          + " start it again once the right directory is in place"),
  DAMAGED("%s is damaged"),
  OTHER("%s cannot be used");

  /// The native library passes the type of a status as the beginning of its text. It has the status
  /// "Invalid argument" for a table without a valid end.
  private static final Pattern CORRUPTION =
      Pattern.compile(
          "Corruption: .*|Invalid argument: (not an sstable .*|file is too short to be an sstable)",
          Pattern.DOTALL);

  /// A table or a manifest that does not exist, in the words of either library.
  private static final Pattern MISSING =
      Pattern.compile(".*/(\\d+\\.sst|MANIFEST-\\d+)(: | \\()No such file or directory\\)?");

  private static final Pattern TABLE = Pattern.compile("/(\\d+\\.sst): ");

  /// A line in the native library's `LOG` about a failure after which it has gone on.
  private static final Pattern IGNORED =
      Pattern.compile("(MANIFEST write: |Ignoring error |\\(ignoring error\\) ).*");

  private final String words;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable
  private final List<String> signs;

  IoFailure(String words, String... signs) {
    this.words = words;
    this.signs = List.of(signs);
  }

  /// The trouble that an exception, or one of its causes, reports. The innermost one knows best.
  public static IoFailure of(Throwable failure) {
    return causes(failure).reversed().stream()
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
      case CorruptFile _ -> DAMAGED;
      case OpenedDirectory.Replaced _ -> REPLACED;
      case BackendException known -> known.trouble();
      case FileSystemException other -> ofText(String.valueOf(other.getReason()));
      default -> ofText(String.valueOf(cause.getMessage()));
    };
  }

  private static IoFailure ofText(String message) {
    String text = SystemError.inEnglish(message);
    if (CORRUPTION.matcher(text).matches() || MISSING.matcher(text).matches()) {
      return DAMAGED;
    }
    // Paths are left out: the name of a file such as LOCK says nothing about the cause.
    String lower = text.replaceAll("(^|\\s)(/[^/:\\s]+)+", " ").toLowerCase(Locale.ROOT);
    return List.of(values()).stream()
        .filter(trouble -> trouble.signs.stream().anyMatch(lower::contains))
        .findFirst()
        .orElse(OTHER);
  }

  /// The name of the table that the native library has failed to read, if its text has one.
  static Optional<String> tableIn(Throwable failure) {
    return TABLE.matcher(text(failure)).results().map(found -> found.group(1)).findFirst();
  }

  /// The first failure that the native library has ignored, by the text of its `LOG`.
  static Optional<String> ignoredIn(String log) {
    return IGNORED.matcher(log).results().map(MatchResult::group).findFirst();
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
    IoFailure trouble = of(failure);
    boolean isMissing = trouble == OTHER && failure instanceof NoSuchFileException;
    String words = trouble.words + (isMissing ? ", because a file does not exist" : "");
    return "%s: %s".formatted(words.formatted(place), text(failure));
  }

  /// As [#explain], for a single file outside of the data directory.
  public static String explainFile(Object file, Throwable failure) {
    return of(failure) == NOT_A_FOLDER
        ? "a part of the path %s is not a directory: %s".formatted(file, text(failure))
        : explain(file, failure);
  }

  /// The first line of what the library or the operating system has said.
  public static String text(Throwable failure) {
    Throwable root = causes(failure).getLast();
    String text = root.getMessage() == null ? root.toString() : root.getMessage();
    return text.lines().findFirst().orElse("");
  }
}
