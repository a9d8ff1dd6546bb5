package sampo.pekko.state;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.DeletedDurableState;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.client.WatchUpdate;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.pekko.plugin.Plugin;

/// The queries of the store. The offset of a change is the `mod_revision` of its key.
///
/// 1. A query of changes lists all keys at one revision, and keeps those with its tag that have
///    changed after its offset.
/// 2. It emits them in the order of their offsets. `currentChanges` ends here.
/// 3. It emits the changes that the watch reports after that revision.
/// 4. If a compaction overtakes the watch, it continues with step 1.
/// 5. If the history has changed, as after a restore, it does so without an offset.
///
/// No step needs the history before the list, because a tombstone is a key like any other.
/// Therefore an offset stays valid after any compaction.
final class StateQueries {

  private static final Logger LOG = LoggerFactory.getLogger(StateQueries.class);

  private final Plugin plugin;
  private final StateCodec codec;

  StateQueries(Plugin plugin, StateCodec codec) {
    this.plugin = plugin;
    this.codec = codec;
  }

  Source<DurableStateChange<Object>, NotUsed> changes(String tag, Offset offset) {
    return changesIn(plugin.client().listAndWatch(codec.prefix()), tag, offset);
  }

  /// Fails while no member serves, because its caller waits for the end.
  Source<DurableStateChange<Object>, NotUsed> currentChanges(String tag, Offset offset) {
    var list =
        plugin
            .client()
            .listAndWatch(codec.prefix())
            .map(update -> {
              if (update instanceof WatchUpdate.Interrupted interrupted) {
                throw interrupted.cause();
              }
              return update;
            })
            .takeWhile(
                update -> !(update instanceof WatchUpdate.Listed last && last.isLast()), true);
    return changesIn(list, tag, offset);
  }

  private Source<DurableStateChange<Object>, NotUsed> changesIn(
      Source<WatchUpdate, NotUsed> updates, String tag, Offset offset) {
    long after = revisionOf(offset);
    return updates.statefulMapConcat(() -> new Cursor(tag, after)::advance).map(this::deserialized);
  }

  private static long revisionOf(Offset offset) {
    if (offset instanceof Sequence sequence) {
      return sequence.value();
    }
    if (!offset.equals(Offset.noOffset())) {
      throw new IllegalArgumentException(
          "the offset %s is not of this store: use NoOffset, or the Sequence of a change"
              .formatted(offset));
    }
    return 0;
  }

  private DurableStateChange<Object> deserialized(Change change) {
    var id = codec.persistenceId(change.key);
    var state = change.state;
    var payload = state.payload();
    var offset = Offset.sequence(change.offset);
    return payload == null
        ? new DeletedDurableState<>(id, state.revision(), offset, state.timestamp())
        : new UpdatedDurableState<>(
            id, state.revision(), codec.deserialize(id, payload), offset, state.timestamp());
  }

  /// The ids in the order of their keys, also those with a tombstone.
  Source<String, NotUsed> persistenceIds(Optional<String> afterId, long limit) {
    return plugin.keys(codec.prefix(), afterId.map(codec::key), limit).map(codec::persistenceId);
  }

  record Change(ByteString key, StoredState state, long offset) {}

  /// The position of one run of a query of changes.
  static final class Cursor {
    private final String tag;

    /// The changes that wait for the end of their list, with their `mod_revision` as offset.
    private final List<Change> pending = new ArrayList<>();

    /// All changes up to this revision of the cluster have been emitted.
    private long position;

    /// The newest write of any tag up to the position; null if none is known. A restore that raises
    /// the revision looks like a compaction, except that the next list lacks this write.
    private @Nullable KeyValue newest;

    /// The newest write so far, also of a list that is not complete.
    private @Nullable KeyValue newestCollected;

    /// Whether the current list has not shown [#newest], or a later write of its key, so far.
    private boolean lacksNewest;

    Cursor(String tag, long position) {
      this.tag = tag;
      this.position = position;
    }

    List<Change> advance(WatchUpdate update) {
      if (update instanceof WatchUpdate.Listed listed) {
        checkPosition(listed.revision());
        listed.pairs().forEach(this::collect);
        return listed.isLast() ? emit(listed.revision()) : List.of();
      } else if (update instanceof WatchUpdate.Events events) {
        events.events().forEach(this::collect);
        return emit(events.revision());
      } else if (update instanceof WatchUpdate.Compacted compacted) {
        pending.clear();
        position = Math.min(position, compacted.revision() - 1);
        newestCollected = null;
        lacksNewest = newest != null;
      } else if (update instanceof WatchUpdate.Interrupted interrupted) {
        LOG.warn("the query of the tag '{}' waits: {}", tag, interrupted.cause().getMessage());
      }
      return List.of();
    }

    /// Without this check, the query would skip all changes until the cluster reaches the offset.
    private void checkPosition(long revision) {
      if (position > revision) {
        throw new IllegalArgumentException(
            ("the offset %d is ahead of the cluster's revision %d, so it is from another cluster or"
                    + " from before a restore: start the query of the tag '%s' with NoOffset")
                .formatted(position, revision, tag));
      }
    }

    private void collect(Event event) {
      if (event.getType() == Event.EventType.PUT) {
        collect(event.getKv());
      } else if (newestCollected != null
          && newestCollected.getKey().equals(event.getKv().getKey())) {
        newestCollected = null;
      }
    }

    private void collect(KeyValue stored) {
      if (newest != null && newest.getKey().equals(stored.getKey())) {
        lacksNewest &= stored.getModRevision() < newest.getModRevision();
      }
      if (newestCollected == null || newestCollected.getModRevision() <= stored.getModRevision()) {
        newestCollected = stored;
      }
      if (lacksNewest || stored.getModRevision() > position) {
        var state = StoredState.decode(stored);
        if (state.tag().equals(tag)) {
          pending.add(new Change(stored.getKey(), state, stored.getModRevision()));
        }
      }
    }

    /// Keys that were copied in one transaction share a revision. Only the last of them gets it as
    /// its offset, so that a query that resumes between them skips none.
    ///
    /// @param complete the last revision whose changes have all been collected
    private List<Change> emit(long complete) {
      if (!lacksNewest) {
        pending.removeIf(change -> change.offset <= position);
      }
      lacksNewest = false;
      newest = newestCollected;
      pending.sort(Comparator.comparingLong(Change::offset));
      var changes = new ArrayList<Change>(pending.size());
      for (int i = 0; i < pending.size(); i++) {
        var change = pending.get(i);
        boolean isShared = i + 1 < pending.size() && pending.get(i + 1).offset == change.offset;
        long offset = Math.min(complete, isShared ? change.offset - 1 : change.offset);
        changes.add(new Change(change.key, change.state, offset));
      }
      pending.clear();
      position = complete;
      return changes;
    }
  }
}
