package sampo.client;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import sampo.client.recipes.LockQueue;

/// The places that one session has in queues, from the call until its key is deleted. Thread-safe.
final class SessionQueues {

  private final Map<String, List<LockWaiter>> byName = new HashMap<>();

  /// Adds a place.
  ///
  /// @return completes when the session's places that are leaving this queue are gone, so that a
  ///   call never waits for, or shares, the key of one that has ended before it
  /// @throws ClientException.AlreadyInQueue if the place needs the session's only key for its name,
  ///   and another place has that
  synchronized CompletableFuture<Void> add(LockWaiter place) {
    var leaving = new ArrayList<CompletableFuture<?>>();
    for (LockWaiter other : related(place.queue())) {
      if (other.isLeaving()) {
        leaving.add(other.gone());
      } else if (place.queue().call() == 0 && other.queue().call() == 0) {
        throw new ClientException.AlreadyInQueue(
            ("this session is in the queue %s already; the callers of SampoClient.session(ttl)"
                    + " wait for each other instead")
                .formatted(place.queue().name()));
      }
    }
    byName.computeIfAbsent(place.queue().name(), name -> new ArrayList<>()).add(place);
    return CompletableFuture.allOf(leaving.toArray(CompletableFuture<?>[]::new));
  }

  /// The places with this name, and those with the same key: `lock("a/read")` has that of
  /// `readLock("a")`.
  private List<LockWaiter> related(LockQueue queue) {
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
  synchronized boolean hasKeyOf(LockQueue queue) {
    var directory = queue.directory();
    return related(queue).stream().anyMatch(place -> place.queue().directory().equals(directory));
  }

  private List<LockWaiter> named(String name) {
    return byName.getOrDefault(name, List.of());
  }

  synchronized void remove(LockWaiter place) {
    byName.computeIfPresent(
        place.queue().name(),
        (name, places) -> places.remove(place) && places.isEmpty() ? null : places);
  }

  /// The youngest place that must have its turn before `place` can, and still waits for it.
  synchronized Optional<LockWaiter> ahead(LockWaiter place) {
    return named(place.queue().name()).stream()
        .filter(other -> place.queue().follows(other.queue()) && other.waitsAhead(place))
        .max(Comparator.comparingLong(LockWaiter::revision));
  }

  synchronized Stream<LockWaiter> all() {
    return byName.values().stream().flatMap(List::stream).toList().stream();
  }
}
