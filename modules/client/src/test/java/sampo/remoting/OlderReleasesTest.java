package sampo.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The names and bits that released programs send and expect. `StandingTest` and `FileTransferTest`
/// pin the texts and the probe where they are used.
final class OlderReleasesTest {

  @Test
  void theNameOfAReceiverDoesNotChange() {
    assertThat(OlderReleases.nameSuffix(new Receiver(Duration.ofSeconds(3), 1024)))
        .isEqualTo("~3001ms~1024B");
    assertThat(OlderReleases.receiverNamed("asker-1f~3001ms~1024B$a"))
        .isEqualTo(new Receiver(Duration.ofMillis(3001), 1024));
    assertThat(OlderReleases.receiverNamed("asker-1f$a")).isNull();
  }

  @Test
  void theBitsOfCapabilitiesDoNotChange() {
    for (var capability : Capability.values()) {
      long bit =
          switch (capability) {
            case BULK_CONNECTION -> 1;
            case FILE_PROBE -> 2;
            case RECEIVER_IN_REQUEST -> 4;
            case NOT_STARTED -> 8;
            case STARTUP_REPORT -> 16;
            case PROPOSALS_REJECTED -> 32;
          };
      assertThat(Capability.toBits(Set.of(capability))).isEqualTo(bit);
      assertThat(Capability.ofBits(bit | Long.MIN_VALUE)).containsExactly(capability);
    }
  }
}
