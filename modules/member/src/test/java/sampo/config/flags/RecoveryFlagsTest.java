package sampo.config.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.config.flags.ConfigurationTest.inEnvironment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.config.InvalidSettings;
import sampo.config.RestoreSettings;
import sampo.config.Settings;

/// A mistake in the flags for a disaster shows at the next startup, and not in the disaster.
final class RecoveryFlagsTest {

  @Test
  void aFlagThatAFileHidesNamesItsVariable(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("sampo.yml"), "name: m1");
    assertThat(Configuration.parse("--config-file=" + file, "--continue-from=m1@7").notes())
        .containsExactly(
            "--continue-from has no effect beside --config-file: set SAMPO_CONTINUE_FROM instead");
  }

  @Test
  void aBumpAmountWithoutTheForceIsNoted(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(directory.resolve("m.yml"), "force-new-cluster-bump-amount: 5000000000");
    var settings = Flags.parse("--config-file=" + file);
    assertThat(settings.service().membership().bumpAmount()).isEqualTo(5_000_000_000L);
    assertThat(settings.notes()).singleElement().asString().contains("has no effect");
  }

  @ParameterizedTest
  @CsvSource({
    "--auto-restore --initial-cluster-state=auto, needs --backup-dir",
    "--auto-restore --backup-dir=b, --initial-cluster-state=auto",
    "--continue-from=m@1, --initial-cluster-state=auto",
    "--continue-from=m, hexadecimal id",
    "--continue-from=m@0, hexadecimal id",
    "--continue-from=m@14841639068965178418, it is cdf818194e3a8c32",
    "--continue-from=m@1 --force-new-cluster, not both",
    "--force-new-cluster-bump-amount=-1, must not be negative",
    "--initial-snapshot-to=5, need --initial-snapshot or --auto-restore",
    "--initial-snapshot=b --initial-snapshot-to=10m, the same at every startup",
    "--initial-snapshot=b --initial-snapshot-to=14:01, the same at every startup",
    "--initial-snapshot=b --initial-snapshot-declared-at=now, a time such as",
    "--initial-snapshot=b --initial-snapshot-timeline=newest, snapshot status",
    "--initial-snapshot=b --initial-snapshot-identity=AGE-SECRET-KEY-1, not the key",
    "--auto-restore --backup-dir=b --initial-cluster-state=auto, not in an application",
  })
  void flagsThatCannotWorkAreRejected(String flags, String reason) {
    assertThatThrownBy(() -> Flags.parse(flags.split(" ", -1)))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining(reason);
  }

  @Test
  void variablesOfARecoveryReplaceTheLinesOfAFile(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("sampo.yml"),
            "initial-cluster-state: new\nbackup-dir: b\ninitial-snapshot-to: 5");
    var variables =
        Map.of(
            "SAMPO_INITIAL_CLUSTER_STATE", "auto",
            "SAMPO_AUTO_RESTORE", "1",
            "SAMPO_CONTINUE_FROM", "m@a:ignore-silent",
            "SAMPO_INITIAL_SNAPSHOT_TO", "",
            "ETCD_INITIAL_SNAPSHOT", "ignored");

    var read = inEnvironment(variables, "--config-file=" + file);

    var membership = read.settings().service().membership();
    assertThat(membership.survivor()).hasToString("m@a:ignore-silent");
    assertThat(membership.restore()).isEqualTo(new RestoreSettings(true, "", "5", "", ""));
    assertThat(read.notes()).anyMatch(note -> note.contains("line 1 has no effect"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void valuesAsPeopleWriteThemMeanTheSame(boolean hasFile, @TempDir Path directory)
      throws IOException {
    Path file = Files.writeString(directory.resolve("sampo.yml"), "backup-dir: b");
    var variables =
        Map.of(
            "SAMPO_INITIAL_CLUSTER_STATE", "auto\r",
            "SAMPO_AUTO_RESTORE", "true ",
            "SAMPO_CONTINUE_FROM", "m@0xA:ACCEPT-LOSS\r",
            "SAMPO_INITIAL_SNAPSHOT", "\r");

    var read = inEnvironment(variables, hasFile ? "--config-file=" + file : "--backup-dir=b");

    var membership = read.settings().service().membership();
    assertThat(membership.survivor()).hasToString("m@a:accept-loss");
    assertThat(membership.restore()).isEqualTo(new RestoreSettings(true, "", "", "", ""));
  }

  @Test
  void variablesOfARecoveryReplaceThoseOfEtcd() {
    var variables =
        Map.of("ETCD_INITIAL_CLUSTER_STATE", "new", "SAMPO_INITIAL_CLUSTER_STATE", "auto");

    assertThat(inEnvironment(variables).settings().initialClusterState())
        .isEqualTo(Settings.ClusterState.AUTO);
  }

  @Test
  void anErrorNamesTheVariableOfARecovery(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("sampo.yml"), "initial-cluster-state: auto");
    var variables = Map.of("SAMPO_CONTINUE_FROM", "m1@");

    assertThatThrownBy(() -> inEnvironment(variables, "--config-file=" + file))
        .hasMessageContaining("(SAMPO_CONTINUE_FROM)");
    assertThatThrownBy(() -> inEnvironment(variables, "--continue-from=m@1"))
        .hasMessageContaining("SAMPO_CONTINUE_FROM is shadowed");
  }
}
