package process.availability;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks the event-sourced entities. Each state that one replies with must continue all earlier
/// ones, so it has every acknowledged event in its place. Its other events must have been sent, and
/// none may be there twice. The journal must have the same events, without a gap. Thread-safe.
final class Ledgers {

  static final List<String> IDS = List.of("whole-0", "whole-1", "bounded-0", "bounded-1");

  /// A restored state may lack the writes of its last second.
  private static final Duration RESOLUTION = Duration.ofSeconds(2);

  private record Sent(String id, Instant time) {}

  private record Acknowledged(String id, List<String> state, Instant time) {}

  private final Map<String, Sent> sent = new HashMap<>();
  private final List<Acknowledged> acknowledged = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();
  private int events;

  /// @return a new event for an entity
  synchronized String begin(String id, Instant now) {
    var event = "e" + ++events;
    sent.put(event, new Sent(id, now));
    return event;
  }

  synchronized void acknowledged(String id, String event, String reply, Instant now) {
    var state = List.of(reply.split(" "));
    Set<String> once = new HashSet<>();
    if (!state.getLast().equals(event)) {
      violations.add("%s has acknowledged %s with %s".formatted(id, event, state.getLast()));
    } else if (!state.stream().allMatch(one -> once.add(one) && isFor(id, one))) {
      violations.add("%s has a repeated or foreign event: %s".formatted(id, state));
    } else if (!agree(longest(id), state)) {
      violations.add("%s has forked or lost events: %s, then %s".formatted(id, longest(id), state));
    }
    acknowledged.add(new Acknowledged(id, state, now));
  }

  private boolean isFor(String id, String event) {
    return sent.containsKey(event) && sent.get(event).id.equals(id);
  }

  private static boolean agree(List<String> one, List<String> other) {
    int common = Math.min(one.size(), other.size());
    return one.subList(0, common).equals(other.subList(0, common));
  }

  private List<String> longest(String id) {
    return acknowledged.stream()
        .filter(one -> one.id.equals(id))
        .map(Acknowledged::state)
        .reduce(List.of(), (one, other) -> other.size() > one.size() ? other : one);
  }

  /// Checks the journal of an entity that has replied to a later append.
  ///
  /// @param stream lines of a sequence number and an event
  /// @param least the length of a state that was acknowledged before the query
  synchronized void stored(String id, List<String> stream, int least) {
    var state = longest(id);
    var all = new ArrayList<String>();
    state.forEach(event -> all.add((all.size() + 1) + " " + event));
    int first = stream.isEmpty() ? -1 : Collections.indexOfSubList(all, stream);
    if (first < 0 || (first > 0 && id.startsWith("whole")) || first + stream.size() < least) {
      violations.add("the journal of %s is %s, but its state %s".formatted(id, stream, state));
    }
  }

  /// From now on, events that were sent after a moment must be gone, and those that were
  /// acknowledged before it must be there.
  synchronized void restoredTo(Instant moment) {
    sent.values().removeIf(one -> one.time.isAfter(moment));
    acknowledged.removeIf(one -> one.time.isAfter(moment.minus(RESOLUTION)));
    IDS.stream()
        .filter(id -> longest(id).isEmpty())
        .forEach(id -> violations.add(id + " has no event before the restore"));
  }

  synchronized List<String> violations() {
    return List.copyOf(violations);
  }
}
