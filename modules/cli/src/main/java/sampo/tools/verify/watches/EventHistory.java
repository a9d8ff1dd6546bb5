package sampo.tools.verify.watches;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import sampo.etcd.mvccpb.Event;

/// All events of some keys in order, each with its previous pair. The responses to watchers are
/// compared with it. Events have indexes from 0 on.
public final class EventHistory {

  private record Position(long revision, ByteString key) {}

  private final List<Event> events = new ArrayList<>();
  private final Map<Position, Integer> indexes = new HashMap<>();
  private final TreeMap<Long, Long> compacted = new TreeMap<>();

  /// Merges the events that several members sent. If two of them differ, the first one counts.
  public static EventHistory of(Stream<Event> received) {
    var revisions = new TreeMap<Long, Map<ByteString, Event>>();
    received.forEach(event ->
        revisions
            .computeIfAbsent(event.getKv().getModRevision(), _ -> new LinkedHashMap<>())
            .merge(event.getKv().getKey(), event, EventHistory::withPrevious));
    var eventHistory = new EventHistory();
    revisions.values().forEach(position -> position.values().forEach(eventHistory::add));
    return eventHistory;
  }

  private static Event withPrevious(Event one, Event other) {
    return one.hasPrevKv() || !other.hasPrevKv()
        ? one
        : one.toBuilder().setPrevKv(other.getPrevKv()).build();
  }

  /// Appends an event.
  ///
  /// @throws IllegalArgumentException if its revision is lower than that of the last event
  public void add(Event event) {
    if (event.getKv().getModRevision() < lastRevision()) {
      throw new IllegalArgumentException("not in order: " + event);
    }
    indexes.putIfAbsent(position(event), events.size());
    events.add(event);
  }

  /// Marks the pairs before a revision as compacted: they may be missing from the given time on.
  ///
  /// @param nanos on the clock of the clients that watch
  public void compacted(long revision, long nanos) {
    compacted.merge(revision, nanos, Math::min);
  }

  /// Returns whether the pairs of a revision may be missing at the given time.
  public boolean isCompacted(long revision, long nanos) {
    return compacted.tailMap(revision, false).values().stream().anyMatch(since -> since <= nanos);
  }

  /// Returns the revision of the last event; 0 if there is none.
  public long lastRevision() {
    return events.isEmpty() ? 0 : events.getLast().getKv().getModRevision();
  }

  public int size() {
    return events.size();
  }

  public Event event(int index) {
    return events.get(index);
  }

  /// Returns all events in order.
  public Stream<Event> events() {
    return events.stream();
  }

  /// Returns the event of a key at a revision, if there is one.
  public Stream<Event> at(long revision, ByteString key) {
    return Stream.ofNullable(indexes.get(new Position(revision, key))).map(events::get);
  }

  /// Returns all events at a revision.
  public Stream<Event> at(long revision) {
    return events.subList(firstIndexFrom(revision), firstIndexFrom(revision + 1)).stream();
  }

  /// Returns the index of the event with the same key and revision; -1 if there is none.
  public int indexOf(Event event) {
    return indexes.getOrDefault(position(event), -1);
  }

  /// Returns the index of the first event at or after a revision.
  public int firstIndexFrom(long revision) {
    int low = 0;
    int high = events.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (events.get(middle).getKv().getModRevision() < revision) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /// Returns the history of those events that match.
  public EventHistory filter(Predicate<Event> passes) {
    var some = new EventHistory();
    events.stream().filter(passes).forEach(some::add);
    return some;
  }

  private static Position position(Event event) {
    return new Position(event.getKv().getModRevision(), event.getKv().getKey());
  }
}
