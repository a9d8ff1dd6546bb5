package sampo.memory;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import sampo.util.time.Time;

/// How the memory of a member is divided, so that clients can never make it hold more than there
/// is.
///
/// 1. Each [Part] of the heap has a fixed limit.
/// 2. The rest is for the index of keys and for clients ([ClientMemory]). The index may take most
///    of it before writes are refused, and clients what the index leaves, but never nothing.
/// 3. Outside of the heap, requests that arrive and responses that are sent have parts of the
///    direct memory.
///
/// The limits are settings in `application.conf`: a size, or a part of the heap in percent.
///
/// A heap that `ops/sampo` has derived from the memory of the machine is only a limit, and a small
/// cluster must stay small on a large machine. Caches fill whatever they get, so the percentages of
/// the [Part]s then refer to at most [#USUAL_HEAP]. Those of the index and of responses, which take
/// only what data and requests need, always refer to the whole heap.
public record MemoryPlan(Config config, long heap, long direct) {

  /// A part of the heap with a limit of its own.
  public enum Part {
    VALUE_CACHE("sampo.store.value-cache"),
    EVENT_LOG("sampo.watch.log-memory"),
    APPLIED_ENTRIES("sampo.raft.log-memory"),
    UNCOMMITTED_ENTRIES("sampo.raft.max-uncommitted-bytes"),
    FORWARDED_PROPOSALS("sampo.raft.max-unapplied-bytes"),
    PROPOSALS("sampo.limits.max-queued-bytes");

    private final String setting;

    Part(String setting) {
      this.setting = setting;
    }

    String setting() {
      return setting;
    }
  }

  private static final String HEAP = "sampo.limits.heap";
  private static final String LARGE_READS = "sampo.limits.large-read-bytes";
  private static final String INDEX = "sampo.store.index-memory";

  /// The setting by which `ops/sampo` says that no operator has chosen the size of the heap.
  private static final String AUTOMATIC_HEAP = "sampo.automatic-heap";

  private static final long USUAL_HEAP = 512L << 20;

  /// Classes, actors, and buffers of the size of a request.
  static final long PROGRAM_BYTES = 32L << 20;

  /// The part of the heap that the garbage collector needs free.
  private static final double COLLECTOR = 0.1;

  /// The least memory for index and clients with which a member starts.
  private static final long MIN_SHARED_BYTES = 8L << 20;

  /// The part of the shared memory that is left for clients when the index is full.
  private static final double MIN_FOR_CLIENTS = 0.25;

  /// The most memory that clients keep when the index is beyond its limit.
  private static final long FLOOR_FOR_CLIENTS = 32L << 20;

  /// The part of the memory of clients that connections, streams and watchers may take.
  private static final double MAX_LASTING = 0.75;

  // -- shares of the direct memory

  private static final double DIRECT_FOR_CALLS = 0.375;
  private static final double DIRECT_FOR_UNFINISHED_REQUESTS = 0.25;
  private static final double DIRECT_FOR_REQUESTS = 0.1;

  /// The most bytes of large requests that are in progress at a time.
  private static final long MAX_REQUEST_BYTES = 16L << 20;

  /// The plan for the part of this process's memory that `sampo.limits.heap` gives a member.
  ///
  /// @param config has sizes or percentages
  /// @throws IllegalArgumentException if the parts are larger than the heap
  public static MemoryPlan of(Config config) {
    long all = Runtime.getRuntime().maxMemory();
    long heap = Math.min(all, bytes(config, HEAP, all));
    return of(config, heap, (long) (maxDirectMemory() * ((double) heap / all)));
  }

  static MemoryPlan of(Config config, long heap, long direct) {
    boolean automatic = config.hasPath(AUTOMATIC_HEAP) && config.getBoolean(AUTOMATIC_HEAP);
    var sizes = inBytes(inBytes(config, LARGE_READS, heap), INDEX, heap);
    for (var part : Part.values()) {
      sizes = inBytes(sizes, part.setting(), automatic ? Math.min(heap, USUAL_HEAP) : heap);
    }
    var plan = new MemoryPlan(sizes, heap, direct);
    if (plan.shared() < MIN_SHARED_BYTES) {
      throw new IllegalArgumentException(plan.tooSmall());
    }
    return plan;
  }

  private static Config inBytes(Config config, String setting, long heap) {
    return config.withValue(setting, ConfigValueFactory.fromAnyRef(bytes(config, setting, heap)));
  }

  /// The size of a setting: a number of bytes, or a part of the heap in percent.
  public static long bytes(Config config, String setting, long heap) {
    var text = config.getString(setting).trim();
    if (!text.endsWith("%")) {
      return config.getBytes(setting);
    }
    try {
      return (long) (heap * Double.parseDouble(text.substring(0, text.length() - 1)) / 100);
    } catch (NumberFormatException malformed) {
      throw new IllegalArgumentException(
          "%s must be a size such as 32 MiB, or a part of the heap such as 5%%, not \"%s\""
              .formatted(setting, text));
    }
  }

  private static long maxDirectMemory() {
    var option =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
            .getVMOption("MaxDirectMemorySize");
    long set = Long.parseLong(option.getValue());
    return set > 0 ? set : Runtime.getRuntime().maxMemory();
  }

  private String tooSmall() {
    return ("the heap of %d MiB is too small for the limits of a member (%s, %d MiB for the program"
            + " and %d MiB for keys and clients): raise the heap (SAMPO_HEAP) or lower these"
            + " settings%s")
        .formatted(
            heap >> 20,
            Arrays.stream(Part.values())
                .map(part -> part.setting() + " = " + (limit(part) >> 20) + " MiB")
                .collect(Collectors.joining(", ")),
            PROGRAM_BYTES >> 20,
            MIN_SHARED_BYTES >> 20,
            config.getString(HEAP).equals("100%") ? "" : ", or raise " + HEAP);
  }

  /// The most bytes of a part of the heap.
  public long limit(Part part) {
    return config.getLong(part.setting());
  }

  /// The heap for the index and the clients together.
  long shared() {
    long parts = Arrays.stream(Part.values()).mapToLong(this::limit).sum();
    return (long) (heap * (1 - COLLECTOR)) - PROGRAM_BYTES - parts;
  }

  /// The most bytes of the index of keys and revisions.
  public long indexLimit() {
    return Math.min(config.getLong(INDEX), (long) (shared() * (1 - MIN_FOR_CLIENTS)));
  }

  /// The most bytes that the objects of the index can take at all. The index exceeds [#indexLimit]
  /// after a restore, or with a smaller heap than before. The member then rejects writes, so the
  /// index can use the memory of their queues.
  public long indexCeiling() {
    long caches = limit(Part.VALUE_CACHE) + limit(Part.EVENT_LOG);
    return (long) (heap * (1 - COLLECTOR)) - PROGRAM_BYTES - caches - floorForClients();
  }

  /// The heap of clients however large the index is, so that they can read, delete and compact.
  private long floorForClients() {
    return Math.min(FLOOR_FOR_CLIENTS, (long) (shared() * MIN_FOR_CLIENTS));
  }

  /// The most bytes of large requests at a time. The leader holds those of all members, and the
  /// queue of proposals has room for others besides. More than [#MAX_REQUEST_BYTES] would not make
  /// the disk faster, but let the requests wait there until they time out.
  ///
  /// @param largest the size limit of a request
  private LongSupplier requestLimit(IntSupplier members, int largest) {
    long ofAll = limit(Part.UNCOMMITTED_ENTRIES);
    long offHeap = Math.min(MAX_REQUEST_BYTES, (long) (direct * DIRECT_FOR_REQUESTS));
    long most = Math.min(offHeap, limit(Part.PROPOSALS) * 3 / 4);
    return () -> Math.max(largest, Math.min(ofAll / Math.max(1, members.getAsInt()), most));
  }

  /// The memory for clients.
  ///
  /// @param index the current bytes of the index
  /// @param members the current number of members of the cluster
  /// @param largest the size limit of a request
  /// @param timeout how long a gRPC request may make no progress
  public ClientMemory clients(
      LongSupplier index, IntSupplier members, int largest, Duration timeout, Time time) {
    LongSupplier limit = requestLimit(members, largest);
    // A member with a small heap has little memory beside it, whatever the JVM would allow.
    long unfinished = (long) (Math.min(direct, heap) * DIRECT_FOR_UNFINISHED_REQUESTS);
    long heapShare = shared();
    long floor = floorForClients();
    long directShare = (long) (direct * DIRECT_FOR_CALLS);
    long responses = config.getLong(LARGE_READS);
    LongSupplier all = () -> Math.max(floor, heapShare - index.getAsLong());
    var budget = new MemoryBudget(limit, limit, () -> {}, time::nanoTime);
    return new ClientMemory(
        all, MAX_LASTING, directShare, responses, new RequestMemory(budget, unfinished, timeout));
  }
}
