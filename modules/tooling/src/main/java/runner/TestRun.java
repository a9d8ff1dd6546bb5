package runner;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import runner.Result.Kind;

/// A run of `ops/test`. A failure stops only the stages that depend on it, and nothing is retried.
/// The exit code is 0 if nothing has failed, 1 otherwise, and 2 for a wrong command line.
final class TestRun {

  private static final Set<Stage> SUSPENDED = Set.of(Stage.UNITS, Stage.SIMULATOR, Stage.NAMED);

  private final Options options;
  private final BiFunction<Stage, Set<Stage>, List<Step>> steps;
  private final Path target;
  private final Path memory;
  private final Path logs;
  private final PrintStream out;
  private final FinishedStages finished;
  private final Set<Stage> due = EnumSet.noneOf(Stage.class);
  private final Summary summary = new Summary();
  private final Set<Stage> failed = ConcurrentHashMap.newKeySet();
  private final Map<Stage, List<Result>> skips = new ConcurrentHashMap<>();

  /// @param steps those of a stage, in a run of some stages
  /// @param target the directory of that name in the root of the checkout
  TestRun(
      Options options,
      BiFunction<Stage, Set<Stage>, List<Step>> steps,
      Path target,
      Path memory,
      PrintStream out) {
    this.options = options;
    this.steps = steps;
    this.target = target;
    this.memory = memory;
    this.logs = target.resolve("test-logs");
    this.out = out;
    this.finished =
        new FinishedStages(target.getParent(), target.resolve("finished-stages"), options);
  }

  static void main(String[] arguments) throws Exception {
    if (List.of(arguments).contains("--help") || List.of(arguments).contains("-h")) {
      System.out.print(Options.help());
      return;
    }
    try {
      var options = new Options(arguments);
      requireKnownToMaven(options.forMaven);
      options.namedTests.ifPresent(names -> NamedModule.requireKnown(Path.of(""), names));
      Runtime.getRuntime().addShutdownHook(new Thread(Children::terminate));
      if (options.isBusy) {
        Children.start(new ProcessBuilder("sh", "-c", "while kill -0 $PPID; do :; done"));
      }
      var memory = Path.of("/dev/shm");
      var run =
          new TestRun(
              options,
              (stage, due) -> new Steps(options, due).of(stage),
              Steps.TARGET,
              memory,
              System.out);
      System.exit(run.passes() ? 0 : 1);
    } catch (IllegalArgumentException wrong) {
      System.err.println("test: " + wrong.getMessage());
      System.exit(2);
    }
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

  /// A checkout has one run at a time, because a run deletes the classes and results of others.
  ///
  /// @throws IllegalArgumentException if there is another run, or if `--continue` cannot tell which
  ///   files have changed
  boolean passes() throws IOException {
    Path file = Files.createDirectories(target).resolve("test-run.lock");
    try (var lock = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (lock.tryLock() == null) {
        throw new IllegalArgumentException(
            "ops/test already runs in this checkout: wait until it ends, or use another clone");
      }
      return passesAlone();
    }
  }

  private boolean passesAlone() throws IOException {
    long begun = System.nanoTime();
    if (options.continues) {
      takeOverFinishedStages();
    } else {
      due.addAll(options.stages);
      deleteLogs();
    }
    out.println("logs: " + Files.createDirectories(logs));
    var older = Leftovers.find(target, memory);
    for (int round = 1; round <= options.rounds; round++) {
      run(Order.ofAllStages(), round);
    }
    // A failed test keeps its files on purpose.
    var left =
        Leftovers.find(target, memory).stream()
            .filter(found -> !summary.hasFailed() && !older.contains(found))
            .map(found -> new Result(Kind.FAILED, found, "tests have left it behind"))
            .toList();
    if (!left.isEmpty()) {
      summary.add(new Summary.Row("leftovers", Optional.of(Duration.ZERO), left));
      for (var stage : due) {
        finished.forgetPass(stage);
      }
    }
    summary.print(out, since(begun), logs.toString());
    return !summary.hasFailed();
  }

  private void deleteLogs() throws IOException {
    try (var earlier = Files.newDirectoryStream(Files.createDirectories(logs), "*.{log,tsv}")) {
      for (Path file : earlier) {
        Files.delete(file);
      }
    }
  }

  /// A stage that has found a violation stays failed: another attempt might not meet it again.
  private void takeOverFinishedStages() throws IOException {
    finished.requireContinuable();
    for (var stage : options.stages) {
      var earlier = finished.resultsOf(stage);
      var row = rowOf(stage.toString(), Optional.empty(), earlier.orElse(List.of()));
      boolean isViolated = row.results().stream().anyMatch(one -> one.kind() == Kind.VIOLATION);
      // A missing program may be there now. With --may-skip, only the named tests are still
      // skipped.
      boolean isWhole =
          options.maySkip.isPresent()
              || row.results().stream().noneMatch(one -> one.kind() == Kind.SKIPPED);
      if (earlier.isPresent() && ((!row.hasFailed() && isWhole) || isViolated)) {
        summary.add(row);
        out.println(row);
      } else if (stage.hasTests()) {
        due.add(stage);
        due.addAll(stage.prerequisites());
      }
    }
  }

  private void run(Order order, int round) {
    switch (order) {
      case Stage stage -> runStage(stage, round);
      case Order.InTurn(var parts) -> parts.forEach(part -> run(part, round));
      case Order.Together(var one, var other) -> {
        var beside =
            CompletableFuture.runAsync(
                () -> run(other, round), Thread.ofPlatform().daemon()::start);
        run(one, round);
        beside.join();
      }
    }
  }

  private void runStage(Stage stage, int round) {
    if (!due.contains(stage) || (round > 1 && !stage.isRepeated())) {
      return;
    }
    String name = options.rounds > 1 && stage.isRepeated() ? stage + "-" + round : stage.toString();
    long begun = System.nanoTime();
    var missing = stage.prerequisites().stream().filter(failed::contains).findFirst();
    Summary.Row row;
    if (missing.isPresent()) {
      var skipped = new Result(Kind.SKIPPED, name, missing.get() + " has failed");
      row = new Summary.Row(name, Optional.of(Duration.ZERO), List.of(skipped));
    } else {
      var results = resultsOf(stage, name);
      row = rowOf(name, Optional.of(since(begun)), results);
    }
    if (row.hasFailed()) {
      failed.add(stage);
    }
    summary.add(row);
    out.println(row);
  }

  private Summary.Row rowOf(String name, Optional<Duration> took, List<Result> results) {
    return new Summary.Row(name, took, results.stream().map(options::judge).toList());
  }

  private List<Result> resultsOf(Stage stage, String name) {
    out.println(name + ": " + stage.description);
    try {
      var results = new ArrayList<>(options.continues ? earlierFailures(stage) : List.of());
      if (stage.tier != Stage.Tier.NONE) {
        finished.forgetPass(stage);
      }
      boolean suspends = options.suspends && SUSPENDED.contains(stage);
      results.addAll(new StageRun(name, logs, suspends, out).run(steps.apply(stage, due)));
      if (stage.tier != Stage.Tier.NONE && options.rounds == 1) {
        finished.keep(stage, withSkipsOfPreparations(stage, results));
      }
      if (stage.tier == Stage.Tier.NONE) {
        skips.put(stage, results.stream().filter(one -> one.kind() == Kind.SKIPPED).toList());
      }
      return List.copyOf(results);
    } catch (IOException | InterruptedException | RuntimeException failure) {
      return List.of(new Result(Kind.FAILED, name, failure.toString()));
    }
  }

  /// A stage that has run without a program, such as the newest etcd, is not whole either.
  private List<Result> withSkipsOfPreparations(Stage stage, List<Result> results) {
    var all = new ArrayList<>(results);
    stage.prerequisites().forEach(one -> all.addAll(skips.getOrDefault(one, List.of())));
    return all;
  }

  private List<Result> earlierFailures(Stage stage) throws IOException {
    return finished.resultsOf(stage).orElse(List.of()).stream()
        .filter(result -> result.kind() == Kind.FAILED || result.kind() == Kind.FAILED_EARLIER)
        .map(result -> new Result(Kind.FAILED_EARLIER, result.name(), result.detail()))
        .toList();
  }

  private static Duration since(long nanos) {
    return Duration.ofNanos(System.nanoTime() - nanos);
  }
}
