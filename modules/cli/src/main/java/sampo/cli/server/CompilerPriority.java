package sampo.cli.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.storage.CFunction;
import sampo.storage.Directories;

/// Lets the threads of the JVM's optimizing compiler (C2) give way to requests, on Linux, if an
/// operator asks for that.
///
/// In a member's first minutes that compiler needs as much CPU time as the requests. With a lower
/// priority it takes the time in which a CPU would be idle. That is not the default, because on
/// busy CPUs the member then stays slow for longer, and only root can raise a priority again. On a
/// machine with many CPUs the JVM may start more compiler threads later, which have the priority of
/// the thread that starts them.
final class CompilerPriority {
  private static final Logger LOGGER = LoggerFactory.getLogger(CompilerPriority.class);

  /// The system property that says how much the threads' nice value grows.
  private static final String NICE = "sampo.compiler-nice";

  private static final int PRIO_PROCESS = 0;

  /// The position of the nice value in a thread's `stat`, counted after the name.
  private static final int NICE_FIELD = 16;

  /// A thread of C2, as Linux knows it.
  record Compiler(long id, int nice) {}

  private CompilerPriority() {}

  /// Lowers the priority if the property asks for it and the system allows it.
  static void lower() {
    int more = Integer.getInteger(NICE, 0);
    if (more <= 0) {
      return;
    }
    try {
      for (Compiler thread : compilers(Path.of("/proc/self"))) {
        var _ =
            CFunction.find("setpriority")
                .map(set -> set.call(PRIO_PROCESS, thread.id(), thread.nice() + more));
      }
    } catch (IOException | RuntimeException unknown) {
      // Not Linux, or a thread has just ended. The member works all the same.
      LOGGER.debug("the compiler keeps its priority", unknown);
    }
  }

  /// @param process its directory in `/proc`
  static List<Compiler> compilers(Path process) throws IOException {
    var found = new ArrayList<Compiler>();
    for (Path thread : Directories.list(process.resolve("task"))) {
      String stat = Files.readString(thread.resolve("stat"), ISO_8859_1);
      if (stat.contains(" (C2 CompilerThre) ")) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        found.add(
            new Compiler(
                Long.parseLong(thread.getFileName().toString()),
                Integer.parseInt(fields[NICE_FIELD])));
      }
    }
    return found;
  }
}
