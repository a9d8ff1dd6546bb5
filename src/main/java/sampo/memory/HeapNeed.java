package sampo.memory;

/// The memory that a member with the default settings needs for an index, in the words of the log,
/// of `doctor`, and of the commands that fill a store.
///
/// @param indexBytes the memory of keys, revisions and leases
public record HeapNeed(long indexBytes) {

  /// The index may take this part of a heap, less [#UNAVAILABLE_BYTES], if an operator has chosen
  /// its size ([MemoryPlan#indexLimit]). It may take more of an automatic one.
  private static final double FOR_INDEX = 0.36;

  private static final long UNAVAILABLE_BYTES = 24L << 20;

  /// The part of its limit that the index should take, so that an alarm ends and writes have room.
  private static final double FILL = 0.8;

  /// The same for an index that only has to be loaded ([MemoryPlan#indexCeiling]). The collector
  /// may keep some of a heap for itself.
  private static final double TO_START = 0.74;

  private static final long UNAVAILABLE_TO_START_BYTES = 64L << 20;

  private static final long STEP_MIB = 32;

  /// The memory of a member for classes, compiled code, the garbage collector and buffers.
  public static final long BESIDE_HEAP_MIB = 240;

  public long heapMib() {
    return inSteps((indexBytes / FILL + UNAVAILABLE_BYTES) / FOR_INDEX);
  }

  /// A heap with which the member starts, but rejects writes.
  long leastHeapMib() {
    return inSteps((indexBytes + UNAVAILABLE_TO_START_BYTES) / TO_START);
  }

  private static long inSteps(double bytes) {
    return Math.ceilDiv((long) bytes, STEP_MIB << 20) * STEP_MIB;
  }

  /// The memory of a machine or container from which `ops/sampo` derives such a heap.
  public long machineMib() {
    return Math.max(2 * heapMib(), heapMib() + BESIDE_HEAP_MIB);
  }

  /// A clause without a full stop.
  public String advice() {
    return ("a member needs a heap of %d MiB for that: %d MiB of memory without SAMPO_HEAP, or"
            + " SAMPO_HEAP=%dm")
        .formatted(heapMib(), machineMib(), heapMib());
  }

  /// The line for the operator of a member that cannot load the index, without a full stop.
  public String rejection() {
    return ("the index of keys and revisions takes about %d MiB, which this heap cannot hold; %s."
            + " With SAMPO_HEAP=%dm it serves reads, deletions and compactions")
        .formatted(indexBytes >> 20, advice(), leastHeapMib());
  }
}
