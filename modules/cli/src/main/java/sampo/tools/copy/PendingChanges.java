package sampo.tools.copy;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import sampo.tools.copy.TargetWriter.Change;

/// The changes that wait to be written to the target, at most a transaction's worth. Only the last
/// change of a key is kept.
final class PendingChanges {

  private final Map<ByteString, Change> changes = new LinkedHashMap<>();

  /// The create revisions at the source of the new keys that keep their [CreationOrder].
  private final Map<ByteString, Long> created = new HashMap<>();

  /// The new keys of which the target may have an older generation.
  private final Set<ByteString> recreated = new HashSet<>();

  private int bytes;

  boolean hasRoomFor(Change change) {
    return bytes + change.bytes() <= TargetWriter.MAX_BYTES
        && changes.size() < TargetWriter.MAX_KEYS;
  }

  void add(Change change) {
    changes.put(change.key(), change);
    bytes += change.bytes();
    if (change.keyValue() == null) {
      created.remove(change.key());
      recreated.remove(change.key());
    }
  }

  /// Adds the put that has created a key at a revision of the source.
  void addCreation(Change put, long revision) {
    if (changes.containsKey(put.key())) {
      recreated.add(put.key());
    }
    created.put(put.key(), revision);
    add(put);
  }

  /// Removes all changes, and returns them as one transaction.
  List<Change> take() {
    var all = List.copyOf(changes.values());
    changes.clear();
    created.clear();
    recreated.clear();
    bytes = 0;
    return all;
  }

  /// Removes all changes, and returns them as transactions that create keys in the source's order.
  List<List<Change>> takeInOrder() {
    long first = created.values().stream().min(Long::compare).orElse(0L);
    Map<Long, List<Change>> byRevision = new TreeMap<>();
    for (var change : changes.values()) {
      long revision = created.getOrDefault(change.key(), first);
      byRevision.computeIfAbsent(revision, _ -> new ArrayList<>()).add(change);
    }
    List<List<Change>> transactions = new ArrayList<>();
    transactions.add(recreated.stream().map(key -> new Change(key, null)).toList());
    transactions.addAll(byRevision.values());
    var _ = take();
    return transactions;
  }
}
