package sampo.util.text;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds what people write into a value for a shell or a template to remove, although Sampo takes
/// the value verbatim. All readers of settings use these checks. Each returns the end of a sentence
/// about the value, and never the value, which may be secret.
public final class Verbatim {

  private static final Pattern UNEXPANDED =
      Pattern.compile("^[~$]|/\\$\\w|[-_.]\\$[A-Z_]{2}|\\$[{(]|\\{\\{|%\\w+%|<.*>");

  /// A random password may have any symbols, so only a whole variable counts.
  private static final Pattern ONLY_VARIABLE =
      Pattern.compile("\\$\\{.+}|\\$\\(.+\\)|\\$[A-Z][A-Z_]+|\\{\\{.+}}|%\\w+%");

  private static final Pattern COMMENT = Pattern.compile("\\h#.*");

  private static final Pattern WRAPPED =
      Pattern.compile("^[\\h\"'`“”‘’]|[\\h\"'`“”‘’]$|[\\p{Cntrl}\\p{Cf}]");

  private static final String HAS_VARIABLE =
      "has a ~, a variable or a placeholder that nothing has expanded";
  private static final String HAS_COMMENT = "has a comment, which is part of the value";

  private Verbatim() {}

  /// A line without the comment at its end, and without white space around it.
  public static String withoutComment(String line) {
    return COMMENT.matcher(line).replaceFirst("").strip();
  }

  /// Why a name or a path is probably not the one that was meant.
  public static Optional<String> doubt(String text) {
    return WRAPPED.matcher(text).find()
        ? Optional.of("has quotes, spaces or invisible characters around it or in it")
        : unprocessed(text);
  }

  /// The doubts that [Characters#overlooked] does not report.
  public static Optional<String> unprocessed(String text) {
    if (UNEXPANDED.matcher(text).find()) {
      return Optional.of(HAS_VARIABLE);
    }
    return COMMENT.matcher(text).find() ? Optional.of(HAS_COMMENT) : Optional.empty();
  }

  /// As [#doubt], for the directories of a path that would be created. One that exists may hold
  /// data, whatever its name is.
  public static Optional<String> doubtOfNew(Path path) {
    if (Files.exists(path)) {
      return Optional.empty();
    }
    Path parent = path.getParent();
    return doubt(String.valueOf(path.getFileName()))
        .or(() -> parent == null ? Optional.empty() : doubtOfNew(parent));
  }

  /// Why a password is probably not the one that was meant.
  public static Optional<String> doubtOfPassword(String password) {
    if (ONLY_VARIABLE.matcher(password).matches()) {
      return Optional.of(HAS_VARIABLE);
    }
    return COMMENT.matcher(password).find() ? Optional.of(HAS_COMMENT) : Optional.empty();
  }
}
