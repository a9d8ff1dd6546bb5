package manual;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.awaitility.Awaitility;

/// A running bash, which keeps its variables and its directory from one command to the next.
final class Shell implements AutoCloseable {

  /// Longer than the longest `--wait` of the manual.
  static final Duration TIMEOUT = Duration.ofMinutes(6);

  private static final String END = "end of the command: ";
  private static final int ENDED = -1;

  /// @param output has standard error too
  record Result(int code, String output) {
    boolean succeeded() {
      return code == 0;
    }
  }

  private final String name;
  private final Trace trace;
  private final String log;
  private final Process process;
  private final PrintStream input;
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

  /// @param log the file of the trace
  /// @param words start a bash that reads standard input
  Shell(String name, Trace trace, String log, List<String> words) {
    this.name = name;
    this.trace = trace;
    this.log = log;
    try {
      process = new ProcessBuilder(words).redirectErrorStream(true).start();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    input = new PrintStream(process.getOutputStream(), true, UTF_8);
    Thread.ofPlatform().daemon().start(this::read);
    // The trap also sees a command that fails inside a loop, or before a semicolon.
    input.println("trap 'failed_with=$?' ERR");
  }

  private void read() {
    try {
      process.inputReader(UTF_8).lines().forEach(lines::add);
    } catch (UncheckedIOException closed) {
      lines.add(closed.toString());
    }
    lines.add(END + ENDED);
  }

  static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  ProcessHandle process() {
    return process.toHandle();
  }

  /// Returns the output of a command that must succeed.
  String run(String command) {
    var result = attempt(command);
    if (!result.succeeded()) {
      throw failure(command, "exits with " + result.code(), result.output());
    }
    return result.output();
  }

  /// Runs a command that must fail with some words.
  void rejects(String command, String words) {
    var result = attempt(command);
    if (result.succeeded() || !result.output().contains(words)) {
      throw failure(command, "should fail with \"" + words + "\"", result.output());
    }
  }

  /// Retries a command until it succeeds, and returns its output.
  String await(String command) {
    return await(command, Result::succeeded).output();
  }

  Result await(String command, Predicate<Result> condition) {
    return Awaitility.await(name + "$ " + command)
        .atMost(TIMEOUT.dividedBy(2))
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> attempt(command), condition);
  }

  Result attempt(String command) {
    trace.note(log, name + "$ " + command);
    input.printf(
        "failed_with=0; eval %s </dev/null 2>&1; printf '\\n%s%%d\\n' $(($? | failed_with))%n",
        quoted(command), END);
    var output = new ArrayList<String>();
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      String line = nextLine(deadline, command, output);
      if (line.startsWith(END)) {
        int code = Integer.parseInt(line.substring(END.length()));
        if (code == ENDED) {
          lines.add(line);
          throw failure(command, "has ended the shell", String.join("\n", output));
        } else if (code != 0) {
          trace.append(log, "  | exit code " + code);
        }
        return new Result(code, String.join("\n", output).stripTrailing());
      }
      output.add(line);
      if (!line.isEmpty() && output.size() <= 60) {
        trace.append(log, "  | " + line.substring(0, Math.min(line.length(), 1000)));
      }
    }
  }

  private String nextLine(long deadline, String command, List<String> output) {
    try {
      String line = lines.poll(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (line == null) {
        throw failure(command, "does not end", String.join("\n", output));
      }
      return line;
    } catch (InterruptedException interrupt) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(interrupt);
    }
  }

  private AssertionError failure(String command, String what, String output) {
    return new AssertionError("%s$ %s%n%s:%n%s".formatted(name, command, what, output));
  }

  /// The shell ends when its last command has.
  @Override
  public void close() {
    input.close();
  }
}
