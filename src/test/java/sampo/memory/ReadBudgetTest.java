package sampo.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.protocol.LimitExceeded;
import sampo.raft.proposal.DeferredRead;

/// Tests that the responses of large reads share a limited amount of memory until they have been
/// taken, and that no thread waits for it.
final class ReadBudgetTest {

  private static final long MIB = 1 << 20;

  private final ReadBudget budget =
      new ReadBudget(new MemoryBudget(() -> 10 * MIB), Duration.ofSeconds(30));

  /// A call whose client takes the response when the test says so.
  private static final class Call implements Consumer<Runnable> {
    private final List<Runnable> callbacks = new ArrayList<>();

    @Override
    public void accept(Runnable callback) {
      callbacks.add(callback);
    }

    void complete() {
      callbacks.forEach(Runnable::run);
    }
  }

  /// Reads on the thread of the test.
  private static DeferredRead<Long> read(ReadBudget from, Call call, long... parts) {
    var claim = from.claim(call);
    var read =
        new DeferredRead<>(
            () ->
                claim.run(
                    memory -> {
                      long sum = 0;
                      for (long bytes : parts) {
                        memory.claim(bytes);
                        sum += bytes;
                      }
                      return sum;
                    }),
            Runnable::run);
    read.serve();
    return read;
  }

  @Test
  void aReadRunsAgainWhenThereIsMemoryForAllOfIt() {
    var first = new Call();
    assertThat(read(budget, first, 6 * MIB)).isCompletedWithValue(6 * MIB);
    var second = new Call();
    var waiting = read(budget, second, 3 * MIB, 3 * MIB);
    assertThat(waiting).isNotDone();
    assertThat(budget.held()).isEqualTo(6 * MIB);
    first.complete();
    assertThat(waiting).isCompletedWithValue(6 * MIB);
    second.complete();
    assertThat(budget.held()).isZero();
  }

  @Test
  void aReadThatWaitsTooLongIsRefused() {
    var impatient = new ReadBudget(new MemoryBudget(() -> 10 * MIB), Duration.ofMillis(10));
    var first = new Call();
    read(impatient, first, 6 * MIB);
    var second = new Call();
    var waiting = read(impatient, second, 6 * MIB);
    assertThatThrownBy(waiting::join)
        .isInstanceOf(CompletionException.class)
        .hasRootCauseMessage(EtcdError.TOO_MANY_REQUESTS.text());
    second.complete();
    first.complete();
    assertThat(impatient.held()).isZero();
    assertThat(read(impatient, new Call(), 10 * MIB)).isCompleted();
  }

  @Test
  void aReadWhoseClientGoesWhileItWaitsHoldsNothing() {
    var first = new Call();
    read(budget, first, 6 * MIB);
    var second = new Call();
    read(budget, second, 6 * MIB).cancel(false);
    second.complete();
    first.complete();
    assertThat(budget.held()).isZero();
  }

  @Test
  void aReadThatExceedsTheWholeBudgetIsRefusedImmediately() {
    var read = read(budget, new Call(), MIB, 500 * MIB);
    assertThatThrownBy(read::join)
        .hasRootCauseInstanceOf(LimitExceeded.class)
        .hasRootCauseMessage(
            "sampo: an answer of 501 MiB is more than large reads may hold"
                + " (sampo.limits.large-read-bytes, 10 MiB);"
                + " ask for pages (limit) or use RangeStream");
    assertThat(budget.held()).isZero();
  }

  @Test
  void smallReadsAreNotCounted() {
    assertThat(read(budget, new Call(), 10_000)).isCompleted();
    assertThat(budget.held()).isZero();
  }

  @Test
  void aReadThatStartsAgainCannotBlockItself() {
    assertThat(read(budget, new Call(), 8 * MIB, 8 * MIB)).isCompleted();
  }
}
