package sampo.cli.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import sampo.cli.process.Invocation;
import sampo.monitoring.metrics.ProcessMetrics;
import sampo.util.threads.Worker;

/// Returns the heap that a load has left to the operating system, once that load is over.
///
/// G1 shrinks its heap only at the end of a collection, and a quiet member has none. The JVM's own
/// periodic collections would go on for ever, and each one visits the index of all keys. Here they
/// end when they gain nothing.
///
/// A heap that stays tight under a load is marked again and again, which costs CPU time and pauses.
/// So the free space of a small heap follows the load. A large one has room enough with 30 to 40 %.
final class HeapReturn {

  /// The heap of the JVM, in bytes.
  interface Heap {
    /// The memory that the heap has taken from the operating system.
    long committed();

    /// The size of all objects that were ever created.
    long allocated();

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

  /// A load that allocates less is light. An ordinary Kubernetes cluster allocates half of it.
  private static final long LIGHT_BYTES = 32 << 20;

  /// The intervals in a row that must be light, so that a load in bursts keeps its heap.
  private static final int LIGHT_INTERVALS = 3;

  /// A heap that has grown or shrunk by less is not worth a collection.
  private static final long WORTH_BYTES = 16 << 20;

  /// The percentages of free space with which `ops/sampo` starts a member.
  private static final int MIN_FREE = 30;

  private static final int MAX_FREE = 40;

  /// A smaller heap does not shrink under a heavy load, and one of half this size grows readily.
  private static final long ROOMY_BYTES = 256 << 20;

  private static final int ROOMY_MIN_FREE = 60;

  /// With less, G1 begins a marking at every third collection of a light load.
  private static final int LIGHT_MIN_FREE = 45;

  private static final int LIGHT_MAX_FREE = 55;

  private final Heap heap;
  private long allocatedBefore;
  private long lightIntervals;

  /// The smallest size of the heap since the last collection that has gained nothing.
  private long atRest;

  HeapReturn(Heap heap) {
    this.heap = heap;
    this.allocatedBefore = heap.allocated();
    this.atRest = heap.committed();
  }

  /// Begins to watch the heap of this JVM, if its collections are concurrent.
  static void start() {
    if (Boolean.getBoolean(CONCURRENT)) {
      var tended = new HeapReturn(new OfJvm());
      var _ =
          Worker.start("heap-return", Invocation.time())
              .every("the return of memory", INTERVAL, tended::tick);
    }
  }

  /// Must be called once in each interval.
  void tick() {
    long allocated = heap.allocated() - allocatedBefore;
    allocatedBefore += allocated;
    long committed = heap.committed();
    atRest = Math.min(atRest, committed);
    lightIntervals = allocated < LIGHT_BYTES ? lightIntervals + 1 : 0;
    if (allocated < QUIET_BYTES) {
      heap.keepFree(MIN_FREE, MAX_FREE);
      shrink(committed);
    } else if (committed >= ROOMY_BYTES) {
      heap.keepFree(MIN_FREE, MAX_FREE);
    } else if (lightIntervals >= LIGHT_INTERVALS) {
      heap.keepFree(LIGHT_MIN_FREE, LIGHT_MAX_FREE);
      shrink(committed);
    } else {
      heap.keepFree(committed >= ROOMY_BYTES / 2 ? MIN_FREE : ROOMY_MIN_FREE, 100);
    }
  }

  private void shrink(long committed) {
    if (committed - atRest >= WORTH_BYTES) {
      heap.collect();
      if (committed - heap.committed() < WORTH_BYTES) {
        atRest = heap.committed();
      }
    }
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
    public long allocated() {
      return ProcessMetrics.allocatedBytes();
    }

    @Override
    public void collect() {
      System.gc();
    }
  }
}
