package sampo.config.flags;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.config.InvalidSettings;

/// A mistake in the flags for a disaster shows at the next startup, and not in the disaster.
final class RecoveryFlagsTest {

  @ParameterizedTest
  @CsvSource({
    "--auto-restore --initial-cluster-state=auto, needs --backup-dir",
    "--auto-restore --backup-dir=b, --initial-cluster-state=auto",
    "--continue-from=m@1, --initial-cluster-state=auto",
    "--continue-from=m, hexadecimal id",
    "--continue-from=m@0, hexadecimal id",
    "--continue-from=m@1 --force-new-cluster, not both",
    "--initial-snapshot-to=5, need --initial-snapshot or --auto-restore",
    "--initial-snapshot=b --initial-snapshot-to=10m, the same at every startup",
    "--initial-snapshot=b --initial-snapshot-to=14:01, the same at every startup",
    "--initial-snapshot=b --initial-snapshot-timeline=newest, snapshot status",
    "--initial-snapshot=b --initial-snapshot-identity=AGE-SECRET-KEY-1, not the key",
    "--auto-restore --backup-dir=b --initial-cluster-state=auto, not in an application",
  })
  void flagsThatCannotWorkAreRejected(String flags, String reason) {
    assertThatThrownBy(() -> Flags.parse(flags.split(" ", -1)))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining(reason);
  }
}
