package sampo.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.fixture.AwaitTimeout;
import sampo.fixture.ManualTime;
import sampo.util.time.Time;

/// `process.StalledDiskTest` has the disk that stalls.
final class DiskProbeTest {

  @TempDir private Path folder;

  private final ManualTime time = new ManualTime();

  @Test
  void aProbeLeavesNoFile() {
    assertThat(new DiskProbe(folder, Time.SYSTEM, Runnable::run).result())
        .isInstanceOfSatisfying(
            DiskProbe.Synced.class, synced -> assertThat(synced.time()).isPositive());
    assertThat(folder).isEmptyDirectory();
  }

  @Test
  void aFailureNamesTheFolder() {
    assertThat(new DiskProbe(folder.resolve("gone"), time).result())
        .isInstanceOfSatisfying(
            DiskProbe.Failed.class, failed -> assertThat(failed.reason()).contains("gone"));
  }

  @Test
  void aResultIsReusedForFiveSeconds() {
    var probe = new DiskProbe(folder, time);
    var first = probe.result();
    time.advance(Duration.ofSeconds(5));
    assertThat(probe.result()).isSameAs(first);
    time.advance(Duration.ofNanos(1));
    assertThat(probe.result()).isNotSameAs(first);
  }

  @Test
  void aProbeIsStalledAfterTwoSecondsAndNoOtherBegins() {
    var begun = new CopyOnWriteArrayList<Runnable>();
    var probe = new DiskProbe(folder, time, begun::add);
    var result = CompletableFuture.supplyAsync(probe::result, Thread.ofVirtual()::start);
    Awaitility.await().until(() -> time.timers() == 1);
    time.advance(Duration.ofMillis(1999));
    assertThat(time.timers()).isOne();
    time.advance(Duration.ofMillis(1));
    assertThat(result).succeedsWithin(AwaitTimeout.TIMEOUT).isEqualTo(new DiskProbe.Stalled());

    time.advance(Duration.ofMinutes(1));
    assertThat(CompletableFuture.supplyAsync(probe::result, Thread.ofVirtual()::start))
        .succeedsWithin(AwaitTimeout.TIMEOUT)
        .isEqualTo(new DiskProbe.Stalled());
    assertThat(begun).hasSize(1);
  }
}
