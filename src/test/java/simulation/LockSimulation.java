package simulation;

import static com.google.protobuf.ByteString.copyFromUtf8;

import checkers.Property;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import sampo.etcd.LockRecipe;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.mvccpb.KeyValue;

/// A run with [LockClient]s, beside one client that writes other keys and compacts. After the
/// faults have ended, each client must get the lock, and abandoned calls must leave no key.
final class LockSimulation extends Simulation {

  private static final int LOCK_CLIENTS = 3;

  /// The counter of the keys that abandoned calls have left with an excuse.
  static final String EXCUSED = "excused keys of members that restarted";

  /// A call for a lock, with the process that has received it.
  private record Call(long lease, LockServices at) {}

  private final boolean campaigns;
  private final Map<SimulatedMember, LockServices> services = new HashMap<>();
  private final List<LockClient> lockClients = new ArrayList<>();

  LockSimulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
    super(behaviors, Focus.LOCKS, climate, seed, messages);
    campaigns = seed % 2 == 0;
  }

  @Override
  int clients() {
    return 1;
  }

  @Override
  int maxWait() {
    var weather = cluster.weather();
    var retries = weather.limits().requestTimeout().multipliedBy(3);
    return 200 + (int) retries.dividedBy(weather.settings().electionTimeout());
  }

  @Override
  void startClients() {
    super.startClients();
    for (var lease = 1; lease <= LOCK_CLIENTS; lease++) {
      var client = new LockClient(cluster, this::atAny, copyFromUtf8("door"), lease, campaigns);
      lockClients.add(client);
      cluster.addChecker(client);
      client.act();
    }
  }

  private void atAny(Consumer<LockServices> request) {
    var members = cluster.members();
    var member = members.get(cluster.chance().clients().nextInt(members.size()));
    member.whenAwake(() -> {
      var current =
          services.compute(
              member,
              (_, known) ->
                  known != null && known.store() == member.store()
                      ? known
                      : LockServices.of(cluster, member));
      if (current != null) {
        request.accept(current);
      }
    });
  }

  @Override
  void stopClients() {
    var before = lockClients.stream().mapToLong(LockClient::turns).toArray();
    awaitLiveness(
        Property.LOCKS_GRANTED,
        "a client does not get the lock",
        () ->
            IntStream.range(0, LOCK_CLIENTS).allMatch(i -> lockClients.get(i).turns() > before[i]));
    lockClients.forEach(LockClient::stop);
    super.stopClients();
  }

  /// Abandons calls that wait in another queue. Only runs for keys check the history for
  /// linearizability.
  @Override
  void check() {
    var name = copyFromUtf8("gate");
    var queue = LockRecipe.first(name).toBuilder().clearLimit().build();
    var owner = PutRequest.newBuilder().setKey(LockRecipe.keyOf(name, 0)).build();
    awaitLiveness(
        Property.CLIENTS_SERVED,
        "a put is not applied",
        () -> {
          atAny(at -> at.kv().put(owner, at.caller()));
          return leases(queue).size() == 1;
        });
    var calls = new ArrayList<Call>();
    for (var number = 1; number <= LOCK_CLIENTS; number++) {
      long lease = number;
      LockClient.Members noted =
          request -> atAny(request.andThen(at -> calls.add(new Call(lease, at))));
      new LockClient(cluster, noted, name, lease, campaigns).callTwice();
    }
    cluster.runFor(cluster.weather().settings().electionTimeout().toNanos());
    awaitLiveness(
        Property.ABANDONED_CALLS_LEAVE,
        "an abandoned call stays in the queue",
        () -> {
          cluster.members().forEach(SimulatedMember::timeOutRequests);
          var left = leases(queue);
          return left.contains(0L)
              && left.stream().allMatch(lease -> lease == 0 || isExcused(lease, calls));
        });
    cluster.tally().add(EXCUSED, leases(queue).size() - 1);
  }

  /// A member that restarts to install a snapshot leaves the keys of its calls to their leases.
  private static boolean isExcused(long lease, List<Call> calls) {
    return calls.stream()
        .anyMatch(call -> call.lease == lease && call.at.member().store() != call.at.store());
  }

  /// The leases of some keys at the leader; 0 for a key without one.
  private List<Long> leases(RangeRequest range) {
    var leader = cluster.leader();
    var store = leader == null ? null : leader.store();
    return store == null
        ? List.of()
        : store.view().range(range).getKvsList().stream().map(KeyValue::getLease).toList();
  }
}
