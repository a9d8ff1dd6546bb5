package runner;

import java.util.Optional;
import java.util.regex.Pattern;

/// Selects the output of a command that the terminal shows. Of Maven, that is a line for each test
/// class and each long goal, and the beginning of each error.
final class Progress {

  private static final Pattern TEST_CLASS =
      Pattern.compile("Tests run: (\\d+),.* Time elapsed: ([\\d.]+) s -- in (.*)");
  private static final Pattern GOAL =
      Pattern.compile("--- \\S+:((compile|testCompile|shade|exec) .*) ---");
  private static final Pattern ERROR = Pattern.compile("\\[ERROR]|\\[WARNING] .*\\.java:");
  private static final int MAX_DETAIL_LINES = 30;
  private static final int MAX_LINE_LENGTH = 500;

  private final boolean isMaven;
  private final boolean showsGoals;

  /// The number of lines to show before Maven's next own line.
  private int detailLines = MAX_DETAIL_LINES;

  /// @param showsGoals false for a run of Maven that skips its long goals
  Progress(boolean isMaven, boolean showsGoals) {
    this.showsGoals = showsGoals;
    this.isMaven = isMaven;
  }

  Optional<String> of(String output) {
    String line =
        output.substring(0, Math.min(output.length(), MAX_LINE_LENGTH)).replaceAll("\\e\\[0m", "");
    if (!isMaven || ERROR.matcher(line).lookingAt()) {
      detailLines = MAX_DETAIL_LINES;
      return Optional.of(line);
    }
    if (!line.matches("\\[?(INFO|WARNING)[]:].*")) {
      return detailLines-- > 0 && !line.isBlank() ? Optional.of(line) : Optional.empty();
    }
    var goal = GOAL.matcher(line);
    if (goal.find()) {
      detailLines = MAX_DETAIL_LINES;
      return showsGoals ? Optional.of(goal.group(1)) : Optional.empty();
    }
    detailLines = 0;
    return TEST_CLASS
        .matcher(line)
        .results()
        .map(
            found -> "%s: %s tests, %s s".formatted(found.group(3), found.group(1), found.group(2)))
        .findFirst();
  }
}
