package sampo.client;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.client.recipes.LockQueue;
import sampo.coordination.Fence;
import sampo.etcd.LockRecipe;
import sampo.etcd.LockRecipe.Ticket;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.util.threads.Failures;

/// The place of a [LockCall] in the queue of a lock or an election ([LockRecipe]). Thread-safe.
///
/// 1. A transaction adds a key with the session's lease to the queue. It is retried until its
///    outcome is known. An earlier attempt may still take effect later ([OrphanedKeys]).
/// 2. While older keys are in the way ([LockQueue]), the client watches until one is deleted. Of
///    the places of one session and recipe only the first watches, so that a deletion causes few
///    requests however many callers wait.
/// 3. The client must see its own key after that; it is gone if the lease has expired meanwhile.
///    From its turn on, [HeldKeys] observes the key.
/// 4. When the caller gives up or releases its place, a transaction deletes the key. This too is
///    retried until its outcome is known, because a forgotten key blocks the queue as long as the
///    session lives.
///
/// A call of the Lock service with the session's lease can have the same key. So the client keeps
/// the rules of that service for a key that it has not created: it does not delete it when the
/// caller gives up, writes it before the caller has its turn, and starts again if it is deleted
/// before that.
///
/// The client does this itself instead of calling etcd's Lock service: the outcome of a call that
/// waits is unknown when its member fails, and a member does not learn that a remote caller has
/// gone.
final class LockWaiter {

  /// The progress of step 1. Its end does step 4 for a place that has begun to leave meanwhile.
  private enum Phase {
    NEW,
    ENTERING,
    ENTERED
  }

  private static final String DELETED = "its key was deleted";

  private final InnerClient client;
  private final Session session;
  private final LockCall<?> call;
  private final LockQueue queue;

  private final CompletableFuture<Void> turn = new CompletableFuture<>();
  private final CompletableFuture<Void> deleted = new CompletableFuture<>();
  private final CompletableFuture<Void> gone = new CompletableFuture<>();
  private final CompletableFuture<Void> lost = new CompletableFuture<>();

  /// The places of the session that look again when this one has had its turn.
  private final Set<LockWaiter> followers = ConcurrentHashMap.newKeySet();

  /// The key; null before the first response to step 1.
  private volatile @Nullable Ticket ticket;

  /// The key before this one, if step 1 has found it.
  private volatile Optional<LockQueue.Obstacle> predecessor = Optional.empty();

  /// Whether somebody else has created the key.
  private volatile boolean isForeign;

  /// These two change only under the lock of this object.
  private volatile Phase phase = Phase.NEW;

  private volatile boolean isLeaving;

  /// The reason why the owner has lost its place; null if it has not.
  private volatile @Nullable String loss;

  /// The last revision at which the key was seen.
  private volatile long seen;

  LockWaiter(Session session, LockCall<?> call, LockQueue queue) {
    this.client = session.inner();
    this.session = session;
    this.call = call;
    this.queue = queue;
  }

  /// Waits for the turn.
  ///
  /// @return if it fails, the place leaves the queue
  CompletionStage<Void> start() {
    CompletableFuture<Void> vacant;
    try {
      vacant = session.queues().add(this);
    } catch (ClientException.AlreadyInQueue rejected) {
      return CompletableFuture.failedFuture(rejected);
    }
    turn.whenComplete((had, failure) -> wakeFollowers());
    call.waitsAs(this);
    vacant.thenRun(this::enter);
    return turn;
  }

  private void enter() {
    if (!session.isAlive()) {
      sessionEnded();
      return;
    }
    synchronized (this) {
      if (isLeaving) {
        return;
      }
      phase = Phase.ENTERING;
    }
    var attempts = new AtomicInteger();
    create(attempts, session.orphans().isSuspected(queue))
        .whenComplete((found, failure) -> {
          if (failure == null) {
            // A key that a retry finds may be that of an earlier attempt.
            entered(found, found.before() != null && attempts.get() == 1);
          } else {
            depart();
            fail(failure);
          }
        });
  }

  /// Also a caller that has given up must know whether its key exists.
  ///
  /// @param replaces whether a key that exists may be the orphan of an earlier call. That has the
  ///   earlier call's value, and its deletion may be on the way.
  private CompletionStage<Ticket> create(AtomicInteger attempts, boolean replaces) {
    return retried(() -> attemptToCreate(attempts), session::isAlive)
        .thenCompose(response -> {
          var found = Ticket.of(queue.directory(), session.lease(), response);
          predecessor = queue.obstacleIn(response);
          if (!replaces || found.before() == null) {
            return CompletableFuture.completedStage(found);
          }
          var deletion = LockRecipe.leave(found.key(), found.revision());
          return retried(() -> client.txn(deletion), session::isAlive)
              .thenCompose(done -> create(attempts, true));
        });
  }

  private CompletionStage<TxnResponse> attemptToCreate(AtomicInteger attempts) {
    attempts.incrementAndGet();
    return client
        .txn(queue.enter(session.lease(), call.value()))
        .whenComplete((response, failure) -> {
          if (failure != null
              && Failures.cause(failure) instanceof ClientException.OutcomeUnknown) {
            session.orphans().suspect(queue);
          }
        });
  }

  private void entered(Ticket found, boolean isOfOthers) {
    client.calls().history().mayRead(found.key());
    boolean hasGivenUp;
    synchronized (this) {
      ticket = found;
      seen = found.header().getRevision();
      isForeign = isOfOthers;
      phase = Phase.ENTERED;
      hasGivenUp = isLeaving;
    }
    if (hasGivenUp) {
      withdraw();
    } else if (found.isFirst()) {
      take();
    } else {
      predecessor.ifPresentOrElse(this::await, this::look);
    }
  }

  private void look() {
    if (isWaiting()) {
      proceed(queue.search(key(), revision(), this::read), this::looked);
    }
  }

  private void looked(LockQueue.Found found) {
    if (found instanceof LockQueue.Obstacle obstacle) {
      await(obstacle);
    } else if (found instanceof LockQueue.Free free && free.seen() != 0) {
      call.waitsForNobody();
      seen = free.seen();
      take();
    } else {
      confirm();
    }
  }

  private void await(LockQueue.Obstacle obstacle) {
    call.waitsFor(obstacle.key());
    if (!isWaiting()) {
      return;
    }
    var ahead = session.queues().ahead(this);
    if (ahead.isPresent()) {
      ahead.get().wakeAtTurn(this);
    } else {
      var change = client.awaitChange(obstacle.deletion());
      turn.whenComplete((had, failure) -> change.cancel(false));
      proceed(change, changed -> look());
    }
  }

  /// A follower that gives up is forgotten, because this place may wait for days.
  private void wakeAtTurn(LockWaiter follower) {
    followers.add(follower);
    follower.turn.whenComplete((had, failure) -> followers.remove(follower));
    if (turn.isDone()) {
      wakeFollowers();
    }
  }

  private void wakeFollowers() {
    for (var follower : List.copyOf(followers)) {
      if (followers.remove(follower)) {
        client.threads().own().execute(follower::look);
      }
    }
  }

  private void confirm() {
    call.waitsForNobody();
    proceed(
        read(RangeRequest.newBuilder().setKey(key()).build()),
        own -> {
          if (own.getKvsCount() > 0 && own.getKvs(0).getCreateRevision() == revision()) {
            seen = own.getHeader().getRevision();
            take();
          } else {
            missed();
          }
        });
  }

  private void missed() {
    if (isForeign) {
      enter();
    } else {
      fail(session.endedFailure());
    }
  }

  private void take() {
    if (!isForeign) {
      complete();
    } else if (isWaiting()) {
      var claim = LockRecipe.claim(key(), revision());
      proceed(
          retried(() -> client.txn(claim), this::isWaiting),
          claimed -> {
            if (claimed.getSucceeded()) {
              complete();
            } else {
              missed();
            }
          });
    }
  }

  private void complete() {
    if (!session.isAlive()) {
      fail(session.endedFailure());
    } else {
      session.held().add(this, seen);
      turn.complete(null);
    }
  }

  private CompletionStage<RangeResponse> read(RangeRequest request) {
    return retried(() -> client.get(request), this::isWaiting);
  }

  private <R> CompletionStage<R> retried(
      Supplier<CompletionStage<R>> request, BooleanSupplier goesOn) {
    return Retries.of(
        () ->
            request
                .get()
                .whenComplete((response, failure) -> {
                  if (failure != null) {
                    call.retriesAfter(failure);
                  }
                }),
        client::pause,
        goesOn);
  }

  private <R> void proceed(CompletionStage<R> step, Consumer<R> next) {
    step.thenAccept(next)
        .whenComplete((done, failure) -> {
          if (failure != null) {
            fail(failure);
          }
        });
  }

  private void fail(Throwable failure) {
    var cause = Failures.cause(failure);
    if (InnerClient.isLeaseGone(cause)) {
      session.expire();
    }
    if (turn.completeExceptionally(session.isAlive() ? cause : session.endedFailure())) {
      giveUp();
    }
  }

  /// Ends the wait, or tells the owner of its loss. The key goes with the lease: the owner has the
  /// time until then to stop its work.
  void sessionEnded() {
    depart();
    if (turn.completeExceptionally(session.endedFailure())) {
      giveUp();
    } else {
      noteEndOfSession();
    }
  }

  private void noteEndOfSession() {
    if (!session.isAlive()) {
      lose("its session has ended, because " + session.endReason());
    }
  }

  /// Tells the owner that somebody has deleted its key. The place stays until that is logged.
  void keyDeleted() {
    if (session.isAlive() && lose(DELETED)) {
      session.explainDeletion(this).thenRun(this::depart);
    }
  }

  /// @return false if the owner has released or lost its place before
  private boolean lose(String reason) {
    synchronized (this) {
      if (isLeaving || loss != null) {
        return false;
      }
      loss = reason;
    }
    lost.complete(null);
    return true;
  }

  /// The reason why the owner has lost its place. A release may find one too.
  Optional<String> loss() {
    noteEndOfSession();
    return Optional.ofNullable(loss);
  }

  /// Whether the place has had its turn, and was not released before its loss.
  boolean ownsOrHasLost() {
    return loss != null || (turn.isDone() && !isLeaving);
  }

  private boolean isWaiting() {
    return !turn.isDone() && session.isAlive();
  }

  /// Whether this place has an older key than another, and waits for its turn.
  boolean waitsAhead(LockWaiter other) {
    return phase == Phase.ENTERED && !turn.isDone() && revision() < other.revision();
  }

  LockQueue queue() {
    return queue;
  }

  boolean hasEntered() {
    return ticket != null;
  }

  ByteString key() {
    return Objects.requireNonNull(ticket).key();
  }

  /// The create revision of the key.
  long revision() {
    return Objects.requireNonNull(ticket).revision();
  }

  Fence fence() {
    return new Fence(key(), revision());
  }

  long lease() {
    return session.lease();
  }

  /// Whether the session lives, and the owner has neither released nor lost its place.
  boolean isHeld() {
    return !isLeaving && loss == null && session.isAlive();
  }

  /// Whether the key is being deleted, or will be.
  boolean isLeaving() {
    return isLeaving || loss != null || call.isInVain();
  }

  /// Completes when the owner loses its place before it has released it.
  CompletableFuture<Void> lost() {
    return lost;
  }

  /// Completes when the client has done all that it can to delete the key. It never fails.
  CompletableFuture<Void> gone() {
    return gone;
  }

  /// Leaves the queue for an owner. A second call has no effect.
  ///
  /// @return completes when the key is deleted; fails if the session ends before a member says so
  CompletionStage<Void> release() {
    boolean isFirst;
    // If the session has expired unnoticed, the owner learns of the loss.
    noteEndOfSession();
    synchronized (this) {
      isFirst = !isLeaving;
      isLeaving = true;
    }
    if (isFirst && DELETED.equals(loss)) {
      deleted.complete(null);
    } else if (isFirst) {
      var mayBeDeleted = new AtomicBoolean();
      delete(() -> attemptToRelease(mayBeDeleted));
    }
    return deleted.minimalCompletionStage();
  }

  /// A missing key is a loss, unless an earlier attempt may have deleted it.
  private CompletionStage<Void> attemptToRelease(AtomicBoolean mayBeDeleted) {
    return client
        .txn(LockRecipe.leave(key(), revision()))
        .whenComplete((response, failure) -> {
          if (failure != null && Retries.mayBeApplied(Failures.cause(failure))) {
            mayBeDeleted.set(true);
          }
        })
        .thenCompose(response -> {
          if (response.getSucceeded() || mayBeDeleted.get() || !session.isAlive()) {
            return CompletableFuture.completedStage(null);
          }
          loss = DELETED;
          return session.explainDeletion(this);
        });
  }

  /// Releases the place, and blocks until it is [#gone], at most for the timeout of a request.
  void close() {
    var unused = release();
    client.within(client.settings().timeout(), gone).join();
  }

  /// Leaves the queue for a caller that has not got its turn. A second call has no effect.
  void giveUp() {
    Phase reached;
    synchronized (this) {
      if (isLeaving) {
        return;
      }
      isLeaving = true;
      reached = phase;
    }
    turn.cancel(false);
    if (reached == Phase.NEW) {
      depart();
    } else if (reached == Phase.ENTERED) {
      withdraw();
    }
  }

  /// The key stays if another call has created or claimed it.
  private void withdraw() {
    if (isForeign) {
      depart();
    } else {
      delete(() -> client.txn(LockRecipe.withdraw(key(), revision(), 1)));
    }
  }

  private <R> void delete(Supplier<CompletionStage<R>> deletion) {
    retried(deletion, session::isAlive)
        .whenComplete((done, failure) -> {
          depart();
          if (failure == null) {
            deleted.complete(null);
          } else {
            session.replaced().thenCompose(opened -> deletion.get());
            deleted.completeExceptionally(Failures.cause(failure));
          }
        });
  }

  private void depart() {
    session.queues().remove(this);
    gone.complete(null);
  }
}
