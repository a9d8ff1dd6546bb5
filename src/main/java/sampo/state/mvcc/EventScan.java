package sampo.state.mvcc;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.state.mvcc.index.PackedKeys;
import sampo.storage.Backend;
import sampo.storage.BackendException;

/// Reads events from the rows of revisions, which are in the order in which they were written.
final class EventScan implements Backend.Visitor {

  private final long from;
  private final long last;
  private final EventHistory.Bounds bounds;
  private final List<RevisionEvents> revisions = new ArrayList<>();
  private ScannedEvents events = new ScannedEvents(0);

  /// The revision of the events in `events`.
  private long current;

  private long bytes;
  private boolean full;

  /// The last revision without a row; 0 if there is none.
  private long missing;

  /// @param last the last revision to read; rows of later revisions may already be there
  EventScan(long from, long last, EventHistory.Bounds bounds) {
    this.from = from;
    this.last = last;
    this.bounds = bounds;
  }

  @Override
  public boolean visit(byte[] row, byte[] value) {
    if (!RowKey.isRevision(row) || RowKey.main(row) > last) {
      return false;
    }
    if (RowKey.main(row) != current) {
      endRevision();
      if (full) {
        return false;
      }
      expect(current == 0 ? from : current + 1, RowKey.main(row));
      current = RowKey.main(row);
      events = new ScannedEvents(current);
    }
    KeyValue pair = parse(value);
    events.append(
        RowKey.isTombstone(row)
            ? RevisionEvents.deletion(pair.getKey(), current)
            : RevisionEvents.put(pair));
    return true;
  }

  private void endRevision() {
    if (!events.isEmpty()) {
      RevisionEvents revisionEvents = RevisionEvents.of(current, events);
      revisions.add(revisionEvents);
      events = new ScannedEvents(current);
      bytes += revisionEvents.bytes();
      full = revisions.size() >= bounds.revisions() || bytes >= bounds.bytes();
    }
  }

  private void expect(long next, long found) {
    // The first revision of a store is 1 and has no rows.
    missing = Math.max(2, next) < found ? found - 1 : missing;
  }

  /// The last revision that was passed and has no row; 0 if there is none. Only a compaction may
  /// have deleted the row.
  long missing() {
    return missing;
  }

  EventHistory.Window window() {
    endRevision();
    if (!full) {
      expect(current == 0 ? from : current + 1, last + 1);
    }
    return new EventHistory.Window(from, full ? current : last, revisions);
  }

  private KeyValue parse(byte[] value) {
    try {
      return KeyValue.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      throw new BackendException("store damaged: revision " + current + " is unreadable", e);
    }
  }

  /// The events of one revision that is read from the rows. One request can delete as many keys as
  /// the store has, so runs of deletions keep only their keys, as compactly as the index does, and
  /// their events are created when they are read. Not modified once it is published.
  static final class ScannedEvents extends AbstractList<Event> implements RandomAccess {

    private static final int CHUNK_EVENTS = 32;

    /// A chunk with longer keys is not packed, so that its array stays small.
    private static final int MAX_KEY_BYTES = 64 << 10;

    private sealed interface Chunk {}

    private record Whole(List<Event> events) implements Chunk {}

    /// @param keys [PackedKeys]
    @SuppressWarnings("ArrayRecordComponent")
    private record Deleted(byte[] keys) implements Chunk {}

    private final long revision;
    private final List<Chunk> chunks = new ArrayList<>();
    private final List<Event> rest = new ArrayList<>();

    ScannedEvents(long revision) {
      this.revision = revision;
    }

    void append(Event event) {
      rest.add(event);
      if (rest.size() == CHUNK_EVENTS) {
        chunks.add(
            rest.stream().allMatch(ScannedEvents::isPackable)
                ? new Deleted(PackedKeys.of(rest.stream().map(ScannedEvents::key).toList()))
                : new Whole(List.copyOf(rest)));
        rest.clear();
      }
    }

    private static boolean isPackable(Event event) {
      return event.getType() == Event.EventType.DELETE
          && event.getKv().getKey().size() <= MAX_KEY_BYTES;
    }

    private static byte[] key(Event event) {
      return event.getKv().getKey().toByteArray();
    }

    @Override
    public Event get(int i) {
      if (i / CHUNK_EVENTS == chunks.size()) {
        return rest.get(i % CHUNK_EVENTS);
      }
      return switch (chunks.get(i / CHUNK_EVENTS)) {
        case Whole(var events) -> events.get(i % CHUNK_EVENTS);
        case Deleted(var keys) ->
            RevisionEvents.deletion(
                UnsafeByteOperations.unsafeWrap(PackedKeys.get(keys, i % CHUNK_EVENTS)), revision);
      };
    }

    @Override
    public int size() {
      return chunks.size() * CHUNK_EVENTS + rest.size();
    }
  }
}
