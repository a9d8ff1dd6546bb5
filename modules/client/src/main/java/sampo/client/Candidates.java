package sampo.client;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import sampo.coordination.Fence;
import sampo.coordination.Leader;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;

/// The candidates of an election, as a watch reports them. Finds the leader after each update. Not
/// thread-safe.
final class Candidates {

  private final Map<ByteString, KeyValue> byKey = new HashMap<>();
  private @Nullable KeyValue leader;
  private boolean isListed;

  /// Applies an update.
  ///
  /// @return the leader if it or its value has changed; otherwise empty
  List<KeyValue> apply(WatchUpdate update) {
    return change(update).stream().flatMap(Optional::stream).toList();
  }

  /// As [#apply], but it also tells that nobody leads, and has an element after the first list.
  List<Optional<Leader>> changes(WatchUpdate update) {
    return change(update).stream().map(first -> first.map(Candidates::leaderOf)).toList();
  }

  static Leader leaderOf(KeyValue first) {
    var fence = new Fence(first.getKey(), first.getCreateRevision());
    return new Leader(first.getValue().toStringUtf8(), fence);
  }

  private List<Optional<KeyValue>> change(WatchUpdate update) {
    if (update instanceof WatchUpdate.Events changes) {
      changes.events().forEach(this::apply);
    } else if (update instanceof WatchUpdate.Listed listed) {
      listed.pairs().forEach(pair -> byKey.put(pair.getKey(), pair));
      if (!listed.isLast()) {
        return List.of();
      }
    } else {
      if (update instanceof WatchUpdate.Compacted) {
        byKey.clear();
      }
      return List.of();
    }
    var before = leader;
    leader =
        byKey.values().stream()
            .min(Comparator.comparingLong(KeyValue::getCreateRevision))
            .orElse(null);
    boolean isNews = !isListed || !Objects.equals(leader, before);
    isListed = true;
    return isNews ? List.of(Optional.ofNullable(leader)) : List.of();
  }

  private void apply(Event event) {
    if (event.getType() == Event.EventType.DELETE) {
      byKey.remove(event.getKv().getKey());
    } else {
      byKey.put(event.getKv().getKey(), event.getKv());
    }
  }
}
