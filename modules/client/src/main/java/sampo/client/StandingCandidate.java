package sampo.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.recipes.Latches;
import sampo.coordination.Fence;
import sampo.coordination.LeaderLatch;
import sampo.util.threads.Failures;
import sampo.util.threads.JvmShutdown;
import sampo.util.threads.Waits;

/// A [LeaderLatch] on the recipe of [Recipes#campaign]. Its steps are one chain on the threads for
/// recipes, so the listener's calls cannot overlap or pass each other:
///
/// 1. It waits in the queue, through any number of sessions.
/// 2. It tells the listener of the gain, and waits for the loss.
/// 3. It tells the listener of the loss. Only then does it delete its key, and go on with step 1.
///
/// [#stop] and [#pause] cancel the present wait, and the chain ends instead of beginning step 1.
/// [#resume] begins a chain, unless the last one has not ended yet.
final class StandingCandidate implements LeaderLatch, Latches.Latch {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.client");

  /// The threads that wait for the listener of any latch. Listeners can be among them.
  private static final Map<Thread, StandingCandidate> AWAITED = new ConcurrentHashMap<>();

  /// The wish of the application. It changes only under `lock`.
  private enum Mode {
    /// It was created while the latches of its session were paused.
    NOT_STARTED,
    STANDING,
    PAUSED,
    CLOSED
  }

  private final RenewingSession session;
  private final InnerClient client;
  private final String name;
  private final ByteString value;
  private final Listener listener;

  private final Lock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();

  /// Completes at the end of the chain. It changes and completes only under `lock`.
  private volatile CompletableFuture<Void> left = CompletableFuture.completedFuture(null);

  /// Incomplete from just before a gain until the listener has returned from the loss.
  private volatile CompletableFuture<Void> stopped = CompletableFuture.completedFuture(null);

  /// Completes when a paused candidate stands again. It changes only under `lock`.
  private volatile CompletableFuture<Void> resumed = new CompletableFuture<>();

  private volatile CompletableFuture<?> waiting = new CompletableFuture<>();
  private volatile @Nullable LockWaiter leading;
  private volatile @Nullable Thread listening;
  private volatile Mode mode = Mode.NOT_STARTED;

  /// Whether a rejection has been logged, and no leadership has followed.
  private volatile boolean isRejected;

  StandingCandidate(RenewingSession session, String name, ByteString value, Listener listener) {
    this.session = session;
    this.client = session.inner();
    this.name = name;
    this.value = value;
    this.listener = listener;
  }

  @Override
  public void resume() {
    lock.lock();
    try {
      if (mode != Mode.CLOSED) {
        mode = Mode.STANDING;
        resumed.complete(null);
        if (left.isDone()) {
          left = new CompletableFuture<>();
          client.threads().own().execute(this::stand);
        }
      }
    } finally {
      lock.unlock();
    }
  }

  @Override
  public void pause() {
    leave(Mode.PAUSED);
  }

  @Override
  public CompletableFuture<Void> stop() {
    leave(Mode.CLOSED);
    return stopped;
  }

  @Override
  public CompletableFuture<Void> left() {
    return left;
  }

  private void leave(Mode next) {
    lock.lock();
    try {
      if (next == Mode.CLOSED || mode == Mode.STANDING) {
        mode = next;
        resumed = resumed.isDone() ? new CompletableFuture<>() : resumed;
      }
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    waiting.cancel(false);
  }

  private <T> void after(CompletableFuture<T> wait, BiConsumer<T, @Nullable Throwable> step) {
    waiting = wait;
    if (mode != Mode.STANDING) {
      wait.cancel(false);
    }
    wait.whenCompleteAsync(step, client.threads().recipes());
  }

  private boolean isWanted() {
    return mode == Mode.STANDING && !session.isOver();
  }

  /// Ends the chain if the candidate shall not stand.
  private boolean endsChain() {
    lock.lock();
    try {
      if (isWanted()) {
        return false;
      }
      left.complete(null);
      changed.signalAll();
    } finally {
      lock.unlock();
    }
    return true;
  }

  private void stand() {
    if (endsChain()) {
      return;
    }
    var call = LockCall.exclusive(client, name, value, Recipes.NO_LIMIT);
    var won = session.start(call);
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
    if (isWanted() && !isRejected && !(cause instanceof CancellationException)) {
      isRejected = true;
      LOGGER.warn("the candidate of \"{}\" is rejected, and keeps trying: {}", name, cause + "");
    }
    standLater();
  }

  private void standLater() {
    if (!isWanted()) {
      stand();
    } else {
      after(client.backOff(), (passed, cancelled) -> stand());
    }
  }

  private void lead(LockWaiter place) {
    stopped = new CompletableFuture<>();
    if (mode != Mode.STANDING || !place.isHeld()) {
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
        .filter(place -> mode == Mode.STANDING && place.isHeld())
        .map(LockWaiter::fence);
  }

  @Override
  public boolean await(Duration atMost) throws InterruptedException {
    lock.lockInterruptibly();
    try {
      if (mode == Mode.NOT_STARTED) {
        resume();
      }
      for (long left = TimeUnit.NANOSECONDS.convert(atMost); !isLeader(); ) {
        if (left <= 0 || mode == Mode.CLOSED || session.isOver()) {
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
    leave(Mode.CLOSED);
    awaitResignation();
    // A session that is closed meanwhile must wait for the listener too.
    stopped.thenRun(() -> session.latches().remove(this));
  }

  @Override
  public boolean isListenerStuck() {
    var seen = new HashSet<Thread>();
    var thread = listening;
    while (thread != null && seen.add(thread)) {
      if (thread.equals(Thread.currentThread()) || JvmShutdown.isAwaitedBy(thread)) {
        return true;
      }
      var awaited = AWAITED.get(thread);
      thread = awaited == null ? null : awaited.listening;
    }
    return false;
  }

  @Override
  public boolean hasGained() {
    return !stopped.isDone();
  }

  @Override
  public boolean isInListener() {
    return Thread.currentThread().equals(listening);
  }

  /// The caller may next close what the leader's work needs. So the wait for the listener has no
  /// time limit, but a warning.
  @Override
  public void awaitResignation() {
    if (isInListener()) {
      return;
    }
    AWAITED.put(Thread.currentThread(), this);
    var again = resumed;
    var listened = CompletableFuture.anyOf(stopped, again);
    try {
      if (!listened.isDone()) {
        client
            .within(client.settings().timeout(), listened)
            .thenRun(() -> warnUnless(listened.isDone()));
      }
      while (!Waits.interruptibly(listened, Latches.CHECK_INTERVAL)) {
        if (isListenerStuck()) {
          listened.cancel(false);
          return;
        }
      }
      Waits.uninterruptibly(client.awaitRelease(CompletableFuture.anyOf(left, again)));
    } catch (InterruptedException interrupted) {
      listened.cancel(false);
      Thread.currentThread().interrupt();
    } finally {
      AWAITED.remove(Thread.currentThread());
    }
  }

  private void warnUnless(boolean hasListened) {
    if (!hasListened && !client.calls().hasEnded()) {
      LOGGER.warn("the close of the candidate of \"{}\" still waits for its listener", name);
    }
  }
}
