package differential.step;

import static differential.step.ComparedSystem.TIMEOUT_MILLIS;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import sampo.etcd.etcdserverpb.WatchCancelRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest.FilterType;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.etcdserverpb.WatchProgressRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;

/// One watch stream of a system. Its responses are sorted by watcher, because neither the order
/// between watchers nor the distribution of events over messages is specified.
///
/// Some rules apply to all messages of a stream and are checked here: no event arrives before its
/// watcher is created, no header has a lower revision than its events, and nothing arrives between
/// the fragments of one response.
final class WatchStream implements ComparedSystem.Open {

  /// A watcher and what it has received so far. The time after which progress is requested again,
  /// in milliseconds.
  private static final long ASK_AGAIN = 1_000;

  private static final class Watcher {
    private final WatchCreateRequest request;
    private final long start;
    private final List<Answer> received = new ArrayList<>();
    private long events;
    private boolean startsTooEarly;
    private boolean settled;
    private boolean canceled;

    private Watcher(WatchCreateRequest request, long start) {
      this.request = request;
      this.start = start;
    }

    /// Whether the watcher must receive an event.
    private boolean isFor(Event event) {
      FilterType without =
          switch (event.getType()) {
            case PUT -> FilterType.NOPUT;
            case DELETE -> FilterType.NODELETE;
            case UNRECOGNIZED -> FilterType.UNRECOGNIZED;
          };
      return event.getKv().getModRevision() >= start
          && !request.getFiltersList().contains(without)
          && Ranges.contain(request.getKey(), request.getRangeEnd(), event.getKv().getKey());
    }
  }

  private final StreamCall<WatchRequest, WatchResponse> call;
  private final Map<Long, Watcher> watchers = new TreeMap<>();
  private final Queue<WatchResponse> created = new ArrayDeque<>();
  private final Set<Long> compacted = new HashSet<>();
  private final List<Answer> violations = new ArrayList<>();
  private final Queue<WatchResponse> progress = new ArrayDeque<>();
  private long partsOf = -1;
  private boolean ended;

  WatchStream(ComparedSystem system, String user) {
    call = system.openStream(WatchGrpc.getWatchMethod(), user);
  }

  /// Creates a watcher and waits for the response. The header is ignored for a negative start
  /// revision, because the expected answer is not taken from etcd and has none.
  Answer create(WatchCreateRequest request) {
    call.send(WatchRequest.newBuilder().setCreateRequest(request).build());
    receiveUntil(() -> !created.isEmpty());
    WatchResponse response = created.poll();
    if (response == null) {
      return noAnswer();
    }
    if (!response.getCanceled()) {
      long now = response.getHeader().getRevision() + 1;
      long start = request.getStartRevision() == 0 ? now : request.getStartRevision();
      watchers.put(response.getWatchId(), new Watcher(request, start));
    }
    return request.getStartRevision() < 0
        ? Answer.of(response.toBuilder().clearHeader().build())
        : Answer.of(response);
  }

  /// Cancels a watcher and waits for the response. There is no response for an unknown watcher. A
  /// watcher that a compaction has cancelled is skipped, because etcd reports its end a second
  /// time.
  Answer cancelWatcher(long id) {
    if (compacted.contains(id)) {
      return Answer.Done.DONE;
    }
    call.send(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
            .build());
    Watcher watcher = watchers.get(id);
    if (watcher == null) {
      return Answer.Done.DONE;
    }
    receiveUntil(() -> watcher.canceled);
    watchers.remove(id);
    return watcher.received.isEmpty() ? noAnswer() : new Answer.Many(List.copyOf(watcher.received));
  }

  void askForProgress() {
    call.send(
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build());
  }

  /// Requests progress until there is a response. Since 3.6.2 etcd does not answer while a watcher
  /// has to catch up, even if there are no events for it.
  Answer progress() {
    progress.clear();
    for (long waited = 0; progress.isEmpty() && waited < TIMEOUT_MILLIS; waited += ASK_AGAIN) {
      askForProgress();
      receiveUntil(() -> !progress.isEmpty(), ASK_AGAIN);
    }
    WatchResponse response = progress.poll();
    return response == null ? noAnswer() : Answer.of(response);
  }

  /// Sends a message without a request.
  void sendEmptyRequest() {
    call.send(WatchRequest.getDefaultInstance());
  }

  void halfClose() {
    call.halfClose();
  }

  @Override
  public void cancel() {
    call.cancel();
  }

  /// Waits until every watcher has received all its events, or was cancelled because of a
  /// compaction.
  ///
  /// @param happened all events since before the first watcher
  /// @param oldest the oldest revision that can be read; a new watcher that starts below it is
  ///   cancelled
  /// @return the new answers since the last call, by watcher
  List<Answer> collectEvents(List<Event> happened, long oldest) {
    for (Watcher watcher : watchers.values()) {
      watcher.startsTooEarly = !watcher.settled && watcher.start < oldest;
      watcher.settled = true;
      long expected = happened.stream().filter(watcher::isFor).count();
      receiveUntil(
          () -> watcher.canceled || (!watcher.startsTooEarly && watcher.events >= expected));
    }
    List<Answer> received = new ArrayList<>();
    watchers.forEach((id, watcher) -> {
      if (!watcher.received.isEmpty()) {
        received.add(new Answer.Note("watcher " + id));
        received.addAll(watcher.received);
        watcher.received.clear();
      }
    });
    watchers.forEach((id, watcher) -> {
      if (watcher.canceled) {
        compacted.add(id);
      }
    });
    watchers.keySet().removeAll(compacted);
    received.addAll(violations);
    violations.clear();
    progress.forEach(response -> received.add(Answer.of(response)));
    progress.clear();
    return received;
  }

  /// Waits until a watcher has received its first event.
  boolean awaitEvent(long id) {
    Watcher watcher = watchers.get(id);
    return watcher != null && receiveUntil(() -> watcher.events > 0);
  }

  private interface Condition {
    boolean holds();
  }

  private boolean receiveUntil(Condition condition) {
    return receiveUntil(condition, TIMEOUT_MILLIS);
  }

  private boolean receiveUntil(Condition condition, long timeoutMillis) {
    long deadline = System.nanoTime() + timeoutMillis * 1_000_000;
    while (!condition.holds()) {
      long millis = (deadline - System.nanoTime()) / 1_000_000;
      if (ended || millis <= 0) {
        return false;
      }
      switch (call.receive(millis)) {
        case null -> {}
        case StreamCall.Reply<WatchResponse>(var response) -> sort(response);
        case StreamCall.End<WatchResponse>(var status) -> {
          ended = true;
          violations.add(Answer.of(status));
        }
      }
    }
    return true;
  }

  private void sort(WatchResponse response) {
    if (partsOf >= 0 && partsOf != response.getWatchId()) {
      violations.add(
          new Answer.Note("between the fragments of one response: " + Answer.of(response)));
    }
    partsOf = response.getFragment() ? response.getWatchId() : -1;
    if (response.getCreated()) {
      created.add(response);
      return;
    }
    Watcher watcher = watchers.get(response.getWatchId());
    if (watcher == null) {
      if (response.getWatchId() == -1 && response.getEventsCount() == 0) {
        progress.add(response);
      } else {
        violations.add(new Answer.Note("for an unknown watcher: " + Answer.of(response)));
      }
      return;
    }
    if (response.getCanceled() || response.getEventsCount() == 0) {
      watcher.canceled |= response.getCanceled();
      watcher.received.add(Answer.of(response));
    }
    for (Event event : response.getEventsList()) {
      watcher.events++;
      watcher.received.add(Answer.of(event));
      if (event.getKv().getModRevision() > response.getHeader().getRevision()) {
        violations.add(
            new Answer.Note(
                "a header with a lower revision than its events: " + Answer.of(response)));
      }
    }
    if (response.getFragment() && !watcher.request.getFragment()) {
      violations.add(
          new Answer.Note("fragments that were not requested: " + response.getWatchId()));
    }
  }

  private Answer noAnswer() {
    if (violations.isEmpty()) {
      return Answer.TimedOut.TIMED_OUT;
    }
    Answer answer = new Answer.Many(List.copyOf(violations));
    violations.clear();
    return answer;
  }
}
