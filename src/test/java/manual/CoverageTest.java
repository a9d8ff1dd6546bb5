package manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The pages and the procedures of [LifeTest] fit together. That test checks that a procedure runs
/// the blocks that it names.
final class CoverageTest {

  @Test
  void eachBlockForMachinesHasAProcedureAndEachProcedureItsBlocks() {
    var used =
        Stream.concat(Stream.of(Installation.FIRST_DAY), Procedures.ALL.stream())
            .flatMap(procedure -> procedure.blocks().stream())
            .toList();
    var blocks =
        Stream.of("production", "init", "maintenance", "members", "disasters")
            .flatMap(name -> new Page(name).blocks().stream());
    assertThat(blocks.filter(block -> !used.contains(block)))
        .as("blocks that no procedure in src/test/java/manual runs")
        .isEmpty();
  }

  @Test
  void aBlockOrASectionThatIsGoneIsFound() {
    assertThatThrownBy(Disasters.PAGE.section("Gone")::blocks).hasMessageContaining("Gone");
    assertThatThrownBy(Maintenance.PASSWORD.only(9)::blocks).hasMessageContaining("root password");
  }

  @Test
  void theTextBeforeABlockNamesItsMachines() {
    String page =
        """
        ## Title
        1. Stop them. On machines
           2 and 3:

           ```
           stop
           ```
        ```
        here
        ```
        ```
        kubectl get pods
        ```
        ```text
        output
        ```
        Then, on each machine:
        ```
        start
        ```
        """;
    var blocks = new Page("page").blocksOf(page.lines().toList());
    assertThat(blocks).map(Block::text).containsExactly("stop\n", "here\n", "start\n");
    assertThat(blocks)
        .map(Block::machines)
        .containsExactly(List.of(2, 3), List.of(), List.of(1, 2, 3));
  }

  @Test
  void aLinkToASharedStepStandsForItsBlock() {
    String page =
        """
        ## A shared step
        ```
        stop
        ```
        ## Recipe
        1. [Stop them](#a-shared-step) on machines 2 and 3, the lost ones.
        2. See [this](#recipe). On machine 1:
           ```
           start
           ```
        3. [Stop them](#a-shared-step) on each machine.
        """;
    assertThat(new Page("page").blocksOf(page.lines().toList()))
        .map(Block::title, Block::number, Block::text, Block::machines)
        .containsExactly(
            tuple("Recipe", 1, "stop\n", List.of(2, 3)),
            tuple("Recipe", 2, "start\n", List.of(1)),
            tuple("Recipe", 3, "stop\n", List.of(1, 2, 3)));
  }
}
