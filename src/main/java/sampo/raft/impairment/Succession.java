package sampo.raft.impairment;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import sampo.raft.MemberId;

/// Decides whether a leader gives leadership to a better member. Elections know nothing of this: a
/// vote that is withheld by priority can leave a cluster without a leader.
///
/// 1. A successor is a voter that has just reported, serves, has caught up, and whose disk is not
///    slow beside that of the leader. So health outranks priority.
/// 2. A leader whose disk is slow beside those of a quorum hands over to the successor with the
///    highest priority.
/// 3. Any other leader hands over to a higher priority that has been a successor for a while; at
///    once if its own priority is 0.
/// 4. A transfer that fails holds writes up for an election timeout, so attempts back off.
///
/// Not thread-safe.
public final class Succession {

  public enum Reason {
    SLOW_DISK,
    PRIORITY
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
  private static final long FIRST_BACKOFF = TimeUnit.SECONDS.toNanos(5);
  private static final long LONGEST_BACKOFF = TimeUnit.MINUTES.toNanos(2);

  /// A voter at its latest report.
  ///
  /// @param commitIndex that of the leader at the time, which the voter must reach until its next
  /// @param since the time from which all of its reports have shown a successor
  private record Voter(Vitals.Report report, long commitIndex, boolean isSuccessor, long since) {}

  private final boolean mindsSlowDisk;
  private final Map<MemberId, Voter> voters = new HashMap<>();
  private long asked;
  private long fastAt;
  private long nextAttempt;
  private long backoff = FIRST_BACKOFF;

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
    backoff = FIRST_BACKOFF;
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
    now.reports().forEach((id, report) -> note(id, report, now));
    if (!isSlowBesideQuorum(now)) {
      fastAt = now.nanos();
    }
    var handover = now.nanos() - nextAttempt < 0 ? Optional.<Handover>empty() : choose(now);
    if (handover.isPresent()) {
      nextAttempt = now.nanos() + backoff;
      backoff = Math.min(2 * backoff, LONGEST_BACKOFF);
    }
    return handover;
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
            && now.self().equals(vitals.leader())
            && vitals.appliedIndex() >= expected
            && !isSlowBeside(vitals, own);
    long since =
        before != null && isContinuous && before.isSuccessor ? before.since : report.askedNanos();
    voters.put(id, new Voter(report, own.commitIndex(), isSuccessor, since));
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

  private Optional<Handover> choose(Observation now) {
    if (now.nanos() - fastAt >= SLOW_FOR) {
      return best(now, voter -> isFaster(voter, now), Reason.SLOW_DISK);
    }
    int own = now.own().priority();
    return best(
        now,
        voter ->
            voter.report.vitals().priority() > own
                && (own == 0 || now.nanos() - voter.since >= STEADY_FOR),
        Reason.PRIORITY);
  }

  private Optional<Handover> best(Observation now, Predicate<Voter> qualifies, Reason reason) {
    Comparator<Map.Entry<MemberId, Voter>> byPriority =
        Comparator.comparingInt(voter -> voter.getValue().report.vitals().priority());
    return voters.entrySet().stream()
        .filter(voter -> voter.getValue().isSuccessor && qualifies.test(voter.getValue()))
        .filter(voter -> now.nanos() - voter.getValue().report.askedNanos() < REPORT_EXPIRES)
        .max(byPriority.thenComparing(Map.Entry::getKey))
        .map(voter -> new Handover(voter.getKey(), reason));
  }
}
