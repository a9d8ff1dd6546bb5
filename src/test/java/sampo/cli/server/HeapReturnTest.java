package sampo.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/// When a member collects garbage to return memory. `src/test/sh/cluster` shows that the JVM then
/// returns it.
final class HeapReturnTest {

  private static final long MIB = 1 << 20;

  /// A heap that each collection halves, down to what its objects need.
  private static final class Halving implements HeapReturn.Heap {
    String free = "";

    @Override
    public void keepFree(int min, int max) {
      free = min + " to " + max;
    }

    long committed = 32 * MIB;
    long allocated = 20 * MIB;
    long needed = 32 * MIB;
    int collections;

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
      committed = Math.max(needed, committed / 2);
    }
  }

  private final Halving heap = new Halving();
  private final HeapReturn tended = new HeapReturn(heap);

  private void beQuiet() {
    for (int i = 0; i < 100; i++) {
      heap.allocated += 1024;
      tended.tick();
    }
  }

  @Test
  void onlyASmallHeapUnderALoadIsRoomy() {
    assertThat(freeAfter(100, 50)).isEqualTo("60 to 100");
    assertThat(freeAfter(200, 50)).isEqualTo("30 to 100");
    assertThat(freeAfter(300, 50)).isEqualTo("30 to 40");
    assertThat(freeAfter(100, 0)).isEqualTo("30 to 40");
  }

  private String freeAfter(long committedMib, long allocatedMib) {
    heap.committed = committedMib << 20;
    heap.allocated += allocatedMib << 20;
    tended.tick();
    return heap.free;
  }

  @Test
  void aHeapThatHasNotGrownIsLeftAlone() {
    beQuiet();
    assertThat(heap.collections).isZero();
  }

  @Test
  void aBusyMemberIsLeftAlone() {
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
}
