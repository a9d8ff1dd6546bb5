package sampo.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.client.recipes.LockQueue;
import sampo.coordination.Fence;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.util.threads.Failures;

/// One call of a recipe, with its time limit. The call has one [LockWaiter] in each session that it
/// waits in. Thread-safe.
///
/// 1. When the caller's time is over, the call fails as soon as an older key is known. So a free
///    lock is granted however short that time is.
/// 2. If no member says whether there is such a key, the call fails when the timeout of a request
///    is over too. With `sampo.client.strict-lock-timeout` it fails at the caller's time.
/// 3. A call that fails or is cancelled withdraws its key.
final class LockCall {

  private final InnerClient client;
  private final LockQueue queue;
  private final ByteString value;
  private final Duration atMost;
  private final BooleanSupplier isCallerGone;
  private final long responsesBefore;
  private final CompletableFuture<LockWaiter> outcome = new CompletableFuture<>();

  private volatile @Nullable LockWaiter waiter;
  private volatile @Nullable ByteString obstacle;
  private volatile @Nullable Fence owner;
  private volatile @Nullable Throwable lastFailure;
  private volatile boolean isTimeOver;

  /// @param atMost the time to wait for other owners; zero if negative
  /// @param isCallerGone whether the caller knows that it will not use the lock
  LockCall(
      InnerClient client,
      LockQueue queue,
      ByteString value,
      Duration atMost,
      BooleanSupplier isCallerGone) {
    this.client = client;
    this.queue = queue;
    this.value = Objects.requireNonNull(value, "value");
    this.atMost = atMost.isNegative() ? Duration.ZERO : atMost;
    this.isCallerGone = isCallerGone;
    this.responsesBefore = client.calls().responses().all();
  }

  /// A call for a lock or a leadership, whose caller uses the outcome itself.
  static LockCall exclusive(InnerClient client, String name, ByteString value, Duration atMost) {
    return new LockCall(client, LockQueue.exclusive(name), value, atMost, () -> false);
  }

  /// Starts the timers.
  ///
  /// @return the outcome, which completes on a thread of the client
  CompletableFuture<LockWaiter> start() {
    var wait = client.countDown(atMost);
    var longest = Collections.max(List.of(atMost, client.settings().timeout()));
    var limit = client.countDown(isStrict() ? atMost : longest);
    var forget = client.calls().atClose(() -> fail(new ClientException.Closed()));
    wait.thenRun(this::timeOver);
    limit.thenRun(this::expire);
    outcome.whenComplete((place, failure) -> {
      wait.cancel(false);
      limit.cancel(false);
      forget.run();
      if (failure != null) {
        cancel();
      }
    });
    return outcome;
  }

  /// Whether `atMost` bounds the whole call. A call without any time could never succeed then.
  boolean isStrict() {
    return client.calls().recipes().strictLockTimeout() && !atMost.isZero();
  }

  LockQueue queue() {
    return queue;
  }

  ByteString value() {
    return value;
  }

  CompletableFuture<LockWaiter> outcome() {
    return outcome;
  }

  /// Completes when a call that has failed or was released has no place any more.
  CompletableFuture<Void> gone() {
    var place = waiter;
    return place == null ? CompletableFuture.completedFuture(null) : place.gone();
  }

  /// Whether a member has said that the call has a key.
  boolean hasEntered() {
    var place = waiter;
    return place != null && place.hasEntered();
  }

  /// Whether the call has no outcome yet.
  boolean isOpen() {
    return !outcome.isDone();
  }

  boolean isTimeOver() {
    return isTimeOver;
  }

  /// Whether the caller will never own the lock. This is true as soon as the caller can know it,
  /// which may be before the key is withdrawn.
  boolean isAbandoned() {
    return outcome.isCompletedExceptionally() || isCallerGone.getAsBoolean();
  }

  /// The first key of the queue when the call has come to it; empty if no member has responded.
  Optional<Fence> owner() {
    return Optional.ofNullable(owner);
  }

  void waitsBehind(Fence first) {
    owner = first;
  }

  /// Notes the place of the call in a session.
  void waitsAs(LockWaiter place) {
    waiter = place;
    waitsForNobody();
    if (!isOpen()) {
      place.giveUp();
    }
  }

  /// Notes an older key that the call must wait for.
  void waitsFor(ByteString key) {
    obstacle = key;
    if (isTimeOver) {
      fail(notFree(key));
    }
  }

  void waitsForNobody() {
    obstacle = null;
  }

  /// Waits without a key until the key of an owner is gone, or the client cannot tell.
  ///
  /// @return never fails
  CompletionStage<Void> awaitOwner(Fence known) {
    return client
        .get(RangeRequest.newBuilder().setKey(known.key()).setKeysOnly(true).build())
        .thenCompose(found -> awaitDeletion(known, found))
        .handle((deleted, failure) -> null);
  }

  private CompletionStage<?> awaitDeletion(Fence known, RangeResponse found) {
    if (found.getKvsCount() > 0 && found.getKvs(0).getCreateRevision() == known.token()) {
      waitsBehind(known);
      waitsFor(known.key());
      if (isOpen()) {
        long seen = found.getHeader().getRevision();
        var change = client.awaitChange(LockQueue.deletionOf(known.key(), seen));
        outcome.whenComplete((place, failure) -> change.cancel(false));
        return change;
      }
    }
    return CompletableFuture.completedStage(null);
  }

  /// Sends a request until it succeeds or fails for good.
  ///
  /// @param request has the same effect when it runs twice
  /// @param goesOn whether to try again after a failure that may pass
  <R> CompletionStage<R> retried(Supplier<CompletionStage<R>> request, BooleanSupplier goesOn) {
    return request
        .get()
        .exceptionallyCompose(failure -> {
          retriesAfter(failure);
          return ClientException.isRetryable(Failures.cause(failure)) && goesOn.getAsBoolean()
              ? client.pause().thenCompose(passed -> retried(request, goesOn))
              : CompletableFuture.failedStage(Failures.cause(failure));
        });
  }

  /// Notes the failure of a request that is retried.
  void retriesAfter(Throwable failure) {
    lastFailure = Failures.cause(failure);
  }

  void succeed(LockWaiter place) {
    if (!outcome.complete(place)) {
      place.giveUp();
    }
  }

  void fail(Throwable failure) {
    outcome.completeExceptionally(Failures.cause(failure));
  }

  /// Ends the call, and withdraws its key even if it has its turn.
  void cancel() {
    outcome.cancel(false);
    var place = waiter;
    if (place != null) {
      place.giveUp();
    }
  }

  /// Fails the call at a deadline, unless it is one of a burst that the members are working
  /// through: it would be refused a free lock then. The timeout of a request still ends it.
  void expireAt(CompletionStage<Void> deadline) {
    expireAt(deadline, client.calls().responses().toLocks());
  }

  private void expireAt(CompletionStage<Void> deadline, long responses) {
    deadline.thenRun(() -> {
      long now = client.calls().responses().toLocks();
      if (now == responses || lastFailure != null) {
        expire();
      } else if (isOpen()) {
        expireAt(client.countDown(client.settings().knockTimeout()), now);
      }
    });
  }

  /// Whether the members have served other requests during the call, and none of its own has
  /// failed.
  boolean isOnlyDelayed() {
    return lastFailure == null && client.calls().responses().all() != responsesBefore;
  }

  /// Fails a call that is still open, whether or not a member has responded.
  private void expire() {
    if (isOpen()) {
      fail(notFree());
    }
  }

  private void timeOver() {
    isTimeOver = true;
    var key = obstacle;
    if (key != null) {
      fail(notFree(key));
    }
  }

  ClientException notFree() {
    return notFree(obstacle);
  }

  private ClientException notFree(@Nullable ByteString key) {
    long millis = Collections.min(List.of(atMost, Duration.ofMillis(Long.MAX_VALUE))).toMillis();
    String what = "%s was not free within %d ms".formatted(queue.name(), millis);
    if (key != null) {
      return new ClientException.NotFree(
          "%s: it waits for the key \"%s\"".formatted(what, key.toStringUtf8()), key, null);
    }
    var last = lastFailure;
    var cause =
        last != null
            ? last
            : new ClientException.TimedOut("no member has responded: " + client.route().describe());
    return new ClientException.NotFree(
        "%s, or no member could grant it: %s".formatted(what, cause.getMessage()),
        ByteString.EMPTY,
        cause);
  }
}
