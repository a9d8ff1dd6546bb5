package sampo.cli.process;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import sampo.storage.CFunction;

/// Ends the process when the reader of its standard output has gone, as in `sampo watch k | head
/// -1`. A command that only waits would otherwise notice that at its next output, which may never
/// come. For commands that have nothing to clean up. Only on Linux.
public final class ClosedPipe implements AutoCloseable {

  /// The status that a shell reports for a process that SIGPIPE has ended.
  static final int EXIT_CODE = 128 + 13;

  private static final int STANDARD_OUTPUT = 1;

  /// The longest time for which the thread outlives the command.
  private static final int POLL_MILLIS = 1000;

  private volatile boolean isClosed;

  private ClosedPipe() {}

  public static ClosedPipe watch() {
    var watch = new ClosedPipe();
    if (isPipe()) {
      Thread.ofPlatform().name("closed-pipe").daemon().start(watch::poll);
    }
    return watch;
  }

  private static boolean isPipe() {
    try {
      var target = Files.readSymbolicLink(Path.of("/proc/self/fd/" + STANDARD_OUTPUT));
      return target.toString().startsWith("pipe:");
    } catch (IOException notLinux) {
      return false;
    }
  }

  private void poll() {
    var poll = CFunction.find("poll").orElseThrow();
    try (var memory = Arena.ofConfined()) {
      // A struct pollfd without events: the kernel reports only POLLERR, for a pipe without reader.
      var descriptor = memory.allocateFrom(JAVA_INT, STANDARD_OUTPUT, 0);
      while (!isClosed) {
        if (poll.call(descriptor.address(), 1, POLL_MILLIS) > 0 && !isClosed) {
          Runtime.getRuntime().halt(EXIT_CODE);
        }
      }
    }
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
