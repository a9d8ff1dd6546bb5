package runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.stream.Stream;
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
    "smoke, --stage"
  })
  void aMistakeIsRejectedWithAdvice(String arguments, String advice) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Options(arguments.split(" ")))
        .withMessageContaining(advice);
  }

  @Test
  void everyStageIsInOnePhase() {
    assertThat(
            Stage.PHASES.stream()
                .flatMap(phase -> Stream.concat(phase.stages().stream(), phase.beside().stream())))
        .containsExactlyInAnyOrder(Stage.values());
  }
}
