package sampo.tools.verify.watches;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.ResponseHeader;
import sampo.etcd.etcdserverpb.WatchCancelRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchRequest;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Violation;

/// A small event history, and messages about it.
///
/// Revision 2 creates `a`, 3 creates `b`, 4 writes both, 5 deletes `a`, and 6 creates it again.
final class WatchFixture {

  static final Event CREATED_A = put("a", "1", 2, 2, 1, null);
  static final Event CREATED_B = put("b", "2", 3, 3, 1, null);
  static final Event WROTE_A = put("a", "3", 4, 2, 2, CREATED_A.getKv());
  static final Event WROTE_B = put("b", "3", 4, 3, 2, CREATED_B.getKv());
  static final Event DELETED_A = deletion("a", 5, WROTE_A.getKv());
  static final Event RECREATED_A = put("a", "4", 6, 6, 1, null);
  static final List<Event> ALL =
      List.of(CREATED_A, CREATED_B, WROTE_A, WROTE_B, DELETED_A, RECREATED_A);

  private WatchFixture() {}

  static EventHistory eventHistory() {
    return EventHistory.of(ALL.stream());
  }

  static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  /// @param previous null if the key did not exist
  static Event put(
      String key,
      String value,
      long revision,
      long createRevision,
      long version,
      @Nullable KeyValue previous) {
    var pair =
        KeyValue.newBuilder()
            .setKey(utf8(key))
            .setValue(utf8(value))
            .setModRevision(revision)
            .setCreateRevision(createRevision)
            .setVersion(version);
    var event = Event.newBuilder().setKv(pair);
    return previous == null ? event.build() : event.setPrevKv(previous).build();
  }

  static Event deletion(String key, long revision, KeyValue previous) {
    return Event.newBuilder()
        .setType(Event.EventType.DELETE)
        .setKv(KeyValue.newBuilder().setKey(utf8(key)).setModRevision(revision))
        .setPrevKv(previous)
        .build();
  }

  /// Returns the request to watch all keys from a revision on, with previous pairs.
  static WatchCreateRequest from(long revision) {
    return WatchCreateRequest.newBuilder()
        .setKey(utf8("a"))
        .setRangeEnd(utf8("z"))
        .setPrevKv(true)
        .setStartRevision(revision)
        .build();
  }

  static StreamTranscript.Line sentCreate(WatchCreateRequest request) {
    return new StreamTranscript.Sent(WatchRequest.newBuilder().setCreateRequest(request).build());
  }

  static StreamTranscript.Line sentCancel(long id) {
    return new StreamTranscript.Sent(
        WatchRequest.newBuilder()
            .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
            .build());
  }

  static StreamTranscript.Line compacted(long revision) {
    return new StreamTranscript.Compacted(revision);
  }

  static StreamTranscript.Line created(long id) {
    return received(
        WatchResponse.newBuilder().setCreated(true).setWatchId(id).setHeader(header(6)));
  }

  static StreamTranscript.Line events(Event... events) {
    return received(message(events));
  }

  static StreamTranscript.Line fragment(Event... events) {
    return received(message(events).setFragment(true));
  }

  private static WatchResponse.Builder message(Event... events) {
    return WatchResponse.newBuilder().setHeader(header(6)).addAllEvents(List.of(events));
  }

  static StreamTranscript.Line progress(long revision) {
    return received(WatchResponse.newBuilder().setWatchId(-1).setHeader(header(revision)));
  }

  static StreamTranscript.Line canceled(long id, long compactRevision) {
    return received(
        WatchResponse.newBuilder()
            .setCanceled(true)
            .setWatchId(id)
            .setCompactRevision(compactRevision));
  }

  private static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  private static StreamTranscript.Line received(WatchResponse.Builder response) {
    return new StreamTranscript.Received(0, response.build());
  }

  /// Returns the guarantees that are broken if a watcher of all keys receives these lines.
  static List<Guarantee> broken(long start, StreamTranscript.Line... lines) {
    return broken(from(start), lines);
  }

  static List<Guarantee> broken(WatchCreateRequest request, StreamTranscript.Line... lines) {
    var all = new ArrayList<>(List.of(sentCreate(request), created(0)));
    all.addAll(List.of(lines));
    return broken(all);
  }

  static List<Guarantee> broken(List<StreamTranscript.Line> lines) {
    return broken(eventHistory(), lines);
  }

  static List<Guarantee> broken(EventHistory eventHistory, List<StreamTranscript.Line> lines) {
    var violations = new ArrayList<Violation>();
    StreamChecker.judge(new StreamTranscript("a client", lines), eventHistory, violations::add);
    return violations.stream().map(Violation::guarantee).toList();
  }
}
