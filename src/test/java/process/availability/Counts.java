package process.availability;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks the replies of the counters. A count that two callers get was written by two owners, and
/// one that is not above all that were acknowledged before its request shows a lost write.
/// Thread-safe.
final class Counts {

  /// @param floor the highest count that was acknowledged when the request began
  record Request(String counter, long floor) {}

  private final Map<String, Long> highest = new HashMap<>();
  private final Map<String, Set<Long>> seen = new HashMap<>();
  private final Map<String, Long> requests = new HashMap<>();
  private final List<String> violations = new ArrayList<>();

  synchronized Request begin(String counter) {
    requests.merge(counter, 1L, Long::sum);
    return new Request(counter, highest.getOrDefault(counter, 0L));
  }

  synchronized void acknowledged(Request request, long count) {
    String counter = request.counter;
    highest.merge(counter, count, Math::max);
    if (!seen.computeIfAbsent(counter, _ -> new HashSet<>()).add(count)) {
      violations.add("counter %s has acknowledged %d twice".formatted(counter, count));
    } else if (count <= request.floor) {
      violations.add("counter %s is %d after %d".formatted(counter, count, request.floor));
    } else if (count > requests.getOrDefault(counter, 0L)) {
      violations.add("counter %s is %d, above its requests".formatted(counter, count));
    }
  }

  /// After a restore, counts are given again.
  synchronized void forget() {
    highest.clear();
    seen.clear();
  }

  synchronized List<String> violations() {
    return List.copyOf(violations);
  }
}
