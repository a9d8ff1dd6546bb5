package sampo.cli.server;

import java.time.Duration;
import sampo.threads.Worker;

/// Returns the heap that a load has left to the operating system, once the member is quiet.
///
/// G1 shrinks its heap only at the end of a collection, and a quiet member has none. The JVM's own
/// periodic collections would go on for ever, and each one visits the index of all keys. Here they
/// end when they gain nothing.
final class HeapReturn {

  /// The heap of the JVM, in bytes.
  interface Heap {
    /// The memory that the heap has taken from the operating system.
    long committed();

    /// The part of it that has objects, also those that are garbage.
    long used();

    /// Collects garbage, and returns when the heap has its new size.
    void collect();
  }

  /// The system property by which `ops/sampo` says that [System#gc] does not stop the member.
  private static final String CONCURRENT = "sampo.concurrent-gc";

  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /// A member that allocates less in an interval is quiet.
  private static final long QUIET_BYTES = 4 << 20;

  /// A heap that has grown or shrunk by less is not worth a collection.
  private static final long WORTH_BYTES = 16 << 20;

  private final Heap heap;
  private long used;

  /// The smallest size of the heap since the last collection that has gained nothing.
  private long atRest;

  HeapReturn(Heap heap) {
    this.heap = heap;
    this.used = heap.used();
    this.atRest = heap.committed();
  }

  /// Begins to watch the heap of this JVM, if its collections are concurrent.
  static void start() {
    if (Boolean.getBoolean(CONCURRENT)) {
      var tended = new HeapReturn(new OfJvm());
      var _ = Worker.start("heap-return").every("the return of memory", INTERVAL, tended::tick);
    }
  }

  /// Must be called once in each interval.
  void tick() {
    long allocated = heap.used() - used;
    long committed = heap.committed();
    atRest = Math.min(atRest, committed);
    // Less than nothing was allocated if there was a collection, which requests have caused.
    if (allocated >= 0 && allocated < QUIET_BYTES && committed - atRest >= WORTH_BYTES) {
      heap.collect();
      if (committed - heap.committed() < WORTH_BYTES) {
        atRest = heap.committed();
      }
    }
    used = heap.used();
  }

  private static final class OfJvm implements Heap {
    @Override
    public long committed() {
      return Runtime.getRuntime().totalMemory();
    }

    @Override
    public long used() {
      return committed() - Runtime.getRuntime().freeMemory();
    }

    @Override
    public void collect() {
      System.gc();
    }
  }
}
