package runner;

import java.util.List;

/// An element of a [Stage].
sealed interface Step {

  /// A command, which fails by its exit code.
  record Command(Role role, String name, List<String> words) implements Step {

    /// Whether it tells Go to leave out the long tests, which Go then reports as skipped.
    boolean isShort() {
      return words.contains("-test.short=true");
    }
  }

  /// Tests that this machine cannot run.
  record Skip(String name, String reason) implements Step {}

  enum Role {
    /// Prepares the following steps, which do not run if it fails.
    PREPARATION,
    /// Counts as one test.
    TEST,
    /// Runs Surefire, whose tests report to the `ResultListener`.
    JUNIT
  }
}
