package sampo.cli.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import sampo.util.threads.Worker;
import sampo.util.time.Time;

/// Returns the heap that a load has left to the operating system, once the member is quiet.
///
/// G1 shrinks its heap only at the end of a collection, and a quiet member has none. The JVM's own
/// periodic collections would go on for ever, and each one visits the index of all keys. Here they
/// end when they gain nothing.
///
/// A heap that stays tight under a load is marked again and again, which costs CPU time and pauses.
/// So a busy member keeps a small heap roomy. A large one has room enough with 30 to 40 % free.
final class HeapReturn {

  /// The heap of the JVM, in bytes.
  interface Heap {
    /// The memory that the heap has taken from the operating system.
    long committed();

    /// The part of it that has objects, also those that are garbage.
    long used();

    /// Collects garbage, and returns when the heap has its new size.
    void collect();

    /// Sets the percentages of free space that the heap has at least and at most after a marking.
    void keepFree(int min, int max);
  }

  /// The system property by which `ops/sampo` says that [System#gc] does not stop the member.
  private static final String CONCURRENT = "sampo.concurrent-gc";

  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /// A member that allocates less in an interval is quiet.
  private static final long QUIET_BYTES = 4 << 20;

  /// A heap that has grown or shrunk by less is not worth a collection.
  private static final long WORTH_BYTES = 16 << 20;

  /// The percentages of free space with which `ops/sampo` starts a member.
  private static final int MIN_FREE = 30;

  private static final int MAX_FREE = 40;

  /// A smaller heap does not shrink under a load, and one of half this size grows readily.
  private static final long ROOMY_BYTES = 256 << 20;

  private static final int ROOMY_MIN_FREE = 60;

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
      var _ =
          Worker.start("heap-return", Time.SYSTEM)
              .every("the return of memory", INTERVAL, tended::tick);
    }
  }

  /// Must be called once in each interval.
  void tick() {
    long allocated = heap.used() - used;
    long committed = heap.committed();
    atRest = Math.min(atRest, committed);
    // Less than nothing was allocated if there was a collection, which requests have caused.
    boolean isQuiet = allocated >= 0 && allocated < QUIET_BYTES;
    heap.keepFree(
        isQuiet || committed >= ROOMY_BYTES / 2 ? MIN_FREE : ROOMY_MIN_FREE,
        isQuiet || committed >= ROOMY_BYTES ? MAX_FREE : 100);
    if (isQuiet && committed - atRest >= WORTH_BYTES) {
      heap.collect();
      if (committed - heap.committed() < WORTH_BYTES) {
        atRest = heap.committed();
      }
    }
    used = heap.used();
  }

  private static final class OfJvm implements Heap {
    private static final String MIN = "MinHeapFreeRatio";
    private static final String MAX = "MaxHeapFreeRatio";

    /// Whether `ops/sampo` has set the percentages, and not an operator.
    private final boolean isTuned = Boolean.getBoolean("sampo.heap-tuning");

    private int minFree = MIN_FREE;
    private int maxFree = MAX_FREE;

    @Override
    public void keepFree(int min, int max) {
      if (isTuned && (min != minFree || max != maxFree)) {
        var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        // The JVM rejects a minimum above the maximum.
        jvm.setVMOption(MIN, Integer.toString(MIN_FREE));
        jvm.setVMOption(MAX, Integer.toString(max));
        jvm.setVMOption(MIN, Integer.toString(min));
        minFree = min;
        maxFree = max;
      }
    }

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
