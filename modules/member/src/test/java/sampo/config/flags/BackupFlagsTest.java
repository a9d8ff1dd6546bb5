package sampo.config.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import sampo.backup.archive.Keep;
import sampo.backup.destination.ServerSideEncryption;
import sampo.config.BackupSettings;
import sampo.config.InvalidSettings;

/// A setting of backups means what it says, or is rejected, wherever it is set.
final class BackupFlagsTest {

  @TempDir private Path directory;

  private static BackupSettings ofFlags(String flags) {
    String[] all = ("--backup-dir=s3://abc/x " + flags).split(" ");
    return Configuration.parse(all).settings().service().backups();
  }

  private BackupSettings ofFile(String line) throws IOException {
    Path file = Files.writeString(directory.resolve("sampo.yml"), "backup-dir: s3://abc\n" + line);
    return Configuration.parse("--config-file=" + file).settings().service().backups();
  }

  private static BackupSettings ofVariables(Map<String, String> variables) {
    var flags = new Flags();
    var environment = new Environment(variables);
    var command = new CommandLine(flags).setDefaultValueProvider(environment);
    UnsupportedFlags.addTo(command.getCommandSpec());
    return Configuration.of(flags, command.parseArgs(), environment).settings().service().backups();
  }

  @ParameterizedTest
  @CsvSource({"7d, P7D", "1w1d12h, P8DT12H", "1.5d, PT36H", "90m, PT90M", "3600000000000, PT1H"})
  void timesHaveDaysAndWeeks(String text, Duration time) throws IOException {
    assertThat(ofFile("backup-retention: " + text).keep().period()).isEqualTo(time);
    assertThat(ofFile("backup-interval: " + text).interval()).isEqualTo(time);
  }

  @ParameterizedTest
  @ValueSource(strings = {"168", "'168'", "1.5", "2592000000"})
  void aTimeNeedsAUnit(String text) {
    assertThatThrownBy(() -> ofFile("backup-retention: " + text))
        .hasMessageContainingAll("needs a unit", "\"backup-retention\" in line 2");
  }

  @ParameterizedTest
  @ValueSource(strings = {"backup-recipient", "backup-sse", "backup-sse-kms-key"})
  void anEmptyValueDoesNotSwitchEncryptionOff(String flag) {
    assertThatThrownBy(() -> ofFlags("--" + flag + "=")).hasMessageContaining("--" + flag);
    for (String empty : new String[] {"", "''", "' '", "[]", "null"}) {
      assertThatThrownBy(() -> ofFile(flag + ": " + empty)).hasMessageContaining("in line 2");
    }
    String variable = FlagNames.variable(flag);
    assertThatThrownBy(() -> ofVariables(Map.of("ETCD_BACKUP_DIR", "s3://abc", variable, "")))
        .hasMessageContaining("--" + flag);
    assertThat(ofVariables(Map.of(variable, "")).location()).isNull();
  }

  @Test
  void anEmptyValueDoesNotSwitchAuthenticationOffEither() {
    String flag = "auth-root-password-file";
    assertThatThrownBy(() -> ofFlags("--" + flag + "=")).hasMessageContaining("is empty");
    for (String empty : new String[] {"", "''", "' '", "[]", "null"}) {
      assertThatThrownBy(() -> ofFile(flag + ": " + empty)).hasMessageContaining("line 2");
    }
    assertThatThrownBy(() -> ofVariables(Map.of(FlagNames.variable(flag), "")))
        .hasMessageContaining("is empty");
  }

  @Test
  void theFlagsChooseRetentionAndServerSideEncryption() throws IOException {
    assertThat(ofFlags("--backup-continuous").keep())
        .isEqualTo(new Keep(8, Duration.ofDays(2), 7, 4));
    assertThat(ofFlags("--backup-continuous --backup-keep=3").keep()).isEqualTo(Keep.newest(3));
    assertThat(ofFlags("--backup-retention=1w --backup-keep-daily=2 --backup-keep-weekly=3").keep())
        .isEqualTo(new Keep(8, Duration.ofDays(7), 2, 3));
    assertThat(ofFlags("--backup-delete").keep().deletes()).isTrue();
    assertThat(ofFlags("--backup-delete=false").keep().deletes()).isFalse();
    assertThat(ofFile("backup-delete: no").keep().deletes()).isFalse();
    assertThat(ofFlags("--backup-sse-kms-key=alias/k").atStore())
        .isEqualTo(new ServerSideEncryption("aws:kms", "alias/k"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--backup-delete=false --backup-keep=3",
        "--backup-sse=yes",
        "--backup-sse=AES256 --backup-sse-kms-key=k"
      })
  void contradictionsAreRejected(String flags) {
    assertThatThrownBy(() -> ofFlags(flags)).isInstanceOf(InvalidSettings.class);
  }
}
