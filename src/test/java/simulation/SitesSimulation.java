package simulation;

import actors.LessorState;
import checkers.Property;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.fixture.Defaults;

/// A run whose links become long and thin after the faults have ended. If a quorum can talk, every
/// request finishes at its first attempt, and the leader stays.
///
/// 1. Round trips take up to half an election timeout, which is more than the retry intervals. In
///    some runs a follower is cut off.
/// 2. The leader gets a write that needs up to 15 election timeouts on the link. Meanwhile each
///    member gets a linearizable read and a renewal of a lease.
/// 3. Each member gets a small write.
///
/// The writes delete a key that does not exist, so they take no part in the history.
final class SitesSimulation extends Simulation {

  private static final int LARGE_BYTES = 500_000;

  /// Keeps runs short whose messages are tiny.
  private static final int MAX_PARTS = 250;

  private static final int LEAST_BYTES_PER_ELECTION_TIMEOUT = 33_000;

  private final long election;

  SitesSimulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
    super(behaviors, Focus.SITES, climate, seed, messages);
    var settings = cluster.weather().settings();
    election = settings.electionTimeout().toNanos();
    cluster.keepLeases(
        new LessorState.Limits(
            Defaults.leaseTimes(settings.electionTimeout()),
            settings.electionTimeout().multipliedBy(7),
            settings.readRetryInterval(),
            1000),
        List.of());
  }

  @Override
  long faultNanos() {
    return super.faultNanos() / 4;
  }

  @Override
  void stopClients() {
    super.stopClients();
    awaitConvergence();
    var leader = Objects.requireNonNull(cluster.leader());
    long term = Objects.requireNonNull(leader.status()).term();
    List<SimulatedMember> connected = slowDown(leader);
    int bytes = Math.min(LARGE_BYTES, MAX_PARTS * cluster.weather().settings().maxAppendBytes());
    var responses = new ArrayList<CompletableFuture<?>>(List.of(write(leader, bytes)));
    for (var member : connected) {
      responses.add(Objects.requireNonNull(member.kv()).range(Ranges.all(), KeyClient.CALLER));
      var renewal = LeaseKeepAliveRequest.newBuilder().setID(1).build();
      responses.add(
          Objects.requireNonNull(member.leases()).keepAliveOnce(renewal, KeyClient.CALLER));
    }
    awaitSuccess(responses);
    connected.forEach(member -> awaitSuccess(List.of(write(member, 1))));
    if (Objects.requireNonNull(leader.status()).term() != term) {
      throw Property.SLOW_LINKS_SERVE.violation("slow links have cost the leader its term");
    }
    cluster.tally().add("runs with slow links");
    cluster.network().heal();
  }

  /// @return the members that still reach each other
  private List<SimulatedMember> slowDown(SimulatedMember leader) {
    var random = cluster.chance().faults();
    long roundTrip = random.nextLong(election / 10, election / 2);
    int bytes = LEAST_BYTES_PER_ELECTION_TIMEOUT * (random.nextBoolean() ? 1 : 20);
    cluster.note("round trips of " + roundTrip + " ns, " + bytes + " B in an election timeout");
    cluster.network().slow(roundTrip, election / bytes);
    var connected = new ArrayList<>(cluster.members());
    var absent = connected.get(random.nextInt(connected.size()));
    if (absent != leader && random.nextBoolean()) {
      connected.remove(absent);
      for (var other : connected) {
        cluster.network().cut(absent.id(), other.id());
        cluster.network().cut(other.id(), absent.id());
      }
    }
    return connected;
  }

  /// A write of some size that changes no key.
  static CompletableFuture<?> write(SimulatedMember member, int bytes) {
    var request = DeleteRangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[bytes]));
    return Objects.requireNonNull(member.kv()).deleteRange(request.build(), KeyClient.CALLER);
  }

  private void awaitSuccess(List<CompletableFuture<?>> responses) {
    awaitLiveness(
        Property.SLOW_LINKS_SERVE,
        "a request does not finish on slow links",
        () -> responses.stream().allMatch(CompletableFuture::isDone));
    for (var response : responses) {
      if (response.isCompletedExceptionally()) {
        throw Property.SLOW_LINKS_SERVE.violation(
            "a request fails on slow links: " + response.exceptionNow());
      }
    }
  }
}
