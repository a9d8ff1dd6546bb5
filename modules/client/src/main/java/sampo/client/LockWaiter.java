package sampo.client;

import com.google.protobuf.ByteString;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import sampo.client.recipes.LockQueue;
import sampo.client.recipes.Place;
import sampo.client.recipes.PlaceState;
import sampo.client.recipes.PlaceState.Event;
import sampo.coordination.Fence;
import sampo.util.threads.Failures;
import sampo.util.threads.Waits;

/// The place of a [LockCall] in the queue of a lock or an election ([sampo.etcd.LockRecipe]): a
/// state machine with the transitions of [PlaceState]. Thread-safe.
///
/// Only [#fire] changes the state, and [#begin] starts the work of each new one. [QueueWrites] has
/// the writes of that work, and [TurnSearch] its reads.
///
/// The client does this itself instead of calling etcd's Lock service: the outcome of a call that
/// waits is unknown when its member fails, and a member does not learn that a remote caller has
/// gone.
final class LockWaiter implements Place {

  private final Session session;
  private final LockCall call;
  private final LockQueue queue;
  private final QueueWrites writes;
  private final TurnSearch search;

  /// Completes when the lock is acquired, and fails when the wait ends without it.
  private final CompletableFuture<Void> acquired = new CompletableFuture<>();

  /// See [#lost()].
  private final CompletableFuture<Void> lost = new CompletableFuture<>();

  /// The result of [#release]: it fails if the key could not be deleted.
  private final CompletableFuture<Void> released = new CompletableFuture<>();

  /// Completes when the session no longer counts this place, for whatever reason. It never fails.
  private final CompletableFuture<Void> gone = new CompletableFuture<>();

  /// The lock of this object guards these three. Nothing else runs under it.
  private PlaceState state = PlaceState.NEW;

  private QueueWrites.@Nullable Entry entry;

  /// [PlaceState#EXPIRED] or [PlaceState#DELETED], once the place has been in that state.
  private @Nullable PlaceState loss;

  LockWaiter(Session session, LockCall call, LockQueue queue) {
    this.session = session;
    this.call = call;
    this.queue = queue;
    this.writes = new QueueWrites(session, call, queue);
    this.search = new TurnSearch(session, call, this);
  }

  /// Waits for the turn.
  ///
  /// @return if it fails, the place leaves the queue
  CompletionStage<Void> start() {
    var vacant = session.queues().add(this).orElse(null);
    if (vacant == null) {
      return CompletableFuture.failedFuture(
          new ClientException.AlreadyInQueue(
              ("this session is in the queue %s already; the callers of SampoClient.session(ttl)"
                      + " wait for each other instead")
                  .formatted(queue.name())));
    }
    acquired.whenComplete((had, failure) -> search.end());
    call.waitsAs(this);
    vacant.thenRun(this::enter);
    return acquired;
  }

  private void fire(Event event) {
    PlaceState before;
    PlaceState next;
    synchronized (this) {
      before = state;
      next = state.after(event).orElse(null);
      if (next == null) {
        return;
      }
      state = next;
      if (loss == null && (next == PlaceState.EXPIRED || next == PlaceState.DELETED)) {
        loss = next;
      }
    }
    begin(next, before);
  }

  private void begin(PlaceState next, PlaceState before) {
    switch (next) {
      case NEW, CANCELLED -> {}
      case ENTERING -> writes.create().whenComplete(this::onKeyCreated);
      case WAITING -> failIfFails(search.start(entry()).thenCompose(this::claim));
      case HELD -> acquired.complete(null);
      case EXPIRED -> notifyOfLoss();
      case DELETED -> {
        if (before == PlaceState.HELD) {
          notifyOfLoss();
        } else {
          session.countLoss();
        }
        session.explainDeletion(this).thenRun(() -> fire(Event.FINISHED));
      }
      case WITHDRAWING -> writes.withdraw(entry()).whenComplete(this::onOwnDeletion);
      case RELEASING -> writes.release(entry()).whenComplete(this::onOwnDeletion);
      case GONE -> {
        leaveSession();
        released.complete(null);
      }
    }
  }

  private void enter() {
    if (session.isAlive()) {
      fire(Event.ENTER);
    } else {
      sessionEnded();
    }
  }

  private void onKeyCreated(QueueWrites.@Nullable Outcome outcome, @Nullable Throwable failure) {
    if (outcome instanceof QueueWrites.Entry created) {
      synchronized (this) {
        entry = created;
      }
      fire(Event.ENTERED);
      return;
    }
    fire(Event.FINISHED);
    if (outcome instanceof QueueWrites.Taken taken) {
      call.waitsFor(taken.key());
    }
    fail(failure == null ? call.notFree() : failure);
  }

  /// Takes the turn that the search has found, or begins again without the key of another call.
  private CompletionStage<Void> claim(TurnSearch.Outcome found) {
    if (found instanceof TurnSearch.Turn free) {
      return writes
          .claim(entry(), this::isWaiting)
          .thenAccept(exists -> {
            if (exists) {
              acquire(free.seen());
            } else {
              reenterOrFail();
            }
          });
    }
    reenterOrFail();
    return CompletableFuture.completedStage(null);
  }

  private void acquire(long seen) {
    if (session.isAlive()) {
      fire(Event.TURN);
      session.held().add(this, seen);
    } else {
      fail(session.endedFailure());
    }
  }

  private void reenterOrFail() {
    if (entry().isShared()) {
      enter();
    } else {
      fail(session.endedFailure());
    }
  }

  private void onOwnDeletion(QueueWrites.@Nullable Deletion outcome, @Nullable Throwable failure) {
    if (outcome == QueueWrites.Deletion.MISSING && session.isAlive()) {
      fire(Event.KEY_MISSING);
      return;
    }
    if (failure != null) {
      leaveSession();
      released.completeExceptionally(Failures.cause(failure));
    }
    fire(Event.FINISHED);
  }

  private void failIfFails(CompletionStage<?> step) {
    step.whenComplete((done, failure) -> {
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
    if (acquired.completeExceptionally(session.isAlive() ? cause : session.endedFailure())) {
      fire(Event.GIVE_UP);
    }
  }

  private void notifyOfLoss() {
    session.countLoss();
    lost.complete(null);
  }

  private void leaveSession() {
    session.queues().remove(this);
    gone.complete(null);
  }

  /// Ends the wait, or tells the owner of its loss.
  void sessionEnded() {
    leaveSession();
    fire(
        acquired.completeExceptionally(session.endedFailure())
            ? Event.GIVE_UP
            : Event.SESSION_ENDED);
  }

  /// The clock can end a session before its timer does.
  private void checkSession() {
    if (!session.isAlive()) {
      fire(Event.SESSION_ENDED);
    }
  }

  /// Tells the owner that somebody has deleted its key.
  void keyDeleted() {
    if (session.isAlive()) {
      fire(Event.KEY_DELETED);
    }
  }

  /// Leaves the queue for a caller that will never use the lock. A second call has no effect.
  void giveUp() {
    fire(Event.GIVE_UP);
    acquired.cancel(false);
  }

  /// Leaves the queue for an owner. A second call has no effect.
  ///
  /// @return completes when the key is deleted; fails if a member rejects that, or the session ends
  ///   before a member responds
  CompletionStage<Void> release() {
    checkSession();
    fire(Event.RELEASE);
    return released.minimalCompletionStage();
  }

  /// Releases the place, and blocks as [InnerClient#awaitRelease] says.
  void close() {
    var unused = release();
    Waits.uninterruptibly(session.inner().awaitRelease(gone));
  }

  @Override
  public Optional<String> loss() {
    checkSession();
    return lossState()
        .map(how ->
            how == PlaceState.DELETED
                ? "its key was deleted"
                : "its session has ended, because " + session.endReason());
  }

  private synchronized Optional<PlaceState> lossState() {
    return Optional.ofNullable(loss);
  }

  private synchronized PlaceState state() {
    return state;
  }

  private synchronized QueueWrites.Entry entry() {
    return Objects.requireNonNull(entry, "the place has no key yet");
  }

  synchronized boolean hasEntered() {
    return entry != null;
  }

  /// Whether the place has had its turn, and was not released before its loss.
  synchronized boolean ownsOrHasLost() {
    return state == PlaceState.HELD || loss != null;
  }

  /// Whether the session lives, and the key waits for its turn.
  boolean isWaiting() {
    return state() == PlaceState.WAITING && session.isAlive();
  }

  @Override
  public boolean waitsAhead(Place other) {
    return state() == PlaceState.WAITING && revision() < other.revision();
  }

  /// Whether the session lives, and the owner has neither released nor lost its place.
  boolean isHeld() {
    return state() == PlaceState.HELD && session.isAlive();
  }

  @Override
  public boolean isLeaving() {
    return state().isLeaving() || call.isAbandoned();
  }

  @Override
  public LockQueue queue() {
    return queue;
  }

  TurnSearch search() {
    return search;
  }

  Session session() {
    return session;
  }

  Fence fence() {
    return entry().fence();
  }

  ByteString key() {
    return fence().key();
  }

  @Override
  public long revision() {
    return fence().token();
  }

  /// Completes when the owner loses its place before it has released it.
  CompletableFuture<Void> lost() {
    return lost;
  }

  @Override
  public CompletableFuture<Void> gone() {
    return gone;
  }
}
