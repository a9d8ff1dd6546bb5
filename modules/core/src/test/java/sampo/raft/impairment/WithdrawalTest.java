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

/// The member A observes itself and its peers every 300 ms of virtual time. B leads at first.
final class WithdrawalTest {

  private static final MemberId A = new MemberId(1);
  private static final MemberId B = new MemberId(2);
  private static final MemberId C = new MemberId(3);
  private static final MemberId D = new MemberId(4);
  private static final @Nullable Impairment SERVES = null;
  private static final long TICK = Duration.ofMillis(300).toNanos();

  /// Begins shortly before the clock overflows.
  private long nanos = Long.MAX_VALUE - 10 * TICK;

  private final Withdrawal withdrawal = new Withdrawal(Duration.ofSeconds(1), nanos);
  private final Map<MemberId, Vitals> responding = new HashMap<>();
  private final Map<MemberId, Vitals.Report> reports = new HashMap<>();
  private final Set<MemberId> silent = new HashSet<>();
  private final Set<MemberId> down = new HashSet<>();
  private List<MemberId> voters = List.of(A, B, C);
  private ReadProbe.Result read = ReadProbe.Result.SERVED;
  private Vitals own = vitals(B, 10);

  private static Vitals vitals(@Nullable MemberId leader, long index) {
    return new Vitals(leader, index, index, false, false, 0, 1, false, null);
  }

  private static Vitals stalled(long applied) {
    return new Vitals(B, applied, applied, true, false, 0, 1, false, null);
  }

  /// Lets time pass, and returns the states without repetitions.
  private List<Impairment> during(double seconds) {
    var states = new ArrayList<Impairment>();
    for (long left = (long) (seconds * 1e9); left > 0; left -= TICK) {
      nanos += TICK;
      var state =
          withdrawal.observe(new Observation(nanos, A, own, voters, reports, silent, down), read);
      if (states.isEmpty() || states.getLast() != state) {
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
    assertThat(during(2)).containsExactly(SERVES, Impairment.NO_LEADER);
  }

  @Test
  void aHealthyMemberAsksNobody() {
    assertThat(during(60)).containsExactly(SERVES);
    assertThat(withdrawal.needsReports()).isFalse();
  }

  @Test
  void aMemberWithdrawsWhileAPeerHasALeader() {
    cutFromLeader();
    assertThat(during(600)).containsExactly(Impairment.NO_LEADER);
  }

  @Test
  void anIsolatedMemberWithdraws() {
    loseLeader();
    silent.addAll(List.of(B, C));
    assertThat(during(2)).containsExactly(SERVES, Impairment.ISOLATED);
  }

  @Test
  void theLastSurvivorStaysIfThePeersAreKnownToBeDown() {
    loseLeader();
    silent.addAll(List.of(B, C));
    down.add(C);
    assertThat(during(60)).containsExactly(SERVES);
    down.clear();
    assertThat(during(15)).as("C starts").containsExactly(SERVES);
    silent.clear();
    responding.put(C, vitals(B, 10));
    assertThat(during(2)).as("C has the new leader first").containsExactly(SERVES);
  }

  @Test
  void nobodyWithdrawsDuringALongElection() {
    responding.put(C, vitals(B, 10));
    loseLeader();
    silent.add(B);
    assertThat(during(0.9)).as("C has not noticed it yet").containsExactly(SERVES);
    responding.put(C, vitals(null, 10));
    assertThat(during(60)).containsExactly(SERVES);
  }

  @Test
  void aLeaderWithoutAQuorumIsNoReason() {
    voters = LongStream.rangeClosed(1, 5).mapToObj(MemberId::new).toList();
    loseLeader();
    responding.putAll(Map.of(C, vitals(B, 10), D, vitals(null, 10)));
    assertThat(during(60)).containsExactly(SERVES);
  }

  @Test
  void oneOfTwoNeverWithdraws() {
    voters = List.of(A, B);
    loseLeader();
    silent.add(B);
    assertThat(during(60)).containsExactly(SERVES);
  }

  @Test
  void aMemberThatJoinsDoesNotWithdraw() {
    own = vitals(null, 0);
    responding.putAll(Map.of(B, vitals(B, 20), C, vitals(B, 20)));
    assertThat(during(600)).containsExactly(SERVES);
  }

  @Test
  void aColdMemberHasTimeForItsFirstLeader() {
    own = vitals(null, 10);
    responding.putAll(Map.of(B, vitals(B, 20), C, vitals(B, 20)));
    assertThat(during(20)).containsExactly(SERVES);
    assertThat(during(3)).endsWith(Impairment.NO_LEADER);
  }

  @Test
  void aPauseOfTheProcessIsNoSilenceOfThePeers() {
    loseLeader();
    during(0.3);
    nanos += Duration.ofSeconds(10).toNanos();
    silent.addAll(List.of(B, C));
    assertThat(during(0.9)).containsExactly(SERVES);
  }

  @Test
  void aMemberThatIsFarBehindDoesNotWithdraw() {
    responding.putAll(Map.of(B, vitals(B, 1_000_000), C, vitals(B, 1_000_000)));
    assertThat(during(60)).containsExactly(SERVES);
  }

  @Test
  void aStalledMemberWithdrawsIfAQuorumGoesOn() {
    own = stalled(10);
    responding.putAll(Map.of(B, vitals(B, 11), C, vitals(B, 11)));
    assertThat(during(1.5)).containsExactly(SERVES, Impairment.STALLED_DISK);
  }

  @Test
  void aStalledMemberStaysIfNoQuorumGoesOn() {
    own = stalled(10);
    var withdrawn = new Vitals(B, 11, 11, false, true, 0, 1, false, null);
    for (var other : List.of(stalled(11), vitals(B, 10), vitals(null, 11), withdrawn)) {
      responding.putAll(Map.of(B, vitals(B, 11), C, other));
      assertThat(during(30)).as("%s", other).containsExactly(SERVES);
    }
  }

  @Test
  void aWithdrawalOutlastsAnElectionButNotTheQuorum() {
    cutFromLeader();
    responding.put(C, vitals(null, 20));
    assertThat(during(3)).containsExactly(Impairment.NO_LEADER);
    assertThat(during(2)).endsWith(SERVES);
  }

  @Test
  void aMemberReturnsWithItsFirstReadAlsoAfterTheTenthFault() {
    for (int fault = 0; fault < 10; fault++) {
      cutFromLeader();
      own = vitals(B, 15);
      read = ReadProbe.Result.WAITING;
      assertThat(during(10)).containsExactly(Impairment.NO_LEADER);
      read = ReadProbe.Result.SERVED;
      assertThat(during(0.3)).containsExactly(SERVES);
    }
  }

  @Test
  void aMemberThatCatchesUpReturnsIfTheOthersDoNotServe() {
    cutFromLeader();
    own = vitals(B, 15);
    read = ReadProbe.Result.WAITING;
    responding.put(C, stalled(20));
    assertThat(during(5)).endsWith(SERVES);
  }

  @Test
  void aStuckMemberWithdrawsBesidePeersThatServeOrThatItOnlyHears() {
    for (var peers : List.of(Map.of(B, own, C, own), Map.<MemberId, Vitals>of())) {
      read = ReadProbe.Result.SERVED;
      assertThat(during(1)).containsExactly(SERVES);
      responding.clear();
      responding.putAll(peers);
      read = ReadProbe.Result.LACKS_INDEX;
      assertThat(during(2.4)).containsExactly(SERVES, Impairment.NO_READ_INDEX);
    }
  }

  @Test
  void aMemberWithoutEntriesWithdrawsOnlyIfAQuorumHasThem() {
    during(1);
    read = ReadProbe.Result.LACKS_ENTRIES;
    responding.putAll(Map.of(B, vitals(B, 11), C, own));
    assertThat(during(2)).containsExactly(SERVES);
    responding.put(C, vitals(B, 11));
    assertThat(during(1)).endsWith(Impairment.NO_ENTRIES);
  }

  @Test
  void nobodyWithdrawsIfAllFollowersAreStuck() {
    during(1);
    read = ReadProbe.Result.LACKS_INDEX;
    responding.putAll(Map.of(B, own, C, own));
    assertThat(during(1.2)).as("C has not noticed it yet").containsExactly(SERVES);
    responding.put(C, new Vitals(B, 10, 10, false, true, 0, 1, false, null));
    assertThat(during(60)).containsExactly(SERVES);
  }
}
