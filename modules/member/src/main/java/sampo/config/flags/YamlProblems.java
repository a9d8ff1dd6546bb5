package sampo.config.flags;

import org.yaml.snakeyaml.error.MarkedYAMLException;

/// Rewords the usual syntax errors of SnakeYAML, which has one type for all of them. This is the
/// only class that reads its texts; an unknown one is shown as it is.
final class YamlProblems {
  private YamlProblems() {}

  /// The problem in one line, for a message that names the line of the file.
  static String explain(MarkedYAMLException malformed) {
    String problem = String.valueOf(malformed.getProblem()).strip().replaceAll("\\s+", " ");
    if (problem.contains("(TAB)")) {
      return "a tab indents this line, which YAML does not allow: indent it with spaces";
    }
    return problem.startsWith("mapping values are not allowed")
        ? "this line or the one above it is no \"key: value\""
        : problem;
  }
}
