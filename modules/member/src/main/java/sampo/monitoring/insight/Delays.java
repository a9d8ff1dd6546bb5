package sampo.monitoring.insight;

import static java.util.Comparator.comparingLong;

import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import sampo.fairness.Backlog;
import sampo.fairness.Flow;

/// The clients that the queues of a member have delayed in the last minute. The queues are sampled,
/// so that requests cost nothing for this. Thread-safe.
///
/// A shortage of CPU time, which slows every client down, does not show here, and neither does a
/// wait inside `SampoClient`. The time that a large gRPC request takes over a slow link counts as a
/// wait.
public final class Delays {

  private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// Shorter waits are part of any load.
  private static final long LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final int MOST = 100;

  /// The places where requests wait for a saturated resource.
  public enum Queue {
    PROPOSALS("room in the log"),
    BULK_READS("a thread for large reads"),
    WATCH_CATCH_UP("a turn to read old events"),
    RESPONSE_MEMORY("memory for large responses"),
    REQUEST_MEMORY("memory for large requests"),
    PASSWORDS("a thread for password checks");

    private final String resource;

    Queue(String resource) {
      this.resource = resource;
    }

    /// The name in metrics and reports.
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private record Key(Queue queue, Flow flow) {}

  /// The longest wait of a client, and when it was seen.
  private record Worst(Backlog.Delay delay, long at) {}

  private final Map<Queue, Supplier<Backlog>> queues;
  private final LongSupplier nanoTime;
  private final Map<Key, Worst> worst = new HashMap<>();

  /// @param queues thread-safe sources of what waits now
  /// @param nanoTime the clock, as [System#nanoTime]
  public Delays(Map<Queue, Supplier<Backlog>> queues, LongSupplier nanoTime) {
    this.queues = new EnumMap<>(queues);
    this.nanoTime = nanoTime;
  }

  /// Looks at the queues. Must be called a few times a second.
  public synchronized void sample() {
    long now = nanoTime.getAsLong();
    worst.values().removeIf(old -> now - old.at() > KEEP_NANOS);
    queues.forEach((queue, backlog) -> {
      var delays = backlog.get().delays();
      for (var delay : delays.subList(0, Math.min(MOST, delays.size()))) {
        if (delay.nanos() >= LEAST_NANOS) {
          worst.merge(new Key(queue, delay.flow()), new Worst(delay, now), Delays::longer);
        }
      }
    });
    if (worst.size() > MOST) {
      longestFirst().stream().skip(MOST).map(Map.Entry::getKey).toList().forEach(worst::remove);
    }
  }

  private static Worst longer(Worst old, Worst next) {
    return next.delay().nanos() >= old.delay().nanos() ? next : old;
  }

  private List<Map.Entry<Key, Worst>> longestFirst() {
    var all = new ArrayList<>(worst.entrySet());
    all.sort(comparingLong(one -> -one.getValue().delay().nanos()));
    return all;
  }

  /// The longest wait of each client in each queue, the longest first.
  public synchronized List<Load.Delay> clients() {
    return longestFirst().stream().map(one -> of(one.getKey(), one.getValue().delay())).toList();
  }

  private static Load.Delay of(Key key, Backlog.Delay delay) {
    var address = key.flow().connection() instanceof SocketAddress known ? known : null;
    return new Load.Delay(
        Trace.Client.of(address, "").toString(),
        key.flow().user(),
        key.queue().label(),
        key.queue().resource,
        delay.items(),
        TimeUnit.NANOSECONDS.toMicros(delay.nanos()));
  }

  /// A figure of each queue as it is now, by the label of the queue.
  public Map<String, Double> byQueue(ToDoubleFunction<Backlog> figure) {
    var all = new HashMap<String, Double>();
    queues.forEach((queue, backlog) -> all.put(queue.label(), figure.applyAsDouble(backlog.get())));
    return all;
  }
}
