package sampo.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.LockRecipe;
import sampo.etcd.LockRecipe.Ticket;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.threads.Failures;

/// The place of a session in the queue of a lock or an election ([LockRecipe]):
///
/// 1. A transaction adds the key of the session to the queue. It is repeated until its outcome is
///    known.
/// 2. While too many older keys exist ([LockQueue]), the client watches until one is deleted.
/// 3. The client reads its own key, which is gone if the lease has expired meanwhile.
/// 4. When the caller gives up or releases its place, a transaction deletes the key. This too is
///    repeated until its outcome is known, because a forgotten key blocks the queue as long as the
///    session lives.
///
/// A session is in a queue once, but a call of the Lock service with its lease has the same key. So
/// the client keeps the rules of that service for a key that it has not created: it does not delete
/// it when the caller gives up, writes it before the caller has its turn, and starts again if it is
/// deleted before that.
///
/// The client does this itself instead of calling etcd's Lock service: the outcome of a call that
/// waits is unknown when its member fails, and a member does not learn that a remote caller has
/// gone.
final class LockWaiter {

  private final InnerClient client;
  private final Session session;
  private final LockQueue queue;
  private final Ticket ticket;
  private final ByteString value;

  /// Whether somebody else has created the key.
  private final boolean isForeign;

  private final AtomicBoolean leaving = new AtomicBoolean();
  private final CompletableFuture<Void> left = new CompletableFuture<>();

  private LockWaiter(
      InnerClient client,
      Session session,
      LockQueue queue,
      Ticket ticket,
      ByteString value,
      boolean isForeign) {
    this.value = value;
    this.isForeign = isForeign;
    this.client = client;
    this.session = session;
    this.queue = queue;
    this.ticket = ticket;
  }

  /// Waits for the first place in a queue.
  ///
  /// @return if it fails or is cancelled, the session leaves the queue
  static CompletableFuture<LockWaiter> first(
      InnerClient client, Session session, LockQueue queue, ByteString value, Duration atMost) {
    var name = queue.lock();
    if (!session.isAlive()) {
      return CompletableFuture.failedFuture(ended());
    }
    if (!session.enter(name)) {
      return CompletableFuture.failedFuture(
          new ClientException.AlreadyInQueue(
              "this session is in the queue %s already".formatted(name.toStringUtf8())));
    }
    var wait = new CompletableFuture<LockWaiter>();
    var notFree =
        new ClientException.NotFree(
            "%s was not free within %d ms".formatted(name.toStringUtf8(), atMost.toMillis()));
    var timer = client.threads().after(atMost, () -> wait.completeExceptionally(notFree));
    var unused = wait.whenComplete((place, failure) -> timer.cancel());
    enter(client, session, queue, value, wait);
    return wait;
  }

  private static void enter(
      InnerClient client,
      Session session,
      LockQueue queue,
      ByteString value,
      CompletableFuture<LockWaiter> wait) {
    var enter = LockRecipe.enter(queue.name(), session.lease(), value);
    var attempts = new AtomicInteger();
    // Also a caller that has given up must know whether its key exists.
    repeated(
            client,
            () -> {
              attempts.incrementAndGet();
              return client.txn(enter);
            },
            session::isAlive)
        .whenComplete(
            (answer, failure) -> {
              if (failure == null) {
                var ticket = Ticket.of(queue.name(), session.lease(), answer);
                // A key that a retry finds may be that of an earlier attempt.
                boolean isForeign = ticket.before() != null && attempts.get() == 1;
                new LockWaiter(client, session, queue, ticket, value, isForeign).await(wait);
              } else {
                session.left(queue.lock());
                fail(wait, failure);
              }
            });
  }

  private static <R> CompletionStage<R> repeated(
      InnerClient client, Supplier<CompletionStage<R>> request, BooleanSupplier goesOn) {
    return Retries.of(request, client::pause, goesOn);
  }

  private static void fail(CompletableFuture<?> wait, Throwable failure) {
    var cause = Failures.cause(failure);
    boolean hasNoLease =
        cause instanceof EtcdException refused && refused.error() == EtcdError.LEASE_NOT_FOUND;
    wait.completeExceptionally(hasNoLease ? ended() : cause);
  }

  private static ClientException ended() {
    return new ClientException.SessionEnded("the session has ended, and its place in the queue");
  }

  private void await(CompletableFuture<LockWaiter> wait) {
    var unused =
        wait.whenComplete(
            (place, failure) -> {
              if (failure != null) {
                giveUp();
              }
            });
    if (queue.waitsForItself() && ticket.isFirst()) {
      take(wait);
    } else {
      awaitPredecessor(wait);
    }
  }

  private void awaitPredecessor(CompletableFuture<LockWaiter> wait) {
    read(
        wait,
        queue.predecessors(ticket.revision()),
        found -> {
          if (queue.isFree(found)) {
            confirm(wait);
          } else {
            awaitDeletion(wait, found);
          }
        });
  }

  private void awaitDeletion(CompletableFuture<LockWaiter> wait, RangeResponse found) {
    client
        .awaitChange(queue.deletion(found), () -> isWaiting(wait))
        .whenComplete(
            (place, failure) -> {
              if (failure == null) {
                awaitPredecessor(wait);
              } else {
                fail(wait, failure);
              }
            });
  }

  private void confirm(CompletableFuture<LockWaiter> wait) {
    read(
        wait,
        RangeRequest.newBuilder().setKey(ticket.key()).build(),
        own -> {
          if (own.getKvsCount() > 0 && own.getKvs(0).getCreateRevision() == ticket.revision()) {
            take(wait);
          } else {
            lost(wait);
          }
        });
  }

  private void lost(CompletableFuture<LockWaiter> wait) {
    if (!isForeign) {
      wait.completeExceptionally(ended());
    } else if (!leaving.getAndSet(true)) {
      enter(client, session, queue, value, wait);
    }
  }

  private void take(CompletableFuture<LockWaiter> wait) {
    if (!isForeign) {
      complete(wait);
    } else if (!wait.isDone()) {
      var claim = LockRecipe.claim(ticket.key(), ticket.revision());
      repeated(client, () -> client.txn(claim), () -> isWaiting(wait))
          .whenComplete(
              (claimed, failure) -> {
                if (failure != null) {
                  fail(wait, failure);
                } else if (claimed.getSucceeded()) {
                  complete(wait);
                } else {
                  lost(wait);
                }
              });
    }
  }

  private void complete(CompletableFuture<LockWaiter> wait) {
    if (session.isAlive()) {
      wait.complete(this);
    } else {
      wait.completeExceptionally(ended());
    }
  }

  /// Reads keys while the caller waits.
  private void read(
      CompletableFuture<LockWaiter> wait, RangeRequest request, Consumer<RangeResponse> next) {
    if (!isWaiting(wait)) {
      wait.completeExceptionally(ended());
      return;
    }
    repeated(client, () -> client.get(request), () -> isWaiting(wait))
        .whenComplete(
            (found, failure) -> {
              if (failure == null) {
                next.accept(found);
              } else {
                fail(wait, failure);
              }
            });
  }

  private boolean isWaiting(CompletableFuture<?> wait) {
    return !wait.isDone() && session.isAlive();
  }

  ByteString key() {
    return ticket.key();
  }

  /// The create revision of the key.
  long revision() {
    return ticket.revision();
  }

  long lease() {
    return ticket.lease();
  }

  /// Whether the session lives and has not left the queue.
  boolean isHeld() {
    return !leaving.get() && session.isAlive();
  }

  /// Leaves the queue. A second call has no effect.
  ///
  /// @return completes when the key is deleted; fails if the session ends before a member says so
  CompletionStage<Void> leave() {
    return leave(LockRecipe.leave(ticket.key(), ticket.revision()));
  }

  /// Leaves the queue for a caller that has not had its turn. The key stays if another call has
  /// created or claimed it.
  void giveUp() {
    if (!isForeign) {
      leave(LockRecipe.withdraw(ticket.key(), ticket.revision(), 1));
    } else if (!leaving.getAndSet(true)) {
      session.left(queue.lock());
    }
  }

  private CompletionStage<Void> leave(TxnRequest leave) {
    if (!leaving.getAndSet(true)) {
      repeated(client, () -> client.txn(leave), session::isAlive)
          .whenComplete(
              (done, failure) -> {
                session.left(queue.lock());
                if (failure == null) {
                  left.complete(null);
                } else {
                  left.completeExceptionally(Failures.cause(failure));
                }
              });
    }
    return left.minimalCompletionStage();
  }
}
