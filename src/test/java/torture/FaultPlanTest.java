package torture;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FaultPlanTest {

  private static final Set<Network.Ability> ALL = EnumSet.allOf(Network.Ability.class);

  @Test
  void theSeedDeterminesTheFaults() {
    assertThat(faults(1, 3, ALL, 100)).isEqualTo(faults(1, 3, ALL, 100));
    assertThat(faults(1, 3, ALL, 100)).isNotEqualTo(faults(2, 3, ALL, 100));
  }

  @Test
  void aRoundAfterTheFirstFaultsHasEveryKind() {
    Set<Class<?>> kinds =
        faults(5, 3, ALL, 37).stream().skip(5).map(Fault::getClass).collect(Collectors.toSet());
    assertThat(kinds)
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(Fault.class, Fault.OfDisks.class)
                .flatMap(type -> Stream.of(type.getPermittedSubclasses()))
                .filter(Class::isRecord)
                .toList());
  }

  @Test
  void theFirstFaultsKillReplaceAndMoveAMemberSlowTheNetworkAndReachAReopening() {
    assertThat(faults(5, 3, ALL, 5))
        .hasExactlyElementsOfTypes(
            Fault.Kill.class,
            Fault.Replace.class,
            Fault.Move.class,
            Fault.Slow.class,
            Fault.KillAtReopening.class);
  }

  @Test
  void aLongRunHasPartitionsOfMinutes() {
    assertThat(faults(5, 3, ALL, 37))
        .filteredOn(fault -> fault.lasts().toMinutes() > 1)
        .hasExactlyElementsOfTypes(Fault.Isolate.class);
  }

  @Test
  void withoutNamespacesOnlyProcessesHaveFaults() {
    assertThat(faults(5, 3, Set.of(), 50))
        .hasOnlyElementsOfTypes(
            Fault.Kill.class,
            Fault.KillTwice.class,
            Fault.KillAll.class,
            Fault.KillAtReopening.class,
            Fault.Pause.class,
            Fault.Terminate.class,
            Fault.LoseData.class,
            Fault.DamageData.class,
            Fault.DeleteLogs.class,
            Fault.Replace.class);
  }

  @Test
  void etcdNeitherLosesDataNorReopensItsStore() {
    FaultPlan plan = new FaultPlan(5, 3, ALL, Set.of(), false, Duration.ofHours(1));
    assertThat(IntStream.range(0, 50).mapToObj(_ -> plan.next()))
        .doesNotHaveAnyElementsOfTypes(
            Fault.LoseData.class,
            Fault.DamageData.class,
            Fault.DeleteLogs.class,
            Fault.KillAtReopening.class);
  }

  @Test
  void aPartitionHasTwoDifferentMembers() {
    assertThat(faults(5, 3, ALL, 200))
        .filteredOn(fault -> fault instanceof Fault.Part)
        .isNotEmpty()
        .allSatisfy(fault -> {
          Fault.Part part = (Fault.Part) fault;
          assertThat(part.one()).isNotEqualTo(part.other());
        });
  }

  private static List<Fault> faults(
      long seed, int members, Set<Network.Ability> abilities, int count) {
    Set<Disks.Ability> ofDisks =
        abilities.isEmpty() ? Set.of() : EnumSet.allOf(Disks.Ability.class);
    FaultPlan plan = new FaultPlan(seed, members, abilities, ofDisks, true, Duration.ofHours(1));
    return IntStream.range(0, count).mapToObj(_ -> plan.next()).toList();
  }
}
