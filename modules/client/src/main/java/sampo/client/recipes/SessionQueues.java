package sampo.client.recipes;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// The places that one session has in queues, from the call until its key is deleted. Thread-safe.
public final class SessionQueues<P extends Place> {

  private final Map<String, List<P>> byName = new HashMap<>();

  /// Adds a place.
  ///
  /// @return completes when the session's places that are leaving this queue are gone, so that a
  ///   call never waits for, or shares, the key of one that has ended before it. Empty if the place
  ///   needs the session's only key for its name, and another place has that.
  public synchronized Optional<CompletableFuture<Void>> add(P place) {
    var leaving = new ArrayList<CompletableFuture<?>>();
    for (P other : related(place.queue())) {
      if (other.isLeaving()) {
        leaving.add(other.gone());
      } else if (place.queue().call() == 0 && other.queue().call() == 0) {
        return Optional.empty();
      }
    }
    byName.computeIfAbsent(place.queue().name(), name -> new ArrayList<>()).add(place);
    return Optional.of(CompletableFuture.allOf(leaving.toArray(CompletableFuture<?>[]::new)));
  }

  /// The places with this name, and those with the same key: `lock("a/read")` has that of
  /// `readLock("a")`.
  private List<P> related(LockQueue queue) {
    var related = new ArrayList<>(named(queue.name()));
    var directory = queue.directory();
    String path = directory.toStringUtf8();
    for (int end = path.length(); end >= 0; end = path.lastIndexOf('/', end - 1)) {
      String name = path.substring(0, end);
      if (!name.equals(queue.name())) {
        named(name).stream()
            .filter(other -> other.queue().directory().equals(directory))
            .forEach(related::add);
      }
    }
    return related;
  }

  /// Whether a place has the key that the session has in this queue, or is about to create it.
  public synchronized boolean hasKeyOf(LockQueue queue) {
    var directory = queue.directory();
    return related(queue).stream().anyMatch(place -> place.queue().directory().equals(directory));
  }

  private List<P> named(String name) {
    return byName.getOrDefault(name, List.of());
  }

  public synchronized void remove(P place) {
    byName.computeIfPresent(
        place.queue().name(),
        (name, places) -> places.remove(place) && places.isEmpty() ? null : places);
  }

  /// The youngest place that must have its turn before `place` can, and still waits for it.
  public synchronized Optional<P> ahead(P place) {
    return named(place.queue().name()).stream()
        .filter(other -> place.queue().follows(other.queue()) && other.waitsAhead(place))
        .max(Comparator.comparingLong(Place::revision));
  }

  public synchronized Stream<P> all() {
    return byName.values().stream().flatMap(List::stream).toList().stream();
  }
}
