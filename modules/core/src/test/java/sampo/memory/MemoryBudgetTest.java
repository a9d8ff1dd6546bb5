package sampo.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.Test;
import sampo.fairness.Flow;

/// The account of memory is never above its limit, loses nothing and grants in order.
final class MemoryBudgetTest {

  private static final int LIMIT = 100;

  private static final Flow OTHER = new Flow("", "other");

  private final List<Integer> order = new ArrayList<>();

  /// Each number claims as many bytes, and each zero releases the oldest or the newest claim.
  @Property
  void claimsAreGrantedInOrderAndNeverAboveTheLimit(
      @ForAll @Size(max = 60) List<@IntRange(max = LIMIT) Integer> steps) {
    var budget = new MemoryBudget(() -> LIMIT);
    var open = new ArrayDeque<MemoryBudget.Claim>();
    order.clear();
    int number = 0;
    var expected = new ArrayList<Integer>();
    for (int step : steps) {
      if (step > 9) {
        int own = number++;
        var claim = budget.claim(step, Flow.LOCAL, () -> order.add(own));
        if (claim.isGranted()) {
          order.add(own);
        }
        open.add(claim);
        expected.add(own);
      } else if (!open.isEmpty()) {
        assertThat((step % 2 == 0 ? open.remove() : open.removeLast()).release()).isTrue();
      }
      assertThat(budget.held()).isBetween(0L, (long) LIMIT);
      assertThat(order).isSubsetOf(expected).isSorted();
      assertThat(budget.waiting())
          .isEqualTo((int) open.stream().filter(claim -> !claim.isGranted()).count());
    }
    while (!open.isEmpty()) {
      open.remove().release();
    }
    assertThat(budget.held()).isZero();
    assertThat(budget.waiting()).isZero();
  }

  @Test
  void aSecondReleaseHasNoEffect() {
    var budget = new MemoryBudget(() -> LIMIT);
    var one = budget.claim(60, Flow.LOCAL, () -> {});
    var other = budget.claim(40, OTHER, () -> {});
    assertThat(one.release()).isTrue();
    assertThat(one.release()).isFalse();
    assertThat(budget.held()).isEqualTo(40);
    assertThat(other.isGranted()).isTrue();
  }

  @Test
  void returnedMemoryWakesClaimsAndThoseThatAwaitRoom() {
    var budget = new MemoryBudget(() -> LIMIT);
    assertThat(budget.awaitRoom(() -> order.add(0))).isFalse();
    budget.claim(10, Flow.LOCAL, () -> {});
    budget.take(80);
    budget.claim(20, OTHER, () -> order.add(2));
    budget.claim(20, OTHER, () -> order.add(3));
    Runnable cancelled = () -> order.add(0);
    assertThat(budget.awaitRoom(() -> order.add(1)) && budget.awaitRoom(cancelled)).isTrue();
    assertThat(budget.cancel(cancelled)).isTrue();
    budget.giveBack(5);
    assertThat(order).isEmpty();
    budget.giveBack(75);
    assertThat(order).containsExactly(1, 2, 3);
  }

  @Test
  void onlyMemoryAboveTheLimitIsReported() {
    var budget = new MemoryBudget(() -> LIMIT, () -> LIMIT, () -> order.add(1), () -> 0);
    assertThat(budget.take(LIMIT - 1) && !budget.isFull()).isTrue();
    assertThat(budget.take(1) && budget.isFull()).isTrue();
    assertThat(order).isEmpty();
    assertThat(budget.take(1)).isFalse();
    assertThat(order).containsExactly(1);
  }

  @Test
  void oneConnectionLeavesMemoryForOthers() {
    var budget = new MemoryBudget(() -> LIMIT);
    for (int i = 0; i < 50; i++) {
      budget.claim(10, Flow.LOCAL, () -> {});
    }
    assertThat(budget.isScarce()).isFalse();
    assertThat(budget.claim(30, OTHER, () -> {}).isImmediate()).isTrue();
    assertThat(budget.backlog().delays()).singleElement().matches(one -> one.items() == 45);
  }

  @Test
  void aClientThatWaitsForItsOwnShareDelaysNobodyElse() {
    var budget = new MemoryBudget(() -> LIMIT);
    var first = budget.claimForClient(30, Flow.LOCAL, () -> {});
    budget.claimForClient(30, Flow.LOCAL, () -> {});
    first.release();
    // Now the newest claim of the client is next, and the second of these fits into its share.
    budget.claimForClient(30, Flow.LOCAL, () -> {});
    budget.claimForClient(10, Flow.LOCAL, () -> {});
    assertThat(budget.claim(10, OTHER, () -> {}).isGranted()).isTrue();
  }

  /// The calls that wait behind a claim hold memory too.
  @Test
  void takenMemoryCannotKeepAllClaimsWaiting() {
    var budget = new MemoryBudget(() -> LIMIT);
    budget.take(50);
    var first = budget.claim(60, Flow.LOCAL, () -> {});
    var second = budget.claim(1, OTHER, () -> {});
    assertThat(first.isGranted() && !second.isGranted()).isTrue();
    first.release();
    assertThat(second.isGranted()).isTrue();
  }

  /// Otherwise small claims could keep a large one waiting for ever.
  @Test
  void aSmallClaimDoesNotPassALargeOne() {
    var budget = new MemoryBudget(() -> LIMIT);
    var first = budget.claim(60, Flow.LOCAL, () -> {});
    var large = budget.claim(60, OTHER, () -> {});
    var small = budget.claim(10, new Flow("", "third"), () -> {});
    assertThat(small.isGranted()).isFalse();
    first.release();
    assertThat(large.isGranted() && small.isGranted()).isTrue();
  }
}
