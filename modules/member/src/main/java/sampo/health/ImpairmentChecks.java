package sampo.health;

import actors.Raft;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.api.dashboard.Reports;
import sampo.components.MemberActors;
import sampo.components.MemberComponents;
import sampo.config.RoleSettings;
import sampo.monitoring.metrics.Metrics;
import sampo.peerport.PeerTraffic;
import sampo.raft.MemberId;
import sampo.raft.impairment.Impairment;
import sampo.raft.impairment.LostForwards;
import sampo.raft.impairment.Observation;
import sampo.raft.impairment.ReadProbe;
import sampo.raft.impairment.Succession;
import sampo.raft.impairment.Vitals;
import sampo.raft.impairment.Withdrawal;

/// Gives [Withdrawal] and [Succession] their observations, and carries their decisions out. It
/// never waits for the disk or the network, because it matters when those fail.
public final class ImpairmentChecks {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private final MemberComponents parts;
  private final MemberActors actors;
  private final RoleSettings settings;
  private final PeerVitals peers;
  private final LostForwards lostForwards = new LostForwards();
  private final Withdrawal withdrawal;
  private final Succession succession;
  private final ReadProbe probe;
  private volatile boolean isStuck;

  /// Adds the report and the metrics.
  public ImpairmentChecks(MemberComponents parts, MemberActors actors) {
    this.parts = parts;
    this.actors = actors;
    this.settings = parts.settings().service().membership().role();
    var reports = parts.instruments().reports();
    this.peers = new PeerVitals(reports, actors.contacts(), parts.time());
    this.withdrawal = new Withdrawal(parts.settings().electionTimeout(), parts.time().nanoTime());
    this.probe =
        new ReadProbe(
            parts.settings().electionTimeout(),
            read -> actors.raft().tell(new Raft.Read(() -> read)));
    this.succession = new Succession(settings.withdraws(), parts.time().nanoTime());
    reports.with(PeerVitals.REPORT, Reports.Readers.USERS, () -> PeerVitals.json(vitals()));
    register(parts.instruments().registry());
    parts.withdrawal().onChange(_ -> report());
    parts.peers().onBulkConnectionLost(this::noteBulkConnectionLost);
  }

  private void noteBulkConnectionLost(MemberId to) {
    var status = parts.status().status();
    if (to.equals(status.leader()) && parts.replies().size() > 0) {
      lostForwards.note(to, status.term(), parts.time().nanoTime());
    }
  }

  private void register(Metrics metrics) {
    metrics.gauges(
        "sampo_withdrawn",
        "1 for the cause by which this member sends its clients to other members.",
        set -> {
          for (Impairment cause : Impairment.values()) {
            set.of(
                cause == parts.withdrawal().cause() ? 1 : 0, cause.name().toLowerCase(Locale.ROOT));
          }
        },
        "cause");
    metrics.counter(
        "sampo_withdrawals_total",
        "Times that this member has withdrawn.",
        parts.withdrawal()::count);
  }

  private void report() {
    Impairment cause = parts.withdrawal().cause();
    String name = parts.settings().name();
    if (cause == null) {
      LOGGER.info("{} ends its withdrawal, and takes clients again", name);
    } else {
      LOGGER.warn(
          "{} withdraws, and sends its clients to other members: {}. Run sampo doctor",
          name,
          cause.text());
    }
  }

  private Vitals vitals() {
    var status = parts.status().status();
    return new Vitals(
        status.leader(),
        status.commitIndex(),
        status.lastApplied(),
        status.diskStalls(),
        parts.withdrawal().isWithdrawn() || isStuck,
        parts.insight().journal().usualMicros(parts.time().nanoTime()),
        settings.priorities().of(parts.settings().name()),
        parts.status().candidacy().offersToLead(parts.time().nanoTime()),
        lostForwards.subtractFrom(
            peers.heard(otherMembers()), status.term(), parts.time().nanoTime()));
  }

  /// Learners are among them, because they need the next leader too.
  private Set<MemberId> otherMembers() {
    return parts.peers().othersThan(parts.settings().memberId());
  }

  /// Must be called several times a second, by one thread.
  public void tick() {
    long nanos = parts.time().nanoTime();
    MemberId self = parts.settings().memberId();
    List<MemberId> voters = parts.status().status().voters();
    List<MemberId> others = voters.stream().filter(voter -> !voter.equals(self)).toList();
    Vitals own = vitals();
    Set<MemberId> silent = own.leader() == null ? peers.silent(others) : Set.of();
    var now = new Observation(nanos, self, own, voters, peers.latest(), silent, peers.down(nanos));
    if (settings.withdraws()) {
      parts.withdrawal().set(withdrawal.observe(now, read(now, others.isEmpty())));
    }
    succession.observe(now).ifPresent(handover -> handOver(handover, own));
    if (succession.takeTurnToWrite()) {
      actors.raft().tell(new Raft.AppendNoOp());
    }
    if (succession.takeTurnToAsk(now)) {
      peers.ask(otherMembers(), nanos);
    } else if (withdrawal.needsReports()) {
      peers.ask(others, nanos);
    }
    if (withdrawal.needsReports() && own.leader() == null) {
      parts.peers().members().entrySet().stream()
          .filter(member -> others.contains(member.getKey()))
          .forEach(member -> peers.probe(member.getKey(), member.getValue(), nanos));
    }
  }

  private ReadProbe.Result read(Observation now, boolean isAlone) {
    long received =
        parts.status().status().lastIndex() + PeerTraffic.of(actors.system()).largeMessages();
    var result =
        isAlone ? ReadProbe.Result.SERVED : probe.observe(now.nanos(), now.own(), received);
    isStuck = result.isStuck();
    parts.withdrawal().setAppliesEntries(probe.appliesEntries(now.nanos()));
    return result;
  }

  private void handOver(Succession.Handover handover, Vitals own) {
    LOGGER.info(
        "{} transfers leadership to {}: {}",
        parts.settings().name(),
        handover.to(),
        switch (handover.reason()) {
          case PRIORITY -> "that member has a higher --leader-priority";
          case LOST_FORWARDS -> "the writes of other members do not reach it; check the MTU";
          case SLOW_DISK ->
              "a write to its own log takes %d ms, far longer than at the other members"
                  .formatted(own.writeMicros() / 1000);
        });
    if (handover.reason() == Succession.Reason.LOST_FORWARDS) {
      parts.status().candidacy().noteStall(parts.time().nanoTime());
    }
    actors.raft().tell(new Raft.TransferLeadership(handover.to()));
  }
}
