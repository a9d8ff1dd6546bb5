package sampo.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.recipes.LeaseKeeper;
import sampo.client.recipes.SessionQueues;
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
/// Most applications take a [RenewingSession], which is replaced when it is lost, and is
/// [AutoCloseable].
///
/// After an outage, the members give each lease its whole time to live again. So the key of a lost
/// lock can stay for that long, unless its owner releases it.
///
/// An idle owner learns of a restore with its next renewal, after up to a third of the time to
/// live. Until then, another caller can have its lock too. A lock that was held at the time of the
/// backup can stay taken for one more time to live.
public final class Session extends Recipes {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.client");

  /// The most names of locks in a line of the log.
  private static final int NAMES = 10;

  private final LeaseKeeper keeper;
  private final HeldKeys held;
  private final SessionQueues<LockWaiter> queues = new SessionQueues<>();
  private final OrphanedKeys orphans;
  private final CompletableFuture<Void> replaced = new CompletableFuture<>();
  private final Runnable atLoss;
  private @Nullable CompletableFuture<LeaseRevokeResponse> revocation;

  /// Whether the session lives on when the application closes the client.
  private volatile boolean outlivesClient;

  /// Completes when the end is logged, and the owners of locks know of it.
  private final CompletableFuture<Void> told;

  private Session(SampoClient client, InnerClient inner, LeaseKeeper keeper, Runnable atLoss) {
    super(client, inner);
    this.atLoss = atLoss;
    this.keeper = keeper;
    this.held = new HeldKeys(inner);
    this.orphans = new OrphanedKeys(inner, keeper, queues);
    this.told = keeper.ended().thenAccept(this::tellOwners);
  }

  /// Opens a session. The stage runs on the threads of the client.
  ///
  /// @param atLoss runs for each lock or leadership that is lost
  static CompletionStage<Session> open(
      SampoClient client, InnerClient inner, Duration ttl, Runnable atLoss) {
    return inner
        .openLease(ttl)
        .thenApply(keeper -> {
          var session = new Session(client, inner, keeper, atLoss);
          keeper.ended().thenRun(inner.calls().atClose(session::clientClosed));
          var history = inner.calls().history();
          keeper.ended().thenRun(history.atChange(() -> session.endAfterRestore(ttl)));
          return session;
        });
  }

  private void clientClosed() {
    if (!outlivesClient || inner().calls().hasEnded()) {
      keeper.end();
    }
  }

  /// Keeps the lease alive for the owners that are still at work when the client is closed.
  void outliveClient() {
    outlivesClient = true;
  }

  /// Notes that an owner has lost its place. That is no loss if the application has closed the
  /// session.
  void countLoss() {
    if (isAlive() || isLost()) {
      atLoss.run();
    }
  }

  private void tellOwners(LeaseKeeper.End end) {
    if (end.isLoss()) {
      var names =
          queues
              .all()
              .filter(LockWaiter::ownsOrHasLost)
              .map(place -> place.queue().name())
              .distinct()
              .sorted()
              .toList();
      var shown =
          "\"" + String.join("\", \"", names.subList(0, Math.min(names.size(), NAMES))) + "\"";
      var more = names.size() > NAMES ? " and %d more".formatted(names.size() - NAMES) : "";
      var locks = names.isEmpty() ? "" : ", and with it the lock or leadership of " + shown + more;
      LOGGER.warn("session {} is lost{}: {}", Long.toHexString(lease()), locks, end.reason());
    }
    queues.all().forEach(LockWaiter::sessionEnded);
  }

  /// Logs that the key of an owner is gone. If the lease has gone with it, the session ends, and
  /// the line for that is the only one.
  ///
  /// @return completes after that; never fails
  CompletionStage<Void> explainDeletion(LockWaiter owner) {
    return inner()
        .timeToLive(lease(), false)
        .handle((found, failure) -> {
          if (failure == null && found.getTTL() < 0) {
            expire();
          } else if (!isLost()) {
            LOGGER.warn(
                "the lock or leadership of \"{}\" is lost: its key \"{}\" was deleted",
                owner.queue().name(),
                owner.key().toStringUtf8());
          }
          return null;
        });
  }

  /// Whether the session has ended, and not by its owner.
  boolean isLost() {
    return !isAlive() && keeper.ended().join().isLoss();
  }

  /// The reason why a session that is not alive has ended.
  String endReason() {
    return keeper.ended().join().reason();
  }

  /// A restore has taken back keys that calls own, and has brought back keys that they have
  /// deleted. Those would block their queues as long as the lease lives. As after a lost renewal,
  /// the owners have a tenth of the time to live to stop their work.
  private void endAfterRestore(Duration ttl) {
    keeper.end(new LeaseKeeper.End(inner().calls().history().lastSign(), true));
    inner().after(ttl.dividedBy(LeaseKeeper.KEPT_BACK), this::revoke);
  }

  /// Opens a session for the application, and closes it if the application cancels the stage.
  static CompletionStage<Session> openFor(SampoClient client, InnerClient inner, Duration ttl) {
    var stage = new CompletableFuture<Session>();
    open(client, inner, ttl, () -> {})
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
    return client().signal(told);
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
  void enqueue(LockCall call) {
    var place = new LockWaiter(this, call, call.queue());
    place
        .start()
        .whenComplete((turn, failure) -> {
          if (failure == null) {
            call.succeed(place);
          } else {
            call.fail(failure);
          }
        });
  }

  SessionQueues<LockWaiter> queues() {
    return queues;
  }

  /// Completes when a [RenewingSession] has opened the next session. Deletions that have failed get
  /// one more attempt then: after an outage, members give each lease its whole time to live again,
  /// for which the keys of former owners and waiters would block their queues.
  CompletableFuture<Void> replaced() {
    return replaced;
  }

  HeldKeys held() {
    return held;
  }

  OrphanedKeys orphans() {
    return orphans;
  }

  /// Runs a step of the client when the session has ended.
  void atEnd(Runnable step) {
    told.thenRun(step);
  }

  /// Ends the session because a member has said that its lease is gone.
  void expire() {
    keeper.end(LeaseKeeper.End.GONE);
  }

  /// The failure of a call whose place has ended with the session.
  ClientException endedFailure() {
    return inner().calls().isClosed()
        ? new ClientException.Closed()
        : new ClientException.SessionEnded("the session has ended, and its place in the queue");
  }
}
