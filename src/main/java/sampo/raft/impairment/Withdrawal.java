package sampo.raft.impairment;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;

/// Decides whether a member withdraws, so that its clients use the other members.
///
/// 1. The member has a symptom: it knows no leader, or its disk stalls. Slowness is none, so a cold
///    JVM, a heavy client and a long round trip lead to nothing.
/// 2. It asks its peers. Only reports count that were requested after the symptom had lasted for a
///    while: a symptom that all members share has reached the peers by then.
/// 3. It withdraws if the others are a quorum that serves without it. So at most a minority does.
/// 4. Silent peers, unless they are known to be down, count as serving for a member without a
///    leader, which cannot tell a cut from the loss of their machines. A wrong guess costs its
///    clients one reconnect. The opposite guess would fail a share of all requests for as long as a
///    member is isolated.
/// 5. It returns once it has caught up and has had no symptom for a while, which doubles with each
///    relapse. It also returns if the others no longer serve.
///
/// Not thread-safe.
public final class Withdrawal {

  /// Whether clients should use the member.
  public sealed interface State {}

  public record Serving() implements State {}

  /// Withdrawn, and unable to serve.
  public record Impaired(Impairment cause) implements State {}

  /// Withdrawn, and able to serve again.
  public record Recovering(Impairment cause) implements State {}

  private enum Symptom {
    NONE,
    NO_LEADER,
    STALLED_DISK
  }

  /// A stall has lasted for `sampo.journal.stall-after` when it is reported.
  private static final long STALL_SETTLES = TimeUnit.MILLISECONDS.toNanos(500);

  /// The time that a member gets after its startup for its first leader.
  private static final long STARTUP = TimeUnit.SECONDS.toNanos(20);

  private static final long REPORT_EXPIRES = TimeUnit.SECONDS.toNanos(3);
  private static final long FIRST_PROBATION = TimeUnit.SECONDS.toNanos(2);
  private static final long LONGEST_PROBATION = TimeUnit.SECONDS.toNanos(16);

  /// A withdrawal within this time after the last one is a relapse.
  private static final long RELAPSE = TimeUnit.SECONDS.toNanos(30);

  /// A longer time between two observations shows that this process was paused.
  private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(1500);

  /// The election timeouts that an election among the others may take.
  private static final int ELECTION = 4;

  private final long electionTimeout;

  /// When peers were last known to be down. One that starts again is silent at first.
  private final Map<MemberId, Long> downAt = new HashMap<>();

  private State state = new Serving();
  private Symptom symptom = Symptom.NONE;
  private boolean hasHadLeader;
  private long symptomSince;
  private long observed;
  private long confirmed;
  private long unconfirmed;
  private long returned;
  private long probation = FIRST_PROBATION;

  /// The commit index of the others when the symptom had ended; -1 until they have told it.
  private long catchUpIndex = -1;

  /// @param nanos the time of the startup, in the units of [System#nanoTime]
  public Withdrawal(Duration electionTimeout, long nanos) {
    this.electionTimeout = electionTimeout.toNanos();
    this.observed = nanos;
    this.symptomSince = nanos;
    this.returned = nanos - RELAPSE;
  }

  /// Whether the next decisions need new reports of the peers.
  public boolean needsReports() {
    return !(state instanceof Serving)
        || (symptom != Symptom.NONE && observed - symptomSince >= settles() - electionTimeout);
  }

  /// Decides again. Must be called several times a second.
  public State observe(Observation now) {
    noteSymptom(now);
    now.down().forEach(peer -> downAt.put(peer, now.nanos()));
    downAt.values().removeIf(nanos -> now.nanos() - nanos > STARTUP);
    Impairment cause = cause(now);
    if (cause == null) {
      unconfirmed = now.nanos();
    } else {
      confirmed = now.nanos();
    }
    state =
        switch (state) {
          case Serving _ -> cause == null || mayBeJustLate() ? state : withdraw(cause);
          case Impaired(var before) -> whileWithdrawn(cause == null ? before : cause, now);
          case Recovering(var before) -> whileWithdrawn(cause == null ? before : cause, now);
        };
    return state;
  }

  private void noteSymptom(Observation now) {
    Symptom next = symptomOf(now.own());
    if (next != symptom || now.nanos() - observed > PAUSE) {
      symptom = next;
      symptomSince = now.nanos();
      confirmed = now.nanos();
      catchUpIndex = -1;
    }
    hasHadLeader |= now.own().leader() != null;
    observed = now.nanos();
  }

  /// A member that has committed nothing is new or joins, and has no clients to lose.
  private static Symptom symptomOf(Vitals own) {
    if (own.leader() == null) {
      return own.commitIndex() == 0 ? Symptom.NONE : Symptom.NO_LEADER;
    }
    return own.diskStalls() ? Symptom.STALLED_DISK : Symptom.NONE;
  }

  /// The time for which the symptom must have lasted.
  private long settles() {
    return switch (symptom) {
      case NONE -> 0;
      case STALLED_DISK -> STALL_SETTLES;
      case NO_LEADER -> electionTimeout + (hasHadLeader ? 0 : STARTUP);
    };
  }

  /// The impairment that the peers confirm; null if they do not.
  private @Nullable Impairment cause(Observation now) {
    if (now.nanos() - symptomSince < settles()) {
      return null;
    }
    return switch (symptom) {
      case NONE -> null;
      case NO_LEADER -> withoutLeader(now);
      case STALLED_DISK -> withStalledDisk(now);
    };
  }

  /// The leader that a peer follows counts as serving, although it is not reached.
  private @Nullable Impairment withoutLeader(Observation now) {
    var serving = new HashSet<MemberId>();
    var reports = reports(now);
    for (var peer : reports) {
      Vitals vitals = peer.getValue().vitals();
      if (vitals.serves()) {
        serving.add(peer.getKey());
        serving.add(vitals.leader());
      }
    }
    boolean isAnyServing = !serving.isEmpty();
    now.silent().stream().filter(peer -> !downAt.containsKey(peer)).forEach(serving::add);
    reports.stream()
        .filter(peer -> !peer.getValue().vitals().serves())
        .forEach(peer -> serving.remove(peer.getKey()));
    if (!now.areQuorum(serving)) {
      return null;
    }
    return isAnyServing ? Impairment.NO_LEADER : Impairment.ISOLATED;
  }

  private @Nullable Impairment withStalledDisk(Observation now) {
    var ahead = new HashSet<MemberId>();
    for (var peer : reports(now)) {
      Vitals vitals = peer.getValue().vitals();
      if (vitals.serves() && vitals.appliedIndex() > now.own().appliedIndex()) {
        ahead.add(peer.getKey());
      }
    }
    return now.areQuorum(ahead) ? Impairment.STALLED_DISK : null;
  }

  /// The reports that count.
  private List<Map.Entry<MemberId, Vitals.Report>> reports(Observation now) {
    return now.reports().entrySet().stream()
        .filter(peer -> peer.getValue().askedNanos() - symptomSince >= settles())
        .filter(peer -> now.nanos() - peer.getValue().askedNanos() < REPORT_EXPIRES)
        .toList();
  }

  /// When a fault of the whole cluster ends, some member is the last one to notice.
  private boolean mayBeJustLate() {
    long margin = Math.max(REPORT_EXPIRES, 2 * electionTimeout);
    return observed - symptomSince > settles() + margin && observed - unconfirmed < margin;
  }

  private State withdraw(Impairment cause) {
    boolean isRelapse = observed - returned < RELAPSE;
    probation = isRelapse ? Math.min(2 * probation, LONGEST_PROBATION) : FIRST_PROBATION;
    return new Impaired(cause);
  }

  private State whileWithdrawn(Impairment cause, Observation now) {
    if (symptom != Symptom.NONE) {
      return now.nanos() - confirmed > ELECTION * electionTimeout ? serve() : new Impaired(cause);
    }
    if (catchUpIndex < 0) {
      catchUpIndex =
          reports(now).stream()
              .mapToLong(peer -> peer.getValue().vitals().commitIndex())
              .max()
              .orElse(-1);
    }
    if (now.own().appliedIndex() < catchUpIndex) {
      return new Impaired(cause);
    }
    return now.nanos() - symptomSince < probation ? new Recovering(cause) : serve();
  }

  private State serve() {
    returned = observed;
    return new Serving();
  }
}
