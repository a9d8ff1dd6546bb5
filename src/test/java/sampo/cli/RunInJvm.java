package sampo.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/// Runs commands of `sampo` in this JVM, one at a time.
public final class RunInJvm {

  /// The output and the exit code of a command.
  public record Ran(int exit, String out, String err) {}

  /// The environment of commands, because a busy machine can exceed the default timeouts. Flags
  /// override it.
  static final Map<String, String> LONG_TIMEOUTS =
      Map.of("ETCDCTL_DIAL_TIMEOUT", "60s", "ETCDCTL_COMMAND_TIMEOUT", "60s");

  private RunInJvm() {}

  /// Runs a command for one member.
  ///
  /// @param enough the number of lines after which the command is interrupted; 0 to let it end
  public static Ran run(String endpoint, int enough, List<String> words) throws Exception {
    return run(endpoint, enough, () -> {}, words);
  }

  /// Runs a command, and returns each of its writes to the standard output.
  public static List<String> writes(String endpoint, List<String> words) throws Exception {
    var out = new Lines();
    run(endpoint, 0, () -> {}, words, out);
    return out.writes;
  }

  /// @param then runs once the command has printed enough lines, before it is interrupted
  static Ran run(String endpoint, int enough, Action then, List<String> words) throws Exception {
    return run(endpoint, enough, then, words, new Lines());
  }

  private static Ran run(String endpoint, int enough, Action then, List<String> words, Lines out)
      throws Exception {
    var err = new StringWriter();
    var exit = new CompletableFuture<Integer>();
    var all = new ArrayList<>(List.of("--endpoints", endpoint));
    all.addAll(words);
    var arranged = all.toArray(String[]::new);
    var program = Main.commandLine(LONG_TIMEOUTS, arranged).setErr(new PrintWriter(err, true));
    var console = System.out;
    try {
      System.setOut(new PrintStream(out, true, UTF_8));
      var thread = Thread.ofPlatform().start(() -> exit.complete(program.execute(arranged)));
      if (enough > 0) {
        out.await(enough);
        then.run();
        thread.interrupt();
      }
      return new Ran(exit.get(), out.toString(UTF_8), err.toString());
    } finally {
      System.setOut(console);
    }
  }

  /// A part of a test.
  interface Action {
    void run() throws Exception;
  }

  /// Output of which a test can await lines.
  private static final class Lines extends ByteArrayOutputStream {
    private final List<String> writes = new ArrayList<>();

    synchronized void await(int count) throws InterruptedException {
      while (toString(UTF_8).lines().count() < count) {
        wait();
      }
    }

    @Override
    public synchronized void write(byte[] bytes, int from, int length) {
      super.write(bytes, from, length);
      writes.add(new String(bytes, from, length, UTF_8));
      notifyAll();
    }
  }
}
