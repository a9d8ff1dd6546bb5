package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.Gson;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.client.KeySpace.Change;
import sampo.etcd.mvccpb.KeyValue;

@Timeout(60)
final class KeySpaceTest {

  private record Item(String name, int count) {}

  private static final Gson GSON = new Gson();
  private static final Codec<Long> NUMBER = Codec.text(Object::toString, Long::valueOf);
  private static final Codec<Item> JSON =
      Codec.text(GSON::toJson, json -> GSON.fromJson(json, Item.class));
  private static final Item BREAD = new Item("bread", 2);

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();
  private final ActorSystem<Void> application = Application.withLongTimeouts();
  private final SampoClient client = SampoClient.create(application, member.address());
  private final KeySpace<Long, Item> items = client.keySpace("items/", NUMBER, JSON);

  @AfterEach
  void stop() {
    application.terminate();
    cluster.close();
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @Test
  void keysAndValuesHaveTheTypesOfTheApplication() {
    assertThat(get(items.get(7L))).isEmpty();
    assertThat(get(items.put(7L, BREAD))).isEqualTo(2);
    assertThat(get(items.get(7L))).contains(BREAD);
    assertThat(get(client.get("items/7")).getKvs(0).getValue().toStringUtf8())
        .isEqualTo("{\"name\":\"bread\",\"count\":2}");
    assertThat(get(items.delete(7L))).isTrue();
    assertThat(get(items.delete(7L))).isFalse();
  }

  @Test
  void aWatchListsTheKeysAndThenTellsTheirChanges() {
    get(items.put(1L, BREAD));
    get(client.put("other", "1"));
    var changes =
        items
            .listAndWatch()
            .map(change -> {
              if (change instanceof Change.Complete && get(items.get(2L)).isEmpty()) {
                get(items.put(2L, BREAD));
                get(items.delete(1L));
              }
              return change;
            })
            .filter(change -> !(change instanceof Change.Complete))
            .take(3)
            .runWith(Sink.seq(), application);
    assertThat(get(changes))
        .isEqualTo(
            List.of(
                new Change.Put<>(1L, BREAD, 2),
                new Change.Put<>(2L, BREAD, 4),
                new Change.Deleted<Long, Item>(1L, 5)));
  }

  @Test
  void aCompactionOfMissingChangesIsTold() {
    for (int i = 0; i < 5; i++) {
      get(items.put(1L, new Item("bread", i)));
    }
    var updates =
        List.of(
            new WatchUpdate.Compacted(3),
            new WatchUpdate.Listed(6, get(client.get("items/1")).getKvsList(), true));
    assertThat(updates.stream().flatMap(update -> items.changes(update).stream()))
        .containsExactly(
            new Change.Restarted<>(),
            new Change.Put<>(1L, new Item("bread", 4), 6),
            new Change.Complete<>(6));
  }

  @Test
  void aValueOfAnotherTypeFailsTheRequest() {
    get(client.put("items/7", "no item"));
    assertThatThrownBy(() -> get(items.get(7L)))
        .isInstanceOf(CompletionException.class)
        .hasCauseInstanceOf(RuntimeException.class);
  }

  @Test
  void bytesAndMessagesOfProtobufStayTheSame() {
    var bytes = new byte[] {0, -1, 127};
    assertThat(Codec.BYTES.decode(Codec.BYTES.encode(bytes))).isEqualTo(bytes);
    var message = KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    var codec = Codec.protobuf(KeyValue.parser());
    assertThat(codec.decode(codec.encode(message))).isEqualTo(message);
    assertThatThrownBy(() -> codec.decode(ByteString.copyFrom(bytes)))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
