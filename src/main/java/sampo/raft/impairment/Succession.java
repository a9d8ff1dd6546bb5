package sampo.raft.impairment;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import sampo.raft.MemberId;
import sampo.raft.Quorum;

/// Decides whether a leader gives leadership to a better member. Elections know nothing of this: a
/// vote that is withheld by priority can leave a cluster without a leader.
///
/// 1. A successor is a voter that has just reported, serves, has caught up, offers to lead
///    ([Candidacy]), reaches all members that the leader hears, and whose disk is known not to be
///    slow beside that of the leader. So health outranks priority.
/// 2. A leader whose disk is slow beside those of a quorum hands over to the successor with the
///    highest priority. So does one that the proposals of too many followers do not reach
///    ([LostForwards]); it cannot wait for a disk to be measured.
/// 3. Any other leader hands over to a higher priority that has been a successor for a while; at
///    once if its own priority is 0.
/// 4. If only the speed of a disk is unknown, as in an idle cluster, the leader appends a few
///    no-ops, by which all members measure it.
/// 5. A transfer that fails holds writes up for an election timeout, and one that does not last
///    costs two elections. So attempts with the same voter back off, whoever has led in between.
/// 6. A voter of an older release reports too little. It succeeds only a leader that is slow or has
///    priority 0, and only if no report speaks against it.
///
/// Not thread-safe.
public final class Succession {

  public enum Reason {
    SLOW_DISK,
    PRIORITY,
    LOST_FORWARDS
  }

  public record Handover(MemberId to, Reason reason) {}

  /// A disk is slow beside another one if its writes take this long, and [#SLOWER] times as long.
  private static final long SLOW_MICROS = 100_000;

  private static final int SLOWER = 5;
  private static final long SLOW_FOR = TimeUnit.SECONDS.toNanos(3);
  private static final long STEADY_FOR = TimeUnit.SECONDS.toNanos(15);
  private static final long INTERVAL = TimeUnit.SECONDS.toNanos(5);
  private static final long URGENT_INTERVAL = TimeUnit.SECONDS.toNanos(1);
  private static final long REPORT_EXPIRES = TimeUnit.SECONDS.toNanos(2);
  private static final Duration FIRST_BACKOFF = Duration.ofSeconds(15);
  private static final Duration LONGEST_BACKOFF = Duration.ofMinutes(16);

  /// The writes after which [Vitals#writeMicros] is known.
  private static final int MEASURED_WRITES = 4;

  /// A voter at its latest report.
  ///
  /// @param commitIndex that of the leader at the time, which the voter must reach until its next
  /// @param since the time from which all of its reports have shown a successor
  private record Voter(Vitals.Report report, long commitIndex, boolean isSuccessor, long since) {}

  private final boolean mindsSlowDisk;
  private final Map<MemberId, Voter> voters = new HashMap<>();
  private final Map<MemberId, Backoff> attempts = new HashMap<>();
  private long asked;
  private long fastAt;
  private long nextAttempt;
  private int dueNoOps;

  /// @param mindsSlowDisk whether a slow disk is a reason for a handover
  /// @param nanos the time of the startup, in the units of [System#nanoTime]
  public Succession(boolean mindsSlowDisk, long nanos) {
    this.mindsSlowDisk = mindsSlowDisk;
    reset(nanos);
  }

  private void reset(long nanos) {
    voters.clear();
    asked = nanos;
    fastAt = nanos;
    nextAttempt = nanos;
    dueNoOps = 0;
  }

  /// Whether the peers are to be asked now. The caller must then do so.
  public boolean takeTurnToAsk(Observation now) {
    boolean isUrgent = now.own().priority() == 0 || now.own().writeMicros() >= SLOW_MICROS;
    if (!leads(now) || now.nanos() - asked < (isUrgent ? URGENT_INTERVAL : INTERVAL)) {
      return false;
    }
    asked = now.nanos();
    return true;
  }

  /// Whether a no-op is to be appended now. The caller must then do so.
  public boolean takeTurnToWrite() {
    boolean isDue = dueNoOps > 0;
    dueNoOps = Math.max(0, dueNoOps - 1);
    return isDue;
  }

  private static boolean leads(Observation now) {
    return now.self().equals(now.own().leader());
  }

  /// Decides again. Must be called several times a second.
  public Optional<Handover> observe(Observation now) {
    if (!leads(now)) {
      reset(now.nanos());
      return Optional.empty();
    }
    voters.keySet().retainAll(now.voters());
    attempts.keySet().retainAll(now.voters());
    now.reports().forEach((id, report) -> note(id, report, now));
    if (!isSlowBesideQuorum(now)) {
      fastAt = now.nanos();
    }
    var handover = now.nanos() - nextAttempt < 0 ? Optional.<Handover>empty() : choose(now);
    if (handover.isPresent()) {
      nextAttempt = now.nanos() + INTERVAL;
      backoffOf(handover.get().to()).start(now.nanos());
    }
    return handover;
  }

  private Backoff backoffOf(MemberId voter) {
    return attempts.computeIfAbsent(voter, _ -> new Backoff(FIRST_BACKOFF, LONGEST_BACKOFF));
  }

  private void note(MemberId id, Vitals.Report report, Observation now) {
    Voter before = voters.get(id);
    if (!now.voters().contains(id) || (before != null && before.report.equals(report))) {
      return;
    }
    Vitals vitals = report.vitals();
    Vitals own = now.own();
    boolean isContinuous =
        before != null && report.askedNanos() - before.report.askedNanos() < 2 * INTERVAL;
    long expected = before != null && isContinuous ? before.commitIndex : own.commitIndex();
    boolean isSuccessor =
        vitals.serves()
            && (vitals.offersToLead() || vitals.isOfOlderRelease())
            && allOthers(id, now, other -> !vitals.misses(other))
            && now.self().equals(vitals.leader())
            && vitals.appliedIndex() >= expected
            && !isSlowBeside(vitals, own);
    long since =
        before != null && isContinuous && before.isSuccessor ? before.since : report.askedNanos();
    voters.put(id, new Voter(report, own.commitIndex(), isSuccessor, since));
    boolean isUnmeasured = vitals.writeMicros() == 0 && !vitals.isOfOlderRelease();
    if (isSuccessor && isUnmeasured && vitals.priority() > own.priority()) {
      dueNoOps = MEASURED_WRITES;
    }
  }

  /// Whether a condition holds for all third members that the leader hears.
  private static boolean allOthers(MemberId successor, Observation now, Predicate<MemberId> holds) {
    Set<MemberId> heard = now.own().heard();
    return heard != null
        && heard.stream()
            .filter(one -> !one.equals(successor) && !one.equals(now.self()))
            .allMatch(holds);
  }

  /// A link may be cut in one direction. For a member of an older release, which does not report
  /// whom it hears, the other direction has to suffice.
  private static boolean isHeardByAll(MemberId successor, Observation now) {
    return allOthers(
        successor,
        now,
        other -> {
          Vitals.Report report = now.reports().get(other);
          return report != null && isCurrent(report, now) && !report.vitals().misses(successor);
        });
  }

  private static boolean isCurrent(Vitals.Report report, Observation now) {
    return now.nanos() - report.askedNanos() < REPORT_EXPIRES;
  }

  private static boolean isSlowBeside(Vitals one, Vitals other) {
    return one.writeMicros() >= Math.max(SLOW_MICROS, SLOWER * other.writeMicros());
  }

  private static boolean isFaster(Voter voter, Observation now) {
    Vitals vitals = voter.report.vitals();
    return vitals.writeMicros() > 0 && isSlowBeside(now.own(), vitals);
  }

  private boolean isSlowBesideQuorum(Observation now) {
    return mindsSlowDisk
        && now.own().writeMicros() >= SLOW_MICROS
        && now.areQuorum(
            voters.entrySet().stream()
                .filter(voter -> now.nanos() - voter.getValue().report.askedNanos() < INTERVAL)
                .filter(voter -> isFaster(voter.getValue(), now))
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet()));
  }

  /// Whether no quorum is left without the followers that report their link to the leader as cut.
  private boolean losesForwards(Observation now) {
    long cutOff =
        voters.values().stream()
            .filter(voter -> isCurrent(voter.report, now))
            .map(voter -> voter.report.vitals())
            .filter(vitals -> now.self().equals(vitals.leader()) && vitals.misses(now.self()))
            .count();
    int all = now.voters().size();
    return cutOff > 1 && !new Quorum(all).isReachedBy(all - (int) cutOff);
  }

  private Optional<Handover> choose(Observation now) {
    if (losesForwards(now)) {
      return best(now, _ -> true, Reason.LOST_FORWARDS);
    }
    if (now.nanos() - fastAt >= SLOW_FOR) {
      return best(now, voter -> isFaster(voter, now), Reason.SLOW_DISK);
    }
    int own = now.own().priority();
    return best(
        now,
        voter ->
            voter.report.vitals().priority() > own
                && !voter.report.vitals().misses(now.self())
                && isKnownEnough(voter.report.vitals(), own)
                && (own == 0 || now.nanos() - voter.since >= STEADY_FOR),
        Reason.PRIORITY);
  }

  private static boolean isKnownEnough(Vitals successor, int ownPriority) {
    return successor.isOfOlderRelease() ? ownPriority == 0 : successor.writeMicros() > 0;
  }

  private Optional<Handover> best(Observation now, Predicate<Voter> qualifies, Reason reason) {
    Comparator<Map.Entry<MemberId, Voter>> byPriority =
        Comparator.comparingInt(voter -> voter.getValue().report.vitals().priority());
    return voters.entrySet().stream()
        .filter(voter -> voter.getValue().isSuccessor && qualifies.test(voter.getValue()))
        .filter(voter -> isCurrent(voter.getValue().report, now))
        .filter(voter -> isHeardByAll(voter.getKey(), now))
        .filter(voter -> backoffOf(voter.getKey()).isOver(now.nanos()))
        .max(byPriority.thenComparing(Map.Entry::getKey))
        .map(voter -> new Handover(voter.getKey(), reason));
  }
}
