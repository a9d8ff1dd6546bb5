package sampo.cli.server;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import sampo.memory.HeapNeed;

/// Compares the heap with the memory that this process may use, in MiB. `ops/sampo` finds out how
/// much that is, and chooses the heap. Linux ends a process that uses more, without a word.
public final class MemoryLimit {

  /// The system property with the memory that `ops/sampo` has found.
  static final String MEMORY = "sampo.memory";

  /// The heap of a member where there is enough memory.
  private static final long USUAL_HEAP = 512;

  private MemoryLimit() {}

  /// Writes what an operator should know.
  static void log(Logger logger) {
    var note =
        note(
            Long.getLong(MEMORY, 0),
            Runtime.getRuntime().maxMemory() >> 20,
            System.getenv("SAMPO_HEAP"));
    if (note != null) {
      logger.warn(note);
    }
  }

  /// A line for the operator; null if there is nothing.
  ///
  /// @param memory the memory that this process may use; 0 if unknown
  /// @param chosen the value of `SAMPO_HEAP`; null if it is not set
  public static @Nullable String note(long memory, long heap, @Nullable String chosen) {
    if (memory == 0) {
      return null;
    }
    if (heap + HeapNeed.BESIDE_HEAP_MIB > memory) {
      return ("this process may use %d MiB of memory, and is killed if it needs more. With a heap"
              + " of %d MiB (SAMPO_HEAP) it may need %d MiB: %s")
          .formatted(
              memory,
              heap,
              heap + HeapNeed.BESIDE_HEAP_MIB,
              chosen == null ? "raise the limit" : "raise the limit, or set a smaller SAMPO_HEAP");
    }
    return chosen == null && heap < USUAL_HEAP
        ? ("the heap has %d MiB, because this process may use only %d MiB of memory;"
                + " SAMPO_HEAP changes it")
            .formatted(heap, memory)
        : null;
  }
}
