package sampo.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.util.threads.Threads;

/// The child process that runs members for the tests of this JVM, with a JDK 25 and a
/// [ChildProgram]. All members share it, so only the first one waits for its startup.
///
/// 1. This JVM writes a line `ID REQUEST ARGUMENT` to the standard input of `MemberHost`.
/// 2. The child prints [#RESPONSE] with `ID true RESULT` or `ID false MESSAGE`. Its other lines are
///    its log, and are copied to [System#err].
/// 3. The operating system closes the standard input when this JVM ends, however it ends. The child
///    then stops its members and exits.
final class ChildJvm {

  /// The argument of the first request is the number of members. The others are the methods of
  /// [TestMember], and their argument begins with the client URL of a member.
  enum Request {
    START,
    DELETE_KEYS,
    DELETE_KEYS_WITHOUT_LEASE,
    REVOKE,
    CATCH_UP,
    STOP,
    RESTART,
    CLOSE
  }

  static final String RESPONSE = "sampo-junit-response ";

  private static final long TIMEOUT_SECONDS = 180;

  private static final List<String> OPTIONS =
      List.of(
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-XX:TieredStopAtLevel=1",
          "-XX:+UseSerialGC",
          "-Dstdout.encoding=UTF-8",
          "-Dstderr.encoding=UTF-8");

  /// These variables may select another collector, or an agent whose port this JVM has taken.
  private static final List<String> NOT_INHERITED =
      List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private static final AtomicReference<@Nullable ChildJvm> CURRENT = new AtomicReference<>();

  private final Process process;
  private final PrintStream requests;
  private final AtomicLong ids = new AtomicLong();
  private final Map<String, CompletableFuture<String>> pending = new ConcurrentHashMap<>();

  /// Completes when the child has printed its last line, with that line.
  private final CompletableFuture<String> ended = new CompletableFuture<>();

  private ChildJvm(Process process) {
    this.process = process;
    this.requests = new PrintStream(process.getOutputStream(), true, UTF_8);
  }

  /// The child of this JVM. It starts with the first call, and again if it has ended.
  static synchronized ChildJvm get() {
    var jvm = CURRENT.get();
    if (jvm == null || jvm.ended.isDone()) {
      jvm = start(Jdks.forMember());
      CURRENT.set(jvm);
    }
    return jvm;
  }

  static ChildJvm start(Path jdk) {
    try {
      var program = ChildProgram.find();
      try {
        return start(jdk, program);
      } catch (IOException failed) {
        program.close();
        throw failed;
      }
    } catch (IOException failed) {
      throw new UncheckedIOException("cannot start a member with the JDK in " + jdk, failed);
    }
  }

  private static ChildJvm start(Path jdk, ChildProgram program) throws IOException {
    // The class path may be too long for a command line.
    var arguments = Files.createTempFile("sampo-junit-", ".args");
    arguments.toFile().deleteOnExit();
    var encoding = Charset.forName(System.getProperty("native.encoding"));
    Files.write(arguments, arguments(program), encoding);
    var command = new ProcessBuilder(jdk.resolve("bin/java").toString(), "@" + arguments);
    command.environment().keySet().removeAll(NOT_INHERITED);
    var jvm = new ChildJvm(command.redirectErrorStream(true).start());
    jvm.process.onExit().thenRun(program::close);
    Threads.named("sampo-junit-output").newThread(() -> jvm.read(arguments)).start();
    return jvm;
  }

  /// The lines of an argument file of the `java` command.
  private static List<String> arguments(ChildProgram program) {
    return Stream.concat(OPTIONS.stream(), program.arguments().stream())
        .map(text -> text.replace("\\", "\\\\").replace("\"", "\\\""))
        .map(text -> '"' + text.replace("\n", "\\n").replace("\r", "\\r") + '"')
        .toList();
  }

  /// Reads the output of the child until it ends.
  ///
  /// @param arguments the file that the child has read before it prints anything
  private void read(Path arguments) {
    String last = "";
    try (var output = process.inputReader(UTF_8)) {
      String line = output.readLine();
      Files.deleteIfExists(arguments);
      for (; line != null; line = output.readLine()) {
        int at = line.indexOf(RESPONSE);
        if (at >= 0) {
          complete(line.substring(at + RESPONSE.length()).split(" ", 3));
        } else {
          last = line;
          System.err.println(line);
        }
      }
    } catch (IOException failed) {
      last = failed.toString();
    } finally {
      ended.complete(last);
      pending.values().forEach(this::failIfEnded);
    }
  }

  private void complete(String[] response) {
    var caller = pending.getOrDefault(response[0], new CompletableFuture<>());
    if (Boolean.parseBoolean(response[1])) {
      caller.complete(response[2]);
    } else {
      caller.completeExceptionally(new IllegalStateException(response[2]));
    }
  }

  private void failIfEnded(CompletableFuture<String> response) {
    if (ended.isDone()) {
      response.completeExceptionally(
          new IllegalStateException(
              "process %d, which runs the member, has ended; see its output on System.err: %s"
                  .formatted(process.pid(), ended.join())));
    }
  }

  /// Sends a request and waits for its result.
  ///
  /// @throws IllegalStateException if the request fails, or the child ends or does not respond
  String call(Request request, String argument) {
    var id = String.valueOf(ids.incrementAndGet());
    var response = new CompletableFuture<String>();
    pending.put(id, response);
    try {
      failIfEnded(response);
      requests.println(id + " " + request + " " + argument);
      return response.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      var cause = failed.getCause();
      throw new IllegalStateException(cause == null ? null : cause.getMessage(), failed);
    } catch (TimeoutException silent) {
      throw new IllegalStateException(
          "process %d, which runs the member, did not respond to %s within %d s"
              .formatted(process.pid(), request, TIMEOUT_SECONDS),
          silent);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for " + request, interrupted);
    } finally {
      pending.remove(id);
    }
  }
}
