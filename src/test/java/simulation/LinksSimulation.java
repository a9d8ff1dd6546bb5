package simulation;

import actors.Raft;
import checkers.LeadershipSettles;
import checkers.MinorityWithdrawn;
import checkers.Property;
import checkers.Violation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;

/// A run in which members withdraw and hand over, with the default timeouts. Its faults last far
/// longer than those of [Nemesis], because these decisions take many election timeouts.
///
/// 1. In most runs the members have priorities. The highest one must lead, although nobody writes.
/// 2. One [LinkFault] after the other begins and ends. Every member gets a request each second.
/// 3. [MinorityWithdrawn] and [LeadershipSettles] observe every decision, and no handover may cut a
///    member off.
/// 4. At the end every member serves, and none is withdrawn.
final class LinksSimulation implements Run {

  private enum LinkFault {
    /// Some directions of the links of a minority are cut.
    ONE_WAY_CUTS,
    /// Some links of a minority are cut.
    PARTIAL_CUTS,
    /// The links of the leader lose large messages. Whenever it leads, it gets large writes.
    MTU_AT_LEADER,
    /// The links of any member lose large messages, and the leader gets one large write.
    MTU_AT_MEMBER,
    /// All links lose large messages, and the leader gets one large write.
    MTU_EVERYWHERE,
    /// All links are cut for some seconds.
    OUTAGE
  }

  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final int FAULTS = 4;
  private static final int FAULT_SECONDS = 50;
  private static final int HANDOVER_SECONDS = 35;
  private static final int RECOVERY_SECONDS = 10;
  private static final int LARGE_BYTES = 100_000;

  /// The time in which a peer counts as silent, and the reports from before that have expired.
  private static final long CUT_IS_KNOWN = 5 * SECOND;

  private final Climate climate;
  private final long seed;
  private final SimulatedCluster cluster;
  private final RandomGenerator random;
  private final List<SimulatedMember> members;
  private final Map<MemberId, SimulatedMonitor> monitors = new TreeMap<>();
  private final MinorityWithdrawn minority;
  private final LeadershipSettles leadership = new LeadershipSettles();
  private boolean writes;
  private boolean quorumServes;
  private long changedAt;

  LinksSimulation(BehaviorPool behaviors, Climate climate, long seed, boolean messages) {
    this.climate = climate;
    this.seed = seed;
    var chance = Chance.of(seed);
    random = chance.faults();
    var weather = Weather.calm(random.nextBoolean() ? 3 : 5, 1 << 19);
    cluster = new SimulatedCluster(behaviors, weather, chance, new Trace(messages));
    members = cluster.members();
    minority = new MinorityWithdrawn(members.size());
  }

  @Override
  public Report run() {
    try {
      start();
      for (int i = 0; i < FAULTS; i++) {
        writes = random.nextInt(4) > 0;
        inject(LinkFault.values()[random.nextInt(LinkFault.values().length)]);
        noteChange();
        cluster.heal();
        serve(RECOVERY_SECONDS);
      }
      if (!members.stream().allMatch(this::isServed) || !withdrawn().isEmpty()) {
        throw Property.WITHDRAWALS_END.violation("a member does not serve after the faults");
      }
      return report(null);
    } catch (Violation | RuntimeException thrown) {
      return report(Violation.of(thrown));
    }
  }

  private Report report(@Nullable Violation violation) {
    return new Report(
        Focus.LINKS,
        climate,
        seed,
        violation,
        cluster.tally(),
        now(),
        () -> cluster.trace() + "\n" + (violation == null ? "" : violation.getMessage() + "\n"));
  }

  private void start() {
    cluster.addChecker(leadership);
    cluster.onCause((id, cause) -> monitor(id).noteCause(cause));
    cluster.start();
    boolean hasPriorities = random.nextInt(4) > 0;
    for (var member : members) {
      var monitor = new SimulatedMonitor(cluster, member, hasPriorities ? random.nextInt(4) : 1);
      cluster.note(member + " has priority " + monitor.priority());
      monitors.put(member.id(), monitor);
      cluster.eventQueue().after(random.nextLong(SimulatedMonitor.TICK), () -> tick(monitor));
    }
    serve(HANDOVER_SECONDS);
    int leading = monitor(leader().id()).priority();
    if (monitors.values().stream().anyMatch(monitor -> monitor.priority() > leading)) {
      throw Property.PRIORITY_LEADS.violation("the highest priority does not lead an idle cluster");
    }
  }

  private void tick(SimulatedMonitor monitor) {
    monitor.tick(monitors.values()).ifPresent(next -> checkHandover(monitor.id(), next.to()));
    minority.check(now(), quorumServes, withdrawn());
    cluster.eventQueue().after(SimulatedMonitor.TICK, () -> tick(monitor));
  }

  private void checkHandover(MemberId from, MemberId to) {
    cluster.tally().add("handovers");
    var network = cluster.network();
    for (MemberId other : monitors.keySet()) {
      if (now() - changedAt > CUT_IS_KNOWN
          && network.connects(from, other)
          && !network.connects(to, other)) {
        throw Property.HANDOVER_KEEPS_LINKS.violation(
            "the handover to " + to + " cuts " + other + " off");
      }
    }
  }

  /// Returns when the fault is to end.
  private void inject(LinkFault fault) {
    cluster.note("fault " + fault);
    cluster.tally().add("fault " + fault);
    switch (fault) {
      case ONE_WAY_CUTS -> cutMinority(false);
      case PARTIAL_CUTS -> cutMinority(true);
      case MTU_AT_LEADER -> loseLarge(List.of(leader()), true);
      case MTU_AT_MEMBER -> loseLarge(List.of(anyMember()), false);
      case MTU_EVERYWHERE -> loseLarge(members, false);
      case OUTAGE -> {
        noteChange();
        members.forEach(one -> othersThan(one).forEach(other -> cut(one, other)));
        quorumServes = false;
        cluster.runFor(random.nextLong(SECOND, 12 * SECOND));
      }
    }
  }

  /// Any member leads at first, so that a priority has a reason for a handover.
  private void cutMinority(boolean bothWays) {
    noteChange();
    leader().tellRaft(new Raft.TransferLeadership(anyMember().id()));
    serve(1);
    noteChange();
    for (int i = 0; i < members.size() / 2; i++) {
      var victim = anyMember();
      for (var other : othersThan(victim)) {
        boolean outbound = random.nextInt(3) == 0;
        if (outbound) {
          cut(victim, other);
        }
        if (bothWays ? outbound : random.nextInt(3) == 0) {
          cut(other, victim);
        }
      }
    }
    serve(FAULT_SECONDS);
  }

  private void cut(SimulatedMember from, SimulatedMember to) {
    cluster.note("cut from " + from + " to " + to);
    cluster.network().cut(from.id(), to.id());
  }

  private void loseLarge(List<SimulatedMember> victims, boolean writesAgain) {
    noteChange();
    writes = true;
    for (var victim : victims) {
      for (var other : othersThan(victim)) {
        loseLarge(victim, other);
        loseLarge(other, victim);
      }
    }
    int seconds = writesAgain ? 2 * FAULT_SECONDS : FAULT_SECONDS;
    for (int second = 0; second < seconds; second += RECOVERY_SECONDS) {
      if (second == 0 || (writesAgain && victims.contains(leader()))) {
        var _ = SitesSimulation.write(leader(), LARGE_BYTES);
      }
      serve(RECOVERY_SECONDS);
    }
  }

  private void loseLarge(SimulatedMember from, SimulatedMember to) {
    var lost = new Raft.BulkConnectionLost(to.id());
    cluster.network().loseLarge(from.id(), to.id(), () -> from.tellRaft(lost));
  }

  private void noteChange() {
    changedAt = now();
    leadership.networkChanged();
  }

  private void serve(int seconds) {
    for (int i = 0; i < seconds; i++) {
      var responses = members.stream().map(this::request).toList();
      cluster.runFor(SECOND);
      long served = responses.stream().filter(one -> one.state() == Future.State.SUCCESS).count();
      quorumServes = 2 * served > members.size();
      leadership.secondPassed(quorumServes);
      members.forEach(SimulatedMember::timeOutRequests);
    }
  }

  private boolean isServed(SimulatedMember member) {
    var response = SitesSimulation.write(member, 1);
    cluster.runFor(SECOND);
    return response.state() == Future.State.SUCCESS;
  }

  private Future<?> request(SimulatedMember member) {
    return writes
        ? SitesSimulation.write(member, 1)
        : Objects.requireNonNull(member.kv()).range(Ranges.all(), KeyClient.CALLER);
  }

  /// Waits for the end of an election, which [LeadershipSettles] bounds.
  private SimulatedMember leader() {
    while (cluster.leader() == null) {
      serve(1);
    }
    return Objects.requireNonNull(cluster.leader());
  }

  private Set<MemberId> withdrawn() {
    var ids = new TreeSet<>(monitors.keySet());
    ids.removeIf(id -> !monitor(id).isWithdrawn());
    return ids;
  }

  private SimulatedMonitor monitor(MemberId id) {
    return Objects.requireNonNull(monitors.get(id));
  }

  private SimulatedMember anyMember() {
    return members.get(random.nextInt(members.size()));
  }

  private List<SimulatedMember> othersThan(SimulatedMember member) {
    return members.stream().filter(other -> other != member).toList();
  }

  private long now() {
    return cluster.eventQueue().now();
  }
}
