package sampo.tools.verify.watches;

import static sampo.tools.verify.Guarantee.CREATION;
import static sampo.tools.verify.Guarantee.NEVER_WRONG;
import static sampo.tools.verify.Guarantee.PREVIOUS_PAIR;

import com.google.protobuf.ByteString;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Violation;

/// Checks whether an event history can be true, if none of its keys existed before. Each event must
/// follow from the events before it, a client must have tried to cause it, and the last events must
/// lead to the keys that exist at the end.
public final class EventHistoryChecker {

  private static final String SUBJECT = "the event history";

  private record Put(ByteString key, ByteString value) {}

  private final Set<Put> puts = new HashSet<>();
  private final Set<ByteString> deletions = new HashSet<>();
  private final Consumer<Violation> violations;

  public EventHistoryChecker(Consumer<Violation> violations) {
    this.violations = violations;
  }

  /// Records that a client tried to put this pair.
  public void attemptedPut(ByteString key, ByteString value) {
    puts.add(new Put(key, value));
  }

  /// Records that a client tried to delete this key.
  public void attemptedDeletion(ByteString key) {
    deletions.add(key);
  }

  /// Judges the events of all keys. Keys of leases may be deleted without a request; the judge of
  /// leases checks those.
  ///
  /// @param pairs all pairs that exist at the end
  public void judge(EventHistory eventHistory, List<KeyValue> pairs) {
    var state = new HashMap<ByteString, KeyValue>();
    eventHistory.events().forEach(event -> judge(event, state));
    pairs.forEach(pair -> {
      KeyValue expected = state.remove(pair.getKey());
      if (!pair.equals(expected)) {
        report(NEVER_WRONG, "ends with " + expected + " but the store has " + pair);
      }
    });
    state
        .values()
        .forEach(
            lost -> report(NEVER_WRONG, "ends with a pair that the store does not have: " + lost));
  }

  private void judge(Event event, Map<ByteString, KeyValue> state) {
    KeyValue pair = event.getKv();
    KeyValue before = state.getOrDefault(pair.getKey(), KeyValue.getDefaultInstance());
    boolean isNew = before.getModRevision() == 0;
    if (!event.getPrevKv().equals(before)) {
      report(PREVIOUS_PAIR, "has " + event + " after " + before);
    }
    if (event.getType() == Event.EventType.PUT) {
      long made = isNew ? pair.getModRevision() : before.getCreateRevision();
      if (pair.getCreateRevision() != made || pair.getVersion() != before.getVersion() + 1) {
        report(CREATION, "has " + event + " after " + before);
      }
      if (!puts.contains(new Put(pair.getKey(), pair.getValue()))) {
        report(NEVER_WRONG, "has a write that no client tried: " + event);
      }
      state.put(pair.getKey(), pair);
    } else {
      if (isNew) {
        report(NEVER_WRONG, "has a deletion of a missing key: " + event);
      } else if (before.getLease() == 0 && !deletions.contains(pair.getKey())) {
        report(NEVER_WRONG, "has a write that no client tried: " + event);
      }
      state.remove(pair.getKey());
    }
  }

  /// Checks that the event of an acknowledged write is in the history.
  ///
  /// @param value empty for a deletion
  public void acknowledged(
      EventHistory eventHistory, ByteString key, long revision, Optional<ByteString> value) {
    boolean isThere =
        eventHistory.at(revision, key).anyMatch(event -> value.equals(written(event)));
    if (!isThere) {
      report(
          NEVER_WRONG,
          "lacks an acknowledged write: %s at %d".formatted(key.toStringUtf8(), revision));
    }
  }

  private static Optional<ByteString> written(Event event) {
    return event.getType() == Event.EventType.PUT
        ? Optional.of(event.getKv().getValue())
        : Optional.empty();
  }

  private void report(Guarantee guarantee, String what) {
    violations.accept(new Violation(guarantee, SUBJECT, what));
  }
}
