package simulation;

import checkers.Property;
import com.google.protobuf.ByteString;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.service.Kv;
import sampo.service.request.Caller;
import sampo.service.request.RequestLimits;
import sampo.util.threads.Failures;

/// A run in which a heavy client overfills the proposal queues, beside the clients of keys. Its
/// writes delete a key that does not exist, so they take part in everything but the history.
///
/// Besides all other guarantees, a modest client is never rejected while a heavy one has proposals
/// waiting, and without faults every proposal that was not rejected is applied.
final class HeavySimulation extends Simulation {

  private static final int MAX_PENDING = 60;
  private static final Caller HEAVY = caller(1);
  private static final Caller MODEST = caller(2);
  private static final DeleteRangeRequest WRITE =
      DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("absent")).build();

  private final long election;
  private boolean bursts = true;

  HeavySimulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
    super(behaviors, Focus.HEAVY, climate, seed, messages);
    var usual = cluster.limits();
    election = usual.electionTimeout().toNanos();
    cluster.limit(
        new RequestLimits(
            usual.maxRequestBytes(),
            usual.maxTxnOps(),
            MAX_PENDING,
            usual.maxQueuedBytes(),
            20 << 10,
            usual.inlineReadKeys(),
            usual.electionTimeout().multipliedBy(20),
            usual.electionTimeout()));
  }

  private static Caller caller(int port) {
    return Caller.inside(Runnable::run).from(InetSocketAddress.createUnresolved("client", port));
  }

  @Override
  void startClients() {
    super.startClients();
    sweep();
    burst();
  }

  private void sweep() {
    for (var member : cluster.members()) {
      var requests = member.requests();
      if (requests != null) {
        requests.sweep();
      }
    }
    cluster.eventQueue().after(election / 3, this::sweep);
  }

  /// Some bursts share the flow of the clients of keys, whose requests then wait in the queue too.
  private void burst() {
    if (!bursts) {
      return;
    }
    var random = cluster.chance().clients();
    var member = cluster.members().get(random.nextInt(cluster.members().size()));
    var caller = random.nextInt(3) == 0 ? KeyClient.CALLER : HEAVY;
    int count = random.nextInt(10, MAX_PENDING + 20);
    member.whenAwake(() -> burst(member, caller, count));
    cluster.eventQueue().after(Chance.exponential(6 * election, random), this::burst);
  }

  private void burst(SimulatedMember member, Caller caller, int count) {
    var kv = member.kv();
    var requests = member.requests();
    if (kv == null || requests == null) {
      return;
    }
    cluster.tally().add("heavy writes rejected", rejected(write(kv, caller, count)));
    var delays = requests.backlog().delays();
    if (delays.stream().anyMatch(delay -> delay.items() > MAX_PENDING / 2)) {
      cluster.tally().add("modest writes behind a heavy client");
      if (rejected(write(kv, MODEST, 1)) > 0) {
        cluster.fail(
            Property.HEAVY_CLIENT_REJECTED_FIRST.violation(
                "a modest client is rejected before a heavy one"));
      }
    }
  }

  private static List<CompletableFuture<?>> write(Kv kv, Caller caller, int count) {
    var responses = new ArrayList<CompletableFuture<?>>();
    for (int i = 0; i < count; i++) {
      responses.add(kv.deleteRange(WRITE, caller));
    }
    return responses;
  }

  private static long rejected(List<CompletableFuture<?>> responses) {
    return responses.stream()
        .filter(response ->
            response.isCompletedExceptionally()
                && Failures.cause(response.exceptionNow()) instanceof EtcdException failed
                && failed.error() == EtcdError.TOO_MANY_REQUESTS)
        .count();
  }

  @Override
  void stopChanges() {
    bursts = false;
  }

  @Override
  void stopClients() {
    super.stopClients();
    // A burst may meet proposals that were lost earlier, or a change of leaders.
    var responses = new ArrayList<CompletableFuture<?>>();
    awaitLiveness(
        Property.HEAVY_WRITES_APPLIED,
        "the writes of a heavy client are not applied",
        () -> {
          if (responses.stream().anyMatch(response -> !response.isDone())) {
            return false;
          }
          if (!responses.isEmpty()
              && responses.stream().noneMatch(CompletableFuture::isCompletedExceptionally)) {
            return true;
          }
          responses.clear();
          var leader = cluster.leader();
          var kv = leader == null ? null : leader.kv();
          return kv != null && !responses.addAll(write(kv, HEAVY, MAX_PENDING / 2));
        });
  }
}
