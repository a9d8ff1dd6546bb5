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

  private long nanos;
  private Succession succession = new Succession(true, nanos);
  private final Map<MemberId, Vitals> responding = new HashMap<>(Map.of(B, fast(1), C, fast(1)));
  private final Map<MemberId, Vitals.Report> reports = new HashMap<>();
  private Vitals own = fast(1);

  private static Vitals writing(long millis, int priority) {
    return new Vitals(A, INDEX, INDEX, false, false, millis * 1000, priority);
  }

  private static Vitals fast(int priority) {
    return writing(2, priority);
  }

  private List<Handover> during(int seconds) {
    var handovers = new ArrayList<Handover>();
    for (long end = nanos + Duration.ofSeconds(seconds).toNanos(); nanos < end; nanos += TICK) {
      var now = new Observation(nanos, A, own, List.of(A, B, C), reports, Set.of(), Set.of());
      succession.observe(now).ifPresent(handovers::add);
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
            new Vitals(A, INDEX, INDEX - 1, false, false, 0, 9),
            new Vitals(A, INDEX, INDEX, true, false, 0, 9),
            new Vitals(A, INDEX, INDEX, false, true, 0, 9),
            new Vitals(null, INDEX, INDEX, false, false, 0, 9))) {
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
    assertThat(during(600)).hasSizeBetween(5, 10);
  }
}
