package runner;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// A fact for the summary. Several processes append results to one file, each as a line with the
/// three fields between tabs.
record Result(Kind kind, String name, String detail) {

  private static final int MAX_FIELD_LENGTH = 300;

  enum Kind {
    PASSED,
    FAILED,
    SKIPPED,
    /// A failure of an earlier run that this one continues. It decides nothing, but stays in sight.
    FAILED_EARLIER,
    /// A test class, whose detail is its duration in seconds.
    CLASS,
    /// A measurement that a test has printed.
    FIGURE,
    /// The verdicts of one attempt of a run under faults.
    PASS,
    VIOLATION,
    INCONCLUSIVE
  }

  boolean isFailure() {
    return kind == Kind.FAILED || kind == Kind.VIOLATION;
  }

  /// Uses one write, so that the lines of concurrent processes stay whole.
  void appendTo(Path file) {
    String line = kind + "\t" + field(name) + "\t" + field(detail) + "\n";
    try {
      Files.write(file, line.getBytes(StandardCharsets.UTF_8), CREATE, APPEND);
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private static String field(String text) {
    String beginning = text.substring(0, Math.min(text.length(), MAX_FIELD_LENGTH));
    return beginning.replaceAll("[\\p{Cntrl} ]+", " ").strip();
  }

  static List<Result> read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
        .lines()
        .map(line -> line.split("\t", 3))
        .map(fields -> new Result(Kind.valueOf(fields[0]), fields[1], fields[2]))
        .toList();
  }
}
