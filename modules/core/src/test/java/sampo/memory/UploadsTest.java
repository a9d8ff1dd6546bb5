package sampo.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.fairness.Flow;
import sampo.fixture.ManualTime;

/// The first bytes of requests, of which all connections together may hold 1 MB.
final class UploadsTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final ManualTime time = new ManualTime();
  private final RequestMemory memory =
      new RequestMemory(new MemoryBudget(() -> 10_000_000), 1_000_000, TIMEOUT);
  private final List<Integer> windows = new ArrayList<>();

  private record Unused() implements Uploads.Transport {
    @Override
    public Flow flow() {
      return Flow.LOCAL;
    }

    @Override
    public void widenWindow(int bytes) {}

    @Override
    public void resume() {}

    @Override
    public void expire() {}
  }

  private Uploads connection() {
    return new Uploads(Runnable::run, time, memory, windows::add);
  }

  private static Uploads.Upload begin(Uploads connection) {
    return connection.begin(1_000_000, TIMEOUT, new Unused());
  }

  private void tick() {
    time.advance(Duration.ofSeconds(1));
  }

  @Test
  void onlyABusyConnectionGetsANarrowWindowAndOnlyWhileMemoryIsCrowded() {
    var other = begin(connection());
    var busy = connection();
    var first = begin(busy);
    var second = begin(busy);
    assertThat(first.receive(1000) && other.receive(250_000)).isTrue();
    assertThat(windows).isEmpty();
    assertThat(second.receive(1000)).isTrue();
    tick();
    assertThat(windows).containsExactly(Uploads.NARROW_WINDOW_BYTES);
    other.release();
    tick();
    assertThat(windows).containsExactly(Uploads.NARROW_WINDOW_BYTES, Uploads.WINDOW_BYTES);
  }

  @Test
  void servedRequestsNarrowTheWindowToo() {
    var connection = connection();
    connection.countServed(250_000);
    assertThat(windows).isEmpty();
    connection.countServed(1);
    connection.countServed(-250_001);
    tick();
    assertThat(windows).containsExactly(Uploads.NARROW_WINDOW_BYTES, Uploads.WINDOW_BYTES);
  }

  @Test
  void theLastQuarterIsForConnectionsThatHoldLittle() {
    var heavy = begin(connection());
    assertThat(heavy.receive(750_000)).isTrue();
    assertThat(heavy.receive(1000)).isFalse();
    assertThat(begin(connection()).receive(124_500)).isTrue();
    assertThat(begin(connection()).receive(124_500)).isTrue();
    assertThat(begin(connection()).receive(1)).isFalse();
  }

  @Test
  void aCompleteRequestHoldsNoFirstBytes() {
    var upload = begin(connection());
    assertThat(upload.receive(1000)).isTrue();
    assertThat(memory.firstBytes()).isEqualTo(1000);
    upload.complete();
    assertThat(memory.firstBytes()).isZero();
  }
}
