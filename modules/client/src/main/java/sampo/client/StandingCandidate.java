package sampo.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.coordination.Fence;
import sampo.coordination.LeaderLatch;
import sampo.util.threads.Failures;

/// A [LeaderLatch] on the recipe of [Recipes#campaign]. Its steps are one chain on the threads for
/// callbacks, so the listener's calls cannot overlap or pass each other:
///
/// 1. It waits in the queue, through any number of sessions.
/// 2. It tells the listener of the gain, and waits for the loss.
/// 3. It tells the listener of the loss. Only then does it delete its key, and go on with step 1.
///
/// [#close] cancels the present wait, and each step ends the chain instead of beginning another.
final class StandingCandidate implements LeaderLatch {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.client");

  private final RenewingSession session;
  private final InnerClient client;
  private final String name;
  private final ByteString value;
  private final Listener listener;

  private final Lock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// Completes at the end of the chain.
  private final CompletableFuture<Void> left = new CompletableFuture<>();

  /// Incomplete from just before a gain until the listener has returned from the loss.
  private volatile CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);

  private volatile CompletableFuture<?> waiting = new CompletableFuture<>();
  private volatile @Nullable LockWaiter leading;
  private volatile @Nullable Thread listening;
  private volatile boolean isClosed;

  /// Whether a rejection has been logged, and no leadership has followed.
  private volatile boolean isRejected;

  private StandingCandidate(
      RenewingSession session, String name, ByteString value, Listener listener) {
    this.session = session;
    this.client = session.inner();
    this.name = name;
    this.value = value;
    this.listener = listener;
  }

  static LeaderLatch start(
      RenewingSession session, String name, ByteString value, Listener listener) {
    var candidate = new StandingCandidate(session, name, value, listener);
    candidate.stand();
    return candidate;
  }

  private <T> void after(CompletableFuture<T> wait, BiConsumer<T, @Nullable Throwable> step) {
    waiting = wait;
    if (isClosed) {
      wait.cancel(false);
    }
    wait.whenCompleteAsync(step, client.threads().callbacks());
  }

  private boolean isOver() {
    return isClosed || session.isOver();
  }

  private void stand() {
    if (isOver()) {
      isClosed = true;
      signal();
      left.complete(null);
      return;
    }
    var call = LockCall.exclusive(client, name, value, Recipes.NO_LIMIT);
    var won = call.start();
    session.enqueue(call);
    after(
        won,
        (place, failure) -> {
          if (failure == null) {
            lead(place);
          } else {
            call.gone().thenRun(() -> rejected(Failures.cause(failure)));
          }
        });
  }

  private void rejected(Throwable cause) {
    if (!isOver() && !isRejected) {
      isRejected = true;
      LOGGER.warn("the candidate of \"{}\" is rejected, and keeps trying: {}", name, cause + "");
    }
    standLater();
  }

  private void standLater() {
    if (isOver()) {
      stand();
    } else {
      after(client.backOff(), (passed, cancelled) -> stand());
    }
  }

  private void lead(LockWaiter place) {
    stopped = new CompletableFuture<>();
    if (isClosed || !place.isHeld()) {
      resign(place, this::stand);
      return;
    }
    if (isRejected) {
      isRejected = false;
      LOGGER.info("the candidate of \"{}\" is accepted again, and leads", name);
    }
    leading = place;
    signal();
    if (tell(() -> listener.gained(place.fence()))) {
      after(place.lost().copy(), (lost, cancelled) -> stepDown(place, this::stand));
    } else {
      stepDown(place, this::standLater);
    }
  }

  private void stepDown(LockWaiter place, Runnable next) {
    leading = null;
    tell(listener::lost);
    resign(place, next);
  }

  private void resign(LockWaiter place, Runnable next) {
    stopped.complete(null);
    var unused = place.release();
    place.gone().thenRun(next);
  }

  /// @return whether the listener has returned normally
  private boolean tell(Runnable call) {
    listening = Thread.currentThread();
    try {
      call.run();
      return true;
    } catch (Throwable failure) {
      LOGGER.warn("the listener of the candidate of \"{}\" has failed", name, failure);
      return false;
    } finally {
      listening = null;
    }
  }

  private void signal() {
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  @Override
  public Optional<Fence> fence() {
    return Optional.ofNullable(leading)
        .filter(place -> !isClosed && place.isHeld())
        .map(LockWaiter::fence);
  }

  @Override
  public boolean await(Duration atMost) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      for (long left = TimeUnit.NANOSECONDS.convert(atMost); !isLeader(); ) {
        if (left <= 0 || isClosed) {
          return false;
        }
        left = changed.awaitNanos(left);
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void close() {
    isClosed = true;
    waiting.cancel(false);
    signal();
    if (!Thread.currentThread().equals(listening) && awaitListener()) {
      client.within(client.settings().timeout(), left).join();
    }
  }

  /// The caller closes the session next, which would let another leader begin. So there is no time
  /// limit, but a warning.
  ///
  /// @return false if the thread is interrupted
  private boolean awaitListener() {
    var listened = stopped;
    try {
      client.within(client.settings().timeout(), listened).get();
      if (!listened.isDone()) {
        LOGGER.warn("the close of the candidate of \"{}\" still waits for its listener", name);
      }
      listened.get();
      return true;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    } catch (ExecutionException impossible) {
      throw new IllegalStateException("these stages never fail", impossible);
    }
  }
}
