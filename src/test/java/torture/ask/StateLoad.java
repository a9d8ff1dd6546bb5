package torture.ask;

import static torture.ask.Application.get;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

/// Each application is an incarnation of the same durable entity. Its state is a list of words, and
/// each write appends a new one.
final class StateLoad implements Workload {

  static final String TAG = "torture";

  private final String id;
  private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();

  StateLoad(String id) {
    this.id = id;
  }

  /// Reads a state, and writes its next revision.
  static void append(Application application, String id, String word)
      throws InterruptedException, ExecutionException {
    var found = get(application.store().getObject(id));
    var state = found.value().map(before -> before + " " + word).orElse(word);
    get(application.store().upsertObject(id, found.revision() + 1, state, TAG));
  }

  @Override
  public Map<String, Step> steps(Application application) {
    return Map.of(
        "states",
        random -> {
          var word = Long.toHexString(random.nextLong());
          append(application, id, word);
          acknowledged.add(word);
        });
  }

  @Override
  public void check(Application reader, Consumer<String> violations)
      throws InterruptedException, ExecutionException {
    var found = get(reader.store().getObject(id));
    var words = found.value().map(state -> List.of(state.toString().split(" "))).orElse(List.of());
    check(acknowledged, found.revision(), words, violations);
  }

  static void check(
      Collection<String> acknowledged,
      long revision,
      List<String> stored,
      Consumer<String> violations) {
    if (!stored.containsAll(acknowledged)) {
      violations.accept(
          "a durable state is lost: %s lacks one of %s".formatted(stored, acknowledged));
    } else if (Set.copyOf(stored).size() != stored.size() || stored.size() != revision) {
      violations.accept(
          "a durable state has revision %d and the writes %s".formatted(revision, stored));
    }
  }
}
