package sample;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import sampo.client.SampoClient;
import sampo.junit.Sampo;

/// A test without Spring has a member of its own.
@Sampo
class ReportTest {

  private static final Duration TTL = Duration.ofMinutes(1);

  @Test
  void theJobRunsOnOneNodeUntilThatStops(SampoClient client) {
    try (var second = client.session(TTL)) {
      var standby = new Report(second);
      try (var first = client.session(TTL)) {
        var active = new Report(first);
        assertThat(active.runsHere()).isTrue();
        assertThat(standby.runsHere()).isFalse();
        assertThat(active.runsHere()).isTrue();
      }
      assertThat(standby.runsHere()).isTrue();
    }
  }
}
