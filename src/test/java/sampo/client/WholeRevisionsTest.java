package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;

/// The cases of a cache that need remoting's fragments or a restore.
final class WholeRevisionsTest {

  private final WholeRevisions<String, byte[]> cache =
      new WholeRevisions<>(new KeySpace<>(null, "p/", Codec.UTF8, Codec.BYTES));

  private static KeyValue stored(String key, String value, long revision) {
    return KeyValue.newBuilder()
        .setKey(ByteString.copyFromUtf8("p/" + key))
        .setValue(ByteString.copyFromUtf8(value))
        .setModRevision(revision)
        .build();
  }

  private static Event put(String key, long revision) {
    return Event.newBuilder().setKv(stored(key, "1", revision)).build();
  }

  @Test
  void aTransactionInFragmentsAppearsAtOnce() {
    cache.apply(new WatchUpdate.Listed(4, List.of(), true));
    assertThat(cache.apply(new WatchUpdate.Events(5, List.of(put("a", 5), put("b", 6)))))
        .hasSize(1);
    assertThat(cache.apply(new WatchUpdate.Progress(5))).isEmpty();
    assertThat(cache.keys()).containsOnlyKeys("a");
    assertThat(cache.revision()).isEqualTo(5);
    assertThat(cache.apply(new WatchUpdate.Events(6, List.of(put("c", 6))))).hasSize(2);
    assertThat(cache.keys()).containsOnlyKeys("a", "b", "c");
  }

  @Test
  void aRestoreDropsFragmentsAndChangesOnlyOtherValues() {
    cache.apply(new WatchUpdate.Listed(9, List.of(stored("a", "1", 3), stored("b", "1", 4)), true));
    cache.apply(new WatchUpdate.Events(9, List.of(put("c", 10))));
    cache.apply(new WatchUpdate.Compacted(1));
    cache.apply(new WatchUpdate.Listed(4, List.of(stored("a", "1", 3)), false));
    assertThat(Map.entry(cache.revision(), cache.keys().size())).isEqualTo(Map.entry(9L, 2));
    assertThat(cache.apply(new WatchUpdate.Listed(4, List.of(stored("b", "2", 4)), true)))
        .singleElement()
        .satisfies(change -> assertThat(change.key()).isEqualTo("b"));
    assertThat(cache.apply(new WatchUpdate.Progress(10))).isEmpty();
  }
}
