package sampo.tools.verify.watches;

import static sampo.tools.verify.Guarantee.ANSWERED_ONCE;
import static sampo.tools.verify.Guarantee.ATOMIC;
import static sampo.tools.verify.Guarantee.COMPACTED_FOR_GOOD;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.tools.verify.Violation;

/// Judges the responses on one watch stream, for all its watchers.
public final class StreamChecker {

  /// The watch id of a response to all watchers of the stream.
  private static final long ALL = -1;

  /// @param compacted the revision below which everything was compacted when the request was sent
  private record Creation(WatchCreateRequest request, long compacted) {

    boolean isBelowCompaction() {
      return request.getStartRevision() > 0 && request.getStartRevision() < compacted;
    }
  }

  private final String who;
  private final EventHistory eventHistory;
  private final Consumer<Violation> violations;
  private final Queue<Creation> pendingCreations = new ArrayDeque<>();
  private final Set<Long> pendingCancellations = new HashSet<>();
  private final Map<Long, WatcherChecker> watchers = new HashMap<>();
  private final Set<Long> compactedWatchers = new HashSet<>();
  private final Map<Long, Long> belowCompaction = new HashMap<>();
  private long compacted;
  private long fragmentsOf = ALL;

  public StreamChecker(String who, EventHistory eventHistory, Consumer<Violation> violations) {
    this.who = who;
    this.eventHistory = eventHistory;
    this.violations = violations;
  }

  /// Judges all messages of a stream that is closed.
  public static void judge(
      StreamTranscript transcript, EventHistory eventHistory, Consumer<Violation> violations) {
    var judge = new StreamChecker(transcript.who(), eventHistory, violations);
    for (var line : transcript.lines()) {
      switch (line) {
        case StreamTranscript.Sent(var request) -> judge.sent(request);
        case StreamTranscript.Received(var nanos, var response) -> judge.received(nanos, response);
        case StreamTranscript.Compacted(var revision) -> judge.compacted = revision;
      }
    }
    judge.watchers.values().forEach(WatcherChecker::ended);
  }

  private void sent(WatchRequest request) {
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST ->
          pendingCreations.add(new Creation(request.getCreateRequest(), compacted));
      case CANCEL_REQUEST -> pendingCancellations.add(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST, REQUESTUNION_NOT_SET -> {}
    }
  }

  private void received(long nanos, WatchResponse response) {
    long id = response.getWatchId();
    if (fragmentsOf != ALL && id != fragmentsOf) {
      violations.accept(
          new Violation(ATOMIC, who, "received another response between two fragments"));
    }
    fragmentsOf = response.getFragment() ? id : ALL;
    if (response.getCreated()) {
      created(response);
    } else if (response.getCanceled()) {
      canceled(response);
    } else if (response.getEventsCount() == 0 && id == ALL) {
      watchers.values().forEach(watcher -> watcher.progressed(response.getHeader().getRevision()));
    } else if (!watchers.containsKey(id)) {
      reportUnexpected("received a response for watcher " + id + ", which does not exist");
    } else if (response.getEventsCount() == 0) {
      watchers.get(id).progressed(response.getHeader().getRevision());
    } else {
      watchers.get(id).received(nanos, response);
      if (belowCompaction.containsKey(id)) {
        reportCompacted(
            "started before "
                + belowCompaction.get(id)
                + ", which is compacted, and received events");
      }
    }
  }

  private void created(WatchResponse response) {
    var creation = pendingCreations.poll();
    long id = response.getWatchId();
    if (creation == null) {
      reportUnexpected("received the creation of watcher " + id + " without a request");
    } else if (watchers.containsKey(id)) {
      reportUnexpected("received the id " + id + " of another watcher");
    } else if (!response.getCanceled()) {
      long at = response.getHeader().getRevision();
      compactedWatchers.remove(id);
      watchers.put(
          id,
          new WatcherChecker(
              who + " (watcher " + id + ")", eventHistory, creation.request(), at, violations));
      if (creation.isBelowCompaction()) {
        belowCompaction.put(id, creation.compacted());
      }
    }
  }

  /// A watcher is canceled once: by a request, for a reason, or by a compaction. A client may still
  /// cancel a watcher that a compaction has canceled; that request is answered too.
  private void canceled(WatchResponse response) {
    long id = response.getWatchId();
    var watcher = watchers.remove(id);
    if (watcher == null) {
      if (!compactedWatchers.remove(id) || !pendingCancellations.remove(id)) {
        reportUnexpected("received a cancellation of watcher " + id + ", which does not exist");
      }
      return;
    }
    watcher.ended();
    Long least = belowCompaction.remove(id);
    if (response.getCompactRevision() != 0) {
      if (least != null && response.getCompactRevision() < least) {
        reportCompacted(
            "was canceled by a compaction of %d after one of %d"
                .formatted(response.getCompactRevision(), least));
      }
      compactedWatchers.add(id);
      watcher.canceledByCompaction(response.getCompactRevision());
    } else if (!pendingCancellations.remove(id) && response.getCancelReason().isEmpty()) {
      reportUnexpected("received a cancellation of watcher " + id + " without a reason");
    }
  }

  private void reportCompacted(String what) {
    violations.accept(new Violation(COMPACTED_FOR_GOOD, who, what));
  }

  private void reportUnexpected(String what) {
    violations.accept(new Violation(ANSWERED_ONCE, who, what));
  }
}
