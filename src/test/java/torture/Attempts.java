package torture;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.opentest4j.TestAbortedException;

/// Repeats a run under faults while it is inconclusive, as `src/test/go/verdict` does in Go.
///
/// @param file gets the line `VERDICT<tab>name<tab>reason` for each attempt that is not skipped
record Attempts(String name, @Nullable Path file) {

  static final int MAX = 3;

  /// Uses the file that the variable `SAMPO_VERDICTS` names, if it is set.
  static Attempts of(String name) {
    String file = System.getenv().getOrDefault("SAMPO_VERDICTS", "");
    return new Attempts(name, file.isEmpty() ? null : Path.of(file));
  }

  /// Returns once an attempt passes. What an attempt throws counts as a violation, and is rethrown.
  ///
  /// @throws AssertionError after a violation, or if the last attempt is inconclusive too
  void requirePass(Supplier<RunVerdict> run) {
    RunVerdict verdict = attempt(run);
    for (int made = 1; made < MAX && verdict.kind() == RunVerdict.Kind.INCONCLUSIVE; made++) {
      verdict = attempt(run);
    }
    switch (verdict.kind()) {
      case PASS -> {}
      case VIOLATION -> throw new AssertionError(name + " has a violation: " + verdict.reason());
      case INCONCLUSIVE ->
          throw new AssertionError(
              "%s is inconclusive in all %d attempts: %s".formatted(name, MAX, verdict.reason()));
    }
  }

  private RunVerdict attempt(Supplier<RunVerdict> run) {
    RunVerdict verdict;
    try {
      verdict = run.get();
    } catch (TestAbortedException skipped) {
      throw skipped;
    } catch (RuntimeException | Error failure) {
      report(RunVerdict.violation("the run failed: " + failure));
      throw failure;
    }
    report(verdict);
    return verdict;
  }

  private void report(RunVerdict verdict) {
    String line = verdict.kind() + "\t" + name + "\t" + verdict.reason() + "\n";
    System.out.print(line);
    if (file != null) {
      try {
        Files.writeString(file, line, CREATE, APPEND);
      } catch (IOException failure) {
        throw new UncheckedIOException("not recorded: " + line, failure);
      }
    }
  }
}
