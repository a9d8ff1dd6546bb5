package simulation;

import actors.LessorState;
import checkers.LeaseAnswersFitTheLog;
import checkers.LeaseHistory;
import checkers.LeaseNotEndedEarly;
import checkers.LeaseTakesItsKeys;
import checkers.OnlyTheLeaderEndsLeases;
import checkers.Property;
import checkers.RenewalsSurviveTheLeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrantResponse;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveResponse;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.state.lease.LeaseTimes;
import simulation.LeaseClient.Exchange;

/// A run with clients that grant, renew, revoke and abandon leases. After the faults have ended and
/// the clients have stopped, all leases must expire.
final class LeaseSimulation extends Simulation {

  /// Added to the phase with faults, so that leases expire within it.
  private static final Duration LONGER = Duration.ofSeconds(Leasing.MAX_TTL);

  private final LeaseHistory leases;
  private final LeaseNotEndedEarly time;
  private final RenewalsSurviveTheLeader renewals;
  private final LeaseAnswersFitTheLog answers;
  private final LeaseTakesItsKeys keys;
  private final List<LeaseClient> leaseClients = new ArrayList<>();

  LeaseSimulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
    super(behaviors, Focus.LEASES, climate, seed, messages);
    var fastest = cluster.members().stream().mapToDouble(SimulatedMember::clockRate).min();
    leases = new LeaseHistory(cluster.eventQueue()::now);
    time = new LeaseNotEndedEarly(leases, fastest.orElse(1));
    renewals = new RenewalsSurviveTheLeader(leases, fastest.orElse(1));
    answers = new LeaseAnswersFitTheLog(leases);
    keys = new LeaseTakesItsKeys(leases);
    cluster.keepLeases(limits(), List.of(leases, keys, renewals, new OnlyTheLeaderEndsLeases()));
  }

  /// The limits often allow constant checkpoints, and the revocation of only a few leases at once.
  private LessorState.Limits limits() {
    var random = cluster.chance().weather();
    var settings = cluster.weather().settings();
    var checkpoints = settings.electionTimeout().multipliedBy(random.nextInt(3));
    var ending = random.nextBoolean() ? 1 + random.nextInt(2) : 1000;
    cluster.note("checkpoints every " + checkpoints + ", " + ending + " leases ending at once");
    return new LessorState.Limits(
        new LeaseTimes(settings.electionTimeout(), checkpoints, ending),
        settings.electionTimeout().multipliedBy(7),
        settings.electionTimeout().dividedBy(2),
        1000);
  }

  @Override
  long faultNanos() {
    return super.faultNanos() + LONGER.toNanos();
  }

  /// One client is enough, because the lease clients send requests too.
  @Override
  int clients() {
    return 1;
  }

  @Override
  void startClients() {
    super.startClients();
    for (var member : cluster.members()) {
      var leaseClient = new LeaseClient(cluster, member, history.known(), this::onExchange);
      leaseClients.add(leaseClient);
      leaseClient.pause();
    }
  }

  @Override
  void stopClients() {
    leaseClients.forEach(LeaseClient::bePatient);
    awaitResponses(leaseClients, "a lease client is not served");
    leaseClients.forEach(LeaseClient::stop);
    super.stopClients();
    var slowest = cluster.members().stream().mapToDouble(SimulatedMember::clockRate).max();
    cluster.runFor((long) (LONGER.toNanos() * slowest.orElse(1)));
    awaitLiveness(Property.LEASES_END, "a lease does not end", () -> leases.aliveCount() == 0);
  }

  /// The checkers of leases have seen every step already. The history of keys is not checked for
  /// linearizability, because expired leases change keys without a request.
  @Override
  void check() {
    var tally = cluster.tally();
    tally.add("leases expired", leases.ended(LeaseHistory.Cause.EXPIRED));
    tally.add("leases revoked", leases.ended(LeaseHistory.Cause.REVOKED));
    tally.add("keys deleted with their leases", keys.deleted());
  }

  private void onExchange(Exchange exchange) {
    cluster.note(exchange.toString());
    if (exchange.error() != null) {
      onError(exchange, exchange.error());
      return;
    }
    switch (exchange.request()) {
      case LeaseGrantRequest grant ->
          exists(exchange, grant.getID(), ((LeaseGrantResponse) exchange.response()).getTTL());
      case LeaseKeepAliveRequest renewal -> {
        var left = ((LeaseKeepAliveResponse) exchange.response()).getTTL();
        existsOrNot(exchange, renewal.getID(), left == 0 ? -1 : left);
        renewals.renewed(renewal.getID(), left, exchange.sent(), exchange.received());
      }
      case LeaseTimeToLiveRequest question ->
          existsOrNot(
              exchange, question.getID(), ((LeaseTimeToLiveResponse) exchange.response()).getTTL());
      case LeaseRevokeRequest revoke -> exists(exchange, revoke.getID(), 0);
      case PutRequest put when put.getLease() != 0 -> exists(exchange, put.getLease(), 0);
      default -> {}
    }
  }

  private void onError(Exchange exchange, EtcdError error) {
    switch (exchange.request()) {
      case LeaseGrantRequest grant -> exists(exchange, grant.getID(), 0);
      case LeaseRevokeRequest revoke -> isMissing(exchange, revoke.getID());
      case PutRequest put when error == EtcdError.LEASE_NOT_FOUND ->
          isMissing(exchange, put.getLease());
      default -> {}
    }
  }

  /// @param left the time to live in seconds, or -1 if the lease does not exist
  private void existsOrNot(Exchange exchange, long id, long left) {
    if (left >= 0) {
      exists(exchange, id, left);
    } else {
      isMissing(exchange, id);
    }
  }

  private void exists(Exchange exchange, long id, long left) {
    cluster.tally().add("responses about existing leases");
    answers.saidToExist(id, exchange.sent(), exchange.received(), exchange);
    time.promised(id, left, exchange.sent(), exchange.received());
  }

  private void isMissing(Exchange exchange, long id) {
    cluster.tally().add("responses about missing leases");
    answers.saidToBeMissing(id, exchange.sent(), exchange.received(), exchange);
  }
}
