package sampo.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class ProgressTest {

  @Test
  void workThatDoesNotReportItselfGetsLinesWithItsAmount() {
    var log = new StringWriter();
    var bytes = new AtomicLong();
    try (var progress = new Progress(new PrintWriter(log), Duration.ofMillis(20))) {
      progress.follow("writing", bytes::get);
      await().until(() -> log.toString().contains(" s"));
      bytes.set(12_000_000);
      await().until(() -> log.toString().contains("MB"));
    }
    assertThat(log.toString()).containsPattern("writing: \\d+ s\\R");
    assertThat(log.toString()).containsPattern("writing: 12 MB, \\d+ s\\R");
  }
}
