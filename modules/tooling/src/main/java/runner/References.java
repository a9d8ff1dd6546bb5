package runner;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The files that the code of tests and of `ops/build` names, outside its comments. It compares
/// only text, and finds too many rather than too few. Code names
///
/// - a class of its own package by the simple name, and any other as an import or a path does,
/// - a file with a suffix, such as a page, by its name: `"pekko.md"`,
/// - a script by its directory and its name: `sh/machines`,
/// - all files of a directory below `docs` by the path of the directory: `"docs/guides"`.
final class References {

  private static final Pattern TEST_CODE =
      Pattern.compile("(modules/\\w+/)?src/test/(java/.*[.]java|go/.*[.]go|sh/.*)|ops/build/.*");
  private static final Pattern WORD = Pattern.compile("\\w+");

  private final Snapshot snapshot;
  private final Map<String, List<String>> byFirstWordOfName;
  private final Map<String, String> code = new HashMap<>();
  private final Map<String, Set<String>> named = new HashMap<>();

  References(Snapshot snapshot) {
    this.snapshot = snapshot;
    this.byFirstWordOfName =
        snapshot.files().keySet().stream()
            .filter(path -> isTestCode(path) || path.startsWith("docs/") || !path.contains("/"))
            .collect(Collectors.groupingBy(References::firstWordOfName));
  }

  static boolean isTestCode(String path) {
    return TEST_CODE.matcher(path).matches();
  }

  /// The programs of the build are no classes of tests.
  static boolean isClass(String path) {
    return path.endsWith(".java") && !path.startsWith("ops/");
  }

  /// These files, those that they name, and so on.
  Set<String> from(Collection<String> paths) {
    var found = new HashSet<>(paths);
    for (var rest = new ArrayDeque<>(paths); !rest.isEmpty(); ) {
      for (String next : named.computeIfAbsent(rest.remove(), this::namedBy)) {
        if (found.add(next)) {
          rest.add(next);
        }
      }
    }
    return found;
  }

  /// The text without the lines that are comments; empty for a file that is no code of tests.
  String codeOf(String path) {
    return code.computeIfAbsent(path, _ -> isTestCode(path) ? withoutComments(path) : "");
  }

  private String withoutComments(String path) {
    String comment = path.endsWith(".java") || path.endsWith(".go") ? "//" : "#";
    return Objects.requireNonNull(snapshot.files().get(path))
        .content()
        .lines()
        .filter(line -> !line.stripLeading().startsWith(comment))
        .collect(Collectors.joining("\n"));
  }

  private Set<String> namedBy(String path) {
    String text = codeOf(path);
    var words = WORD.matcher(text).results().map(MatchResult::group).collect(Collectors.toSet());
    var found = new HashSet<String>();
    for (String word : words) {
      for (String other : byFirstWordOfName.getOrDefault(word, List.of())) {
        if (names(path, other)) {
          found.add(other);
        }
      }
    }
    if (words.contains("docs")) {
      snapshot.files().subMap("docs/", "docs0").keySet().stream()
          .filter(page -> namesDirectory(text, directoryOf(page)))
          .forEach(found::add);
    }
    return found;
  }

  /// The code has the first word of the other file's name.
  private boolean names(String path, String other) {
    String text = codeOf(path);
    String name = nameOf(other);
    String parent = nameOf(directoryOf(other));
    if (!isClass(other)) {
      return text.contains(name.contains(".") ? name : parent + "/" + name);
    }
    String type = firstWordOfName(other);
    return packageOf(other).equals(packageOf(path))
        || Stream.of("." + type, "/" + type, ".*").anyMatch(rest -> text.contains(parent + rest));
  }

  private static String packageOf(String path) {
    return directoryOf(path.replaceFirst("^modules/\\w+/", ""));
  }

  private static boolean namesDirectory(String text, String directory) {
    return directory.contains("/")
        && (text.contains(directory + "\"") || text.contains(directory + "/\""));
  }

  private static String firstWordOfName(String path) {
    return WORD.matcher(nameOf(path)).results().findFirst().map(MatchResult::group).orElse("");
  }

  private static String nameOf(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  private static String directoryOf(String path) {
    return path.substring(0, Math.max(0, path.lastIndexOf('/')));
  }
}
