package runner;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import runner.Result.Kind;

/// The results of all stages of a run. Thread-safe.
final class Summary {

  /// One run of a stage.
  ///
  /// @param took empty for a stage of the run that this one continues
  record Row(String name, Optional<Duration> took, List<Result> results) {

    boolean hasFailed() {
      return results.stream().anyMatch(Result::isFailure);
    }

    @Override
    public String toString() {
      boolean isSkipped = count(results, Kind.PASSED) == 0 && count(results, Kind.SKIPPED) > 0;
      String outcome = hasFailed() ? "FAILED" : isSkipped ? "skipped" : "ok";
      return "%-13s %-8s %12s   %s"
          .formatted(
              name,
              outcome,
              took.map(Summary::minutes).orElse("earlier"),
              results.isEmpty() ? "" : totals(results))
          .stripTrailing();
    }
  }

  private final List<Row> rows = new CopyOnWriteArrayList<>();

  void add(Row row) {
    rows.add(row);
  }

  boolean hasFailed() {
    return rows.stream().anyMatch(Row::hasFailed);
  }

  /// The last line has the totals.
  void print(PrintStream out, Duration took, String logs) {
    var all = rows.stream().flatMap(row -> row.results().stream()).toList();
    section(out, "figures", of(all, Kind.FIGURE).map(Result::detail));
    section(
        out,
        "the slowest classes",
        of(all, Kind.CLASS)
            .sorted(Comparator.comparingLong(result -> -Long.parseLong(result.detail())))
            .limit(10)
            .map(result -> "%4s s  %s".formatted(result.detail(), result.name())));
    section(out, "skipped", counted(all, Kind.SKIPPED));
    section(out, "inconclusive", counted(all, Kind.INCONCLUSIVE));
    section(out, "violations", counted(all, Kind.VIOLATION));
    section(out, "failed in an earlier run with these files", counted(all, Kind.FAILED_EARLIER));
    section(out, "failed", counted(all, Kind.FAILED));
    section(out, "stages, with logs in " + logs, rows.stream().map(Row::toString));
    var verdicts = List.of(Kind.PASS, Kind.VIOLATION, Kind.INCONCLUSIVE);
    if (all.stream().map(Result::kind).anyMatch(verdicts::contains)) {
      out.println("verdicts of runs under faults: " + counts(all, verdicts));
    }
    out.println("took " + minutes(took));
    out.println(totals(all));
  }

  private static void section(PrintStream out, String title, Stream<String> lines) {
    String text = lines.map(line -> "  " + line + "\n").collect(Collectors.joining());
    if (!text.isEmpty()) {
      out.print("\n" + title + ":\n" + text);
    }
  }

  /// A line for each name, with the number of its results and their first few reasons.
  private static Stream<String> counted(List<Result> results, Kind kind) {
    var details = Collectors.mapping(Result::detail, Collectors.toList());
    return of(results, kind)
        .collect(Collectors.groupingBy(Result::name, LinkedHashMap::new, details))
        .entrySet()
        .stream()
        .map(entry -> line(entry.getKey(), entry.getValue()));
  }

  private static String line(String name, List<String> reasons) {
    String times = reasons.size() == 1 ? "" : " (" + reasons.size() + " times)";
    return name + times + ": " + String.join("; ", reasons.stream().distinct().limit(5).toList());
  }

  private static String totals(List<Result> results) {
    return counts(results, List.of(Kind.PASSED, Kind.FAILED, Kind.SKIPPED));
  }

  private static String counts(List<Result> results, List<Kind> kinds) {
    return kinds.stream()
        .map(kind -> count(results, kind) + " " + kind.name().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining(", "));
  }

  private static long count(List<Result> results, Kind kind) {
    return of(results, kind).count();
  }

  private static Stream<Result> of(List<Result> results, Kind kind) {
    return results.stream().filter(result -> result.kind() == kind);
  }

  private static String minutes(Duration took) {
    return took.toMinutes() + " min " + took.toSecondsPart() + " s";
  }
}
