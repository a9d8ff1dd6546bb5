package sampo.pekko;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.KillSwitches;
import org.apache.pekko.stream.SharedKillSwitch;
import org.apache.pekko.stream.javadsl.Sink;
import org.jspecify.annotations.Nullable;
import sampo.client.ClientException;
import sampo.client.SampoClient;
import sampo.client.Session;
import sampo.client.Transaction;
import sampo.client.WatchUpdate;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.Compare;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.remoting.SchedulerTime;
import sampo.util.threads.Failures;

/// The keys of any number of [SampoLease]s, with one session and one watch. While nothing changes,
/// they cost the requests of one lease. Thread-safe.
///
/// 1. The first put opens the session and the watch.
/// 2. A key is held until the session ends by the local clock, or the watch shows a change of it.
/// 3. The session would keep a key without an owner for good: one whose put or deletion had no
///    response. Such keys are deleted as soon as no put can give them an owner.
/// 4. When no key is held or being put, the session is closed, and this object is over.
/// 5. Deletions and revocations are retried until a member responds. After an outage, members give
///    a lease its whole time to live again, and its keys would refuse every owner for so long.
final class OwnedKeys {

  /// The owners of a lost session have this part of its time to live to stop their work.
  private static final int TIME_TO_STOP = 10;

  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  /// The keys that share a session and a watch.
  ///
  /// @param end as etcd's `range_end`; empty for one key
  record Scope(ByteString key, ByteString end, Duration ttl) {}

  /// A key that was put for an owner.
  final class Holding {
    private final Session session;
    private final ByteString key;
    private final long revision;
    private final CompletableFuture<Optional<Throwable>> lost = new CompletableFuture<>();
    private final CompletableFuture<Void> told = new CompletableFuture<>();

    private Holding(Session session, ByteString key, long revision) {
      this.session = session;
      this.key = key;
      this.revision = revision;
    }

    /// Whether no other owner can have the key, unless somebody has just deleted it.
    boolean isHeld() {
      return !lost.isDone() && session.isAlive();
    }

    /// Whether the key is no longer this owner's to release.
    boolean isLost() {
      return lost.isDone();
    }

    /// @param tell is called on a thread of the client when the key is lost, with the failure of
    ///   the watch if that is the cause. Its result completes when the owner has stopped its work.
    void onLoss(Function<Optional<Throwable>, CompletionStage<Void>> tell) {
      lost.thenCompose(tell).whenComplete((stopped, failure) -> told.complete(null));
    }

    /// Deletes the key. After a failure, it is deleted later.
    CompletionStage<?> release() {
      synchronized (OwnedKeys.this) {
        owners.release(key, revision);
      }
      return endIfIdle() ? closeAndEnd() : delete(key, revision);
    }
  }

  private final SampoClient client;
  private final ActorSystem<?> system;
  private final Scope scope;
  private final CompletableFuture<Session> opened = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final SharedKillSwitch stopWatch = KillSwitches.shared("sampo-leases");

  // Guarded by this. Nothing that completes a stage of an owner runs under that lock.
  private final KeyOwners<Holding> owners = new KeyOwners<>();
  private final Set<ByteString> deleting = new HashSet<>();
  private @Nullable Session session;
  private boolean retriesDeletions;
  private boolean isOver;

  /// @param system runs the watch
  OwnedKeys(SampoClient client, ActorSystem<?> system, Scope scope) {
    this.client = client;
    this.system = system;
    this.scope = scope;
  }

  /// Keeps the session for one call of [#put].
  ///
  /// @return false if this object is over, or its session
  synchronized boolean reserve(ByteString key) {
    if (isOver || (session != null && !session.isAlive())) {
      return false;
    }
    owners.beginPut(key);
    return true;
  }

  /// Opens the session and the watch. The read before them has the revision at which the watch
  /// begins, and fails if the user may not watch the scope.
  void open() {
    var range = RangeRequest.newBuilder().setKey(scope.key).setRangeEnd(scope.end);
    client
        .get(range.setCountOnly(true).build())
        .thenCompose(read ->
            client
                .openSession(scope.ttl)
                .thenAccept(own -> begin(own, read.getHeader().getRevision())))
        .exceptionally(failure -> {
          end(Optional.of(failure));
          opened.completeExceptionally(failure);
          return null;
        });
  }

  private void begin(Session own, long revision) {
    boolean isWanted;
    synchronized (this) {
      session = own;
      isWanted = !isOver;
    }
    if (isWanted) {
      own.ended().thenRun(this::sessionEnded);
      watch(own, revision);
    } else {
      var unused = own.close();
    }
    opened.complete(own);
  }

  private void watch(Session own, long revision) {
    var changes = WatchCreateRequest.newBuilder().setKey(scope.key).setRangeEnd(scope.end);
    client
        .watch(changes.setStartRevision(revision + 1).build())
        .via(stopWatch.flow())
        .map(update -> apply(update, own))
        .to(
            Sink.onComplete(last -> {
              if (last.isFailure() && end(Optional.of(last.failed().get()))) {
                closeLater();
              }
            }))
        .withAttributes(ActorAttributes.dispatcher("sampo.client.dispatcher"))
        .run(system);
  }

  /// Puts a key if it is absent, after [#reserve]. A key with the name of this owner counts as that
  /// of another one: an earlier process of the owner may still run, cut off from the others.
  ///
  /// @return empty if another owner was faster
  CompletionStage<Optional<Holding>> put(SampoClient caller, ByteString key, ByteString owner) {
    return opened
        .thenCompose(own -> {
          var put = PutRequest.newBuilder().setKey(key).setValue(owner).setLease(own.lease());
          return caller
              .transaction()
              .ifCreated(key, 0)
              .put(put.build())
              .run()
              .thenApply(response -> own(own, key, response));
        })
        .whenComplete((holding, failure) -> {
          synchronized (this) {
            owners.endPut(key);
          }
          deleteGarbage();
          closeIfIdle();
        });
  }

  private Optional<Holding> own(Session own, ByteString key, TxnResponse put) {
    if (!put.getSucceeded()) {
      return Optional.empty();
    }
    var holding = new Holding(own, key, put.getHeader().getRevision());
    Optional<Holding> loser;
    synchronized (this) {
      loser = isOver ? Optional.of(holding) : owners.own(key, holding.revision, holding);
    }
    loser.ifPresent(one -> one.lost.complete(Optional.empty()));
    return Optional.of(holding).filter(Holding::isHeld);
  }

  private WatchUpdate apply(WatchUpdate update, Session own) {
    List<Holding> losers;
    synchronized (this) {
      losers = owners.apply(update, own.lease());
    }
    losers.forEach(holding -> holding.lost.complete(Optional.empty()));
    deleteGarbage();
    closeIfIdle();
    return update;
  }

  private void deleteGarbage() {
    Map<ByteString, Long> garbage;
    synchronized (this) {
      garbage = owners.garbage();
      garbage.keySet().removeIf(deleting::contains);
    }
    garbage.forEach(this::delete);
  }

  private CompletionStage<?> delete(ByteString key, long revision) {
    long lease;
    synchronized (this) {
      deleting.add(key);
      lease = Objects.requireNonNull(session).lease();
    }
    return client
        .txn(deletion(key, revision, lease))
        .whenComplete((response, failure) -> {
          synchronized (this) {
            deleting.remove(key);
            if (failure == null) {
              owners.deleted(key, revision);
            } else if (isTransient(failure) && !retriesDeletions) {
              retriesDeletions = true;
              after(RETRY_PAUSE, this::retryDeletions);
            }
          }
        });
  }

  /// Deletes a key only as one session has put it. The revision alone does not say that: a store
  /// that was emptied or restored may have given it to the key of another owner.
  static TxnRequest deletion(ByteString key, long revision, long lease) {
    var ofSession =
        Compare.newBuilder().setKey(key).setTarget(Compare.CompareTarget.LEASE).setLease(lease);
    return Transaction.request(txn -> txn.ifRevision(key, revision).delete(key)).toBuilder()
        .addCompare(ofSession)
        .build();
  }

  private void retryDeletions() {
    synchronized (this) {
      retriesDeletions = false;
    }
    deleteGarbage();
  }

  /// Whether a request has failed for want of a member that serves.
  private static boolean isTransient(Throwable failure) {
    var cause = Failures.cause(failure);
    return cause instanceof EtcdException
        ? ClientException.isRetryable(cause)
        : !(cause instanceof ClientException.Closed);
  }

  private void after(Duration delay, Runnable task) {
    SchedulerTime.of(system).schedule(delay, system.executionContext(), task);
  }

  private boolean endIfIdle() {
    synchronized (this) {
      if (isOver || !owners.isIdle()) {
        return false;
      }
      isOver = true;
    }
    stopWatch.shutdown();
    return true;
  }

  private void closeIfIdle() {
    if (endIfIdle()) {
      var unused = closeAndEnd();
    }
  }

  private CompletionStage<?> closeAndEnd() {
    return closeSession().whenComplete((revoked, failure) -> ended.complete(null));
  }

  private void sessionEnded() {
    if (end(Optional.empty())) {
      closeLater();
    }
  }

  /// The lease may outlive its session, for example because a new leader has extended it.
  private void closeLater() {
    after(scope.ttl.dividedBy(TIME_TO_STOP), this::closeSession);
  }

  /// Takes all keys from their owners.
  ///
  /// @return false if this object was over
  private boolean end(Optional<Throwable> failure) {
    List<Holding> losers;
    synchronized (this) {
      if (isOver) {
        return false;
      }
      isOver = true;
      losers = owners.clear();
    }
    losers.forEach(holding -> holding.lost.complete(failure));
    stopWatch.shutdown();
    ended.complete(null);
    return true;
  }

  /// Whether [#open] has succeeded.
  boolean hasOpened() {
    return opened.isDone() && !opened.isCompletedExceptionally();
  }

  /// Completes when this object is over, and the release of its last key is no longer in flight.
  CompletionStage<Void> ended() {
    return ended;
  }

  /// Takes all keys from their owners, and deletes them once those have stopped their work.
  CompletionStage<?> close() {
    List<Holding> held;
    synchronized (this) {
      held = owners.all();
    }
    end(Optional.empty());
    return CompletableFuture.allOf(
            held.stream().map(one -> one.told).toArray(CompletableFuture<?>[]::new))
        .thenCompose(stopped -> closeSession().thenRun(() -> {}));
  }

  private CompletionStage<?> closeSession() {
    Session own;
    synchronized (this) {
      own = session;
    }
    if (own == null) {
      return CompletableFuture.completedStage(null);
    }
    return own.close()
        .whenComplete((revoked, failure) -> {
          if (failure != null && isTransient(failure)) {
            after(RETRY_PAUSE, this::closeSession);
          }
        });
  }
}
