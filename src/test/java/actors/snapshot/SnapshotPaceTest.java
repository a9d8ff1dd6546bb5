package actors.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SnapshotPaceTest {

  private final AtomicLong now = new AtomicLong(7);
  private final AtomicLong applied = new AtomicLong(100);

  @Test
  void aSnapshotIsSentSlowlyOnlyWhileThereAreWrites() {
    var pace = new SnapshotPace(SnapshotTransfer.PIECE_BYTES * 10, applied::get, now::get);
    assertThat(pace.rest()).isZero();
    applied.incrementAndGet();
    assertThat(pace.rest()).isEqualTo(TimeUnit.MILLISECONDS.toNanos(100));
    now.addAndGet(TimeUnit.MILLISECONDS.toNanos(900));
    assertThat(pace.rest()).isPositive();
    now.addAndGet(TimeUnit.MILLISECONDS.toNanos(100));
    assertThat(pace.rest()).isZero();
  }

  @Test
  void aPieceIsSentAtLeastOnceASecond() {
    var pace = new SnapshotPace(1, applied::get, now::get);
    applied.incrementAndGet();
    assertThat(pace.rest()).isEqualTo(TimeUnit.SECONDS.toNanos(1));
  }

  @Test
  void withoutALimitASnapshotIsNeverSlow() {
    var pace = new SnapshotPace(0, applied::get, now::get);
    applied.incrementAndGet();
    assertThat(pace.rest()).isZero();
  }
}
