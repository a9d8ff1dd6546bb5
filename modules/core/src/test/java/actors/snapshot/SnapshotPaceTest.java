package actors.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;

/// [SnapshotPace] and [CommitLatency] together, in virtual time, beside a cluster whose commits
/// suffer from the transfer.
final class SnapshotPaceTest {

  private static final long MB = 1 << 20;
  private static final long MILLI = TimeUnit.MILLISECONDS.toNanos(1);
  private static final long SECOND = 1000 * MILLI;
  private static final long DISK_RATE = 1000 * MB;

  private long now = -5_000 * MILLI;
  private long index;
  private final CommitLatency commits = new CommitLatency(() -> now);

  /// Commits an entry that ends now.
  private void commit(long millis, long bytes) {
    commits.written(++index, bytes, millis * MILLI);
    commits.applied(index);
  }

  /// Runs 100 commits a second, first alone and then for a minute beside a transfer.
  ///
  /// @param millis the latency of a commit, by the rate of the transfer
  /// @return the rate of the second half in MB/s
  private long rate(long minRate, long logRate, LongUnaryOperator millis) {
    for (int i = 0; i < 1000; i++, now += 10 * MILLI) {
      commit(millis.applyAsLong(0), logRate / 100);
    }
    var pace = new SnapshotPace(minRate, () -> now);
    long total = 0;
    long totalNanos = 0;
    for (int interval = 0; interval < 600; interval++) {
      long bytes = 0;
      long began = now;
      for (; now - began < 100 * MILLI; bytes += FileTransfer.CHUNK_BYTES) {
        pace.sent(FileTransfer.CHUNK_BYTES);
        now += Math.max(pace.waitNanos(), FileTransfer.CHUNK_BYTES * 1000 * MILLI / DISK_RATE);
      }
      long nanos = now - began;
      for (int i = 0; i < 10; i++) {
        commit(millis.applyAsLong(bytes * SECOND / nanos), logRate * nanos / SECOND / 10);
      }
      pace.observe(new MemberId(1), commits.counts());
      total += interval < 300 ? 0 : bytes;
      totalNanos += interval < 300 ? 0 : nanos;
    }
    return total / MB * SECOND / totalNanos;
  }

  @Test
  void writesThatDoNotSufferDoNotSlowATransferDown() {
    assertThat(rate(6 * MB, MB, _ -> 2)).isGreaterThan(990);
  }

  @Test
  void commitsThatAreAlwaysSlowDoNotSlowItDownEither() {
    assertThat(rate(6 * MB, MB, _ -> 200)).isGreaterThan(990);
  }

  @Test
  void theRateStaysNearTheOneAtWhichCommitsBeginToSuffer() {
    assertThat(rate(6 * MB, MB, rate -> rate > 200 * MB ? 80 : 2)).isBetween(150L, 210L);
  }

  @Test
  void theRateNeverFallsBelowTheMinimum() {
    assertThat(rate(20 * MB, MB, rate -> rate > 0 ? 500 : 2)).isBetween(19L, 23L);
  }

  @Test
  void theRateNeverFallsBelowTwiceThatOfTheLog() {
    assertThat(rate(MB, 50 * MB, rate -> rate > 0 ? 500 : 2)).isBetween(95L, 105L);
  }

  @Test
  void withoutAMinimumItNeverSlowsDown() {
    assertThat(rate(0, MB, rate -> rate > 0 ? 500 : 2)).isGreaterThan(990);
  }

  @Test
  void theRemainingTimeFollowsTheRecentRate() {
    var remaining = new RemainingTime();
    assertThat(remaining.seconds(1000 * MB, now)).isZero();
    for (int i = 0; i < 1200; i++) {
      now += 100 * MILLI;
      remaining.add((int) (i < 600 ? 10 * MB : MB), now);
    }
    assertThat(remaining.seconds(1000 * MB, now)).isBetween(95L, 101L);
  }
}
