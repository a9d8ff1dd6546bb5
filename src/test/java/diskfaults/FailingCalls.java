package diskfaults;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Assumptions;
import process.fixture.Member;
import process.fixture.Processes;

/// Lets the kernel fail file calls of this process with EIO. The calls of the thread that asks for
/// it do not count.
@SuppressWarnings("restricted")
final class FailingCalls {

  private static final Path COMPILER = Path.of("/usr/bin/gcc");

  /// The native LevelDB retries a failed compaction until the disk works, while its writes stall.
  /// So a disk that has failed for good works again after this time. No outcome depends on it.
  private static final long STALL_MILLIS = 500;

  /// Work on the files.
  interface Work {
    void run() throws Exception;
  }

  private final SymbolLookup library;

  /// @param directory one below that of [#compile], whose result this process has preloaded
  FailingCalls(Path directory) {
    this.library = SymbolLookup.libraryLookup(library(directory.resolve("..")), Arena.global());
  }

  private static Path library(Path directory) {
    return directory.resolve("failing_calls.so");
  }

  /// @return the variables of a process that uses this class
  static Map<String, String> compile(Path directory) throws IOException {
    Assumptions.assumeTrue(Files.isExecutable(COMPILER), "gcc is not installed");
    String output = library(directory).toString();
    var command =
        List.of(
            COMPILER.toString(),
            "-Wall",
            "-Wextra",
            "-Werror",
            "-shared",
            "-fPIC",
            "-o",
            output,
            "src/test/c/failing_calls.c");
    var compiled = Processes.run(Map.of(), "", command);
    assertThat(compiled.exitCode()).as("%s", compiled).isZero();
    return Map.of("LD_PRELOAD", output);
  }

  /// Runs work on another thread, while one call below a directory fails.
  void during(Path directory, Fault fault, Work work) throws Exception {
    var function = FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, JAVA_LONG, JAVA_INT);
    try (var memory = Arena.ofConfined()) {
      var name = memory.allocateFrom(directory.toString());
      var chosen = memory.allocateFrom(fault.act() + " " + fault.file());
      int lasts = fault.isForGood() ? 1 : 0;
      assertThat(call("failing_calls_begin", function, name, chosen, (long) fault.ordinal(), lasts))
          .as("the kernel hands system calls to a thread")
          .isEqualTo(1);
    }
    var ended = new CompletableFuture<Boolean>();
    Thread.ofPlatform().daemon().start(() -> run(work, ended));
    try {
      long deadline = System.nanoTime() + Member.TIMEOUT.toNanos();
      for (boolean hasFailed = false; !hasEnded(ended); hasFailed = !first(hasFailed).isEmpty()) {
        assertThat(System.nanoTime() - deadline).as("the work ends").isNegative();
      }
    } finally {
      var _ = first(true);
    }
  }

  private static void run(Work work, CompletableFuture<Boolean> ended) {
    try {
      work.run();
      ended.complete(true);
    } catch (Exception | Error failure) {
      ended.completeExceptionally(failure);
    }
  }

  private static boolean hasEnded(CompletableFuture<Boolean> ended)
      throws InterruptedException, ExecutionException {
    try {
      return ended.get(STALL_MILLIS, TimeUnit.MILLISECONDS);
    } catch (TimeoutException _) {
      return false;
    }
  }

  /// The failures, once and for good, of each call of the last work.
  List<Fault> faults() {
    var text = (MemorySegment) call("failing_calls_seen", FunctionDescriptor.of(ADDRESS));
    var counts = new HashMap<String, Integer>();
    var faults = new ArrayList<Fault>();
    for (String line : text.reinterpret(Integer.MAX_VALUE).getString(0).lines().toList()) {
      String[] words = line.split(" ", 2);
      int ordinal = counts.merge(line, 1, Integer::sum) - 1;
      faults.add(new Fault(words[0], words[1], ordinal, false));
      faults.add(new Fault(words[0], words[1], ordinal, true));
    }
    return faults;
  }

  /// The first call that has failed, with its file; empty if none has.
  String first() {
    return first(false);
  }

  private String first(boolean ends) {
    var function = FunctionDescriptor.of(ADDRESS, JAVA_INT);
    var text = (MemorySegment) call("failing_calls_first", function, ends ? 1 : 0);
    return text.reinterpret(Integer.MAX_VALUE).getString(0);
  }

  private Object call(String name, FunctionDescriptor function, Object... arguments) {
    try {
      return Linker.nativeLinker()
          .downcallHandle(library.findOrThrow(name), function)
          .invokeWithArguments(arguments);
    } catch (Throwable unexpected) {
      throw new IllegalStateException(unexpected);
    }
  }
}
