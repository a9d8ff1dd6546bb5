package sampo.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import sampo.fairness.Flow;

final class ClientMemoryTest {

  /// A quarter of it, the memory of 100 connections, is for things that last.
  private static final long LIMIT = 400L * ClientMemory.CONNECTION_BYTES;

  private final ClientMemory memory =
      new ClientMemory(() -> LIMIT, Long.MAX_VALUE, RequestMemory.defaults());

  @Test
  void streamsLeaveMemoryForConnectionsAndForCalls() {
    int streams = 0;
    while (memory.beginCall(true)) {
      streams++;
    }
    assertThat(streams).isEqualTo(160);
    assertThat(memory.beginCall(false)).isTrue();
    for (int i = 0; i < 20; i++) {
      assertThat(memory.takeConnection()).isTrue();
    }
    assertThat(memory.takeConnection()).isFalse();
  }

  @Test
  void connectionsAloneMayUseAllMemoryOfThingsThatLast() {
    for (int i = 0; i < 100; i++) {
      assertThat(memory.takeConnection()).isTrue();
    }
    assertThat(memory.takeConnection()).isFalse();
  }

  @Test
  void allMemoryIsReturned() {
    assertThat(memory.takeConnection() && memory.takeLasting(1)).isTrue();
    assertThat(memory.beginCall(true) && memory.beginCall(false)).isTrue();
    assertThat(memory.calls().take(30)).isTrue();
    assertThat(memory.held())
        .isEqualTo(ClientMemory.CONNECTION_BYTES + 2 * ClientMemory.CALL_BYTES + 31);
    memory.giveBackLasting(ClientMemory.CALL_BYTES);
    memory.calls().giveBack(ClientMemory.CALL_BYTES + 30);
    assertThat(memory.calls().held()).isZero();
    memory.giveBackLasting(1);
    memory.giveBackConnection();
    assertThat(memory.held()).isZero();
  }

  /// The claims of others are no reason to send a modest read the long way.
  @Test
  void responsesNeedAClaimWhenThoseWithoutOneHoldMuch() {
    long third = memory.calls().limit() / 3;
    memory.calls().claim(third, Flow.LOCAL, () -> {});
    assertThat(memory.unclaimedBytes(100_000)).isEqualTo(100_000);
    memory.calls().take(third);
    assertThat(memory.unclaimedBytes(100_000)).isEqualTo(ClientMemory.CALL_BYTES);
    memory.calls().take(third);
    assertThat(memory.unclaimedBytes(100_000)).isEqualTo(ClientMemory.TINY_BYTES);
  }

  @Test
  void connectionsThatExhaustTheReserveLeaveAPlaceToEachOther() {
    for (int connection = 0; connection < 100; connection++) {
      while (memory.reserve().tryTake(connection)) {}
    }
    assertThat(memory.reserve().tryTake("other")).isTrue();
    assertThat(memory.reserve().tryTake("other")).isFalse();
    memory.reserve().giveBack(0);
    assertThat(memory.reserve().tryTake("other")).isTrue();
  }
}
