package torture.ask;

import static torture.ask.Application.get;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.stream.javadsl.Sink;
import sampo.client.Codec;
import sampo.client.KeySpace;
import sampo.client.KeySpace.Change;
import sampo.client.RunningWatch;

/// The copies that an application keeps by watches for its whole life: a cache of a key space, a
/// projection of the durable states, and the leader of an election.
final class Copies {

  /// Few keys are written twice, so that no later write hides a change that a cache has missed.
  private static final int KEYS = 200;

  private final Application application;
  private final KeySpace<String, String> space;
  private final Map<String, String> cache = new ConcurrentHashMap<>();
  private final Map<String, Object> states = new ConcurrentHashMap<>();
  private final List<RunningWatch> watches;
  private volatile String leader = "";

  Copies(Application application, String prefix, String election) {
    this.application = application;
    var client = application.client();
    space = client.keySpace(prefix + "cached/", Codec.UTF8, Codec.UTF8);
    watches =
        List.of(
            client.subscribe(space.listAndWatch(), this::apply),
            client.subscribe(
                client.observeLeader(election), key -> leader = key.getValue().toStringUtf8()),
            client.subscribe(
                application.store().changes(StateLoad.TAG, Offset.noOffset()),
                change -> {
                  if (change instanceof UpdatedDurableState<Object> updated) {
                    states.put(updated.persistenceId(), updated.value());
                  }
                }));
  }

  private void apply(Change<String, String> change) {
    switch (change) {
      case Change.Put<String, String> put -> cache.put(put.key(), put.value());
      case Change.Deleted<String, String> deleted -> cache.remove(deleted.key());
      case Change.Restarted<String, String> _ -> cache.clear();
      case Change.Complete<String, String> _, Change.Interrupted<String, String> _ -> {}
    }
  }

  /// Puts or deletes a cached key.
  Workload.Step writer() {
    return random -> {
      var key = Integer.toString(random.nextInt(KEYS));
      if (random.nextInt(4) == 0) {
        get(space.delete(cache.keySet().stream().findAny().orElse(key)));
      } else {
        get(space.put(key, Long.toHexString(random.nextLong())));
      }
    };
  }

  /// The first difference from the store.
  ///
  /// @param elected the value of the present leader
  Optional<String> difference(String elected) throws InterruptedException, ExecutionException {
    for (var watch : watches) {
      var ended = watch.ended().toCompletableFuture();
      if (ended.isCompletedExceptionally()) {
        return Optional.of(
            "a watch of %s has failed: %s".formatted(application, ended.exceptionNow()));
      }
    }
    var stored =
        get(space.list(KEYS)).items().stream()
            .collect(Collectors.toMap(KeySpace.Item::key, KeySpace.Item::value));
    if (!stored.equals(cache)) {
      return differs("cache", cache, stored);
    }
    var current = application.store().currentChanges(StateLoad.TAG, Offset.noOffset());
    for (var change : get(current.runWith(Sink.seq(), application.system()))) {
      // The query cannot take back an entity that a restore has removed.
      if (change instanceof UpdatedDurableState<Object> state
          && !state.value().equals(states.get(state.persistenceId()))) {
        return differs("projection", "" + states.get(state.persistenceId()), state.value());
      }
    }
    return leader.equals(elected) ? Optional.empty() : differs("leader", leader, elected);
  }

  void close() {
    watches.forEach(RunningWatch::close);
  }

  private Optional<String> differs(String copy, Object own, Object stored) {
    return Optional.of("the %s of %s is %s, and not %s".formatted(copy, application, own, stored));
  }
}
