package sampo.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.recipes.Latches;
import sampo.client.recipes.ThreadHolds;
import sampo.coordination.Fence;
import sampo.coordination.FencedLock;
import sampo.coordination.LeaderLatch;
import sampo.util.threads.Failures;
import sampo.util.threads.Waits;

/// A [Session] that is replaced by a new one whenever it is lost, and that all threads of an
/// application can share; see [SampoClient#session]. Thread-safe.
///
/// ```java
/// try (var session = client.session(Duration.ofSeconds(15))) {
///   FencedLock lock = session.reentrantLock("locks/report");
///   lock.lock();
///   try {
///     storage.write(report, lock.fence().token());
///   } finally {
///     lock.unlock();
///   }
/// }
/// ```
///
/// - Each call of a recipe has its own key, so callers wait for each other as those of different
///   sessions do. Only [#reentrantLock] is reentrant: any other owner that asks for its lock again
///   waits for itself.
/// - The locks and leaderships of a lost session stay lost, and [HeldLock#lost] tells their owners.
///   Its lease is left to expire, so that they have the time to stop.
/// - Calls that wait go on in the next session, at the end of their queue.
/// - The loss of a session is logged with its reason, and so is the next session.
public final class RenewingSession extends Recipes implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.client");

  private final Duration ttl;
  private final AtomicLong calls = new AtomicLong();
  private final AtomicLong losses = new AtomicLong();
  private final ThreadHolds<LockWaiter> holds;
  private final Latches latches = new Latches();
  private final Set<LockCall> openCalls = ConcurrentHashMap.newKeySet();

  /// Completes when the first [#close] returns. A later one waits no longer for the owners.
  private final AtomicReference<@Nullable CompletableFuture<Void>> firstClose =
      new AtomicReference<>();

  /// Completes when the session is closed, and its revocation has ended.
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /// Whether the application has closed this session, and not only its client.
  private volatile boolean mustRevoke;

  /// Guards the fields below. Nothing that completes a stage runs under it.
  private final Object state = new Object();

  private final List<Consumer<Session>> listeners = new ArrayList<>();
  private @Nullable Session latest;
  private @Nullable CompletableFuture<Session> opening;
  private boolean isBackingOff;
  private boolean isClosed;

  /// Whether the log has the failure to open a session, and none has opened since.
  private boolean hasWarned;

  private RenewingSession(SampoClient client, InnerClient inner, Duration ttl) {
    super(client, inner);
    this.ttl = Objects.requireNonNull(ttl, "ttl");
    this.holds = new ThreadHolds<>(inner.threads(), inner.calls()::hasEnded);
  }

  static RenewingSession start(SampoClient client, InnerClient inner, Duration ttl) {
    var renewing = new RenewingSession(client, inner, ttl);
    renewing.ended.thenRun(inner.calls().beforeClose(renewing::clientCloses));
    renewing.renew();
    return renewing;
  }

  /// A lock for threads that block. It shares the queue of [#lock(String)] with the same name. The
  /// object has no state, so it may be kept, or asked for again at each use.
  ///
  /// @throws IllegalArgumentException if the name is empty
  public FencedLock reentrantLock(String name) {
    return new BlockingLock(this, checked(name));
  }

  /// Starts a candidate that stands until it is closed. It shares the queue of [#campaign(String,
  /// ByteString)] with the same name.
  ///
  /// @param value tells others about the leader, such as its address; see [SampoClient#leader]
  /// @throws IllegalArgumentException if the name is empty
  public LeaderLatch leaderLatch(String name, String value, LeaderLatch.Listener listener) {
    var latch =
        new StandingCandidate(
            this,
            checked(name),
            ByteString.copyFromUtf8(value),
            Objects.requireNonNull(listener, "listener"));
    latches.add(latch);
    return latch;
  }

  /// As [#leaderLatch(String, String, LeaderLatch.Listener)], for an application that only asks
  /// [LeaderLatch#isLeader].
  public LeaderLatch leaderLatch(String name, String value) {
    return leaderLatch(
        name,
        value,
        new LeaderLatch.Listener() {
          @Override
          public void gained(Fence fence) {}

          @Override
          public void lost() {}
        });
  }

  /// Makes all latches of this session leave their elections until [#resumeLatches], for an
  /// application that is not ready to lead. It blocks as [LeaderLatch#close] does.
  ///
  /// A latch that is created meanwhile stands only then too, or when a thread calls its
  /// [LeaderLatch#await].
  public void pauseLatches() {
    latches.pause();
  }

  /// Makes the latches that [#pauseLatches] has paused stand again.
  public void resumeLatches() {
    latches.resume();
  }

  /// The number of locks and leaderships that the application has through this session.
  public long heldLocks() {
    var session = latest();
    return session == null ? 0 : session.queues().all().filter(LockWaiter::isHeld).count();
  }

  /// The number of locks and leaderships that were lost so far, with a session or with their keys.
  public long lostLocks() {
    return losses.get();
  }

  private static String checked(String name) {
    if (name.isEmpty()) {
      throw new IllegalArgumentException(
          "the name is empty, and would wait for all keys below /: use one such as locks/report");
    }
    return name;
  }

  ThreadHolds<LockWaiter> holds() {
    return holds;
  }

  Latches latches() {
    return latches;
  }

  /// Whether any session has been opened.
  boolean hasOpened() {
    return latest() != null;
  }

  /// The session that is alive, or else the next one; for keys that shall end with it.
  ///
  /// @return fails as [SampoClient#openSession] does, and with [ClientException.SessionEnded] after
  ///   [#close]
  public CompletionStage<Session> current() {
    return client().deliver(session());
  }

  /// Whether a session is alive at present.
  public boolean isAlive() {
    var session = latest();
    return session != null && session.isAlive();
  }

  /// Calls a listener once with the session that is alive, and once with each later one, on the
  /// threads for callbacks. It can put the keys again that a lost session has taken with it.
  public void onOpen(Consumer<Session> listener) {
    Objects.requireNonNull(listener, "listener");
    Session session;
    synchronized (state) {
      listeners.add(listener);
      session = latest;
    }
    if (session != null && session.isAlive()) {
      tell(listener, session);
    }
  }

  /// Ends the calls that wait, closes the latches, and opens no other session. The lease is revoked
  /// when the listeners of the latches have stopped, and **no other thread holds a [FencedLock] any
  /// more**. Until then the session lives on, even if the client is closed. All other locks end
  /// with the lease, including those of the thread that calls this method.
  ///
  /// Within the listener of a latch it does not block. Elsewhere, hold nothing that a listener
  /// needs. It blocks until the revocation, but for less than the timeout of a request. A lease
  /// that cannot be revoked expires. It throws nothing, and a second call is harmless.
  @Override
  public void close() {
    Waits.uninterruptibly(endWithinTimeout());
  }

  /// As [#close], without blocking. The stage never fails.
  public CompletionStage<Void> closeAsync() {
    return client().deliver(endWithinTimeout());
  }

  private CompletableFuture<Void> endWithinTimeout() {
    mustRevoke = true;
    var unlocked = holds.close();
    var idle = end(unlocked);
    var revoked = idle.thenCompose(stopped -> inner().awaitRelease(revoke()));
    if (latches.isInListener()) {
      return CompletableFuture.completedFuture(null);
    }
    var over = inner().within(inner().longestRelease(), revoked);
    endIfStuck(over, unlocked, idle);
    var first = firstClose.compareAndExchange(null, over);
    if (first == null) {
      return over.thenRun(this::warnOfHolders);
    }
    if (!idle.isDone()) {
      first.thenRun(() -> over.complete(null));
    }
    return over;
  }

  /// A listener that has called `System.exit` never returns, and its work may go on until the JVM
  /// halts. So only the wait ends: the session lives as long as the JVM, and then expires.
  private void endIfStuck(
      CompletableFuture<Void> wait,
      CompletableFuture<Void> unlocked,
      CompletableFuture<Void> idle) {
    if (wait.isDone() || idle.isDone()) {
      return;
    }
    if (unlocked.isDone() && latches.areLeadersStuck()) {
      wait.complete(null);
    } else {
      inner()
          .threads()
          .pause(Latches.CHECK_INTERVAL)
          .thenRun(() -> endIfStuck(wait, unlocked, idle));
    }
  }

  private void warnOfHolders() {
    var held = holds.heldByOthers().limit(10).toList();
    if (!held.isEmpty()) {
      LOGGER.warn("a closed session lives on until other threads unlock, such as {}", held);
    }
  }

  /// Runs before the client is closed. That alone never revokes the lease: the owner of a
  /// [HeldLock] needs the time until it expires to stop.
  ///
  /// @return completes when this session needs the client no more
  private CompletableFuture<Void> clientCloses() {
    boolean hasKeysToDelete = isClosed() || latches.hasLeader();
    var unlocked = holds.close();
    var stopped = latches.close();
    var session = latest();
    if (session == null || (!hasKeysToDelete && unlocked.isDone() && stopped.isDone())) {
      return CompletableFuture.completedFuture(null);
    }
    session.outliveClient();
    return end(unlocked)
        .thenCompose(idle -> inner().awaitRelease(mustRevoke ? revoke() : deletions(session)));
  }

  /// Completes when the latches, and the calls that have waited, have left their queues.
  private CompletableFuture<Void> deletions(Session session) {
    var leaving = session.queues().all().filter(LockWaiter::isLeaving).map(LockWaiter::gone);
    return CompletableFuture.allOf(
        latches.left(), CompletableFuture.allOf(leaving.toArray(CompletableFuture<?>[]::new)));
  }

  /// @return completes when the lease may be revoked
  private CompletableFuture<Void> end(CompletableFuture<Void> unlocked) {
    CompletableFuture<Session> awaited;
    synchronized (state) {
      isClosed = true;
      awaited = opening;
    }
    if (awaited != null) {
      awaited.completeExceptionally(closed());
    }
    var stopped = latches.close();
    openCalls.forEach(call -> call.fail(overFailure()));
    return CompletableFuture.allOf(unlocked, stopped);
  }

  private CompletableFuture<Void> revoke() {
    var session = latest();
    var revoked = session == null ? CompletableFuture.completedFuture(null) : session.revoke();
    revoked.whenComplete((response, failure) -> ended.complete(null));
    return revoked.handle((response, failure) -> null);
  }

  private static ClientException closed() {
    return new ClientException.SessionEnded("the session is closed");
  }

  private @Nullable Session latest() {
    synchronized (state) {
      return latest;
    }
  }

  /// The session that is alive, or the outcome of one attempt to open one, which callers share.
  private CompletionStage<Session> session() {
    var known = latest();
    boolean isAlive = known != null && known.isAlive();
    var next = new CompletableFuture<Session>();
    synchronized (state) {
      if (isClosed) {
        return CompletableFuture.failedFuture(closed());
      } else if (latest != null && (isAlive || latest != known)) {
        return CompletableFuture.completedFuture(latest);
      } else if (opening != null) {
        return opening;
      }
      opening = next;
    }
    Session.open(client(), inner(), ttl, losses::incrementAndGet)
        .whenComplete((session, failure) -> {
          if (failure == null) {
            opened(session, next);
          } else {
            notOpened(Failures.cause(failure), next);
          }
        });
    return next;
  }

  private void opened(Session session, CompletableFuture<Session> awaited) {
    boolean isWanted;
    boolean hasReturned;
    Session lost;
    List<Consumer<Session>> told;
    synchronized (state) {
      opening = null;
      isWanted = !isClosed;
      hasReturned = hasWarned || latest != null;
      hasWarned = false;
      lost = latest;
      latest = isWanted ? session : latest;
      told = List.copyOf(listeners);
    }
    if (isWanted) {
      if (hasReturned) {
        LOGGER.info(
            "session {} is open: the cluster serves locks again",
            Long.toHexString(session.lease()));
      }
      if (lost != null) {
        lost.replaced().complete(null);
      }
      told.forEach(listener -> tell(listener, session));
      awaited.complete(session);
      session.atEnd(this::renew);
    } else {
      var unused = session.revoke();
    }
  }

  private void notOpened(Throwable failure, CompletableFuture<Session> awaited) {
    boolean hasTimer;
    boolean isNews;
    synchronized (state) {
      opening = null;
      hasTimer = isBackingOff;
      isBackingOff = true;
      // The line for a lost session has said why no member serves.
      isNews = !hasWarned && !isOver() && (latest == null || !mayPass(failure));
      hasWarned |= isNews;
    }
    if (isNews) {
      LOGGER.warn(
          "no session can be opened, and the client keeps trying: {}", failure.getMessage());
    }
    awaited.completeExceptionally(failure);
    if (!hasTimer && !isOver()) {
      inner().backOff().thenRun(this::endBackoff);
    }
  }

  /// A grant that has waited for the end of an outage fails with [ClientException.SessionEnded].
  private static boolean mayPass(Throwable failure) {
    return failure instanceof ClientException.SessionEnded || ClientException.isRetryable(failure);
  }

  private void endBackoff() {
    synchronized (state) {
      isBackingOff = false;
    }
    renew();
  }

  private void renew() {
    var unused = session();
  }

  /// Whether this session or its client is closed.
  boolean isOver() {
    return isClosed() || inner().calls().isClosed();
  }

  private boolean isClosed() {
    synchronized (state) {
      return isClosed;
    }
  }

  private void tell(Consumer<Session> listener, Session session) {
    CompletableFuture.runAsync(() -> listener.accept(session), inner().threads().callbacks())
        .whenComplete((done, failure) -> {
          if (failure != null) {
            LOGGER.warn("a listener of a renewing session has failed", Failures.cause(failure));
          }
        });
  }

  /// A closed session may live on for the holders of locks, so it ends the calls itself.
  @Override
  CompletableFuture<LockWaiter> start(LockCall call) {
    var outcome = call.start();
    openCalls.add(call);
    outcome.whenComplete((place, failure) -> openCalls.remove(call));
    if (isOver()) {
      call.fail(overFailure());
    }
    return outcome;
  }

  private ClientException overFailure() {
    return inner().calls().isClosed() ? new ClientException.Closed() : closed();
  }

  @Override
  void enqueue(LockCall call) {
    if (!call.isOpen()) {
      return;
    }
    session()
        .thenCompose(session -> {
          var place = new LockWaiter(session, call, call.queue().forCall(calls.incrementAndGet()));
          return place.start().thenRun(() -> call.succeed(place));
        })
        .whenComplete((granted, failure) -> {
          if (failure != null) {
            retry(call, Failures.cause(failure));
          }
        });
  }

  private void retry(LockCall call, Throwable failure) {
    if (!mayPass(failure)) {
      call.fail(failure);
    } else if (isOver()) {
      call.fail(overFailure());
    } else {
      call.retriesAfter(failure);
      inner().pause().thenRun(() -> enqueue(call));
    }
  }
}
