package runner;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import runner.Result.Kind;
import runner.Step.Command;
import runner.Step.Role;

/// One run of the steps of a stage. Their output goes to a log, and their results to a file beside
/// it. A command whose exit code is not 0 always leaves a result that has failed.
final class StageRun {

  /// The line of a verbose `go test` that its own `test2json` takes for a skipped test.
  private static final Pattern SKIPPED_IN_GO = Pattern.compile(" *--- SKIP: (\\S+) .*");

  private final String name;
  private final Path log;
  private final Path results;
  private final boolean suspends;
  private final PrintStream out;

  /// @param name names the files, and begins each line of progress
  /// @param suspends whether the JVMs of the tests get [Suspensions]
  StageRun(String name, Path directory, boolean suspends, PrintStream out) {
    this.name = name;
    this.log = directory.resolve(name + ".log");
    this.results = directory.resolve(name + ".tsv").toAbsolutePath();
    this.suspends = suspends;
    this.out = out;
  }

  List<Result> run(List<Step> steps) throws IOException, InterruptedException {
    Files.writeString(log, "");
    Files.writeString(results, "");
    for (var step : steps) {
      switch (step) {
        case Step.Skip(var tests, var reason) -> add(Kind.SKIPPED, tests, reason);
        case Command command -> {
          if (!run(command) && command.role() == Role.PREPARATION) {
            return Result.read(results);
          }
        }
      }
    }
    return Result.read(results);
  }

  private boolean run(Command command) throws IOException, InterruptedException {
    int before = Result.read(results).size();
    int code = execute(command);
    var reported = Result.read(results).stream().skip(before).map(Result::kind).toList();
    if (code != 0 && !reported.contains(Kind.FAILED)) {
      add(Kind.FAILED, command.name(), "exit code " + code);
    } else if (command.role() == Role.JUNIT && reported.isEmpty()) {
      add(Kind.FAILED, command.name(), "no test has run");
    } else if (code == 0 && command.role() == Role.TEST && !reported.contains(Kind.SKIPPED)) {
      add(Kind.PASSED, command.name(), "");
    }
    return code == 0;
  }

  /// The output is a file and no pipe, which a process that a test leaves behind would keep open.
  private int execute(Command command) throws IOException, InterruptedException {
    var words = new ArrayList<>(command.words());
    if (command.role() == Role.JUNIT) {
      words.add("-Dtest.results=" + results);
    }
    Files.writeString(log, "$ " + String.join(" ", words) + "\n", StandardOpenOption.APPEND);
    var builder = new ProcessBuilder(words).redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().clear();
    builder.environment().putAll(Environment.forCommands(System.getenv()));
    builder.environment().put("SAMPO_VERDICTS", results.toString());
    try (var output = Files.newInputStream(log)) {
      output.skipNBytes(Files.size(log));
      var process = Children.start(builder);
      process.getOutputStream().close();
      var progress = new Progress(words.contains("mvn"), command.role() != Role.JUNIT);
      var suspensions = new Suspensions(process);
      String rest = "";
      for (boolean hasEnded = false; !hasEnded; ) {
        hasEnded = suspends ? suspensions.next() : process.waitFor(200, TimeUnit.MILLISECONDS);
        rest += new String(output.readAllBytes(), StandardCharsets.UTF_8);
        int end = hasEnded ? rest.length() : rest.lastIndexOf('\n') + 1;
        rest.substring(0, end).lines().forEach(line -> show(command, progress, line));
        rest = rest.substring(end);
      }
      if (suspends) {
        add(Kind.FIGURE, name, name + ": " + suspensions.count() + " suspensions of 2 s");
      }
      return process.exitValue();
    }
  }

  /// Tests that are no JUnit tests mark the lines that the summary repeats.
  private void show(Command command, Progress progress, String line) {
    var marked = line.split(": ", 2);
    if (marked.length == 2 && marked[0].equals("figure")) {
      add(Kind.FIGURE, command.name(), marked[1]);
    } else if (marked.length == 2 && marked[0].equals("skipped") && command.role() == Role.TEST) {
      add(Kind.SKIPPED, command.name(), marked[1]);
    }
    var skipped = SKIPPED_IN_GO.matcher(line);
    if (skipped.matches() && command.role() == Role.TEST && !command.isShort()) {
      add(Kind.SKIPPED, skipped.group(1), "see " + log);
    }
    progress.of(line).ifPresent(shown -> out.println("  " + name + ": " + shown));
  }

  private void add(Kind kind, String subject, String detail) {
    new Result(kind, subject, detail).appendTo(results);
  }
}
