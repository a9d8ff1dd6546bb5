package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import sampo.client.recipes.LeaseKeeper;

/// The renewals of a lease and its end for the owner, in virtual time.
final class LeaseKeeperTest implements LeaseKeeper.Context {

  private static final Duration TTL = Duration.ofSeconds(30);
  private static final Duration SECOND = Duration.ofSeconds(1);

  /// The clock overflows soon after the start.
  private static final long START = Long.MAX_VALUE - SECOND.toNanos();

  private record Task(long at, Runnable action) {}

  private final PriorityQueue<Task> tasks = new PriorityQueue<>(Comparator.comparing(Task::at));
  private long now = START;
  private CompletableFuture<Duration> answer = CompletableFuture.completedFuture(TTL);
  private int renewals;
  private final LeaseKeeper keeper = new LeaseKeeper(7, now, TTL, this);

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  public void after(Duration delay, Runnable task) {
    tasks.add(new Task(elapsed() + delay.toNanos(), task));
  }

  @Override
  public CompletionStage<Duration> renew(long lease, Duration timeout) {
    assertThat(lease).isEqualTo(7);
    assertThat(timeout).isEqualTo(Duration.ofSeconds(10));
    renewals++;
    return answer;
  }

  private long elapsed() {
    return now - START;
  }

  private void pass(Duration time) {
    long end = elapsed() + time.toNanos();
    while (!tasks.isEmpty() && tasks.element().at <= end) {
      var next = tasks.remove();
      now += Math.max(0, next.at - elapsed());
      next.action.run();
    }
    now += end - elapsed();
  }

  @Test
  void aLeaseIsRenewedThreeTimesInItsTimeToLive() {
    keeper.start(TTL);
    pass(TTL.multipliedBy(10));
    assertThat(renewals).isEqualTo(30);
    assertThat(keeper.remaining()).isEqualTo(Duration.ofSeconds(27));
    assertThat(keeper.ended()).isNotDone();
  }

  @Test
  void aLeaseWhoseGrantHasWaitedIsRenewedAtOnce() {
    pass(Duration.ofSeconds(25));
    keeper.start(TTL);
    pass(TTL);
    assertThat(keeper.ended()).isNotDone();
  }

  @Test
  void theOwnerLearnsOfTheEndBeforeTheLeaseCanExpire() {
    keeper.start(TTL);
    answer = CompletableFuture.failedFuture(new ClientException.TimedOut("no answer"));
    pass(Duration.ofSeconds(26));
    assertThat(keeper.ended()).isNotDone();
    pass(SECOND);
    assertThat(keeper.ended()).isCompleted();
  }

  @Test
  void aFailedRenewalIsRepeated() {
    keeper.start(TTL);
    answer = CompletableFuture.failedFuture(new ClientException.TimedOut("no answer"));
    pass(Duration.ofSeconds(20));
    answer = CompletableFuture.completedFuture(TTL);
    pass(TTL);
    assertThat(keeper.ended()).isNotDone();
  }

  /// The member may have renewed the lease at once, and its answer may have taken all the time.
  @Test
  void theTimeCountsFromTheSendingOfARenewal() {
    keeper.start(TTL);
    answer = new CompletableFuture<>();
    pass(Duration.ofSeconds(10));
    pass(Duration.ofSeconds(9));
    answer.complete(TTL);
    assertThat(keeper.remaining()).isEqualTo(Duration.ofSeconds(18));
  }

  @Test
  void aSuspendedProcessHasLostItsLeaseForGood() {
    keeper.start(TTL);
    answer = new CompletableFuture<>();
    pass(Duration.ofSeconds(10));
    now += TTL.toNanos();
    assertThat(keeper.remaining()).isZero();
    answer.complete(TTL);
    pass(TTL);
    assertThat(keeper.remaining()).isZero();
    assertThat(keeper.ended()).isCompleted();
  }

  @Test
  void aLateAnswerDoesNotRenewAnEndedLeaseThatNobodyHasAskedAbout() {
    keeper.start(TTL);
    answer = new CompletableFuture<>();
    pass(Duration.ofSeconds(10));
    now += TTL.toNanos();
    answer.complete(TTL);
    assertThat(keeper.remaining()).isZero();
  }

  @Test
  void aLeaseThatIsGoneEndsAtOnce() {
    keeper.start(TTL);
    answer = CompletableFuture.completedFuture(Duration.ZERO);
    pass(Duration.ofSeconds(10));
    assertThat(keeper.ended()).isCompleted();
    assertThat(keeper.remaining()).isZero();
  }
}
