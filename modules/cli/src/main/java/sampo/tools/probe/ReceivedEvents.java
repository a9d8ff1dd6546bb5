package sampo.tools.probe;

import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import sampo.etcd.etcdserverpb.WatchResponse;
import sampo.etcd.mvccpb.Event;
import sampo.tools.verify.watches.StreamTranscript;

/// The transcripts of all watch streams, in bounded memory: equal events are kept once, and the
/// watchers stop when the limit is reached.
final class ReceivedEvents {

  /// The reason why a stream ended.
  enum End {
    /// The client closed it.
    CLOSED,
    /// The stream failed, or no response arrived for too long.
    BROKEN,
    /// A compaction canceled the watcher.
    COMPACTED
  }

  private final long limit;
  private final AtomicLong events = new AtomicLong();
  private final Map<Event, Event> shared = new ConcurrentHashMap<>();
  private final Queue<StreamTranscript> transcripts = new ConcurrentLinkedQueue<>();
  private final Map<End, AtomicInteger> ends = new ConcurrentHashMap<>();

  /// @param limit the number of events that all watchers together may receive
  ReceivedEvents(long limit) {
    this.limit = limit;
  }

  boolean isFull() {
    return events.get() >= limit;
  }

  /// Returns the same response with shared events.
  WatchResponse share(WatchResponse response) {
    if (response.getEventsCount() == 0) {
      return response;
    }
    events.addAndGet(response.getEventsCount());
    return response.toBuilder()
        .clearEvents()
        .addAllEvents(response.getEventsList().stream().map(this::shared).toList())
        .build();
  }

  private Event shared(Event event) {
    Event existing = shared.putIfAbsent(event, event);
    return existing == null ? event : existing;
  }

  /// Returns all different events that any watcher received, in no order.
  Stream<Event> distinctEvents() {
    return shared.keySet().stream();
  }

  void add(StreamTranscript transcript, End end) {
    transcripts.add(transcript);
    ends.computeIfAbsent(end, _ -> new AtomicInteger()).incrementAndGet();
  }

  List<StreamTranscript> transcripts() {
    return List.copyOf(transcripts);
  }

  long events() {
    return events.get();
  }

  int ended(End end) {
    AtomicInteger count = ends.get(end);
    return count == null ? 0 : count.get();
  }
}
