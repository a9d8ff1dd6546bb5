package runner;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/// The processes that a run has started, which end with it.
final class Children {

  /// [#terminate] never releases it, so that no later stage starts while the JVM exits.
  private static final ReentrantLock STARTING = new ReentrantLock();

  private Children() {}

  static Process start(ProcessBuilder builder) throws IOException {
    STARTING.lock();
    try {
      return builder.start();
    } finally {
      STARTING.unlock();
    }
  }

  /// Ignores processes that have ended.
  static void signal(String name, List<ProcessHandle> processes)
      throws IOException, InterruptedException {
    var kill = Stream.of("bash", "-c", "kill -s \"$0\" \"$@\" 2>/dev/null", name);
    var ids = processes.stream().map(process -> Long.toString(process.pid()));
    start(new ProcessBuilder(Stream.concat(kill, ids).toList())).waitFor();
  }

  /// For a shutdown hook. A suspended process handles SIGTERM only after SIGCONT.
  static void terminate() {
    STARTING.lock();
    var all = ProcessHandle.current().descendants().toList();
    all.forEach(ProcessHandle::destroy);
    try {
      signal("CONT", all);
    } catch (IOException | InterruptedException failure) {
      System.err.println("test: some of the processes " + all + " may be left: " + failure);
    }
  }
}
