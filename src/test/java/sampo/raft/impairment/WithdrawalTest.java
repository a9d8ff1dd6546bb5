package sampo.raft.impairment;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;
import sampo.raft.impairment.Withdrawal.Impaired;
import sampo.raft.impairment.Withdrawal.Recovering;
import sampo.raft.impairment.Withdrawal.Serving;

/// The member A observes itself and its peers every 300 ms of virtual time. B leads at first.
final class WithdrawalTest {

  private static final MemberId A = new MemberId(1);
  private static final MemberId B = new MemberId(2);
  private static final MemberId C = new MemberId(3);
  private static final MemberId D = new MemberId(4);
  private static final long TICK = Duration.ofMillis(300).toNanos();

  /// Begins shortly before the clock overflows.
  private long nanos = Long.MAX_VALUE - 10 * TICK;

  private final Withdrawal withdrawal = new Withdrawal(Duration.ofSeconds(1), nanos);
  private final Map<MemberId, Vitals> responding = new HashMap<>();
  private final Map<MemberId, Vitals.Report> reports = new HashMap<>();
  private final Set<MemberId> silent = new HashSet<>();
  private final Set<MemberId> down = new HashSet<>();
  private List<MemberId> voters = List.of(A, B, C);
  private Vitals own = vitals(B, 10);

  private static Vitals vitals(@Nullable MemberId leader, long index) {
    return new Vitals(leader, index, index, false, false, 0, 1);
  }

  private static Vitals stalled(long applied) {
    return new Vitals(B, applied, applied, true, false, 0, 1);
  }

  /// Lets time pass, and returns the states without repetitions.
  private List<Withdrawal.State> during(double seconds) {
    var states = new ArrayList<Withdrawal.State>();
    for (long left = (long) (seconds * 1e9); left > 0; left -= TICK) {
      nanos += TICK;
      var state = withdrawal.observe(new Observation(nanos, A, own, voters, reports, silent, down));
      if (states.isEmpty() || !states.getLast().equals(state)) {
        states.add(state);
      }
      if (withdrawal.needsReports()) {
        responding.forEach((peer, vitals) -> reports.put(peer, new Vitals.Report(vitals, nanos)));
      }
    }
    return states;
  }

  private void loseLeader() {
    during(1);
    own = vitals(null, 10);
  }

  private void cutFromLeader() {
    loseLeader();
    responding.put(C, vitals(B, 20));
    assertThat(during(2)).containsExactly(new Serving(), new Impaired(Impairment.NO_LEADER));
  }

  @Test
  void aHealthyMemberAsksNobody() {
    assertThat(during(60)).containsExactly(new Serving());
    assertThat(withdrawal.needsReports()).isFalse();
  }

  @Test
  void aMemberWithdrawsWhileAPeerHasALeader() {
    cutFromLeader();
    assertThat(during(600)).containsExactly(new Impaired(Impairment.NO_LEADER));
  }

  @Test
  void anIsolatedMemberWithdraws() {
    loseLeader();
    silent.addAll(List.of(B, C));
    assertThat(during(2)).containsExactly(new Serving(), new Impaired(Impairment.ISOLATED));
  }

  @Test
  void theLastSurvivorStaysIfThePeersAreKnownToBeDown() {
    loseLeader();
    silent.addAll(List.of(B, C));
    down.add(C);
    assertThat(during(60)).containsExactly(new Serving());
    down.clear();
    assertThat(during(15)).as("C starts").containsExactly(new Serving());
    silent.clear();
    responding.put(C, vitals(B, 10));
    assertThat(during(2)).as("C has the new leader first").containsExactly(new Serving());
  }

  @Test
  void nobodyWithdrawsDuringALongElection() {
    responding.put(C, vitals(B, 10));
    loseLeader();
    silent.add(B);
    assertThat(during(0.9)).as("C has not noticed it yet").containsExactly(new Serving());
    responding.put(C, vitals(null, 10));
    assertThat(during(60)).containsExactly(new Serving());
  }

  @Test
  void aLeaderWithoutAQuorumIsNoReason() {
    voters = LongStream.rangeClosed(1, 5).mapToObj(MemberId::new).toList();
    loseLeader();
    responding.putAll(Map.of(C, vitals(B, 10), D, vitals(null, 10)));
    assertThat(during(60)).containsExactly(new Serving());
  }

  @Test
  void oneOfTwoNeverWithdraws() {
    voters = List.of(A, B);
    loseLeader();
    silent.add(B);
    assertThat(during(60)).containsExactly(new Serving());
  }

  @Test
  void aMemberThatJoinsDoesNotWithdraw() {
    own = vitals(null, 0);
    responding.putAll(Map.of(B, vitals(B, 20), C, vitals(B, 20)));
    assertThat(during(600)).containsExactly(new Serving());
  }

  @Test
  void aColdMemberHasTimeForItsFirstLeader() {
    own = vitals(null, 10);
    responding.putAll(Map.of(B, vitals(B, 20), C, vitals(B, 20)));
    assertThat(during(20)).containsExactly(new Serving());
    assertThat(during(3)).endsWith(new Impaired(Impairment.NO_LEADER));
  }

  @Test
  void aPauseOfTheProcessIsNoSilenceOfThePeers() {
    loseLeader();
    during(0.3);
    nanos += Duration.ofSeconds(10).toNanos();
    silent.addAll(List.of(B, C));
    assertThat(during(0.9)).containsExactly(new Serving());
  }

  @Test
  void aMemberThatIsFarBehindDoesNotWithdraw() {
    responding.putAll(Map.of(B, vitals(B, 1_000_000), C, vitals(B, 1_000_000)));
    assertThat(during(60)).containsExactly(new Serving());
  }

  @Test
  void aStalledMemberWithdrawsIfAQuorumGoesOn() {
    own = stalled(10);
    responding.putAll(Map.of(B, vitals(B, 11), C, vitals(B, 11)));
    assertThat(during(1.5)).containsExactly(new Serving(), new Impaired(Impairment.STALLED_DISK));
  }

  @Test
  void aStalledMemberStaysIfNoQuorumGoesOn() {
    own = stalled(10);
    var withdrawn = new Vitals(B, 11, 11, false, true, 0, 1);
    for (var other : List.of(stalled(11), vitals(B, 10), vitals(null, 11), withdrawn)) {
      responding.putAll(Map.of(B, vitals(B, 11), C, other));
      assertThat(during(30)).as("%s", other).containsExactly(new Serving());
    }
  }

  @Test
  void aWithdrawalOutlastsAnElectionButNotTheQuorum() {
    cutFromLeader();
    responding.put(C, vitals(null, 20));
    assertThat(during(3)).containsExactly(new Impaired(Impairment.NO_LEADER));
    assertThat(during(2)).endsWith(new Serving());
  }

  @Test
  void aMemberReturnsOnceItHasCaughtUp() {
    cutFromLeader();
    own = vitals(B, 15);
    assertThat(during(30)).endsWith(new Impaired(Impairment.NO_LEADER));
    responding.put(C, vitals(B, 1_000));
    own = vitals(B, 20);
    assertThat(during(0.3)).containsExactly(new Serving());
  }

  @Test
  void aLinkThatFlapsCausesFewWithdrawals() {
    responding.put(C, vitals(B, 10));
    var states = new ArrayList<Withdrawal.State>();
    for (int flap = 0; flap < 50; flap++) {
      own = vitals(B, 10);
      states.addAll(during(5));
      own = vitals(null, 10);
      states.addAll(during(3));
    }
    assertThat(states.subList(20, states.size()))
        .contains(new Recovering(Impairment.NO_LEADER))
        .doesNotContain(new Serving());
    own = vitals(B, 10);
    assertThat(during(17)).endsWith(new Serving());
  }
}
