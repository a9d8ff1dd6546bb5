package sampo.client.recipes;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.client.transport.ClientThreads;
import sampo.coordination.Fence;
import sampo.util.threads.JvmShutdown;

/// The locks that the threads of a session have acquired. Thread-safe; each method concerns the
/// current thread.
///
/// A session that is closed lives on while a thread holds a lock. The threads that close it do not
/// count, and neither do those that have ended or called `System.exit`: they would never unlock.
public final class ThreadHolds<P extends Place> {

  /// The names for which a thread remembers a [Refusal].
  private static final int REFUSALS = 64;

  private static final int FEW_THREADS = 100;

  /// The end of a thread sends no signal, so a closed session looks for it.
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(250);

  /// The acquisitions of one thread that are not undone yet.
  ///
  /// @param isLossKnown whether the lock is lost, and the thread has been told
  /// @param outer a lost hold that the thread had not unlocked when it locked again
  public record Hold<P>(P place, long count, boolean isLossKnown, @Nullable Hold<P> outer) {

    public Hold<P> plus(long acquisitions) {
      return new Hold<>(place, count + acquisitions, isLossKnown, outer);
    }

    public Hold<P> withKnownLoss() {
      return new Hold<>(place, count, true, outer);
    }

    /// One hold for this and the outer one, so that a thread that never unlocks keeps only one.
    private Hold<P> flattened() {
      return outer == null ? this : new Hold<>(place, count + outer.count, isLossKnown, null);
    }
  }

  /// A timed wait of a thread has ended while this owner had the lock.
  ///
  /// @param isRepeated whether the wait before it has too
  public record Refusal(Fence owner, Duration waited, boolean isRepeated) {}

  private final class OfThread {
    private final Map<String, Hold<P>> holds = new HashMap<>();
    private final Map<String, Refusal> refusals = new LinkedHashMap<>();
  }

  private final ClientThreads threads;
  private final BooleanSupplier hasClientEnded;

  /// The lock of this object guards these three.
  private final Map<Thread, OfThread> byThread = new WeakHashMap<>();

  private final Set<Thread> closers = Collections.newSetFromMap(new WeakHashMap<>());
  private boolean isClosed;

  private final Queue<CompletableFuture<Void>> closings = new ConcurrentLinkedQueue<>();

  public ThreadHolds(ClientThreads threads, BooleanSupplier hasClientEnded) {
    this.threads = threads;
    this.hasClientEnded = hasClientEnded;
  }

  private OfThread own() {
    return byThread.computeIfAbsent(Thread.currentThread(), thread -> new OfThread());
  }

  public synchronized @Nullable Hold<P> get(String name) {
    var own = byThread.get(Thread.currentThread());
    return own == null ? null : own.holds.get(name);
  }

  /// Notes a lock that the thread has just got.
  ///
  /// @return false if the session is closed, and so does not wait for this thread
  public synchronized boolean add(String name, P place) {
    if (!isClosed) {
      var lost = get(name);
      own().holds.put(name, new Hold<>(place, 1, false, lost == null ? null : lost.flattened()));
      own().refusals.remove(name);
    }
    return !isClosed;
  }

  /// @param hold null for none
  public synchronized void replace(String name, @Nullable Hold<P> hold) {
    var own = own();
    own.holds.compute(name, (same, earlier) -> hold);
    if (own.holds.isEmpty() && own.refusals.isEmpty()) {
      byThread.remove(Thread.currentThread());
    }
  }

  public synchronized Optional<Refusal> refusal(String name) {
    return Optional.ofNullable(byThread.get(Thread.currentThread()))
        .map(own -> own.refusals.get(name));
  }

  public synchronized void refused(String name, Fence owner, Duration waited) {
    var refusals = own().refusals;
    var last = refusals.remove(name);
    refusals.put(name, new Refusal(owner, waited, last != null && last.owner.equals(owner)));
    if (refusals.size() > REFUSALS) {
      refusals.remove(refusals.keySet().iterator().next());
    }
  }

  /// Accepts no further lock.
  ///
  /// @return completes when no other thread holds one
  public CompletableFuture<Void> close() {
    synchronized (this) {
      isClosed = true;
      closers.add(Thread.currentThread());
    }
    var unlocked = new CompletableFuture<Void>();
    closings.add(unlocked);
    unlocked.thenRun(() -> closings.removeIf(CompletableFuture::isDone));
    checkUntil(unlocked);
    return unlocked;
  }

  private void checkUntil(CompletableFuture<Void> unlocked) {
    checkAll();
    if (hasClientEnded.getAsBoolean()) {
      unlocked.complete(null);
    } else if (!unlocked.isDone()) {
      threads.pause(CHECK_INTERVAL).thenRun(() -> checkUntil(unlocked));
    }
  }

  /// Lets a closed session end if the last lock is released. With many threads that is left to the
  /// timer, or each of their unlocks would look at all of them.
  public void check() {
    if (!closings.isEmpty() && threadCount() <= FEW_THREADS) {
      checkAll();
    }
  }

  private synchronized int threadCount() {
    return byThread.size();
  }

  private void checkAll() {
    if (!closings.isEmpty() && heldByOthers().findAny().isEmpty()) {
      closings.forEach(unlocked -> unlocked.complete(null));
    }
  }

  /// A description of each lock that keeps a closed session alive. One that is being released does:
  /// a revocation that overtakes the release would look like a loss.
  public Stream<String> heldByOthers() {
    var places = new HashMap<P, Thread>();
    synchronized (this) {
      byThread.forEach((thread, own) -> {
        if (thread.isAlive() && !closers.contains(thread)) {
          own.holds.values().forEach(hold -> places.put(hold.place, thread));
        }
      });
    }
    return places.entrySet().stream()
        .filter(held -> held.getKey().loss().isEmpty() && !JvmShutdown.isAwaitedBy(held.getValue()))
        .map(held ->
            "\"%s\" (%s)".formatted(held.getKey().queue().name(), held.getValue().getName()));
  }
}
