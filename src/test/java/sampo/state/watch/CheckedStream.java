package sampo.state.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.state.mvcc.RevisionEvents;
import sampo.tools.verify.Violation;
import sampo.tools.verify.watches.WatcherChecker;

/// A client that compares every response with the [ModelEvents].
final class CheckedStream implements ResponseSink {

  private final ModelEvents model;
  private final Queue<WatchCreateRequest> unanswered = new ArrayDeque<>();
  private final Map<Long, Watching> watchers = new HashMap<>();
  private final Set<Long> ended = new HashSet<>();
  private long nextId;

  /// The number of responses that the client still takes.
  private int room = Integer.MAX_VALUE;

  /// The bytes of events that may still be sent after the client is no longer ready, because they
  /// are already sorted.
  private final long windowBytes;

  /// The bytes of events that were sent while the client was not ready.
  private long unreadyBytes;

  private boolean inParts;
  private long inPartsId;
  private long lastProgressOfAll;

  private record Watching(WatchCreateRequest request, WatcherChecker judge) {

    boolean hasBegun(long revision) {
      return request.getStartRevision() <= revision;
    }

    /// A member sends no progress to a watcher that has not reached its start revision.
    void progressed(long revision) {
      assertThat(hasBegun(revision)).isTrue();
      judge.progressed(revision);
    }

    /// Except for fragments, a response has all events up to the revision of its header.
    void told(WatchResponse response) {
      judge.received(Long.MAX_VALUE, response);
      if (!response.getFragment()) {
        judge.mustBeCompleteTo(response.getHeader().getRevision());
      }
    }
  }

  CheckedStream(ModelEvents model, long windowBytes) {
    this.model = model;
    this.windowBytes = windowBytes;
  }

  void asks(WatchRequest request) {
    if (request.hasCreateRequest()) {
      unanswered.add(request.getCreateRequest());
    }
  }

  void room(int responses) {
    room = responses;
    unreadyBytes = 0;
  }

  long lastProgressOfAll() {
    return lastProgressOfAll;
  }

  boolean isAllBegun() {
    return watchers.values().stream().allMatch(watcher -> watcher.hasBegun(model.revision()));
  }

  boolean isEmpty() {
    return watchers.isEmpty();
  }

  @Override
  public boolean isReady() {
    return room > 0;
  }

  @Override
  public void fail(RuntimeException why) {
    throw why;
  }

  private static void fail(Violation violation) {
    throw new AssertionError(violation.toString());
  }

  @Override
  public void send(WatchResponse response) {
    if (inParts) {
      assertThat(response.getWatchId()).as("nothing between fragments").isEqualTo(inPartsId);
    }
    if (response.getCreated()) {
      created(unanswered.remove(), response);
    } else if (response.getCanceled()) {
      canceled(response);
    } else if (response.getEventsCount() > 0) {
      assertThat(inParts || isReady() || unreadyBytes < windowBytes)
          .as("sent to a client that takes it, or has taken a part of it")
          .isTrue();
      unreadyBytes +=
          isReady() ? 0 : response.getEventsList().stream().mapToLong(RevisionEvents::bytes).sum();
      watcher(response).told(response);
    } else if (response.getWatchId() == -1) {
      lastProgressOfAll = response.getHeader().getRevision();
      watchers.values().forEach(watcher -> watcher.progressed(lastProgressOfAll));
    } else {
      watcher(response).progressed(response.getHeader().getRevision());
    }
    inParts = response.getFragment();
    inPartsId = response.getWatchId();
    room = Math.max(0, room == Integer.MAX_VALUE ? room : room - 1);
  }

  private Watching watcher(WatchResponse response) {
    assertThat(watchers).containsKey(response.getWatchId());
    return watchers.get(response.getWatchId());
  }

  private void created(WatchCreateRequest request, WatchResponse response) {
    assertThat(response.getHeader().getRevision()).isEqualTo(model.revision());
    if (response.getCanceled()) {
      assertThat(response.getWatchId()).isEqualTo(-1);
      assertThat(
              request.getStartRevision() < 0
                  || isTaken(request.getWatchId())
                  || KeyRange.ofWatch(request.getKey(), request.getRangeEnd()).isEmpty())
          .isTrue();
      return;
    }
    long id = response.getWatchId();
    assertThat(watchers).doesNotContainKey(id);
    if (request.getWatchId() == 0) {
      while (isTaken(nextId)) {
        nextId++;
      }
      assertThat(id).isEqualTo(nextId++);
    } else {
      assertThat(id).isEqualTo(request.getWatchId());
    }
    long at = response.getHeader().getRevision();
    watchers.put(
        id,
        new Watching(
            request,
            new WatcherChecker(
                "watcher " + id, model.eventHistory(), request, at, CheckedStream::fail)));
  }

  /// The id of a watcher that a compaction has canceled stays in use until the client cancels it.
  private boolean isTaken(long id) {
    return watchers.containsKey(id) || ended.contains(id);
  }

  private void canceled(WatchResponse response) {
    if (response.getCompactRevision() == 0 && ended.remove(response.getWatchId())) {
      return;
    }
    var watcher = watcher(response);
    watchers.remove(response.getWatchId());
    if (response.getCompactRevision() != 0) {
      ended.add(response.getWatchId());
      assertThat(response.getHeader().getRevision()).isEqualTo(0);
      assertThat(response.getCompactRevision()).isEqualTo(model.compactRevision());
      watcher.judge().canceledByCompaction(response.getCompactRevision());
    }
  }

  /// Verifies that every event was received. To be called when the client is ready and no work is
  /// left.
  void assertComplete() {
    assertThat(unanswered).isEmpty();
    watchers.values().forEach(watcher -> watcher.judge().mustBeCompleteTo(model.revision()));
  }
}
