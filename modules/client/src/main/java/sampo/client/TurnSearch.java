package sampo.client;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import sampo.client.recipes.LockQueue;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;

/// Waits until no older key is in the way of a [LockWaiter]. Thread-safe.
///
/// 1. While an older key is in the way ([LockQueue]), the client watches for its deletion, and then
///    reads the queue again.
/// 2. Of the places of one session and recipe only the first watches. The next one reads the queue
///    when that search has ended, so a deletion causes few requests however many callers wait.
/// 3. The client must see its own key after that; it is gone if the lease has expired meanwhile.
final class TurnSearch {

  /// The result of a search.
  sealed interface Outcome {}

  /// The key has its turn.
  ///
  /// @param seen a revision at which it existed
  record Turn(long seen) implements Outcome {}

  /// The key of the place is gone.
  record KeyGone() implements Outcome {}

  private final Session session;
  private final InnerClient client;
  private final LockCall call;
  private final LockWaiter place;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /// The steps that wake later places at the end of this search.
  private final Set<Runnable> followers = ConcurrentHashMap.newKeySet();

  TurnSearch(Session session, LockCall call, LockWaiter place) {
    this.session = session;
    this.client = session.inner();
    this.call = call;
    this.place = place;
  }

  /// @return may never complete after [#end]
  CompletionStage<Outcome> start(QueueWrites.Entry entry) {
    var outcome = new CompletableFuture<Outcome>();
    if (entry.isFirst()) {
      outcome.complete(new Turn(entry.seen()));
    } else {
      entry.predecessor().ifPresentOrElse(older -> await(older, outcome), () -> look(outcome));
    }
    return outcome;
  }

  /// Ends the watch, and lets later places look, because the place waits no more.
  void end() {
    ended.complete(null);
    for (var follower : List.copyOf(followers)) {
      client.threads().own().execute(follower);
    }
  }

  private void look(CompletableFuture<Outcome> outcome) {
    if (place.isWaiting()) {
      var search = place.queue().search(place.key(), place.revision(), this::read);
      failWith(search.thenAccept(found -> looked(found, outcome)), outcome);
    }
  }

  private void looked(LockQueue.Found found, CompletableFuture<Outcome> outcome) {
    if (found instanceof LockQueue.Obstacle obstacle) {
      await(obstacle, outcome);
      return;
    }
    call.waitsForNobody();
    if (found instanceof LockQueue.Free free && free.seen() != 0) {
      outcome.complete(new Turn(free.seen()));
    } else {
      var own = read(RangeRequest.newBuilder().setKey(place.key()).build());
      failWith(own.thenApply(this::outcomeOf).thenAccept(outcome::complete), outcome);
    }
  }

  private Outcome outcomeOf(RangeResponse own) {
    return own.getKvsCount() > 0 && own.getKvs(0).getCreateRevision() == place.revision()
        ? new Turn(own.getHeader().getRevision())
        : new KeyGone();
  }

  private void await(LockQueue.Obstacle obstacle, CompletableFuture<Outcome> outcome) {
    call.waitsFor(obstacle.key());
    if (place.isWaiting()) {
      var ahead = session.queues().ahead(place);
      CompletableFuture<?> change =
          ahead.isPresent()
              ? ahead.get().search().follow()
              : client.awaitChange(obstacle.deletion());
      ended.thenRun(() -> change.cancel(false));
      failWith(change.thenRun(() -> look(outcome)), outcome);
    }
  }

  /// Completes when this search has ended. A follower that cancels the wait is forgotten, because
  /// this place may wait for days.
  private CompletableFuture<Void> follow() {
    var follower = new CompletableFuture<Void>();
    Runnable wake = () -> follower.complete(null);
    followers.add(wake);
    follower.whenComplete((woken, cancelled) -> followers.remove(wake));
    if (ended.isDone()) {
      end();
    }
    return follower;
  }

  private CompletionStage<RangeResponse> read(RangeRequest request) {
    return call.retried(() -> client.get(request), place::isWaiting);
  }

  private static void failWith(CompletionStage<?> step, CompletableFuture<Outcome> outcome) {
    step.whenComplete((done, failure) -> {
      if (failure != null) {
        outcome.completeExceptionally(failure);
      }
    });
  }
}
