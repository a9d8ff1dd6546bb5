package runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class OptionsTest {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -o                      | [setup, build, checks, units, simulator, lint, smoke]
          --stage gate --busy     | [setup, build, checks, units, simulator, lint, smoke]
          --ci                    | [setup, build, checks, units, simulator, lint, smoke, vet]
          --ci --stage checks     | [checks]
          --stage checks          | [checks]
          --all --stage=Go,units  | [setup, build, units, tools, aot, go]
          --repeat 2              | [setup, build, units, tools, slow]
          --suspend               | [setup, build, units, simulator]
          -Dtest=KillTest --busy  | [setup, build, named]
          """)
  void argumentsSelectStagesWithTheirPrerequisites(String arguments, String stages) {
    assertThat(new Options(arguments.split(" ")).stages).hasToString(stages);
  }

  @ParameterizedTest
  @CsvSource({
    "--stage unit, units",
    "--stage, units",
    "--repeat 0, such as 20",
    "--locale de, de_DE.UTF-8",
    "--may-skip --all, none",
    "--repeat 2 --continue, leave out --continue",
    "--ci --all --continue, leave out --continue",
    "smoke, --stage"
  })
  void aMistakeIsRejectedWithAdvice(String arguments, String advice) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Options(arguments.split(" ")))
        .withMessageContaining(advice);
  }

  /// `.ci/run` passes its arguments after `--ci`.
  @Test
  void aLargerTierIncludesThatOfCi() {
    assertThat(new Options("--ci", "--all").stages)
        .isEqualTo(new Options("--all", "--ci").stages)
        .isEqualTo(new Options("--all").stages)
        .contains(Stage.VET, Stage.PROCESSES);
  }

  @Test
  void everyStageRunsOnceAndAfterItsPrerequisites() {
    assertThat(endedAfter(Order.ofAllStages(), List.of()))
        .containsExactlyInAnyOrder(Stage.values());
  }

  /// The stages of an order, each of which must find its prerequisites among those that have ended.
  private static List<Stage> endedAfter(Order order, List<Stage> before) {
    var ended = new ArrayList<>(before);
    switch (order) {
      case Stage stage -> {
        assertThat(stage.prerequisites()).as("%s", stage).isSubsetOf(before);
        ended.add(stage);
      }
      case Order.InTurn(var parts) -> {
        for (var part : parts) {
          ended = new ArrayList<>(endedAfter(part, ended));
        }
      }
      case Order.Together(var one, var other) -> {
        for (var part : List.of(one, other)) {
          endedAfter(part, before).stream().skip(before.size()).forEach(ended::add);
        }
      }
    }
    return ended;
  }
}
