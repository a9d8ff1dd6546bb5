package sampo.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import sampo.monitoring.metrics.Metrics;

/// The lines of `member add` about a transfer, from metrics as a member writes them.
final class TransferProgressTest {

  private static List<String> metrics(double received, double size, double seconds) {
    var metrics = new Metrics();
    Map.of("received_bytes", received, "size_bytes", size, "remaining_seconds", seconds)
        .forEach((name, value) ->
            metrics.gauges(
                "sampo_snapshot_transfer_" + name,
                "help",
                family -> {
                  family.of(value, "a1", "b2");
                  family.of(1, "a1", "c3");
                },
                "From",
                "To"));
    return new String(metrics.scrape(), StandardCharsets.UTF_8).lines().toList();
  }

  @Test
  void showsTheProgressOfTheNewMemberOnly() {
    assertThat(TransferProgress.of(metrics(1.5e9, 6e9, 75), "b2", id -> "m-" + id))
        .isEqualTo("fetching the store from m-a1: 1500 of 6000 MB (25 %), about 1m15s left");
    assertThat(TransferProgress.of(metrics(0, 0, 0), "b2", id -> id))
        .isEqualTo("a1 prepares its store for the transfer");
    assertThat(TransferProgress.of(metrics(1, 2, 3), "d4", id -> id)).isNull();
  }
}
