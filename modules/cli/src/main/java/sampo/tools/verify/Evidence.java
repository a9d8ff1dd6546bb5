package sampo.tools.verify;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import sampo.etcd.mvccpb.KeyValue;

/// The changes that the responses of a whole history reveal: which pair a revision wrote, and
/// between which revisions a key did not change. The search drops every state that contradicts
/// them.
final class Evidence {

  /// A pair written at revision `modified` was still current at revision `seenAt`.
  private record Unchanged(long modified, long seenAt) {}

  private final Map<Long, Map<ByteString, KeyValue>> written = new HashMap<>();
  private final Map<ByteString, List<Unchanged>> unchanged = new HashMap<>();

  /// Adds the pairs of one response.
  ///
  /// @param seenAt a revision at which all of them were current
  void add(List<KeyValue> pairs, long seenAt) {
    for (var pair : pairs) {
      written
          .computeIfAbsent(pair.getModRevision(), _ -> new HashMap<>())
          .putIfAbsent(pair.getKey(), pair);
      if (pair.getModRevision() < seenAt) {
        var known = unchanged.computeIfAbsent(pair.getKey(), _ -> new ArrayList<>());
        var span = new Unchanged(pair.getModRevision(), seenAt);
        if (known.isEmpty() || !known.getLast().equals(span)) {
          known.add(span);
        }
      }
    }
  }

  /// Returns whether the changes of a state's last revision agree with the responses.
  boolean allows(KvState state) {
    var changes = state.lastChanges();
    for (var seen : written.getOrDefault(state.revision(), Map.of()).values()) {
      var pair = changes.get(seen.getKey());
      if (pair == null
          || pair.getVersion() != seen.getVersion()
          || (!seen.getValue().isEmpty() && !pair.getValue().equals(seen.getValue()))) {
        return false;
      }
    }
    return changes.keySet().stream().noneMatch(key -> wasUnchanged(key, state.revision()));
  }

  private boolean wasUnchanged(ByteString key, long revision) {
    for (var span : unchanged.getOrDefault(key, List.of())) {
      if (span.modified() < revision && revision <= span.seenAt()) {
        return true;
      }
    }
    return false;
  }
}
