package torture.ask;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import sampo.etcd.mvccpb.KeyValue;

/// The keys at each revision, as plain reads have found them. Thread-safe.
final class StoreHistory {

  static final String CACHED = "data/";

  private final Consumer<String> violations;
  private final ConcurrentSkipListMap<Long, Map<String, String>> cached =
      new ConcurrentSkipListMap<>();

  StoreHistory(Consumer<String> violations) {
    this.violations = violations;
  }

  /// Also checks a write with `ifHeld` at this revision: its value is the token of the first key in
  /// the queue.
  void add(long revision, List<KeyValue> all) {
    var entries = new TreeMap<String, String>();
    for (var each : all) {
      String key = each.getKey().toStringUtf8();
      String value = each.getValue().toStringUtf8();
      if (key.startsWith(CACHED)) {
        entries.put(key.substring(CACHED.length()), value);
      } else if (key.startsWith("fenced/") && each.getModRevision() == revision) {
        var owner =
            queue(key.substring("fenced/".length()), all).stream()
                .findFirst()
                .map(KeyValue::getCreateRevision);
        if (!owner.equals(Optional.of(Long.valueOf(value)))) {
          violations.accept(
              "token %s wrote %s at revision %d, when the owner was %s"
                  .formatted(value, key, revision, owner));
        }
      }
    }
    cached.put(revision, entries);
  }

  /// The keys of a lock or an election, beginning with that of its owner.
  static List<KeyValue> queue(String name, List<KeyValue> all) {
    return all.stream()
        .filter(each -> each.getKey().toStringUtf8().startsWith(name + "/"))
        .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
        .toList();
  }

  /// The last revision that was added, or 0.
  long revision() {
    return cached.isEmpty() ? 0 : cached.lastKey();
  }

  /// The entries below [#CACHED], in the order of their keys.
  Optional<Map<String, String>> cachedAt(long revision) {
    return Optional.ofNullable(cached.get(revision));
  }
}
