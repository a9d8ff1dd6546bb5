package simulation;

import checkers.Property;
import checkers.WatchGuarantees;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import sampo.memory.ClientMemory;
import sampo.state.mvcc.EventHistory;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreLimits;
import sampo.state.watch.Hub;
import sampo.state.watch.WatchLimits;

/// A run with clients that watch keys. The limits of the watch service and of the event log are
/// small, so that code paths that are rare in production are taken here. After the faults have
/// ended, every watcher must receive all events.
final class WatchSimulation extends Simulation {

  private static final int WATCH_CLIENTS = 3;
  private static final long RELEASE_NANOS = 200_000_000;

  private final long seed;
  private final WatchGuarantees guarantees;
  private final WatchLimits limits;
  private final Map<Store, Hub> hubs = new IdentityHashMap<>();
  private final List<WatchClient> watchClients = new ArrayList<>();
  private @Nullable RightsChanger changer;
  private @Nullable GuestWatcher guest;

  WatchSimulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
    super(behaviors, Focus.WATCHES, climate, seed, messages);
    this.seed = seed;
    var random = cluster.chance().weather();
    var remembered = random.nextInt(3) == 0 ? 1 << 20 : 300 * random.nextInt(10);
    cluster.limitStores(new StoreLimits(1 << 20, remembered));
    var window = new EventHistory.Bounds(1 + random.nextInt(7), 200 + random.nextInt(2000));
    limits = new WatchLimits(window, 1 + random.nextInt(300), 1 + random.nextInt(2), 100);
    guarantees = new WatchGuarantees(cluster.eventQueue()::now);
    cluster.addChecker(guarantees);
    cluster.note(limits + ", " + remembered + " bytes of events remembered");
  }

  @Override
  void startClients() {
    super.startClients();
    var random = new SplittableRandom(seed);
    for (var i = 0; i < WATCH_CLIENTS; i++) {
      var watchClient =
          new WatchClient(i, cluster, history.known(), random.split(), this::hub, guarantees);
      watchClients.add(watchClient);
      watchClient.start();
    }
    changer = new RightsChanger(cluster, history.known(), random.split());
    changer.start();
    guest = new GuestWatcher(cluster, history.known(), random.split(), this::hub);
    guest.start();
  }

  @Override
  void stopClients() {
    if (changer != null && guest != null) {
      changer.stop();
      guest.stay();
    }
    super.stopClients();
  }

  /// The hub of a store. Its tasks end with the process of the member.
  private Hub hub(Store store) {
    var delay = cluster.weather().clients().pause().toNanos() / 10;
    return hubs.computeIfAbsent(
        store,
        _ -> {
          var hub =
              new Hub(
                  store,
                  limits,
                  task -> cluster.eventQueue().after(delay, () -> runWhileInUse(store, task)),
                  ClientMemory.unlimited());
          for (var member : cluster.members()) {
            var users = member.users();
            if (member.store() == store && users != null) {
              users.onChange(hub::permissionsChanged);
            }
          }
          releaseOldEvents(store, hub);
          return hub;
        });
  }

  /// Far more often than a member does, so that most watchers of the past need released events.
  private void releaseOldEvents(Store store, Hub hub) {
    hub.releaseOldEvents();
    cluster
        .eventQueue()
        .after(RELEASE_NANOS, () -> runWhileInUse(store, () -> releaseOldEvents(store, hub)));
  }

  private void runWhileInUse(Store store, Runnable task) {
    if (cluster.members().stream().anyMatch(member -> member.store() == store)) {
      task.run();
    }
  }

  /// Checks the events of all watchers. Only runs for keys check the history for linearizability.
  @Override
  void check() {
    watchClients.forEach(WatchClient::catchUp);
    awaitLiveness(
        Property.WATCHERS_CATCH_UP,
        "a watch client does not receive all events",
        () -> watchClients.stream().allMatch(watchClient -> watchClient.hasAllTo(revision())));
    awaitLiveness(
        Property.WATCH_RIGHTS,
        "a watcher without rights is not canceled",
        () -> guest == null || !guest.isOverdue());
    watchClients.forEach(WatchClient::disconnect);
    guarantees.check();
  }

  /// The highest revision of a member.
  private long revision() {
    return cluster.members().stream()
        .map(SimulatedMember::store)
        .mapToLong(store -> store == null ? 0 : store.view().revision())
        .max()
        .orElse(0);
  }
}
