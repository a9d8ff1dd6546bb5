package sampo.tools.probe;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.LiveHistory;
import sampo.tools.verify.watches.EventHistory;

/// Finds out whether writes of unknown outcome took effect. For each revision that belongs to no
/// response, it looks up the changes under the prefix.
final class RevisionLookup {

  private static final int ROUNDS = 3;

  private final Endpoints endpoints;
  private final Keys keys;
  private final Duration deadline;
  private final Map<Long, Map<ByteString, KeyValue>> states = new ConcurrentHashMap<>();

  RevisionLookup(Endpoints endpoints, Keys keys, Duration deadline) {
    this.endpoints = endpoints;
    this.keys = keys;
    this.deadline = deadline;
  }

  /// Adds the changes of compacted revisions to a history, as the event history has them.
  void explain(LiveHistory history, EventHistory eventHistory, long first) {
    for (long revision : history.unexplainedRevisions()) {
      if (revision <= first) {
        history.addChanges(revision, changes(eventHistory, revision));
      }
    }
  }

  private Map<ByteString, KeyValue> changes(EventHistory eventHistory, long revision) {
    var changes = new TreeMap<ByteString, KeyValue>(ByteString.unsignedLexicographicalComparator());
    eventHistory
        .at(revision)
        .filter(event -> event.getKv().getKey().startsWith(keys.first()))
        .forEach(event ->
            changes.put(
                event.getKv().getKey(),
                event.getType() == Event.EventType.PUT
                    ? event.getKv()
                    : KeyValue.getDefaultInstance()));
    return changes;
  }

  /// Adds the changes of all other revisions to a history, as the store has them. Revisions that
  /// cannot be read stay unexplained.
  ///
  /// @param most the number of revisions after which the lookup gives up
  void explain(LiveHistory history, int most) {
    List<Long> unexplained = history.unexplainedRevisions();
    try {
      for (long revision : unexplained.subList(0, Math.min(most, unexplained.size()))) {
        history.addChanges(revision, changes(at(revision - 1), at(revision)));
        states.remove(revision - 1);
      }
    } catch (StatusRuntimeException _) {
      // The revisions are compacted, or no member answers. They stay unexplained.
    }
  }

  private Map<ByteString, KeyValue> at(long revision) {
    return states.computeIfAbsent(revision, this::read);
  }

  private Map<ByteString, KeyValue> read(long revision) {
    RangeResponse range =
        (RangeResponse)
            endpoints.callAny(
                keys.all().toBuilder().setRevision(revision).build(), deadline, ROUNDS);
    return range.getKvsList().stream()
        .collect(Collectors.toMap(KeyValue::getKey, Function.identity()));
  }

  /// Returns the difference between two states; deletions are default instances.
  private static Map<ByteString, KeyValue> changes(
      Map<ByteString, KeyValue> before, Map<ByteString, KeyValue> after) {
    var changes = new TreeMap<ByteString, KeyValue>(ByteString.unsignedLexicographicalComparator());
    after.forEach((key, pair) -> {
      if (!pair.equals(before.get(key))) {
        changes.put(key, pair);
      }
    });
    before.keySet().stream()
        .filter(key -> !after.containsKey(key))
        .forEach(key -> changes.put(key, KeyValue.getDefaultInstance()));
    return changes;
  }
}
