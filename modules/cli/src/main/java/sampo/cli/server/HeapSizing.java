package sampo.cli.server;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import sampo.cli.process.Invocation;
import sampo.monitoring.metrics.ProcessMetrics;
import sampo.util.threads.Worker;

/// Lets the heap follow the load: a busy member gets room for its garbage, and returns that memory
/// to the operating system once the load is over.
///
/// In a tight heap, the objects of requests survive collections, and G1 marks all objects again and
/// again. G1's own growth has no bound but the largest heap, so `ops/sampo` restrains it.
///
/// G1 resizes its heap at the end of a marking, and a quiet member has none. The JVM's own periodic
/// collections would go on for ever, and each one visits the index of all keys. Here a steady load
/// causes no collections, and those of a quiet member end when they gain nothing.
final class HeapSizing {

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

  /// The system property by which `ops/sampo` says that it has found no sizes of an operator.
  private static final String TUNED = "sampo.heap-tuning";

  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /// A member that allocates less in an interval is quiet.
  private static final long QUIET_BYTES = 4 << 20;

  /// A load that allocates less is light. An ordinary Kubernetes cluster allocates half of it.
  private static final long LIGHT_BYTES = 32 << 20;

  /// A load is heavy if it allocates this much in two intervals in a row. One large request is not.
  private static final long HEAVY_BYTES = 128 << 20;

  /// The intervals in a row that must be light, so that a load in bursts keeps its heap.
  private static final int LIGHT_INTERVALS = 3;

  /// A heavy load is over after so many intervals with less than half of [#HEAVY_BYTES]. To grow
  /// again costs more than a short burst gains from it.
  private static final int CALM_INTERVALS = 12;

  /// A heap that has grown or shrunk by less is not worth a collection.
  private static final long WORTH_BYTES = 16 << 20;

  /// The percentages of free space with which `ops/sampo` starts a member. With less, G1 would mark
  /// all objects again and again.
  private static final int MIN_FREE = 30;

  private static final int MAX_FREE = 40;

  /// A smaller heap does not shrink under a load, and one of half this size grows readily.
  private static final long ROOMY_BYTES = 256 << 20;

  private static final int ROOMY_MIN_FREE = 60;

  /// With less, G1 begins a marking at every third collection of a light load.
  private static final int LIGHT_MIN_FREE = 45;

  private static final int LIGHT_MAX_FREE = 55;

  /// The most that a heavy load gets. A larger heap saves no more CPU time.
  private static final long MAX_BUSY_BYTES = 1 << 30;

  /// The reason for the size of the heap.
  private enum Phase {
    /// It fits the data.
    FITTED,
    /// It was grown for a heavy load.
    GROWN,
    /// That load is over, or the heap has passed its bound, and collections may gain memory.
    RETURNING
  }

  private final Heap heap;
  private final long maxBusyBytes;
  private Phase phase = Phase.FITTED;
  private long allocatedBefore;
  private long inLastInterval;
  private long lightIntervals;
  private long calmIntervals;

  /// The smallest size of the heap since the last collection that has gained nothing.
  private long atRest;

  /// @param maxBusyBytes the size up to which the heap is grown for a load. Near [#ROOMY_BYTES] a
  ///   growth would gain nothing, so there is none
  HeapSizing(Heap heap, long maxBusyBytes) {
    this.heap = heap;
    this.maxBusyBytes = maxBusyBytes < 2 * ROOMY_BYTES ? 0 : Math.min(maxBusyBytes, MAX_BUSY_BYTES);
    this.allocatedBefore = heap.allocated();
    this.atRest = heap.committed();
  }

  /// Begins to watch the heap of this JVM, if its collections are concurrent. A load alone gets
  /// only half of the largest heap, because a container has little memory beyond that limit.
  static void start() {
    if (Boolean.getBoolean(CONCURRENT)) {
      var heap = new OfJvm();
      var sizing = new HeapSizing(heap, heap.canGrow() ? Runtime.getRuntime().maxMemory() / 2 : 0);
      var _ =
          Worker.start("heap-sizing", Invocation.time())
              .every("the sizing of the heap", INTERVAL, sizing::tick);
    }
  }

  /// Must be called once in each interval.
  void tick() {
    long allocated = heap.allocated() - allocatedBefore;
    allocatedBefore += allocated;
    long committed = heap.committed();
    atRest = Math.min(atRest, committed);
    lightIntervals = allocated < LIGHT_BYTES ? lightIntervals + 1 : 0;
    long sustained = Math.min(allocated, inLastInterval);
    inLastInterval = allocated;
    calmIntervals = sustained < HEAVY_BYTES / 2 ? calmIntervals + 1 : 0;
    boolean isWithinBound = committed <= maxBusyBytes;
    if (phase == Phase.GROWN && !isWithinBound) {
      phase = Phase.RETURNING;
    }
    if (phase != Phase.GROWN && sustained >= HEAVY_BYTES && 2 * committed <= maxBusyBytes) {
      grow(committed);
    } else if (phase != Phase.FITTED && calmIntervals >= CALM_INTERVALS) {
      returnGrowth(committed);
    } else if (phase != Phase.FITTED && isWithinBound && committed >= ROOMY_BYTES) {
      heap.keepFree(MIN_FREE, 100);
    } else {
      fitToData(allocated, committed);
    }
  }

  /// The rules for a heap whose size is that of its data, and not that for a heavy load.
  private void fitToData(long allocated, long committed) {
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

  /// G1 takes no size, only a percentage of what is used at the end of a marking. This one gives a
  /// full heap [#maxBusyBytes], and a usual one a third to half of that. It must not outlast this
  /// collection, because a larger heap has more garbage, and would grow again.
  private void grow(long committed) {
    phase = Phase.GROWN;
    heap.keepFree((int) (100 - Math.ceilDiv(100 * committed, maxBusyBytes)), 100);
    heap.collect();
    heap.keepFree(MIN_FREE, 100);
  }

  private void returnGrowth(long committed) {
    heap.keepFree(MIN_FREE, MAX_FREE);
    heap.collect();
    phase = committed - heap.committed() < WORTH_BYTES ? Phase.FITTED : Phase.RETURNING;
  }

  private void shrink(long committed) {
    if (committed - atRest >= WORTH_BYTES) {
      heap.collect();
      if (committed - heap.committed() < WORTH_BYTES) {
        atRest = heap.committed();
      }
    }
  }

  static final class OfJvm implements Heap {
    private static final String MIN = "MinHeapFreeRatio";
    private static final String MAX = "MaxHeapFreeRatio";

    private final HotSpotDiagnosticMXBean jvm =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);

    /// An operator can also give the percentages in ways that `ops/sampo` does not see.
    private final boolean isTuned =
        Boolean.getBoolean(TUNED) && has(MIN, MIN_FREE) && has(MAX, MAX_FREE);

    private int minFree = MIN_FREE;
    private int maxFree = MAX_FREE;

    private boolean has(String option, Object value) {
      return jvm.getVMOption(option).getValue().equals(value.toString());
    }

    /// Whether [#collect] resizes the heap as [#keepFree] says, without stopping a busy member.
    boolean canGrow() {
      return isTuned && has("ExplicitGCInvokesConcurrent", true) && has("DisableExplicitGC", false);
    }

    @Override
    public void keepFree(int min, int max) {
      if (isTuned && (min != minFree || max != maxFree)) {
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
