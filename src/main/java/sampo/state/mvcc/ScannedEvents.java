package sampo.state.mvcc;

import com.google.protobuf.UnsafeByteOperations;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;
import sampo.etcd.mvccpb.Event;
import sampo.state.mvcc.index.PackedKeys;

/// The events of one revision that is read from the rows. One request can delete as many keys as
/// the store has, so runs of deletions keep only their keys, as compactly as the index does, and
/// their events are created when they are read. Not modified once it is published.
final class ScannedEvents extends AbstractList<Event> implements RandomAccess {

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
