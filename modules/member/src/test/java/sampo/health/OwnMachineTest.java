package sampo.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import sampo.config.flags.Configuration;

/// The commands of findings name the configuration file of the process.
final class OwnMachineTest {

  private static final String COMMAND = "sun.java.command";

  @Test
  void theFileComesFromTheCommandThatTheLauncherHasRecorded() {
    String recorded = System.getProperty(COMMAND);
    assertThat(recorded).as("the property of the launcher").isNotBlank();
    try {
      System.setProperty(COMMAND, "sampo.cli.Main server --config-file=sampo.yml");
      assertThat(OwnMachine.of(Configuration.parse().settings()).settingsFile())
          .isEqualTo(Path.of("sampo.yml").toAbsolutePath().toString());
    } finally {
      System.setProperty(COMMAND, recorded);
    }
  }
}
