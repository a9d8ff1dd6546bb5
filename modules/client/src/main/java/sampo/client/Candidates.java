package sampo.client;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;

/// The candidates of an election, as a watch reports them. Finds the leader after each update. Not
/// thread-safe.
final class Candidates {

  private final Map<ByteString, KeyValue> byKey = new HashMap<>();
  private @Nullable KeyValue leader;

  /// Applies an update.
  ///
  /// @return the leader if it or its value has changed; otherwise empty
  List<KeyValue> apply(WatchUpdate update) {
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
    return leader == null || leader.equals(before) ? List.of() : List.of(leader);
  }

  private void apply(Event event) {
    if (event.getType() == Event.EventType.DELETE) {
      byKey.remove(event.getKv().getKey());
    } else {
      byKey.put(event.getKv().getKey(), event.getKv());
    }
  }
}
