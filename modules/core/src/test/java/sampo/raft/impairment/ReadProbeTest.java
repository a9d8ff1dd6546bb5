package sampo.raft.impairment;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;
import sampo.raft.impairment.ReadProbe.Result;
import sampo.raft.proposal.ReadBatch;

final class ReadProbeTest {

  private final List<ReadBatch> reads = new ArrayList<>();
  private final ReadProbe probe = new ReadProbe(Duration.ofSeconds(1), reads::add);
  private @Nullable MemberId leader = new MemberId(2);
  private long commitIndex = 10;
  private long received;
  private long nanos;

  /// The result after some seconds, with a step before each observation.
  private Result after(int seconds, Runnable step) {
    var result = Result.WAITING;
    for (int tick = 0; tick < 4 * seconds; tick++) {
      nanos += Duration.ofMillis(250).toNanos();
      step.run();
      result =
          probe.observe(
              nanos,
              new Vitals(leader, commitIndex, 10, false, false, 0, 1, false, null),
              received);
    }
    return result;
  }

  @Test
  void aHealthyMemberReadsOnceInAnElectionTimeout() {
    assertThat(after(10, () -> reads.forEach(ReadBatch::serve))).isEqualTo(Result.SERVED);
    assertThat(reads).hasSize(10);
  }

  @Test
  void entriesDoNotMakeUpForAMissingReadIndex() {
    assertThat(after(2, () -> received++)).isEqualTo(Result.LACKS_INDEX);
  }

  @Test
  void aReadWithAnIndexIsStuckOnlyIfNothingArrivesAndNothingIsLeftToApply() {
    after(1, () -> reads.forEach(ReadBatch::indexed));
    assertThat(after(30, () -> received++)).isEqualTo(Result.WAITING);
    assertThat(after(30, () -> commitIndex = 11)).isEqualTo(Result.WAITING);
    assertThat(after(1, () -> commitIndex = 10)).isEqualTo(Result.LACKS_ENTRIES);
  }

  @Test
  void aLongFaultLeavesOneRead() {
    assertThat(after(600, () -> {})).isEqualTo(Result.LACKS_INDEX);
    assertThat(reads).filteredOn(read -> !read.isExpired()).hasSize(1);
    assertThat(after(1, () -> reads.getLast().serve())).isEqualTo(Result.SERVED);
  }

  @Test
  void oneReadWaitsForALeader() {
    assertThat(after(600, () -> leader = null)).isEqualTo(Result.WAITING);
    assertThat(reads).hasSize(1);
    assertThat(after(1, () -> leader = new MemberId(3))).isEqualTo(Result.WAITING);
  }
}
