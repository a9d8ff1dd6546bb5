package runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StepsTest {

  @TempDir Path checkout;

  /// The real setup, except that it installs nothing.
  @ParameterizedTest
  @CsvSource({"--stage=units, false", "--all, false", "-Dtest=ATest, true"})
  void onlyARunOfNamedTestsKeepsTheClassesOfAnEarlierBuild(String argument, boolean keeps)
      throws Exception {
    Path ops = Files.createDirectory(checkout.resolve("ops"));
    Files.copy(Path.of("ops/lib.sh"), ops.resolve("lib.sh"));
    Files.writeString(checkout.resolve("pom.xml"), "");
    setUp(argument);
    Path classes = Files.createDirectories(checkout.resolve("target/test-classes"));
    setUp(argument);
    assertThat(Files.exists(classes)).isEqualTo(keeps);
  }

  private void setUp(String argument) throws Exception {
    for (var step : new Steps(new Options(argument), Set.of()).of(Stage.SETUP)) {
      if (step instanceof Step.Command command && command.words().contains("bash")) {
        var process = new ProcessBuilder(command.words()).directory(checkout.toFile()).start();
        assertThat(process.waitFor()).as(command.name()).isZero();
      }
    }
  }
}
