package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.RandomAccess;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;

/// The events of one store revision. Immutable.
///
/// @param revision the store revision
/// @param events in the order of the operations; a deletion has only key and mod_revision
/// @param bytes the approximate memory of the events
public record RevisionEvents(long revision, List<Event> events, long bytes) {

  /// Above this number the events of a revision are created each time they are read.
  static final int MANY = 1000;

  /// The approximate memory of an event without its key and value.
  private static final long OVERHEAD_BYTES = 200;

  public RevisionEvents {
    boolean isLazy = events instanceof Events || events instanceof EventScan.ScannedEvents;
    events = isLazy && events.size() > MANY ? events : List.copyOf(events);
  }

  static RevisionEvents of(long revision, List<Event> events) {
    long bytes = 0;
    for (Event event : events) {
      bytes += bytes(event);
    }
    return new RevisionEvents(revision, events, bytes);
  }

  /// The approximate size of an event, in memory or in a message.
  public static long bytes(Event event) {
    return OVERHEAD_BYTES + event.getKv().getKey().size() + event.getKv().getValue().size();
  }

  /// The events of the changes of a batch, grouped by revision.
  static List<RevisionEvents> of(List<Change> changes) {
    List<RevisionEvents> revisions = new ArrayList<>();
    int begin = 0;
    for (int i = 1; i <= changes.size(); i++) {
      long main = changes.get(begin).main();
      if (i == changes.size() || changes.get(i).main() != main) {
        revisions.add(of(main, events(changes.subList(begin, i))));
        begin = i;
      }
    }
    return revisions;
  }

  private static List<Event> events(List<Change> changes) {
    if (changes.size() > MANY) {
      return new Events(List.copyOf(changes));
    }
    var events = new Event[changes.size()];
    Arrays.setAll(events, i -> event(changes.get(i)));
    return List.of(events);
  }

  /// The events of many changes, each created when it is read. One request can delete as many keys
  /// as the store has, and their events are seldom needed more than once.
  private static final class Events extends AbstractList<Event> implements RandomAccess {
    private final List<Change> changes;

    Events(List<Change> changes) {
      this.changes = changes;
    }

    @Override
    public Event get(int i) {
      return event(changes.get(i));
    }

    @Override
    public int size() {
      return changes.size();
    }
  }

  private static Event event(Change change) {
    return switch (change) {
      case Change.Put put -> put(put.pair());
      case Change.Deletion deletion -> deletion(deletion.key(), deletion.main());
    };
  }

  static Event put(KeyValue pair) {
    return Event.newBuilder().setKv(pair).build();
  }

  static Event deletion(ByteString key, long revision) {
    return Event.newBuilder()
        .setType(Event.EventType.DELETE)
        .setKv(KeyValue.newBuilder().setKey(key).setModRevision(revision))
        .build();
  }
}
