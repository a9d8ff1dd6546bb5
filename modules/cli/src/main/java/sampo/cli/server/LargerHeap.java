package sampo.cli.server;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import sampo.memory.HeapNeed;
import sampo.storage.CFunction;

/// Replaces the JVM of a member whose index does not fit by one with all the heap that the machine
/// allows, so that an operator can delete keys without adding memory. Linux only.
///
/// The process keeps its id, its environment and its standard streams, so a service manager notices
/// nothing. A heap that an operator has chosen is never exceeded.
final class LargerHeap {

  /// The rest of the memory is for the collector, buffers and some page cache.
  private static final double PART_OF_MEMORY = 0.8;

  /// With more, references need twice the memory.
  private static final long MAX_MIB = 31 << 10;

  private static final String HEAP = "-Xmx";
  private static final String DIRECT = "-XX:MaxDirectMemorySize=";

  /// The least direct memory that `ops/sampo` gives a member.
  private static final String LEAST_DIRECT = "256m";

  private static final int F_SETFD = 2;
  private static final int FD_CLOEXEC = 1;
  private static final int STDERR = 2;

  private LargerHeap() {}

  /// Returns only if there is no larger heap. No component of a member may be running.
  static void restart(Logger logger) {
    long heap = largestMib(Long.getLong(MemoryLimit.MEMORY, 0) / localMembers());
    Path commandLine = Path.of("/proc/self/cmdline");
    if (!Boolean.getBoolean("sampo.automatic-heap")
        || heap <= Runtime.getRuntime().maxMemory() >> 20
        || !Files.exists(commandLine)) {
      return;
    }
    try {
      // This character set keeps all bytes. Each word ends with a zero.
      var words = List.of(Files.readString(commandLine, ISO_8859_1).split("(?<=\0)"));
      var changed = withHeap(words, heap);
      if (!changed.equals(words)) {
        logger.warn(
            "the index of keys does not fit into the heap, so the member starts again with {} MiB,"
                + " which is all that the memory allows",
            heap);
        execute(changed);
      }
    } catch (IOException failed) {
      logger.warn("the member cannot start with a larger heap: {}", failed.toString());
    }
  }

  /// `ops/sampo` has checked the variable.
  private static long localMembers() {
    String members = System.getenv().getOrDefault("SAMPO_LOCAL_MEMBERS", "");
    return members.isEmpty() ? 1 : Long.parseLong(members);
  }

  private static long largestMib(long memory) {
    long left = Math.min((long) (memory * PART_OF_MEMORY), memory - HeapNeed.BESIDE_HEAP_MIB);
    return Math.min(left, MAX_MIB);
  }

  /// The options of the JVM are the words before the class path.
  private static List<String> withHeap(List<String> words, long mib) {
    var changed = new ArrayList<>(words);
    for (int i = 1; i < words.indexOf("-cp\0"); i++) {
      if (words.get(i).startsWith(HEAP)) {
        changed.set(i, HEAP + mib + "m\0");
      } else if (words.get(i).startsWith(DIRECT)) {
        changed.set(i, DIRECT + LEAST_DIRECT + "\0");
      }
    }
    return changed;
  }

  private static void execute(List<String> words) throws IOException {
    closeFilesOnExec();
    try (Arena memory = Arena.ofConfined()) {
      MemorySegment arguments = memory.allocate(ADDRESS, words.size() + 1L);
      for (int i = 0; i < words.size(); i++) {
        arguments.setAtIndex(ADDRESS, i, memory.allocateFrom(words.get(i), ISO_8859_1));
      }
      var java = memory.allocateFrom(Path.of("/proc/self/exe").toRealPath().toString());
      int errno = -function("execv").call(java.address(), arguments.address());
      throw new IOException("execv has failed with errno " + errno);
    }
  }

  private static void closeFilesOnExec() throws IOException {
    CFunction fcntl = function("fcntl");
    try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
      open.mapToInt(link -> Integer.parseInt(link.getFileName().toString()))
          .filter(descriptor -> descriptor > STDERR)
          .forEach(descriptor -> fcntl.call(descriptor, F_SETFD, FD_CLOEXEC));
    }
  }

  private static CFunction function(String name) throws IOException {
    return CFunction.find(name).orElseThrow(() -> new IOException("there is no " + name));
  }
}
