package sampo.state.watch;

import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest.FilterType;
import sampo.etcd.mvccpb.Event;

/// A watcher of a stream: its request and its cursor.
final class Watcher {

  private static final long OBJECT_BYTES = 400;

  /// Each of two indexes may keep the equal key of a watcher that has ended. That is rare, so only
  /// the bytes beyond this size count three times.
  private static final long USUAL_KEY_BYTES = 128;

  final long id;
  final KeyRange keys;

  /// The mark of its stream.
  final StreamMark stream;

  /// The start revision of the request; 0 for the next revision.
  final long start;

  final boolean wantsPrevious;
  final boolean wantsProgress;
  final boolean wantsFragments;
  private final boolean wantsPuts;
  private final boolean wantsDeletions;

  /// The cursor. All events of earlier revisions that the watcher wants have been sent.
  long next;

  /// The revision from which its client would resume it, by the last response.
  long resumesAt;

  /// Whether no events were sent since the last round of progress notifications.
  boolean quiet = true;

  /// Whether the watcher has been canceled. It must not be sent anything then.
  boolean ended;

  /// The approximate memory of a watcher for some keys, with its places in the indexes.
  static long bytes(KeyRange keys) {
    long size =
        switch (keys) {
          case KeyRange.OneKey(var key) -> key.size();
          case KeyRange.Span(var from, var to) -> (long) from.size() + (to == null ? 0 : to.size());
        };
    return OBJECT_BYTES + size + 2 * Math.max(0, size - USUAL_KEY_BYTES);
  }

  Watcher(long id, StreamMark stream, KeyRange keys, long next, WatchCreateRequest request) {
    this.id = id;
    this.stream = stream;
    this.keys = keys;
    this.start = request.getStartRevision();
    this.next = next;
    this.resumesAt = start == 0 ? next - 1 : start;
    this.wantsPrevious = request.getPrevKv();
    this.wantsProgress = request.getProgressNotify();
    this.wantsFragments = request.getFragment();
    this.wantsPuts = !request.getFiltersList().contains(FilterType.NOPUT);
    this.wantsDeletions = !request.getFiltersList().contains(FilterType.NODELETE);
  }

  /// Whether the watcher wants an event of one of its keys, and has not been sent it yet.
  boolean wants(Event event) {
    return event.getKv().getModRevision() >= next
        && (event.getType() == Event.EventType.DELETE ? wantsDeletions : wantsPuts);
  }
}
