package sampo.raft.impairment;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;

/// Decides whether a member withdraws, so that its clients use the other members.
///
/// 1. The member has a symptom: it knows no leader, its disk stalls, or its [ReadProbe] is stuck.
///    Slowness is none, unless an overload is so heavy that it causes one of these.
/// 2. It asks its peers. Only reports count that were requested after the symptom had lasted for a
///    while: a symptom that all members share has reached the peers by then.
/// 3. It withdraws if the others are a quorum that serves without it. So at most a minority does.
/// 4. Peers that it does not reach count as serving, unless they are known to be down: it cannot
///    tell a cut from the loss of their machines. After a wrong guess, calls come back and are
///    served. The opposite guess would fail a share of all requests for as long as a member is
///    isolated.
/// 5. It returns as soon as it has served a linearizable read, or if the others no longer serve.
///
/// Not thread-safe.
public final class Withdrawal {

  private enum Symptom {
    NONE,
    NO_LEADER,
    STALLED_DISK,
    NO_READ_INDEX,
    NO_ENTRIES
  }

  /// A stall has lasted for `sampo.journal.stall-after` when it is reported.
  private static final long STALL_SETTLES = TimeUnit.MILLISECONDS.toNanos(500);

  /// The time that a member gets after its startup for its first leader and its first read.
  private static final long STARTUP = TimeUnit.SECONDS.toNanos(20);

  private static final long REPORT_EXPIRES = TimeUnit.SECONDS.toNanos(3);

  /// A longer time between two observations shows that this process was paused.
  private static final long PAUSE = TimeUnit.MILLISECONDS.toNanos(1500);

  /// The election timeouts that an election among the others may take.
  private static final int ELECTION = 4;

  private final long electionTimeout;

  /// When peers were last known to be down. One that starts again is silent at first.
  private final Map<MemberId, Long> downAt = new HashMap<>();

  private @Nullable Impairment state;
  private Symptom symptom = Symptom.NONE;
  private boolean hasHadLeader;
  private boolean hasServed;
  private long symptomSince;
  private long observed;
  private long confirmed;
  private long unconfirmed;

  /// @param nanos the time of the startup, in the units of [System#nanoTime]
  public Withdrawal(Duration electionTimeout, long nanos) {
    this.electionTimeout = electionTimeout.toNanos();
    this.observed = nanos;
    this.symptomSince = nanos;
  }

  /// Whether the next decisions need new reports of the peers.
  public boolean needsReports() {
    return state != null
        || (symptom != Symptom.NONE && observed - symptomSince >= settles() - electionTimeout);
  }

  /// Decides again. Must be called several times a second.
  ///
  /// @return the cause of the withdrawal; null if the member serves
  public @Nullable Impairment observe(Observation now, ReadProbe.Result read) {
    noteSymptom(now, read);
    now.down().forEach(peer -> downAt.put(peer, now.nanos()));
    downAt.values().removeIf(nanos -> now.nanos() - nanos > STARTUP);
    Impairment cause = cause(now);
    if (cause == null) {
      unconfirmed = now.nanos();
    } else {
      confirmed = now.nanos();
    }
    if (symptom == Symptom.NONE && read == ReadProbe.Result.SERVED) {
      state = null;
    } else if (cause != null && (state != null || !mayBeJustLate())) {
      state = cause;
    } else if (now.nanos() - confirmed > ELECTION * electionTimeout) {
      state = null;
    }
    return state;
  }

  private void noteSymptom(Observation now, ReadProbe.Result read) {
    Symptom next = symptomOf(now, read);
    if (next != symptom || now.nanos() - observed > PAUSE) {
      symptom = next;
      symptomSince = now.nanos();
      confirmed = now.nanos();
    }
    hasHadLeader |= now.own().leader() != null;
    hasServed |= read == ReadProbe.Result.SERVED;
    observed = now.nanos();
  }

  /// A member that has committed nothing is new or joins, and has no clients to lose. A leader
  /// without progress steps down.
  private static Symptom symptomOf(Observation now, ReadProbe.Result read) {
    Vitals own = now.own();
    if (own.commitIndex() == 0) {
      return Symptom.NONE;
    } else if (own.leader() == null) {
      return Symptom.NO_LEADER;
    } else if (own.diskStalls()) {
      return Symptom.STALLED_DISK;
    }
    if (!read.isStuck() || now.self().equals(own.leader())) {
      return Symptom.NONE;
    }
    return read == ReadProbe.Result.LACKS_INDEX ? Symptom.NO_READ_INDEX : Symptom.NO_ENTRIES;
  }

  /// The time for which the symptom must have lasted.
  private long settles() {
    return switch (symptom) {
      case NONE -> 0;
      case STALLED_DISK -> STALL_SETTLES;
      case NO_ENTRIES -> electionTimeout / 2 + (hasServed ? 0 : STARTUP);
      case NO_LEADER -> electionTimeout + (hasHadLeader ? 0 : STARTUP);
      // The probes of two members may be an election timeout apart.
      case NO_READ_INDEX -> electionTimeout * 3 / 2 + (hasServed ? 0 : STARTUP);
    };
  }

  /// The impairment that the peers confirm; null if they do not.
  private @Nullable Impairment cause(Observation now) {
    if (now.nanos() - symptomSince < settles()) {
      return null;
    }
    return switch (symptom) {
      // A withdrawn member that is catching up.
      case NONE -> state != null && now.areQuorum(serving(now, Set.of())) ? state : null;
      case NO_READ_INDEX -> withoutReadIndex(now);
      case NO_LEADER -> withoutLeader(now);
      case STALLED_DISK -> isBehindQuorum(now) ? Impairment.STALLED_DISK : null;
      case NO_ENTRIES -> isBehindQuorum(now) ? Impairment.NO_ENTRIES : null;
    };
  }

  private @Nullable Impairment withoutLeader(Observation now) {
    if (!now.areQuorum(serving(now, now.silent()))) {
      return null;
    }
    return serving(now, Set.of()).isEmpty() ? Impairment.ISOLATED : Impairment.NO_LEADER;
  }

  /// Over a link that works in one direction, a peer is heard but does not respond. The leader
  /// still has a quorum then, or it would have stepped down.
  private @Nullable Impairment withoutReadIndex(Observation now) {
    var unreached = new HashSet<>(now.voters());
    now.reports()
        .forEach((peer, report) -> {
          if (report.askedNanos() - symptomSince >= 0 && isCurrent(report, now)) {
            unreached.remove(peer);
          }
        });
    return now.areQuorum(serving(now, unreached)) ? Impairment.NO_READ_INDEX : null;
  }

  /// The members that serve. So does the leader that one of them follows, unless it reports
  /// otherwise.
  private Set<MemberId> serving(Observation now, Set<MemberId> unreached) {
    var serving = new HashSet<>(unreached);
    serving.removeAll(downAt.keySet());
    var failing = new HashSet<MemberId>();
    for (var peer : reports(now)) {
      Vitals vitals = peer.getValue().vitals();
      if (vitals.serves()) {
        serving.add(peer.getKey());
        serving.add(vitals.leader());
      } else {
        failing.add(peer.getKey());
      }
    }
    serving.removeAll(failing);
    return serving;
  }

  private boolean isBehindQuorum(Observation now) {
    var ahead = new HashSet<MemberId>();
    for (var peer : reports(now)) {
      Vitals vitals = peer.getValue().vitals();
      if (vitals.serves() && vitals.appliedIndex() > now.own().appliedIndex()) {
        ahead.add(peer.getKey());
      }
    }
    return now.areQuorum(ahead);
  }

  /// The reports that count.
  private List<Map.Entry<MemberId, Vitals.Report>> reports(Observation now) {
    return now.reports().entrySet().stream()
        .filter(peer -> peer.getValue().askedNanos() - symptomSince >= settles())
        .filter(peer -> isCurrent(peer.getValue(), now))
        .toList();
  }

  /// When a fault of the whole cluster ends, some member is the last one to notice.
  private boolean mayBeJustLate() {
    long margin = Math.max(REPORT_EXPIRES, 2 * electionTimeout);
    return observed - symptomSince > settles() + margin && observed - unconfirmed < margin;
  }

  private static boolean isCurrent(Vitals.Report report, Observation now) {
    return now.nanos() - report.askedNanos() < REPORT_EXPIRES;
  }
}
