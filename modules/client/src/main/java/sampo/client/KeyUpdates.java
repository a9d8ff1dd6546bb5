package sampo.client;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.mvccpb.KeyValue;
import sampo.util.threads.Failures;
import sampo.util.time.Time;

/// The read-modify-write calls of one client ([KeySpace#update]). Those of one key do not compete,
/// but run in rounds of two requests. Thread-safe.
///
/// 1. A round takes all updates that wait for the key, and reads the key.
/// 2. It applies their changes in the order of the calls, each to the result of the one before.
/// 3. A transaction writes the last result if the key has not changed since the read. Then each
///    caller gets its own result, or the exception of its change.
/// 4. Otherwise another client was faster, and the updates wait for the next round.
///
/// Each update has the timeout of its caller, and the requests of a round have the longest of them.
/// An update that ends while it is in no transaction is never written.
final class KeyUpdates {

  /// A larger value is written alone, so that a request that is too large fails only its caller.
  private static final int LARGEST_SHARED = 64 << 10;

  /// An update outlasts its timeout by this time, in which the request that has the same timeout
  /// fails with a more exact reason.
  private static final Duration GRACE = Duration.ofMillis(200);

  /// A round applies no further change after this time, so that slow changes are written before
  /// their timeouts.
  private static final Duration LONGEST_ROUND = GRACE.dividedBy(4);

  /// A result for a caller, and the bytes of that value.
  record Changed<V>(V value, ByteString bytes) {}

  /// One call.
  private static final class Update<V> {
    final SampoClient client;
    final Duration timeout;
    final Time time;
    final long begunNanos;
    final Function<Optional<ByteString>, Changed<V>> change;
    final CompletableFuture<V> outcome = new CompletableFuture<>();
    final CompletableFuture<V> stage = new CompletableFuture<>();

    /// Whether a transaction in flight contains the change.
    private boolean isSent;

    private boolean isExpired;

    Update(
        SampoClient client,
        Time time,
        Duration timeout,
        Function<Optional<ByteString>, Changed<V>> change) {
      this.client = client;
      this.time = time;
      this.begunNanos = time.nanoTime();
      this.timeout = timeout;
      this.change = change;
    }

    Duration remaining() {
      return timeout.minusNanos(time.nanoTime() - begunNanos);
    }

    /// An update with an outcome can still be among the waiting ones, and must not run again.
    private boolean isOpen() {
      return !isExpired && !outcome.isDone() && !stage.isDone();
    }

    synchronized boolean isWanted() {
      return isOpen() && remaining().compareTo(Duration.ZERO) > 0;
    }

    /// @return false if the change must not be sent any more
    synchronized boolean send() {
      isSent = isOpen();
      return isSent;
    }

    synchronized void notApplied() {
      isSent = false;
    }

    /// Keeps the change out of later transactions.
    ///
    /// @return whether one in flight contains it
    synchronized boolean expire() {
      isExpired = true;
      return isSent;
    }

    void timeOut(ByteString key) {
      String what = "the update of \"%s\"".formatted(key.toStringUtf8());
      outcome.completeExceptionally(
          expire()
              ? new ClientException.OutcomeUnknown(
                  "the outcome of %s is unknown: no member responded within %d ms"
                      .formatted(what, timeout.toMillis()),
                  null)
              : new ClientException.TimedOut(
                  ("%s was not written within %d ms: members are slow, or other clients change"
                          + " the key all the time")
                      .formatted(what, timeout.toMillis())));
    }

    /// Applies the change. It runs code of the application.
    Step apply(Optional<ByteString> value) {
      try {
        var changed = change.apply(value);
        return new Step(
            this, Optional.of(changed.bytes()), () -> outcome.complete(changed.value()));
      } catch (Throwable thrown) {
        return new Step(this, Optional.empty(), () -> outcome.completeExceptionally(thrown));
      }
    }
  }

  /// An update in a round.
  ///
  /// @param written empty if the change has thrown
  /// @param report gives the caller the outcome, which is valid once the round is
  private record Step(Update<?> update, Optional<ByteString> written, Runnable report) {

    boolean isLarge() {
      return written.filter(bytes -> bytes.size() > LARGEST_SHARED).isPresent();
    }
  }

  /// The updates without an outcome, in the order of their calls. A key is here while it has
  /// rounds.
  private final Map<ByteString, Set<Update<?>>> waiting = new HashMap<>();

  /// The most updates in one round.
  private final long perRound;

  /// @param combines whether updates may share a round
  KeyUpdates(boolean combines) {
    this.perRound = combines ? Long.MAX_VALUE : 1;
  }

  /// Changes a key.
  ///
  /// @param change gets the present value; it may run several times, on the threads for callbacks
  <V> CompletionStage<V> update(
      SampoClient client, ByteString key, Function<Optional<ByteString>, Changed<V>> change) {
    var inner = client.inner();
    var update = new Update<>(client, inner.threads().time(), inner.settings().timeout(), change);
    boolean isFirst;
    synchronized (this) {
      isFirst = !waiting.containsKey(key);
      waiting.computeIfAbsent(key, any -> new LinkedHashSet<>()).add(update);
    }
    var timer = inner.countDown(update.timeout);
    timer.thenCompose(over -> inner.countDown(GRACE)).thenRun(() -> update.timeOut(key));
    var forget = inner.calls().atClose(() -> close(update));
    update.outcome.whenComplete((value, failure) -> {
      timer.cancel(false);
      forget.run();
      remove(key, update);
      inner.deliver(update.stage, value, failure);
    });
    update.stage.whenComplete((value, failure) -> update.outcome.cancel(false));
    if (isFirst) {
      round(key);
    }
    return update.stage;
  }

  /// A transaction in flight ends with the client too, and knows whether it was sent.
  private static void close(Update<?> update) {
    if (!update.expire()) {
      update.outcome.completeExceptionally(new ClientException.Closed());
    }
  }

  private synchronized void remove(ByteString key, Update<?> update) {
    var updates = waiting.get(key);
    if (updates != null) {
      updates.remove(update);
    }
  }

  /// The updates of the next round; if there are none, the rounds of the key end.
  private synchronized List<Update<?>> take(ByteString key) {
    var wanted =
        waiting.getOrDefault(key, Set.of()).stream()
            .filter(Update::isWanted)
            .limit(perRound)
            .toList();
    if (wanted.isEmpty()) {
      waiting.remove(key);
    }
    return wanted;
  }

  private void round(ByteString key) {
    var updates = take(key);
    if (updates.isEmpty()) {
      return;
    }
    var callbacks = updates.get(0).client.inner().threads().callbacks();
    CompletableFuture.completedStage(updates)
        .thenCompose(all -> clientOf(all).get(key))
        .thenComposeAsync(found -> write(key, found, updates), callbacks)
        .whenComplete((done, failure) -> {
          if (failure != null) {
            updates.forEach(one -> one.outcome.completeExceptionally(Failures.cause(failure)));
          }
          round(key);
        });
  }

  private static SampoClient clientOf(List<Update<?>> updates) {
    var last = Collections.max(updates, Comparator.comparing(Update::remaining));
    return last.client.withTimeout(Collections.max(List.of(last.remaining(), LONGEST_ROUND)));
  }

  /// Steps 2 to 4.
  private static CompletionStage<?> write(
      ByteString key, RangeResponse found, List<Update<?>> updates) {
    Optional<KeyValue> before = found.getKvsList().stream().findFirst();
    var steps = apply(before.map(KeyValue::getValue), updates);
    var writes = steps.stream().filter(step -> step.written().isPresent()).toList();
    if (writes.isEmpty()) {
      steps.forEach(step -> step.report().run());
      return CompletableFuture.completedStage(null);
    }
    List<Update<?>> writers = writes.stream().<Update<?>>map(Step::update).toList();
    if (!writers.stream().allMatch(Update::send)) {
      // Later results are based on a change that has ended meanwhile.
      writers.forEach(KeyUpdates::notApplied);
      return CompletableFuture.completedStage(null);
    }
    var value = writes.get(writes.size() - 1).written().orElseThrow();
    var put =
        PutRequest.newBuilder().setKey(key).setValue(value).setIgnoreLease(before.isPresent());
    var client = clientOf(writers);
    return client
        .transaction()
        .ifRevision(key, before.map(KeyValue::getModRevision).orElse(0L))
        .put(put.build())
        .run()
        .handle((response, failure) -> {
          if (failure != null) {
            writers.forEach(one -> one.outcome.completeExceptionally(Failures.cause(failure)));
          } else if (response.getSucceeded()) {
            steps.forEach(step -> step.report().run());
          } else {
            writers.forEach(KeyUpdates::notApplied);
            return client.pauseForOthers();
          }
          return CompletableFuture.<Void>completedStage(null);
        })
        .thenCompose(next -> next);
  }

  private static void notApplied(Update<?> update) {
    update.notApplied();
    if (update.client.inner().calls().isClosed()) {
      close(update);
    }
  }

  /// Applies as many changes as can share a transaction.
  private static List<Step> apply(Optional<ByteString> before, List<Update<?>> updates) {
    var steps = new ArrayList<Step>();
    var value = before;
    var time = updates.get(0).time;
    long begun = time.nanoTime();
    for (Update<?> update : updates) {
      if (update.isWanted()) {
        var step = update.apply(value);
        if (steps.isEmpty() || !step.isLarge()) {
          steps.add(step);
        }
        if (step.isLarge() || time.nanoTime() - begun > LONGEST_ROUND.toNanos()) {
          break;
        }
        value = step.written().isPresent() ? step.written() : value;
      }
    }
    return steps;
  }
}
