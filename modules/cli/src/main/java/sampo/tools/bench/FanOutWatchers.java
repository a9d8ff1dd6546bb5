package sampo.tools.bench;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Counts the watchers that were created and the events that they received, and lets the sender of
/// the puts wait for them.
final class FanOutWatchers {

  private final int watchers;
  private final CountDownLatch created;
  private final AtomicLong received = new AtomicLong();
  private long expected;

  /// The thread that waits for the events. It is only woken when enough of them have been received.
  private volatile @Nullable Thread waitingThread;

  private volatile long awaitedEvents = Long.MAX_VALUE;
  private volatile boolean counting;
  private volatile boolean over;

  FanOutWatchers(int watchers) {
    this.watchers = watchers;
    this.created = new CountDownLatch(watchers);
  }

  /// Counts a created watcher.
  void addCreated() {
    created.countDown();
  }

  /// Ends all waits, because a watcher or a put was refused and the events will not arrive.
  void giveUp() {
    over = true;
    while (created.getCount() > 0) {
      created.countDown();
    }
    LockSupport.unpark(waitingThread);
  }

  boolean isOver() {
    return over;
  }

  boolean awaitCreated(long seconds) throws InterruptedException {
    return created.await(seconds, TimeUnit.SECONDS) && !over;
  }

  /// Starts to count latencies.
  void startCounting() {
    counting = true;
  }

  boolean isCounting() {
    return counting;
  }

  /// Expects that every watcher receives one more event.
  void expectEvent() {
    expected += watchers;
  }

  /// Counts received events.
  void addReceived(int events) {
    if (received.addAndGet(events) >= awaitedEvents) {
      LockSupport.unpark(waitingThread);
    }
  }

  /// Waits until all watchers have received the events of all puts.
  boolean awaitAllReceived(long seconds) throws InterruptedException {
    return awaitReceived(0, seconds);
  }

  /// Waits until all watchers have received the events of all puts except the last ones.
  ///
  /// @param puts the number of puts whose events may still be missing
  /// @return whether the events arrived in time
  boolean awaitReceived(int puts, long seconds) throws InterruptedException {
    long required = expected - (long) puts * watchers;
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    waitingThread = Thread.currentThread();
    awaitedEvents = required;
    try {
      while (received.get() < required) {
        long left = deadline - System.nanoTime();
        if (left <= 0 || over) {
          return false;
        }
        LockSupport.parkNanos(this, left);
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      }
      return true;
    } finally {
      awaitedEvents = Long.MAX_VALUE;
    }
  }
}
