package sampo.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import sampo.client.recipes.LockQueue;
import sampo.util.threads.Failures;

/// One call of a recipe: its time limit, and the stage of its caller. The call has one [LockWaiter]
/// in each session that it waits in. Thread-safe.
///
/// 1. When the caller's time is over, the call fails as soon as an older key is known. So a free
///    lock is granted however short that time is.
/// 2. If no member says whether there is such a key, the call fails when the timeout of a request
///    is over too.
/// 3. A call that fails withdraws its key before the caller learns of the failure, unless that
///    takes longer than one attempt of a request.
/// 4. A caller that completes or cancels its stage has abandoned the call, and its key is
///    withdrawn.
///
/// With `sampo.client.strict-lock-timeout`, steps 2 and 3 add nothing to the caller's time.
///
/// @param <T> the result for the caller
final class LockCall<T> {

  private final InnerClient client;
  private final LockQueue queue;
  private final ByteString value;
  private final Duration atMost;
  private final Function<LockWaiter, T> granted;
  private final Function<Throwable, CompletableFuture<T>> failed;
  private final CompletableFuture<LockWaiter> outcome = new CompletableFuture<>();
  private final CompletableFuture<T> stage = new CompletableFuture<>();

  private volatile @Nullable LockWaiter waiter;
  private volatile @Nullable T result;
  private volatile @Nullable ByteString obstacle;
  private volatile @Nullable Throwable lastFailure;
  private volatile boolean isTimeOver;

  /// @param atMost the time to wait for other owners; zero if negative
  /// @param granted makes the result of a call that has its turn
  /// @param failed makes the result or the failure of any other call
  LockCall(
      InnerClient client,
      LockQueue queue,
      ByteString value,
      Duration atMost,
      Function<LockWaiter, T> granted,
      Function<Throwable, CompletableFuture<T>> failed) {
    this.client = client;
    this.queue = queue;
    this.value = Objects.requireNonNull(value, "value");
    this.atMost = atMost.isNegative() ? Duration.ZERO : atMost;
    this.granted = granted;
    this.failed = failed;
  }

  /// A call for a lock or a leadership, whose result is its place.
  static LockCall<LockWaiter> exclusive(
      InnerClient client, String name, ByteString value, Duration atMost) {
    return new LockCall<>(
        client,
        LockQueue.exclusive(name),
        value,
        atMost,
        place -> place,
        CompletableFuture::failedFuture);
  }

  /// Starts the timers.
  ///
  /// @return the stage for the caller
  CompletableFuture<T> start() {
    var wait = client.countDown(atMost);
    var longest = Collections.max(List.of(atMost, client.settings().timeout()));
    var limit = client.countDown(isStrict() ? atMost : longest);
    var forget = client.calls().atClose(() -> fail(new ClientException.Closed()));
    wait.thenRun(this::timeOver);
    limit.thenRun(() -> fail(notFree(obstacle)));
    outcome.whenComplete((place, failure) -> {
      wait.cancel(false);
      limit.cancel(false);
      forget.run();
      if (failure == null) {
        client.threads().callbacks().execute(() -> grant(place));
      } else {
        withdrawAndReport(Failures.cause(failure));
      }
    });
    stage.whenComplete((any, failure) -> withdrawIfAbandoned());
    return stage;
  }

  /// Whether `atMost` bounds the whole call. A call without any time could never succeed then.
  private boolean isStrict() {
    return client.calls().recipes().strictLockTimeout() && !atMost.isZero();
  }

  LockQueue queue() {
    return queue;
  }

  ByteString value() {
    return value;
  }

  /// Completes when a call that has failed or was released has no place any more.
  CompletableFuture<Void> gone() {
    var place = waiter;
    return place == null ? CompletableFuture.completedFuture(null) : place.gone();
  }

  /// Whether the call has no outcome yet.
  boolean isOpen() {
    return !outcome.isDone();
  }

  /// Whether the caller will never own the lock. This is true as soon as the caller can know it,
  /// which may be before the key is withdrawn.
  boolean isInVain() {
    if (outcome.isCompletedExceptionally()) {
      return true;
    }
    var own = result;
    return stage.isDone()
        && (own == null || stage.isCompletedExceptionally() || stage.join() != own);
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

  private void timeOver() {
    isTimeOver = true;
    var key = obstacle;
    if (key != null) {
      fail(notFree(key));
    }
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

  private void grant(LockWaiter place) {
    T own = granted.apply(place);
    result = own;
    stage.complete(own);
  }

  private void withdrawIfAbandoned() {
    if (isInVain()) {
      outcome.cancel(false);
      var place = waiter;
      if (place != null) {
        place.giveUp();
      }
    }
  }

  private void withdrawAndReport(Throwable failure) {
    var place = waiter;
    if (place != null) {
      place.giveUp();
    }
    var withdrawn =
        place == null || !place.hasEntered() || isStrict()
            ? CompletableFuture.completedFuture(null)
            : client.within(client.settings().attemptTimeout(), place.gone());
    withdrawn.thenRunAsync(() -> report(failure), client.threads().callbacks());
  }

  private void report(Throwable failure) {
    failed
        .apply(failure)
        .whenComplete((instead, reported) -> {
          if (reported == null) {
            stage.complete(instead);
          } else {
            stage.completeExceptionally(reported);
          }
        });
  }
}
