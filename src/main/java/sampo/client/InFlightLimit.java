package sampo.client;

import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Limits the requests of a client that are in flight. Further ones wait, and start in the order of
/// their arrival. Thread-safe.
///
/// Invariant: while a request waits, the limit is reached, or a thread is in [#startWaiting] or is
/// about to call it.
final class InFlightLimit {

  /// The memory of a waiting request beside its encoded bytes: its stages and its timer.
  private static final int CALL_BYTES = 1 << 10;

  /// The place of one request, in flight or in the queue.
  static final class Place {
    private final long bytes;
    private final Runnable start;
    private final boolean waits;

    private Place(long bytes, Runnable start, boolean waits) {
      this.bytes = bytes;
      this.start = start;
      this.waits = waits;
    }

    /// Whether the request has entered the queue. Otherwise its caller starts it.
    boolean waits() {
      return waits;
    }
  }

  private final int maxInFlight;
  private final long maxWaitingBytes;
  private final Set<Place> waiting = new LinkedHashSet<>();
  private int inFlight;
  private long waitingBytes;

  /// One thread at a time starts waiting requests. That keeps their order, and keeps the stack flat
  /// when they fail immediately.
  private boolean isStarting;

  InFlightLimit(int maxInFlight, long maxWaitingBytes) {
    this.maxInFlight = maxInFlight;
    this.maxWaitingBytes = maxWaitingBytes;
  }

  /// Counts a request until [#leave].
  ///
  /// @param start starts the request after a wait; it must not throw
  /// @return null if the queue is full
  synchronized @Nullable Place enter(int requestBytes, Runnable start) {
    boolean waits = inFlight >= maxInFlight || isStarting || !waiting.isEmpty();
    var place = new Place((long) CALL_BYTES + requestBytes, start, waits);
    if (!waits) {
      inFlight++;
    } else if (waitingBytes + place.bytes > maxWaitingBytes) {
      return null;
    } else {
      waiting.add(place);
      waitingBytes += place.bytes;
    }
    return place;
  }

  /// Notes that a request has ended. The caller must call [#startWaiting] afterwards.
  synchronized void leave(Place place) {
    if (waiting.remove(place)) {
      waitingBytes -= place.bytes;
    } else {
      inFlight--;
    }
  }

  /// Starts as many waiting requests as the limit allows.
  void startWaiting() {
    for (var next = next(false); next != null; next = next(true)) {
      next.start.run();
    }
  }

  private synchronized @Nullable Place next(boolean isStarter) {
    if (isStarting && !isStarter) {
      return null;
    }
    isStarting = inFlight < maxInFlight && !waiting.isEmpty();
    if (!isStarting) {
      return null;
    }
    var next = waiting.iterator().next();
    waiting.remove(next);
    waitingBytes -= next.bytes;
    inFlight++;
    return next;
  }

  /// The message for a request that finds the queue full.
  synchronized String describeFull() {
    return ("%d requests are under way already (sampo.client.max-in-flight), and %d more wait with"
            + " %d KiB (sampo.client.max-waiting-bytes): wait for responses before you send"
            + " more")
        .formatted(inFlight, waiting.size(), waitingBytes >> 10);
  }
}
