package sampo.raft.proposal;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Pending requests, each in the slot that its number selects. Adding and removing a request needs
/// no hashing, no allocation and no timer. Only the thread that removes a request completes it.
///
/// Thread-safe. All numbers must come from one counter, so that requests of the same time take
/// different slots.
///
/// @param <W> the type of the requests
final class PendingRing<W extends Pending<?>> {

  private final AtomicReferenceArray<@Nullable W> slots;
  private final int mask;
  private final AtomicInteger size = new AtomicInteger();

  /// Whether a request has entered since the last [#sweep] began.
  private volatile boolean entered;

  /// Whether the last [#sweep] may have left requests. Only its thread uses this field.
  private boolean remaining;

  /// A ring for at least `capacity` requests.
  PendingRing(int capacity) {
    slots = new AtomicReferenceArray<>(Integer.highestOneBit(Math.max(1, capacity - 1)) << 1);
    mask = slots.length() - 1;
  }

  /// Gives a request a number and a slot.
  ///
  /// @return false if the ring is full
  boolean enter(W request, LongSupplier numbers, long nowNanos) {
    if (size.incrementAndGet() > slots.length()) {
      size.decrementAndGet();
      return false;
    }
    // A slot is free. The numbers may have to pass many requests that have been delayed.
    while (true) {
      long number = numbers.getAsLong();
      request.begin(number, nowNanos);
      if (slots.compareAndSet(slot(number), null, request)) {
        if (!entered) {
          entered = true;
        }
        return true;
      }
    }
  }

  /// The request with this number; null if it is not pending.
  @Nullable W find(long number) {
    W request = slots.get(slot(number));
    return request != null && request.number() == number ? request : null;
  }

  /// Removes a request. Returns false if another thread has removed it before.
  boolean remove(Pending<?> request) {
    int slot = slot(request.number());
    W found = slots.get(slot);
    if (found != request || !slots.compareAndSet(slot, found, null)) {
      return false;
    }
    size.decrementAndGet();
    request.left();
    return true;
  }

  /// Does the same as [#takeSince] and costs nothing while no requests are pending, because an idle
  /// member calls it several times a second too. Only one thread may call it.
  void sweep(long nanos, Consumer<W> taken) {
    if (entered || remaining) {
      entered = false;
      remaining = true; // also if `taken` fails
      remaining = takeSince(nanos, taken);
    }
  }

  /// Removes all requests that began at `nanos` or before.
  ///
  /// @return whether other requests are pending
  boolean takeSince(long nanos, Consumer<W> taken) {
    boolean others = false;
    for (int slot = 0; slot <= mask; slot++) {
      W request = slots.get(slot);
      if (request == null) {
        continue;
      }
      if (request.sinceNanos() - nanos > 0) {
        others = true;
      } else if (slots.compareAndSet(slot, request, null)) {
        size.decrementAndGet();
        request.left();
        taken.accept(request);
      }
    }
    return others;
  }

  /// The number of pending requests.
  int size() {
    return size.get();
  }

  private int slot(long number) {
    return (int) number & mask;
  }
}
