package sampo.raft.impairment;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;
import sampo.raft.impairment.Succession.Handover;
import sampo.raft.impairment.Succession.Reason;

/// The leader A observes itself and its peers every 300 ms of virtual time.
final class SuccessionTest {

  private static final MemberId A = new MemberId(1);
  private static final MemberId B = new MemberId(2);
  private static final MemberId C = new MemberId(3);
  private static final MemberId LEARNER = new MemberId(4);
  private static final long TICK = Duration.ofMillis(300).toNanos();
  private static final long INDEX = 100;

  private static final Set<MemberId> ALL = Set.of(A, B, C);

  private long nanos;
  private int noOps;
  private Succession succession = new Succession(true, nanos);
  private final Map<MemberId, Vitals> responding = new HashMap<>(Map.of(B, fast(1), C, fast(1)));
  private final Map<MemberId, Vitals.Report> reports = new HashMap<>();
  private Vitals own = fast(1);

  private static Vitals writing(long millis, int priority) {
    return new Vitals(A, INDEX, INDEX, false, false, millis * 1000, priority, true, ALL);
  }

  private static Vitals hearing(int priority, MemberId... heard) {
    return new Vitals(A, INDEX, INDEX, false, false, 2000, priority, true, Set.of(heard));
  }

  private static Vitals fast(int priority) {
    return writing(2, priority);
  }

  private List<Handover> during(int seconds) {
    var handovers = new ArrayList<Handover>();
    for (long end = nanos + Duration.ofSeconds(seconds).toNanos(); nanos < end; nanos += TICK) {
      var now = new Observation(nanos, A, own, List.of(A, B, C), reports, Set.of(), Set.of());
      succession.observe(now).ifPresent(handovers::add);
      noOps += succession.takeTurnToWrite() ? 1 : 0;
      if (succession.takeTurnToAsk(now)) {
        responding.forEach((peer, vitals) -> reports.put(peer, new Vitals.Report(vitals, nanos)));
      }
    }
    return handovers;
  }

  @Test
  void equalMembersKeepTheirLeader() {
    responding.put(LEARNER, fast(9));
    assertThat(during(600)).isEmpty();
  }

  @Test
  void theHighestPriorityLeadsOnceItIsSteady() {
    responding.putAll(Map.of(B, fast(3), C, fast(2)));
    assertThat(during(15)).isEmpty();
    assertThat(during(8)).containsExactly(new Handover(B, Reason.PRIORITY));
  }

  @Test
  void healthOutranksPriority() {
    for (var unfit :
        List.of(
            writing(500, 9),
            new Vitals(A, INDEX, INDEX, false, false, 2000, 9, false, ALL),
            new Vitals(A, INDEX, INDEX, false, false, 2000, 9, false, null),
            new Vitals(A, INDEX, INDEX - 1, false, false, 2000, 9, true, ALL),
            new Vitals(A, INDEX, INDEX, true, false, 2000, 9, true, ALL),
            new Vitals(A, INDEX, INDEX, false, true, 2000, 9, true, ALL),
            new Vitals(null, INDEX, INDEX, false, false, 2000, 9, true, ALL))) {
      responding.put(B, unfit);
      assertThat(during(60)).as("%s", unfit).isEmpty();
    }
  }

  @Test
  void aMemberThatNoLongerRespondsIsNotChosen() {
    responding.put(B, fast(9));
    assertThat(during(17)).isEmpty();
    responding.remove(B);
    assertThat(during(600)).isEmpty();
    responding.put(B, fast(9));
    assertThat(during(14)).as("it must be steady again").isEmpty();
  }

  @Test
  void priorityZeroHandsOnAtOnce() {
    own = fast(0);
    responding.put(C, fast(0));
    assertThat(during(2)).containsExactly(new Handover(B, Reason.PRIORITY));
  }

  @Test
  void aSlowLeaderHandsOverWhateverItsPriority() {
    own = writing(500, 9);
    responding.put(C, fast(0));
    assertThat(during(3)).isEmpty();
    assertThat(during(3)).containsExactly(new Handover(B, Reason.SLOW_DISK));
  }

  @Test
  void aLeaderStaysUnlessAQuorumIsFarFaster() {
    own = writing(500, 1);
    for (long millis : List.of(500L, 150L, 0L)) {
      responding.put(C, writing(millis, 1));
      assertThat(during(60)).as("C writes in %d ms", millis).isEmpty();
    }
    responding.put(C, fast(1));
    own = writing(90, 1);
    assertThat(during(60)).isEmpty();
  }

  @Test
  void aSlowLeaderStaysIfThatIsSwitchedOff() {
    succession = new Succession(false, nanos);
    own = writing(500, 1);
    assertThat(during(60)).isEmpty();
  }

  @Test
  void transfersThatFailBackOff() {
    own = fast(0);
    responding.put(C, fast(0));
    assertThat(during(600)).hasSize(6);
  }

  @Test
  void handoversThatDoNotLastBackOffUntilOneHasLasted() {
    responding.put(C, fast(0));
    var following = new Vitals(B, INDEX, INDEX, false, false, 2000, 0, false, null);
    int handovers = 0;
    for (int round = 0; round < 100; round++) {
      own = fast(0);
      handovers += during(3).size();
      own = following;
      assertThat(during(3)).isEmpty();
    }
    assertThat(handovers).isEqualTo(6);
    assertThat(during(3600)).isEmpty();
    own = fast(0);
    assertThat(during(20)).hasSize(2);
  }

  @Test
  void aSuccessorReachesInBothDirectionsAllThatTheLeaderHears() {
    responding.put(B, hearing(9, A));
    assertThat(during(60)).as("B does not hear C").isEmpty();
    responding.putAll(Map.of(B, hearing(9, A, C), C, hearing(1, A)));
    assertThat(during(60)).as("C does not hear B").isEmpty();
    responding.put(C, fast(1));
    own = hearing(1, B, C, LEARNER);
    responding.put(LEARNER, hearing(1, A));
    assertThat(during(60)).as("B does not reach a learner").isEmpty();
    own = hearing(1, B);
    responding.put(B, hearing(9, A));
    assertThat(during(25)).as("nor does the leader").contains(new Handover(B, Reason.PRIORITY));
  }

  @Test
  void aThirdMemberOfAnOlderReleasePreventsNoHandover() {
    responding.putAll(
        Map.of(B, fast(9), C, new Vitals(A, INDEX, INDEX, false, false, 0, 1, false, null)));
    assertThat(during(25)).containsExactly(new Handover(B, Reason.PRIORITY));
  }

  @Test
  void anUnknownDiskIsMeasuredBeforeAHandover() {
    responding.put(B, writing(0, 1));
    assertThat(during(60)).isEmpty();
    assertThat(noOps).as("without a higher priority").isZero();
    responding.put(B, writing(0, 9));
    assertThat(during(60)).isEmpty();
    assertThat(noOps).isPositive();
    responding.put(B, fast(9));
    assertThat(during(6)).containsExactly(new Handover(B, Reason.PRIORITY));
  }

  @Test
  void priorityZeroHandsOnToAnOlderReleaseUnlessAReportSpeaksAgainstIt() {
    own = fast(0);
    responding.putAll(
        Map.of(B, new Vitals(A, INDEX, INDEX, false, false, 0, 1, false, null), C, hearing(0, A)));
    assertThat(during(60)).isEmpty();
    responding.put(C, fast(0));
    assertThat(during(2)).containsExactly(new Handover(B, Reason.PRIORITY));
    assertThat(noOps).isZero();
  }

  @Test
  void aLeaderHandsOverIfTheProposalsOfAllFollowersAreLost() {
    responding.put(B, hearing(2, C));
    assertThat(during(60)).as("the fault may be at B").isEmpty();
    responding.put(C, hearing(1, B));
    assertThat(during(6)).containsExactly(new Handover(B, Reason.LOST_FORWARDS));
  }

  @Test
  void lostProposalsCountOnlyLatelyAndInTheirTerm() {
    var lost = new LostForwards();
    lost.note(A, 7, 0);
    assertThat(lost.subtractFrom(ALL, 7, TICK)).containsOnly(B, C);
    assertThat(lost.subtractFrom(ALL, 8, TICK)).isEqualTo(ALL);
    assertThat(lost.subtractFrom(ALL, 7, 100 * TICK)).isEqualTo(ALL);
  }
}
