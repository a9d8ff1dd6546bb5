package sampo.cli.server;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import sampo.config.InvalidSettings;
import sampo.memory.HeapNeed;

/// Compares the heap with the memory that this process may use, in MiB. `ops/sampo` finds out how
/// much that is, and chooses the heap. Linux ends a process that uses more, without a word.
public final class MemoryLimit {

  /// The system property with the memory that `ops/sampo` has found.
  static final String MEMORY = "sampo.memory";

  /// The heap of a member where there is enough memory.
  private static final long USUAL_HEAP = 512;

  /// The least memory of a member, with the options in `ops/jvm/server-small.options`.
  private static final long LEAST_MIB = 256;

  /// A limit of 256 MB, or a machine whose kernel has taken its part, has a little less.
  private static final long REJECTED_BELOW_MIB = 240;

  private MemoryLimit() {}

  /// Writes what an operator should know.
  ///
  /// @throws InvalidSettings if the memory is too small for a member
  static void check(Logger logger) {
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
  /// @throws InvalidSettings if the memory is too small, and no operator has chosen the heap
  public static @Nullable String note(long memory, long heap, @Nullable String chosen) {
    if (memory == 0) {
      return null;
    }
    if (chosen == null && memory < REJECTED_BELOW_MIB) {
      throw new InvalidSettings(
          ("a member needs at least %d MiB of memory, and this process may use only %d MiB: raise"
                  + " the limit of its container or service")
              .formatted(LEAST_MIB, memory));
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
