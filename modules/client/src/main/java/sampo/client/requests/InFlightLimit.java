package sampo.client.requests;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Limits the requests of a client that are in flight, and the bytes of the large ones among them.
/// Further ones wait, and start in the order of their arrival, except that small ones pass those
/// that wait only for bytes. So a limit of one request keeps the order. Thread-safe.
///
/// The bytes bound what a small request, such as the renewal of a lease, finds before it on the
/// connection, and what the member must keep for this client.
///
/// Invariant: while a request waits that the limits allow, a thread is in [#startWaiting] or is
/// about to call it.
public final class InFlightLimit {

  /// The memory of a waiting request beside its encoded bytes: its stages and its timer.
  private static final int CALL_BYTES = 1 << 10;

  /// The bytes of smaller requests are bounded by their number.
  private static final int SMALL_BYTES = 8 << 10;

  /// The place of one request, in flight or in the queue.
  public static final class Place {
    private final long arrival;
    private final int requestBytes;
    private final Runnable start;
    private boolean waits;

    private Place(long arrival, int requestBytes, Runnable start) {
      this.arrival = arrival;
      this.requestBytes = requestBytes;
      this.start = start;
    }

    private long memory() {
      return (long) CALL_BYTES + requestBytes;
    }

    private int largeBytes() {
      return requestBytes > SMALL_BYTES ? requestBytes : 0;
    }

    /// Whether the request has entered the queue. Otherwise its caller starts it.
    public boolean waits() {
      return waits;
    }
  }

  private final int maxInFlight;
  private final long maxInFlightBytes;
  private final long maxWaitingBytes;
  private final Set<Place> small = new LinkedHashSet<>();
  private final Set<Place> large = new LinkedHashSet<>();
  private long arrivals;
  private int inFlight;
  private long inFlightBytes;
  private long waitingBytes;

  /// One thread at a time starts waiting requests. That keeps their order, and keeps the stack flat
  /// when they fail immediately.
  private boolean isStarting;

  public InFlightLimit(int maxInFlight, long maxInFlightBytes, long maxWaitingBytes) {
    this.maxInFlightBytes = maxInFlightBytes;
    this.maxInFlight = maxInFlight;
    this.maxWaitingBytes = maxWaitingBytes;
  }

  /// Counts a request until [#leave].
  ///
  /// @param start starts the request after a wait; it must not throw
  /// @return null if the queue is full
  public synchronized @Nullable Place enter(int requestBytes, Runnable start) {
    var place = new Place(arrivals++, requestBytes, start);
    place.waits = isStarting || first() != null || !fits(place) || !queueOf(place).isEmpty();
    if (!place.waits) {
      count(place, 1);
    } else if (inFlight + waiting() >= maxInFlight
        && waitingBytes + place.memory() > maxWaitingBytes) {
      return null;
    } else {
      queueOf(place).add(place);
      waitingBytes += place.memory();
    }
    return place;
  }

  private Set<Place> queueOf(Place place) {
    return place.largeBytes() > 0 ? large : small;
  }

  private int waiting() {
    return small.size() + large.size();
  }

  private boolean fits(Place place) {
    return inFlight < maxInFlight
        && (place.largeBytes() == 0
            || inFlightBytes == 0
            || inFlightBytes + place.largeBytes() <= maxInFlightBytes);
  }

  private void count(Place place, int sign) {
    inFlight += sign;
    inFlightBytes += (long) sign * place.largeBytes();
  }

  /// The waiting request that may start now; null if there is none.
  private @Nullable Place first() {
    var one = firstIfItFits(small);
    var other = firstIfItFits(large);
    return one == null || (other != null && other.arrival < one.arrival) ? other : one;
  }

  private @Nullable Place firstIfItFits(Set<Place> queue) {
    var first = queue.isEmpty() ? null : queue.iterator().next();
    return first != null && fits(first) ? first : null;
  }

  /// Notes that a request has ended. The caller must call [#startWaiting] afterwards.
  public synchronized void leave(Place place) {
    if (queueOf(place).remove(place)) {
      waitingBytes -= place.memory();
    } else {
      count(place, -1);
    }
  }

  /// Starts as many waiting requests as the limit allows.
  public void startWaiting() {
    for (var next = next(false); next != null; next = next(true)) {
      next.start.run();
    }
  }

  private synchronized @Nullable Place next(boolean isStarter) {
    if (isStarting && !isStarter) {
      return null;
    }
    var next = first();
    isStarting = next != null;
    if (next != null) {
      queueOf(next).remove(next);
      waitingBytes -= next.memory();
      count(next, 1);
    }
    return next;
  }

  /// The message for a request that finds the queue full.
  public synchronized String describeFull() {
    return ("%d requests are under way already (sampo.client.max-in-flight), and %d more wait with"
            + " %d KiB (sampo.client.max-waiting-bytes): wait for responses before you send"
            + " more")
        .formatted(inFlight, waiting(), waitingBytes >> 10);
  }
}
