package sampo.raft.impairment;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/// The calls that a withdrawn member has lately sent to other members. They show which clients have
/// no other endpoint: only those come back with the same call. Thread-safe.
public final class DivertedCalls {

  /// The time for which a client gets no new connection after one of its calls was diverted. A
  /// client with other endpoints uses those meanwhile.
  public static final Duration DELAY = Duration.ofMillis(500);

  private static final Duration KEPT_FOR = Duration.ofSeconds(5);
  private static final int MAX_KEPT = 4096;

  /// A call, as far as its retry is the same.
  ///
  /// @param host the machine of the client
  /// @param digest a hash of the method and the first request
  /// @param deadline in the units of [System#nanoTime]
  public record Call(String host, int digest, OptionalLong deadline) {

    /// A new call with the same request has a deadline that is at least [#DELAY] later.
    public boolean isSameAs(Call other) {
      return digest == other.digest
          && host.equals(other.host)
          && deadline.isPresent() == other.deadline.isPresent()
          && Math.abs(deadline.orElse(0) - other.deadline.orElse(0)) < DELAY.toNanos() / 2;
    }
  }

  private record Diverted(Call call, long nanos) {}

  private final LongSupplier nanoTime;
  private final Deque<Diverted> diverted = new ArrayDeque<>();
  private final Deque<Call> ambiguous = new ArrayDeque<>();

  /// @param nanoTime the clock, in the units of [System#nanoTime]
  public DivertedCalls(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  public synchronized void add(Call call) {
    diverted.addFirst(new Diverted(call, nanoTime.getAsLong()));
    if (diverted.size() > MAX_KEPT) {
      diverted.removeLast();
    }
  }

  /// Notes a call that its client makes again and again with one deadline, so that it shows
  /// nothing.
  public synchronized void addAmbiguous(Call call) {
    ambiguous.addFirst(call);
    if (ambiguous.size() > MAX_KEPT) {
      ambiguous.removeLast();
    }
  }

  /// The nanoseconds for which a new connection of a host waits.
  public synchronized long delayOf(String host) {
    long now = nanoTime.getAsLong();
    return diverted.stream()
        .takeWhile(one -> now - one.nanos < DELAY.toNanos())
        .filter(one -> one.call.host.equals(host))
        .mapToLong(one -> one.nanos + DELAY.toNanos() - now)
        .findFirst()
        .orElse(0);
  }

  /// Whether a call was diverted before its present connection was opened.
  ///
  /// @param openedNanos when that connection was opened
  public synchronized boolean hasComeBack(Call call, long openedNanos) {
    long now = nanoTime.getAsLong();
    return diverted.stream()
            .takeWhile(one -> now - one.nanos < KEPT_FOR.toNanos())
            .anyMatch(one -> openedNanos - one.nanos >= 0 && one.call.isSameAs(call))
        && ambiguous.stream().noneMatch(call::isSameAs);
  }
}
