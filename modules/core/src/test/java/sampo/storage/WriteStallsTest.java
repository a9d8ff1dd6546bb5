package sampo.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A write is reported while it waits, and only if it alone has taken too long.
final class WriteStallsTest {

  private final TreeMap<Long, Runnable> timers = new TreeMap<>();
  private final List<Boolean> reported = new ArrayList<>();
  private long now;
  private final WriteStalls stalls =
      new WriteStalls(() -> now, (task, nanos) -> timers.put(now + nanos, task));

  WriteStallsTest() {
    stalls.report(Duration.ofNanos(10), reported::add);
  }

  private void pass(int nanos) {
    for (int i = 0; i < nanos; i++) {
      Runnable due = timers.remove(++now);
      if (due != null) {
        due.run();
      }
    }
  }

  @Test
  void onlyALongWriteIsAStall() {
    for (int write = 0; write < 5; write++) {
      stalls.begin();
      pass(9);
      stalls.end();
    }
    stalls.begin();
    pass(9);
    assertThat(reported).isEmpty();
    pass(1);
    assertThat(reported).containsExactly(true);
    pass(100);
    stalls.end();
    assertThat(reported).containsExactly(true, false);
  }

  @Test
  void noTimerRunsWithoutWrites() {
    stalls.begin();
    stalls.end();
    pass(10);
    assertThat(timers).isEmpty();
    assertThat(reported).isEmpty();
  }
}
