package sampo.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.LeaseRevokeResponse;

/// A lease that the client keeps alive, as `concurrency.Session` of etcd's Go client. Locks and
/// leaderships belong to a session, and end with it. It has one caller for each name: a second one
/// fails with [ClientException.AlreadyInQueue]. Thread-safe.
///
/// A session ends when it or its client is closed, when its lease is gone, or when no renewal has
/// succeeded for nine tenths of its time to live, by the local monotonic clock ([System#nanoTime]).
/// So its owner knows of the end before the lease can have expired at the members, and has the last
/// tenth to stop its work. It also ends when its client detects that the cluster was restored from
/// a backup. An ended session never comes back to life.
///
/// The clock cannot help an owner that checks the session, is suspended, and then writes to a
/// resource. Nor does it run in a virtual machine that is suspended. The resource must therefore
/// compare fencing tokens: it rejects a token that is lower than the highest it has seen.
///
/// This class cannot be [AutoCloseable], because its [#close] returns a stage. [RenewingSession]
/// is.
public final class Session extends Recipes {

  private final LeaseKeeper keeper;
  private final SessionQueues queues = new SessionQueues();
  private final OrphanedKeys orphans;
  private @Nullable CompletableFuture<LeaseRevokeResponse> revocation;

  private Session(SampoClient client, InnerClient inner, LeaseKeeper keeper) {
    super(client, inner);
    this.keeper = keeper;
    this.orphans = new OrphanedKeys(inner, keeper, queues);
  }

  /// Opens a session. The stage runs on the threads of the client.
  static CompletionStage<Session> open(SampoClient client, InnerClient inner, Duration ttl) {
    return inner
        .openLease(ttl)
        .thenApply(
            keeper -> {
              var session = new Session(client, inner, keeper);
              keeper.ended().thenRun(inner.calls().atClose(keeper::end));
              var history = inner.calls().history();
              keeper.ended().thenRun(history.atChange(() -> session.endAfterRestore(ttl)));
              keeper.ended().thenRun(() -> session.queues.all().forEach(LockWaiter::sessionEnded));
              return session;
            });
  }

  /// A restore has taken back keys that calls own, and has brought back keys that they have
  /// deleted. Those would block their queues as long as the lease lives. As after a lost renewal,
  /// the owners have a tenth of the time to live to stop their work.
  private void endAfterRestore(Duration ttl) {
    keeper.end();
    inner().after(ttl.dividedBy(LeaseKeeper.KEPT_BACK), this::revoke);
  }

  /// Opens a session for the application, and closes it if the application cancels the stage.
  static CompletionStage<Session> openFor(SampoClient client, InnerClient inner, Duration ttl) {
    var stage = new CompletableFuture<Session>();
    open(client, inner, ttl)
        .whenCompleteAsync(
            (session, failure) -> {
              if (failure != null) {
                stage.completeExceptionally(failure);
              } else if (!stage.complete(session)) {
                var unused = session.revoke();
              }
            },
            inner.threads().callbacks());
    return stage;
  }

  /// The id of the lease, for keys that shall be deleted when the session ends.
  public long lease() {
    return keeper.lease();
  }

  /// Whether the session has not ended. Exact also after the process was suspended.
  public boolean isAlive() {
    return remaining().compareTo(Duration.ZERO) > 0;
  }

  /// The time for which the session certainly lives if no renewal succeeds any more; zero if it has
  /// ended.
  public Duration remaining() {
    return keeper.remaining();
  }

  /// Completes when the session has ended. It never fails. After the process was suspended it may
  /// complete later than [#isAlive] changes.
  public CompletionStage<Void> ended() {
    return client().deliver(keeper.ended());
  }

  /// Ends the session, and revokes its lease. This deletes all keys of the lease, and so releases
  /// all locks and leaderships. A second call is harmless, and so is one after the lease has ended.
  ///
  /// @return fails as a write does; then the lease expires automatically
  public CompletionStage<LeaseRevokeResponse> close() {
    return client().deliver(revoke());
  }

  /// As [#close], with a stage that runs on the threads of the client.
  CompletableFuture<LeaseRevokeResponse> revoke() {
    keeper.end();
    synchronized (keeper) {
      if (revocation == null || revocation.isCompletedExceptionally()) {
        revocation = inner().revoke(lease()).toCompletableFuture();
      }
      return revocation;
    }
  }

  @Override
  void enqueue(LockCall<?> call) {
    var place = new LockWaiter(this, call, call.queue());
    place
        .start()
        .whenComplete(
            (turn, failure) -> {
              if (failure == null) {
                call.succeed(place);
              } else {
                call.fail(failure);
              }
            });
  }

  SessionQueues queues() {
    return queues;
  }

  OrphanedKeys orphans() {
    return orphans;
  }

  /// Runs a step of the client when the session has ended.
  void atEnd(Runnable step) {
    keeper.ended().thenRun(step);
  }

  /// Ends the session because a member has said that its lease is gone.
  void expire() {
    keeper.end();
  }

  /// The failure of a call whose place has ended with the session.
  ClientException endedFailure() {
    return inner().calls().isClosed()
        ? new ClientException.Closed()
        : new ClientException.SessionEnded("the session has ended, and its place in the queue");
  }
}
