package sampo.tools.verify.watches;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest.FilterType;
import sampo.etcd.mvccpb.Event;

/// The events that a watcher has to receive.
///
/// @param start the first revision
record WatchFilter(WatchCreateRequest request, long start) {

  private static final Comparator<ByteString> BY_BYTES =
      ByteString.unsignedLexicographicalComparator();

  /// @param createdAt the store revision at which the watcher was created
  static WatchFilter of(WatchCreateRequest request, long createdAt) {
    long requested = request.getStartRevision();
    return new WatchFilter(request, requested == 0 ? createdAt + 1 : requested);
  }

  boolean includes(Event event) {
    return event.getKv().getModRevision() >= start && matches(event);
  }

  /// Returns whether the key and the type of an event match, whatever its revision is.
  boolean matches(Event event) {
    var excluded = event.getType() == Event.EventType.PUT ? FilterType.NOPUT : FilterType.NODELETE;
    return isInRange(event.getKv().getKey()) && !request.getFiltersList().contains(excluded);
  }

  private boolean isInRange(ByteString key) {
    var from = request.getKey().isEmpty() ? KeyRange.ZERO_BYTE : request.getKey();
    var end = request.getRangeEnd();
    if (end.isEmpty()) {
      return key.equals(from);
    }
    return BY_BYTES.compare(key, from) >= 0
        && (end.equals(KeyRange.ZERO_BYTE) || BY_BYTES.compare(key, end) < 0);
  }
}
