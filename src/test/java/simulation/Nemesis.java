package simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;

/// Injects faults one after another, until it is stopped. Each fault ends by itself after a while.
final class Nemesis {

  private final SimulatedCluster cluster;
  private final RandomGenerator random;
  private final List<Fault> faults;
  private final long election;
  private boolean stopped;
  private @Nullable MemberId heldMember;
  private long shortTermsUntil;
  private long votersCrashUntil;

  Nemesis(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.random = cluster.chance().faults();
    this.faults = List.copyOf(cluster.weather().faults().kinds());
    this.election = cluster.weather().settings().electionTimeout().toNanos();
  }

  void start() {
    if (!faults.isEmpty()) {
      next();
    }
  }

  /// Tells one member after another of lost events, until this is stopped.
  void reportLostEvents() {
    var member = pick(cluster.members());
    var events = member.disk().read();
    if (member.isUp() && !events.isEmpty()) {
      cluster.tally().add("reports of lost events");
      var last = random.nextBoolean() ? events.getLast() : pick(events);
      member.tellRaft(new actors.Raft.EventsLost(last.number()));
    }
    if (!stopped) {
      cluster.eventQueue().after(Chance.exponential(election, random), this::reportLostEvents);
    }
  }

  /// Handles an election: releases the links of [Fault#HELD_UP_LINKS], and ends the leadership in
  /// [Fault#SHORT_TERMS], either before the leader can send anything or soon after.
  void elected(SimulatedMember leader) {
    var old = heldMember;
    heldMember = null;
    if (old != null && !old.equals(leader.id())) {
      releaseLinksOf(old, leader.id());
    }
    if (cluster.eventQueue().now() < shortTermsUntil) {
      var delay = cluster.weather().network().delay().toNanos();
      endLeadershipIn(
          Chance.exponential(random.nextBoolean() ? delay / 4 : 6 * delay, random), leader);
    }
  }

  /// Handles an advance of the commit index of a leader.
  void committed(SimulatedMember leader) {
    if (cluster.eventQueue().now() < shortTermsUntil && random.nextBoolean()) {
      endLeadershipIn(0, leader);
    }
  }

  private void endLeadershipIn(long nanos, SimulatedMember leader) {
    cluster.eventQueue().after(nanos, () -> endLeadership(leader));
  }

  /// Handles a vote for another member.
  void voted(SimulatedMember voter) {
    if (!stopped && cluster.eventQueue().now() < votersCrashUntil && random.nextBoolean()) {
      var delay = cluster.weather().network().delay().toNanos();
      cluster
          .eventQueue()
          .after(
              Chance.exponential(delay, random),
              () -> {
                voter.crash(false);
                cluster.eventQueue().after(Chance.exponential(delay, random), voter::start);
              });
    }
  }

  private void endLeadership(SimulatedMember leader) {
    if (stopped) {
      return;
    }
    if (random.nextInt(3) == 0) {
      crash(leader, false);
    } else {
      cutFor(leader.id(), others(leader), random.nextBoolean());
    }
  }

  void stop() {
    stopped = true;
  }

  private void next() {
    cluster
        .eventQueue()
        .after(
            Chance.exponential(cluster.weather().faults().interval().toNanos(), random),
            () -> {
              if (!stopped) {
                inject(faults.get(random.nextInt(faults.size())));
                next();
              }
            });
  }

  private void inject(Fault fault) {
    var victim = victim();
    if (victim == null) {
      return;
    }
    boolean damages =
        fault == Fault.BIT_FLIP || fault == Fault.LOST_DISK || fault == Fault.LOST_STORE;
    if (damages && !mayDamage(victim)) {
      return;
    }
    cluster.note(fault + " " + victim.id());
    cluster.tally().add("fault " + fault);
    switch (fault) {
      case ISOLATION -> cutFor(victim.id(), others(victim), true);
      case SPLIT -> split();
      case ONE_WAY_CUT -> cutFor(victim.id(), some(others(victim)), false);
      case SHORT_TERMS -> shortTermsUntil = cluster.eventQueue().now() + 4 * duration();
      case CRASHES_OF_VOTERS -> votersCrashUntil = cluster.eventQueue().now() + 4 * duration();
      case PARTIAL_CUT -> cutFor(victim.id(), some(others(victim)).subList(0, 1), true);
      case SWIZZLE_CLOG -> swizzleClog();
      case HELD_UP_LINKS -> holdLinksOf(victim);
      case CRASH -> crash(victim, false);
      case TORN_WRITE -> crash(victim, true);
      case CRASH_OF_ALL -> cluster.members().forEach(member -> crash(member, false));
      case PAUSE -> pause(victim);
      case SLOWNESS -> slowDown(victim);
      case DISK_STALL -> victim.disk().stallFor(duration());
      case SYNC_FAILURE -> victim.disk().failNext();
      case DISK_FULL -> fill(victim);
      case BIT_FLIP -> flipBit(victim);
      case LOST_DISK -> {
        crash(victim, false);
        victim.loseDisk();
      }
      case LOST_STORE -> loseStore(victim);
      case TRANSFER -> victim.tellRaft(transfer());
    }
  }

  private actors.Raft.TransferLeadership transfer() {
    var target = random.nextBoolean() ? null : pick(cluster.members()).id();
    return new actors.Raft.TransferLeadership(target);
  }

  /// The leader in at least half of the cases, because most of the protocol depends on it.
  private @Nullable SimulatedMember victim() {
    var leader = cluster.leader();
    if (leader != null && random.nextBoolean()) {
      return leader;
    }
    var up = cluster.members().stream().filter(SimulatedMember::isUp).toList();
    return up.isEmpty() ? null : pick(up);
  }

  private <T> T pick(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }

  /// The duration of a fault: often near the election timeout, so that leaders barely change or
  /// barely survive.
  private long duration() {
    return Chance.exponential(2 * election, random);
  }

  private List<MemberId> others(SimulatedMember member) {
    return cluster.members().stream()
        .map(SimulatedMember::id)
        .filter(id -> !id.equals(member.id()))
        .toList();
  }

  private List<MemberId> some(List<MemberId> ids) {
    var shuffled = shuffled(ids);
    return shuffled.isEmpty()
        ? List.of(new MemberId(1))
        : shuffled.subList(0, 1 + random.nextInt(shuffled.size()));
  }

  private <T> List<T> shuffled(List<T> list) {
    var copy = new ArrayList<>(list);
    for (var i = copy.size() - 1; i > 0; i--) {
      copy.set(i, copy.set(random.nextInt(i + 1), copy.get(i)));
    }
    return copy;
  }

  private void cutFor(MemberId one, List<MemberId> others, boolean bothWays) {
    var outwards = bothWays || random.nextBoolean();
    var inwards = bothWays || !outwards;
    var network = cluster.network();
    for (var other : others) {
      if (outwards) {
        network.cut(one, other);
      }
      if (inwards) {
        network.cut(other, one);
      }
    }
    cluster
        .eventQueue()
        .after(
            duration(),
            () -> {
              for (var other : others) {
                if (outwards) {
                  network.mend(one, other);
                }
                if (inwards) {
                  network.mend(other, one);
                }
              }
            });
  }

  private void split() {
    var ids = shuffled(cluster.members().stream().map(SimulatedMember::id).toList());
    var size = ids.size() / 2;
    var duration = duration();
    for (var one : ids.subList(0, size)) {
      for (var other : ids.subList(size, ids.size())) {
        cluster.network().cut(one, other);
        cluster.network().cut(other, one);
        cluster
            .eventQueue()
            .after(
                duration,
                () -> {
                  cluster.network().mend(one, other);
                  cluster.network().mend(other, one);
                });
      }
    }
  }

  private void swizzleClog() {
    var ids = shuffled(cluster.members().stream().map(SimulatedMember::id).toList());
    for (var one : ids) {
      for (var other : ids) {
        if (!one.equals(other) && random.nextBoolean()) {
          var begins = Chance.exponential(election / 2, random);
          var ends = begins + duration();
          cluster.eventQueue().after(begins, () -> hold(one, other));
          cluster.eventQueue().after(ends, () -> cluster.network().release(one, other));
        }
      }
    }
  }

  /// Holds the messages to a member, and a moment later those from it. [#releaseLinksOf] releases
  /// them.
  private void holdLinksOf(SimulatedMember member) {
    heldMember = member.id();
    var moment = Chance.exponential(election / 8, random);
    for (var other : others(member)) {
      hold(other, member.id());
      cluster.eventQueue().after(moment, () -> hold(member.id(), other));
      releaseIn(3 * election, other, member.id());
      releaseIn(3 * election, member.id(), other);
    }
  }

  /// Releases the messages to the old leader after another member was elected and has had time to
  /// commit entries. Messages of the new leader itself stay held.
  private void releaseLinksOf(MemberId old, MemberId elected) {
    for (var other : others(cluster.member(old))) {
      if (!other.equals(elected)) {
        releaseIn(
            Chance.exponential(20 * cluster.weather().network().delay().toNanos(), random),
            other,
            old);
      }
    }
  }

  private void releaseIn(long nanos, MemberId from, MemberId to) {
    cluster.eventQueue().after(nanos, () -> cluster.network().release(from, to));
  }

  private void hold(MemberId from, MemberId to) {
    if (!stopped) {
      cluster.network().hold(from, to);
    }
  }

  private void crash(SimulatedMember member, boolean torn) {
    if (member.isUp()) {
      member.crash(torn);
      cluster.restartLater(member);
    }
  }

  private void pause(SimulatedMember member) {
    member.pause();
    cluster.eventQueue().after(duration(), member::wake);
  }

  private void slowDown(SimulatedMember member) {
    member.setSlowness(1 << random.nextInt(3, 10));
    cluster.eventQueue().after(duration(), () -> member.setSlowness(1));
  }

  private void fill(SimulatedMember member) {
    member.disk().setFull(true);
    cluster.eventQueue().after(duration(), () -> member.disk().setFull(false));
  }

  /// Whether a quorum of voters stays intact if this member loses data too. The only first member
  /// of a cluster cannot find out that others have joined it since.
  private boolean mayDamage(SimulatedMember member) {
    var voters = cluster.voters();
    var lost = voters.stream().filter(SimulatedMember::lacksData).count();
    var left = voters.size() - cluster.removalsInFlight();
    return cluster.weather().members() > 1 && !member.isLost() && lost < (left - 1) / 2;
  }

  private void loseStore(SimulatedMember member) {
    if (member.isUp()) {
      member.loseStore();
      cluster.restartLater(member);
    }
  }

  /// Damages a record and restarts the member, which must detect the damage.
  private void flipBit(SimulatedMember member) {
    if (member.disk().flipBit()) {
      crash(member, false);
    }
  }
}
