package simulation;

import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Named counters of events, over one run or many.
final class Tally {

  private final Map<String, Long> counts = new TreeMap<>();

  void add(String what) {
    add(what, 1);
  }

  void add(String what, long count) {
    counts.merge(what, count, Long::sum);
  }

  void add(Tally other) {
    other.counts.forEach(this::add);
  }

  /// A listener that counts each message, and passes it on.
  <M> Consumer<M> adding(String what, Consumer<M> next) {
    return next.andThen(_ -> add(what));
  }

  Map<String, Long> counts() {
    return counts;
  }
}
