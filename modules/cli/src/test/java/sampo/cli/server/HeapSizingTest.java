package sampo.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// When a member collects garbage to take or return memory. [HeapSizingJvmTest] and
/// `src/test/sh/cluster` show that the JVM then resizes its heap.
final class HeapSizingTest {

  private static final long MIB = 1 << 20;

  /// A heap that a collection resizes as G1 does, except that it shrinks by half at most.
  private static final class Resizing implements HeapSizing.Heap {
    int minFree;
    int maxFree;
    long committed = 32 * MIB;
    long allocated = 20 * MIB;
    long needed = 32 * MIB;
    long largest = Long.MAX_VALUE;
    int usedPercent = 60;
    int collections;

    @Override
    public void keepFree(int min, int max) {
      assertThat(min).isBetween(0, Math.min(max, 99));
      minFree = min;
      maxFree = max;
    }

    @Override
    public long committed() {
      return committed;
    }

    @Override
    public long allocated() {
      return allocated;
    }

    @Override
    public void collect() {
      collections++;
      committed =
          maxFree < 100
              ? Math.max(needed, committed / 2)
              : Math.clamp(needed * usedPercent / (100 - minFree), committed, largest);
    }
  }

  private final Resizing heap = new Resizing();
  private HeapSizing sizing = new HeapSizing(heap, Long.MAX_VALUE);

  private void allocate(long mib, int intervals) {
    for (int i = 0; i < intervals; i++) {
      heap.allocated += mib * MIB + 1024;
      sizing.tick();
    }
  }

  private void beQuiet() {
    allocate(0, 100);
  }

  private String freeAfter(long committedMib, long allocatedMib) {
    heap.committed = committedMib * MIB;
    allocate(allocatedMib, 1);
    return heap.minFree + " to " + heap.maxFree;
  }

  @Test
  void onlyASmallHeapUnderALoadIsRoomy() {
    assertThat(freeAfter(100, 50)).isEqualTo("60 to 100");
    assertThat(freeAfter(200, 50)).isEqualTo("30 to 100");
    assertThat(freeAfter(300, 50)).isEqualTo("30 to 40");
    assertThat(freeAfter(100, 0)).isEqualTo("30 to 40");
  }

  @Test
  void aHeapThatHasNotGrownIsLeftAlone() {
    beQuiet();
    assertThat(heap.collections).isZero();
  }

  @Test
  void aModeratelyBusyMemberIsLeftAlone() {
    for (long allocated : new long[] {100, 5, 50, 5, 5, 40, 5, 5}) {
      freeAfter(200, allocated);
    }
    assertThat(heap.collections).isZero();
  }

  @Test
  void aLastingLightLoadShrinksOnlyASmallHeap() {
    for (int i = 0; i < 5; i++) {
      assertThat(freeAfter(300, 20)).isEqualTo("30 to 40");
    }
    assertThat(heap.collections).isZero();
    assertThat(freeAfter(200, 20)).isEqualTo("45 to 55");
    assertThat(heap.collections).isOne();
  }

  @Test
  void collectionsFollowEachLoadAndEnd() {
    heap.needed = 64 * MIB;
    heap.committed = 256 * MIB;
    beQuiet();
    assertThat(heap.committed).isEqualTo(heap.needed);
    assertThat(heap.collections).as("the last one has gained nothing").isEqualTo(3);

    heap.committed = 256 * MIB;
    beQuiet();
    assertThat(heap.committed).isEqualTo(heap.needed);
    assertThat(heap.collections).as("the size at rest is known now").isEqualTo(5);
  }

  @ParameterizedTest
  @ValueSource(ints = {50, 100})
  void aHeavyLoadGetsABoundedHeapOnceAndKeepsIt(int usedPercent) {
    heap.usedPercent = usedPercent;
    allocate(5000, 100);
    assertThat(heap.committed).isBetween(400 * MIB, 1024 * MIB);
    assertThat(heap.collections).isOne();
    assertThat(heap.minFree).as("a marking does not grow it again").isEqualTo(30);
    assertThat(heap.maxFree).as("a marking does not shrink it").isEqualTo(100);
  }

  @Test
  void aHeavyLoadInBurstsKeepsItsHeap() {
    for (int i = 0; i < 20; i++) {
      allocate(300, 2);
      allocate(0, 10);
    }
    assertThat(heap.collections).isOne();
  }

  @Test
  void singleLargeRequestsNeitherGrowTheHeapNorKeepItLarge() {
    sendSingleLargeRequests();
    assertThat(heap.collections).isZero();
    allocate(300, 2);
    sendSingleLargeRequests();
    assertThat(heap.committed).isEqualTo(heap.needed);
  }

  private void sendSingleLargeRequests() {
    for (int i = 0; i < 10; i++) {
      allocate(10, 1);
      allocate(500, 1);
      allocate(10, 1);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10, 60})
  void theHeapShrinksWhenTheLoadFallsAndGrowsWithTheNextOne(int mib) {
    for (int i = 0; i < 2; i++) {
      allocate(300, 3);
      assertThat(heap.committed).isGreaterThan(400 * MIB);
      allocate(mib, 20);
      assertThat(heap.committed).isEqualTo(heap.needed);
    }
  }

  @Test
  void aGrowthThatFallsShortIsNotRepeated() {
    heap.largest = 100 * MIB;
    allocate(300, 100);
    assertThat(heap.collections).isOne();
    assertThat(heap.minFree).as("as for any small heap under a load").isEqualTo(60);
  }

  @Test
  void aHeapThatHasPassedItsBoundAndShrunkGrowsAgain() {
    allocate(300, 2);
    assertThat(freeAfter(1100, 300)).isEqualTo("30 to 40");
    freeAfter(200, 300);
    assertThat(heap.collections).isEqualTo(2);
  }

  @Test
  void aHeapThatHasPassedItsBoundIsReturnedUnderALightLoad() {
    allocate(300, 2);
    freeAfter(1100, 300);
    allocate(20, 20);
    assertThat(heap.committed).isEqualTo(heap.needed);
  }

  @Test
  void aSmallContainerHasNoCollectionsUnderALoad() {
    sizing = new HeapSizing(heap, 256 * MIB);
    allocate(5000, 10);
    assertThat(heap.collections).isZero();
  }

  @Test
  void theHeapOfALargeStoreIsLeftAlone() {
    for (int i = 0; i < 3; i++) {
      assertThat(freeAfter(600, 5000)).isEqualTo("30 to 40");
    }
    assertThat(heap.collections).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 512, 700})
  void aLoadGetsNoMoreThanItsBound(int mib) {
    heap.usedPercent = 100;
    sizing = new HeapSizing(heap, mib * MIB);
    allocate(5000, 10);
    assertThat(heap.committed).isLessThanOrEqualTo(Math.max(32, mib) * MIB);
  }
}
