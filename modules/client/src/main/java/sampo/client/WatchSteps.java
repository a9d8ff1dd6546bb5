package sampo.client;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import sampo.client.requests.SeenHistory;
import sampo.client.requests.Updates;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.util.threads.Failures;

/// A watch as a series of requests. Each step sends one request when the consumer wants the next
/// update, and its answer is the update. The position of the watch is known to the client only, so
/// any member can answer the next request.
///
/// 1. A watch without a start revision reads the newest revision, and begins after it.
/// 2. It asks for the next events ([sampo.api.ask.WatchPoll]), again and again.
/// 3. When the next events are compacted, it lists all pairs in pages of one revision, and
///    continues with step 2 after that revision.
/// 4. When no member serves a request, the watch waits, and sends the same request again.
/// 5. After that, and when a member is behind the watch, it reads the newest revision. If this or a
///    page shows that the history has changed ([SeenHistory]), it lists as in step 3.
/// 6. So it does when any other response to the client has shown that
///    ([sampo.client.requests.HistoryChanges]).
final class WatchSteps implements Updates<WatchUpdate> {

  /// The most pairs that a page has at first, and later.
  private static final int FIRST_PAGE = 64;

  private static final int LARGEST_PAGE = 1024;

  /// The size that pages approach when values are large.
  private static final long PAGE_BYTES = 2 << 20;

  private static final long UNKNOWN = -1;

  /// The requests that a watch sends, which are those of [SampoClient].
  interface Requests {
    CompletionStage<RangeResponse> range(RangeRequest request);

    /// The next events, or a response without any after some time.
    ///
    /// @param received see [sampo.api.ask.WatchPoll]
    CompletionStage<WatchResponse> events(WatchCreateRequest request, int received);

    /// Completes after the time that the client waits after an interruption.
    CompletionStage<?> pause();

    /// The number of [sampo.client.requests.HistoryChanges] that the client has detected.
    default long historyChanges() {
      return 0;
    }

    /// Whether another cluster id alone shows another history.
    default boolean checksClusterId() {
      return true;
    }

    /// The requests of one run of a watch, which ends with [#close].
    default Requests open() {
      return this;
    }

    /// Ends a run of a watch.
    default void close() {}
  }

  /// The next step of a watch.
  sealed interface State {}

  /// The watch has no revision yet.
  private enum Begin implements State {
    BEGIN
  }

  /// @param next the first revision that is not complete
  /// @param received the number of events of this revision that are already delivered
  private record Changes(long next, int received) implements State {}

  /// @param revision the revision of the list; 0 before the first page
  /// @param from the first key of the next page
  private record Pages(long revision, ByteString from, int limit) implements State {}

  /// The history may have changed; if it has not, the watch continues with `next`.
  ///
  /// @param hasPolled whether a member has just responded without events, which is an update
  private record Doubted(Changes next, boolean hasPolled) implements State {}

  private record Paused(State next) implements State {}

  /// An update, and the step after it.
  private record Step(State next, WatchUpdate update) {}

  private final WatchCreateRequest request;
  private final Requests requests;
  private final SeenHistory seen;

  /// The changes of the history before the position of this watch; [#UNKNOWN] while it has none.
  private volatile long historyChanges = UNKNOWN;

  private volatile State state;

  private WatchSteps(WatchCreateRequest request, boolean isListed, Requests requests) {
    this.request = request;
    this.requests = requests;
    this.seen = new SeenHistory(requests.checksClusterId());
    this.state = isListed ? firstPage() : firstChanges();
  }

  /// Begins a run of a watch.
  ///
  /// @param isListed whether the watch begins with a list
  static WatchSteps open(WatchCreateRequest request, boolean isListed, Requests requests) {
    return new WatchSteps(request, isListed, requests.open());
  }

  @Override
  public CompletionStage<WatchUpdate> next() {
    return step(state)
        .thenApply(step -> {
          state = step.next;
          return step.update;
        });
  }

  @Override
  public void close() {
    requests.close();
  }

  /// Waits until a watch has an event or was compacted.
  ///
  /// @param request starts right after a revision that the caller has read
  /// @return fails as a watch does. Cancelling it ends the watch.
  static CompletableFuture<WatchUpdate> firstChange(WatchCreateRequest request, Requests requests) {
    var found = new CompletableFuture<WatchUpdate>();
    var steps = open(request, false, requests);
    steps.seen.noteRevision(request.getStartRevision() - 1);
    found.whenComplete((update, failure) -> steps.close());
    steps.seek(found);
    return found;
  }

  private void seek(CompletableFuture<WatchUpdate> found) {
    next()
        .whenComplete((update, failure) -> {
          if (failure != null) {
            found.completeExceptionally(Failures.cause(failure));
          } else if (!(update instanceof WatchUpdate.Progress
              || update instanceof WatchUpdate.Interrupted)) {
            found.complete(update);
          } else if (!found.isDone()) {
            seek(found);
          }
        });
  }

  private State firstChanges() {
    long start = request.getStartRevision();
    if (start == 0) {
      return Begin.BEGIN;
    }
    historyChanges = requests.historyChanges();
    return new Changes(start, 0);
  }

  private State firstPage() {
    return new Pages(0, key(), FIRST_PAGE);
  }

  private ByteString key() {
    return request.getKey().isEmpty() ? KeyRange.ZERO_BYTE : request.getKey();
  }

  private CompletionStage<Step> step(State state) {
    return answer(state)
        .handle((next, failure) ->
            failure == null
                ? CompletableFuture.completedStage(unlessOutdated(next))
                : afterFailure(state, Failures.cause(failure)))
        .thenCompose(next -> next);
  }

  private Step unlessOutdated(Step next) {
    long detected = requests.historyChanges();
    if (historyChanges == UNKNOWN) {
      historyChanges = detected;
    }
    return historyChanges == detected ? next : historyChanged();
  }

  private CompletionStage<Step> answer(State state) {
    if (state instanceof Changes changes) {
      return requests
          .events(request.toBuilder().setStartRevision(changes.next).build(), changes.received)
          .thenCompose(response -> polled(changes, response));
    } else if (state instanceof Doubted doubted) {
      return requests.range(newestRevision()).thenCompose(newest -> checked(doubted, newest));
    } else if (state instanceof Pages pages) {
      return requests.range(page(pages)).thenApply(found -> listed(pages, found));
    } else if (state instanceof Paused paused) {
      return requests.pause().thenCompose(passed -> step(paused.next));
    }
    return requests.range(newestRevision()).thenApply(this::begun);
  }

  private RangeRequest newestRevision() {
    return RangeRequest.newBuilder().setKey(key()).setKeysOnly(true).build();
  }

  private Step begun(RangeResponse newest) {
    seen.note(newest.getHeader());
    long revision = newest.getHeader().getRevision();
    return new Step(new Changes(revision + 1, 0), new WatchUpdate.Progress(revision));
  }

  private CompletionStage<Step> polled(Changes before, WatchResponse response) {
    var header = response.getHeader();
    if (seen.isOfOtherCluster(header)) {
      return CompletableFuture.completedStage(historyChanged());
    }
    seen.noteCluster(header);
    if (header.getRevision() >= before.next) {
      seen.note(header);
    } else if (response.getEventsCount() == 0
        && response.getCompactRevision() == 0
        && seen.isContradictedBy(header)) {
      return step(new Doubted(before, true));
    }
    return CompletableFuture.completedStage(changed(before, response));
  }

  private CompletionStage<Step> checked(Doubted doubted, RangeResponse newest) {
    if (seen.isContradictedBy(newest.getHeader())) {
      return CompletableFuture.completedStage(historyChanged());
    }
    var progress = new WatchUpdate.Progress(doubted.next.next - 1);
    return doubted.hasPolled
        ? CompletableFuture.completedStage(new Step(doubted.next, progress))
        : step(doubted.next);
  }

  /// Nobody knows where the histories part, so the changes of every revision may be missing.
  private Step historyChanged() {
    seen.forget();
    historyChanges = requests.historyChanges();
    return new Step(firstPage(), new WatchUpdate.Compacted(1));
  }

  private Step changed(Changes before, WatchResponse response) {
    if (response.getCompactRevision() != 0) {
      return new Step(firstPage(), new WatchUpdate.Compacted(before.next));
    }
    long next = Math.max(before.next, response.getHeader().getRevision() + 1);
    int received = next == before.next ? before.received : 0;
    int more = response.getFragment() ? response.getEventsCount() : 0;
    return new Step(
        new Changes(next, received + more),
        response.getEventsCount() == 0
            ? new WatchUpdate.Progress(next - 1)
            : new WatchUpdate.Events(next - 1, response.getEventsList()));
  }

  private RangeRequest page(Pages pages) {
    return RangeRequest.newBuilder()
        .setKey(pages.from)
        .setRangeEnd(request.getRangeEnd())
        .setRevision(pages.revision)
        .setLimit(pages.limit)
        .build();
  }

  private Step listed(Pages pages, RangeResponse found) {
    if (seen.isContradictedBy(found.getHeader())) {
      return historyChanged();
    }
    seen.note(found.getHeader());
    long revision = pages.revision == 0 ? found.getHeader().getRevision() : pages.revision;
    boolean isLast = !found.getMore();
    return new Step(
        isLast
            ? new Changes(revision + 1, 0)
            : new Pages(
                revision,
                found.getKvs(found.getKvsCount() - 1).getKey().concat(KeyRange.ZERO_BYTE),
                nextLimit(pages, found)),
        new WatchUpdate.Listed(revision, found.getKvsList(), isLast));
  }

  private static int nextLimit(Pages pages, RangeResponse found) {
    long fitting = PAGE_BYTES * found.getKvsCount() / found.getSerializedSize();
    return (int) Math.max(1, Math.min(fitting, Math.min(2 * pages.limit, LARGEST_PAGE)));
  }

  /// A page may be too large for a member or for the timeout, or its revision compacted. Other
  /// failures end the watch, unless another member or another time may help.
  private CompletionStage<Step> afterFailure(State state, Throwable failure) {
    if (state instanceof Pages pages) {
      if (failure instanceof ClientException.MemberFailed && pages.limit > 1) {
        return step(new Pages(pages.revision, pages.from, pages.limit / 2));
      }
      if (failure instanceof ClientException.TimedOut late) {
        var smaller = new Pages(pages.revision, pages.from, Math.max(1, pages.limit / 4));
        return CompletableFuture.completedStage(
            new Step(new Paused(smaller), new WatchUpdate.Interrupted(late)));
      }
      if (failure instanceof EtcdException refused && refused.error() == EtcdError.COMPACTED) {
        return CompletableFuture.completedStage(
            new Step(firstPage(), new WatchUpdate.Compacted(pages.revision + 1)));
      }
      if (failure instanceof EtcdException rejected
          && rejected.error() == EtcdError.FUTURE_REVISION) {
        return CompletableFuture.completedStage(historyChanged());
      }
    }
    State next = state instanceof Changes changes ? new Doubted(changes, false) : state;
    return failure instanceof RuntimeException known && ClientException.isRetryable(known)
        ? CompletableFuture.completedStage(
            new Step(new Paused(next), new WatchUpdate.Interrupted(known)))
        : CompletableFuture.failedStage(failure);
  }
}
