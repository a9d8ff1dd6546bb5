package sampo.pekko.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import sampo.client.WatchUpdate;
import sampo.etcd.mvccpb.KeyValue;

/// The offsets that a query of changes emits when its watch lists again.
final class ChangeCursorTest {

  private final StateQueries.Cursor cursor = new StateQueries.Cursor("t", 0);

  private static KeyValue state(String id, long revision) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFromUtf8(id))
        .setModRevision(revision)
        .setValue(new StoredState(1, "w", 0, "t", null).encode())
        .build();
  }

  private List<Long> list(long revision, KeyValue... states) {
    return cursor.advance(new WatchUpdate.Listed(revision, List.of(states), true)).stream()
        .map(StateQueries.Change::offset)
        .toList();
  }

  @BeforeEach
  void begin() {
    assertThat(list(30, state("a", 5), state("b", 20))).containsExactly(5L, 20L);
  }

  @Test
  void aCompactionRepeatsNothing() {
    cursor.advance(new WatchUpdate.Compacted(31));
    assertThat(list(50, state("a", 5), state("b", 20), state("c", 40))).containsExactly(40L);
  }

  @Test
  void anotherHistoryIsEmittedFromItsBeginning() {
    cursor.advance(new WatchUpdate.Compacted(1));
    assertThat(list(9, state("a", 5), state("b", 7))).containsExactly(5L, 7L);
  }

  @Test
  void aRestoreThatRaisesTheRevisionIsNoticedByTheLostWrite() {
    cursor.advance(new WatchUpdate.Compacted(31));
    assertThat(list(1000, state("a", 5), state("b", 7))).containsExactly(5L, 7L);
  }
}
