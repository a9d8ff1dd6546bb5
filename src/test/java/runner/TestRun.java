package runner;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import runner.Result.Kind;

/// A run of `ops/test`. A failure stops only the stages that depend on it, and nothing is retried.
/// The exit code is 0 if nothing has failed, 1 otherwise, and 2 for a wrong command line.
final class TestRun {

  private static final Set<Stage> SUSPENDED = Set.of(Stage.UNITS, Stage.SIMULATOR, Stage.NAMED);

  private final Options options;
  private final Function<Stage, List<Step>> steps;
  private final Path target;
  private final Path memory;
  private final Path logs;
  private final PrintStream out;
  private final Summary summary = new Summary();
  private final Set<Stage> failed = ConcurrentHashMap.newKeySet();

  TestRun(
      Options options,
      Function<Stage, List<Step>> steps,
      Path target,
      Path memory,
      PrintStream out) {
    this.options = options;
    this.steps = steps;
    this.target = target;
    this.memory = memory;
    this.logs = target.resolve("test-logs");
    this.out = out;
  }

  static void main(String[] arguments) throws Exception {
    if (List.of(arguments).contains("--help") || List.of(arguments).contains("-h")) {
      System.out.print(Options.help());
      return;
    }
    Options options;
    try {
      options = new Options(arguments);
      requireKnownToMaven(options.forMaven);
    } catch (IllegalArgumentException wrong) {
      System.err.println("test: " + wrong.getMessage());
      System.exit(2);
      return;
    }
    Runtime.getRuntime().addShutdownHook(new Thread(Children::terminate));
    if (options.isBusy) {
      Children.start(new ProcessBuilder("sh", "-c", "while kill -0 $PPID; do :; done"));
    }
    var run =
        new TestRun(options, new Steps(options)::of, Steps.TARGET, Path.of("/dev/shm"), System.out);
    System.exit(run.passes() ? 0 : 1);
  }

  /// Otherwise a misspelled option of `ops/test` would look like a failed build.
  static void requireKnownToMaven(List<String> words) throws IOException, InterruptedException {
    var version = new ProcessBuilder("mvn", "--version").redirectErrorStream(true);
    version.redirectOutput(ProcessBuilder.Redirect.DISCARD).command().addAll(words);
    if (!words.isEmpty() && Children.start(version).waitFor() != 0) {
      throw new IllegalArgumentException(
          "neither ops/test nor Maven takes " + String.join(" ", words) + ": see ops/test --help");
    }
  }

  boolean passes() throws IOException, InterruptedException, ExecutionException {
    long begun = System.nanoTime();
    try (var earlier = Files.newDirectoryStream(Files.createDirectories(logs), "*.{log,tsv}")) {
      for (Path file : earlier) {
        Files.delete(file);
      }
    }
    out.println("logs: " + logs);
    var older = Leftovers.find(target, memory);
    for (int round = 1; round <= options.rounds; round++) {
      for (var phase : Stage.PHASES) {
        run(phase, round);
      }
    }
    // A failed test keeps its files on purpose.
    var left =
        Leftovers.find(target, memory).stream()
            .filter(found -> !summary.hasFailed() && !older.contains(found))
            .map(found -> new Result(Kind.FAILED, found, "tests have left it behind"))
            .toList();
    if (!left.isEmpty()) {
      summary.add(new Summary.Row("leftovers", Duration.ZERO, left));
    }
    summary.print(out, since(begun), logs.toString());
    return !summary.hasFailed();
  }

  private void run(Stage.Phase phase, int round) throws InterruptedException, ExecutionException {
    var beside = new FutureTask<>(() -> phase.beside().forEach(stage -> run(stage, round)), true);
    Thread.ofPlatform().daemon().start(beside);
    phase.stages().forEach(stage -> run(stage, round));
    beside.get();
  }

  private void run(Stage stage, int round) {
    if (!options.stages.contains(stage) || (round > 1 && !stage.isRepeated())) {
      return;
    }
    String name = options.rounds > 1 && stage.isRepeated() ? stage + "-" + round : stage.toString();
    long begun = System.nanoTime();
    var results = resultsOf(stage, name);
    var row = new Summary.Row(name, since(begun), results);
    if (row.hasFailed()) {
      failed.add(stage);
    }
    summary.add(row);
    out.println(row);
  }

  private List<Result> resultsOf(Stage stage, String name) {
    var missing = stage.prerequisites().stream().filter(failed::contains).findFirst();
    if (missing.isPresent()) {
      return List.of(new Result(Kind.SKIPPED, name, missing.get() + " has failed"));
    }
    out.println(name + ": " + stage.description);
    try {
      boolean suspends = options.suspends && SUSPENDED.contains(stage);
      return new StageRun(name, logs, suspends, out).run(steps.apply(stage));
    } catch (IOException | InterruptedException | RuntimeException failure) {
      return List.of(new Result(Kind.FAILED, name, failure.toString()));
    }
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }
}
