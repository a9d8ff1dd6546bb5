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

  /// The slot that was filled last, or nearly: threads write it without any order.
  private int newest;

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
        newest = slot(number);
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

  /// Does the same as [#takeSince], but scans all slots only if a request is that old, because a
  /// scan empties the CPU's cache. While other threads add requests, it may leave one to the next
  /// call.
  void sweep(long nanos, Consumer<W> taken) {
    int unseen = size.get();
    for (int back = 0, first = newest; unseen > 0 && back <= mask; back++) {
      W request = slots.get(slot(first - back));
      if (request == null) {
        continue;
      }
      if (request.sinceNanos() - nanos <= 0) {
        takeSince(nanos, taken);
        return;
      }
      unseen--;
    }
  }

  /// Removes all requests that began at `nanos` or before.
  void takeSince(long nanos, Consumer<W> taken) {
    for (int slot = 0; slot <= mask; slot++) {
      W request = slots.get(slot);
      if (request != null
          && request.sinceNanos() - nanos <= 0
          && slots.compareAndSet(slot, request, null)) {
        size.decrementAndGet();
        request.left();
        taken.accept(request);
      }
    }
  }

  /// The number of pending requests.
  int size() {
    return size.get();
  }

  private int slot(long number) {
    return (int) number & mask;
  }
}
