package torture;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import process.fixture.Program;

/// The command `ops/torture`: starts a [TortureRun] in a sandbox, if that is allowed, and deletes
/// its files afterwards.
@Command(
    name = "torture",
    description = {
      "Kills, stops, replaces and cuts off real members under load, cuts their power, lets their"
          + " disks fail, corrupts their data, and checks what their clients saw.",
      "Exits with 1, and keeps data and logs, if a promise is broken. Else leaves nothing behind."
    },
    mixinStandardHelpOptions = true)
final class Torture implements Callable<Integer> {

  private static final Path ROOT = Path.of("target", "torture").toAbsolutePath();

  @Mixin private TortureOptions options = new TortureOptions();
  @Spec private CommandSpec spec = CommandSpec.create();

  private final Consumer<String> out;
  private RunVerdict verdict = RunVerdict.violation("the command failed; see its output");

  private Torture(Consumer<String> out) {
    this.out = out;
  }

  /// Runs the command with the flags of `ops/torture`.
  public static void main(String[] args) {
    System.exit(new CommandLine(new Torture(System.out::println)).execute(args));
  }

  /// Runs the command once, for a test.
  ///
  /// @param output is replaced by the lines of this run, which are printed too
  static RunVerdict run(List<String> output, String... args) {
    output.clear();
    Consumer<String> print = System.out::println;
    var torture = new Torture(print.andThen(output::add));
    var _ = new CommandLine(torture).execute(args);
    return torture.verdict;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.validate(spec.commandLine());
    Files.createDirectories(ROOT);
    Path folder = Files.createTempDirectory(ROOT, "run-");
    var command = new ArrayList<>(Sandbox.command(TortureRun.class, arguments(folder)));
    var _ = Program.client(); // makes the AOT cache, if there is none
    var builder = new ProcessBuilder(command).redirectErrorStream(true);
    // Versions of etcd before 3.6 break guarantees of watches.
    Optional.ofNullable(System.getProperty("process.newest-etcd"))
        .map(etcd -> Path.of(etcd).getParent() + File.pathSeparator + System.getenv("PATH"))
        .ifPresent(path -> builder.environment().put("PATH", path));
    Process process = builder.start();
    Thread end = Thread.ofPlatform().unstarted(() -> end(process, folder));
    Runtime.getRuntime().addShutdownHook(end);
    printOutput(process);
    int code = process.waitFor();
    Runtime.getRuntime().removeShutdownHook(end);
    RunVerdict ofRun = RunVerdict.read(folder, code);
    if (code == 0) {
      delete(folder);
    } else {
      out.accept("data and logs stay in " + folder);
    }
    verdict = ofRun;
    return code;
  }

  private void printOutput(Process process) {
    try {
      process.inputReader().lines().forEach(out);
    } catch (UncheckedIOException killed) {
      out.accept("ended early: " + killed.getMessage());
    }
  }

  private List<String> arguments(Path folder) {
    var words = new ArrayList<String>();
    words.add(folder.toString());
    words.add(Sandbox.isAllowed() ? "NAMESPACES" : "LOOPBACK");
    words.addAll(spec.commandLine().getParseResult().originalArgs());
    return words;
  }

  /// Cleans up after Ctrl-C. The processes in the sandbox end with its first process; without a
  /// sandbox, the members are killed one by one.
  private static void end(Process process, Path folder) {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
    try {
      delete(folder);
    } catch (IOException stillInUse) {
      System.err.println("not deleted: " + folder);
    }
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path path : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    }
  }
}
