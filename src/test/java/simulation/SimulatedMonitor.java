package simulation;

import actors.ElectionCause;
import actors.Raft;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import sampo.raft.MemberId;
import sampo.raft.impairment.Candidacy;
import sampo.raft.impairment.Observation;
import sampo.raft.impairment.ReadProbe;
import sampo.raft.impairment.Succession;
import sampo.raft.impairment.Vitals;
import sampo.raft.impairment.Withdrawal;

/// The component of a running member that feeds [Withdrawal] and [Succession], as
/// `ImpairmentChecks` does in a process. Its greetings and reports travel on the simulated network.
final class SimulatedMonitor {

  static final long TICK = Duration.ofMillis(300).toNanos();

  private static final long SILENCE = Duration.ofMillis(2300).toNanos();

  /// As in `JournalTimes`, the speed of a disk is known from four writes in 30 s.
  private static final int MEASURED_WRITES = 4;

  private static final long WRITE_EXPIRES = Duration.ofSeconds(30).toNanos();
  private static final long WRITE_MICROS = 1000;

  private final SimulatedCluster cluster;
  private final SimulatedMember member;
  private final int priority;
  private final Withdrawal withdrawal;
  private final Succession succession;
  private final ReadProbe probe;
  private final Candidacy candidacy = new Candidacy();
  private final Map<MemberId, Vitals.Report> reports = new TreeMap<>();
  private final Map<MemberId, Long> heardAt = new TreeMap<>();
  private final List<Long> writtenAt = new ArrayList<>();
  private ReadProbe.Result read = ReadProbe.Result.WAITING;
  private long lastIndex;
  private boolean isWithdrawn;

  SimulatedMonitor(SimulatedCluster cluster, SimulatedMember member, int priority) {
    this.cluster = cluster;
    this.member = member;
    this.priority = priority;
    Duration election = cluster.weather().settings().electionTimeout();
    long nanos = cluster.eventQueue().now();
    withdrawal = new Withdrawal(election, nanos);
    succession = new Succession(true, nanos);
    probe = new ReadProbe(election, batch -> member.tellRaft(new Raft.Read(() -> batch)));
  }

  MemberId id() {
    return member.id();
  }

  int priority() {
    return priority;
  }

  boolean isWithdrawn() {
    return isWithdrawn;
  }

  void noteCause(ElectionCause cause) {
    if (cause == ElectionCause.STANDSTILL) {
      candidacy.noteStall(now());
    }
  }

  /// Decides, and carries the decisions out.
  ///
  /// @param all the monitors of all running members
  /// @return the handover that it has begun
  Optional<Succession.Handover> tick(Collection<SimulatedMonitor> all) {
    Observation now = observe();
    read = probe.observe(now(), now.own(), lastIndex);
    var cause = withdrawal.observe(now, read);
    if (isWithdrawn != (cause != null)) {
      isWithdrawn = cause != null;
      cluster.note(id() + (isWithdrawn ? " withdraws: " + cause : " returns"));
      cluster.tally().add(isWithdrawn ? "withdrawals" : "returns");
    }
    var handover = succession.observe(now);
    handover.ifPresent(next -> member.tellRaft(new Raft.TransferLeadership(next.to())));
    if (succession.takeTurnToWrite()) {
      member.tellRaft(new Raft.AppendNoOp());
    }
    boolean asks = succession.takeTurnToAsk(now) || withdrawal.needsReports();
    for (var peer : all) {
      if (peer != this) {
        send(peer, asks ? () -> peer.respond(this, now.nanos()) : () -> {});
      }
    }
    return handover;
  }

  private Observation observe() {
    var status = Objects.requireNonNull(member.status());
    if (status.lastIndex() != lastIndex) {
      lastIndex = status.lastIndex();
      writtenAt.add(now());
    }
    writtenAt.removeIf(nanos -> now() - nanos > WRITE_EXPIRES);
    heardAt.values().removeIf(nanos -> now() - nanos > SILENCE);
    var silent = new TreeSet<>(status.voters());
    silent.remove(id());
    silent.removeAll(heardAt.keySet());
    var down = new TreeSet<>(status.voters());
    down.removeIf(peer -> cluster.member(peer).isUp());
    return new Observation(now(), id(), vitals(), status.voters(), reports, silent, down);
  }

  private Vitals vitals() {
    var status = Objects.requireNonNull(member.status());
    return new Vitals(
        status.leader(),
        status.commitIndex(),
        status.lastApplied(),
        status.diskStalls(),
        isWithdrawn || read.isStuck(),
        writtenAt.size() < MEASURED_WRITES ? 0 : WRITE_MICROS,
        priority,
        candidacy.offersToLead(now()),
        new TreeSet<>(heardAt.keySet()));
  }

  private void respond(SimulatedMonitor to, long asked) {
    if (member.status() == null) {
      return;
    }
    var report = new Vitals.Report(vitals(), asked);
    send(to, () -> to.reports.put(id(), report));
  }

  private void send(SimulatedMonitor to, Runnable arrival) {
    Runnable heard =
        () -> {
          to.heardAt.put(id(), now());
          arrival.run();
        };
    cluster.network().send(id(), to.id(), () -> to.member.whenAwake(heard));
  }

  private long now() {
    return cluster.eventQueue().now();
  }
}
