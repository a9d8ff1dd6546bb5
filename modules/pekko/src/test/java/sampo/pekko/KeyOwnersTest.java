package sampo.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import sampo.client.WatchUpdate;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;

/// [KeyOwners] beside a model of the store, with responses and events in any order, responses that
/// are lost, puts that take effect late, other writers and compactions.
final class KeyOwnersTest {

  private static final long OWN = 7;
  private static final long OTHER = 8;

  /// An owner is the key-value that was put for it.
  private final KeyOwners<KeyValue> owners = new KeyOwners<>();

  private final Map<ByteString, KeyValue> store = new HashMap<>();
  private final List<Event> history = new ArrayList<>();
  private final List<KeyValue> responses = new ArrayList<>();
  private final Set<KeyValue> holding = new HashSet<>();
  private int watched;

  @Property(tries = 2000)
  void exactlyTheUnchangedKeysAreHeldAndNoOrphanStays(@ForAll long seed) {
    new KeyOwnersTest().run(new Random(seed));
  }

  /// Its deletion would let another node take the key while the owner is still stopping.
  @Test
  void aKeyWhoseEventArrivesAfterAllOwnersWereToldIsNoGarbage() {
    var key = ByteString.copyFromUtf8("k");
    owners.beginPut(key);
    var pair = put(key, OWN);
    assertThat(owners.own(key, pair.getModRevision(), pair)).isEmpty();
    owners.endPut(key);

    assertThat(owners.clear()).containsExactly(pair);
    owners.apply(new WatchUpdate.Events(1, history), OWN);

    assertThat(owners.garbage()).isEmpty();
  }

  private void run(Random random) {
    for (int step = 0; step < 40; step++) {
      var key = ByteString.copyFromUtf8("k" + random.nextInt(3));
      switch (random.nextInt(9)) {
        case 0, 1 -> {
          if (!store.containsKey(key)) {
            owners.beginPut(key);
            responses.add(put(key, OWN));
          }
        }
        case 2 -> put(key, store.containsKey(key) || random.nextBoolean() ? OTHER : OWN);
        case 4 -> delete(key);
        case 3, 5 -> respond(random, random.nextInt(4) > 0);
        case 6 -> watch(random.nextInt(history.size() - watched + 1));
        case 7 -> release(key);
        default -> compact();
      }
    }
    while (!responses.isEmpty()) {
      respond(random, true);
    }
    watch(history.size() - watched);

    assertThat(store.values().stream().filter(pair -> pair.getLease() == OWN))
        .containsExactlyInAnyOrderElementsOf(holding);
    assertThat(owners.isIdle()).isEqualTo(holding.isEmpty());
  }

  private KeyValue put(ByteString key, long lease) {
    var pair =
        KeyValue.newBuilder()
            .setKey(key)
            .setLease(lease)
            .setModRevision(history.size() + 1)
            .build();
    store.put(key, pair);
    history.add(Event.newBuilder().setKv(pair).build());
    return pair;
  }

  private void delete(ByteString key) {
    if (store.remove(key) != null) {
      var gone = KeyValue.newBuilder().setKey(key).setModRevision(history.size() + 1);
      history.add(Event.newBuilder().setType(Event.EventType.DELETE).setKv(gone).build());
    }
  }

  private void respond(Random random, boolean arrives) {
    if (!responses.isEmpty()) {
      var pair = responses.remove(random.nextInt(responses.size()));
      if (arrives) {
        holding.add(pair);
        owners.own(pair.getKey(), pair.getModRevision(), pair).ifPresent(this::lose);
      }
      owners.endPut(pair.getKey());
    }
  }

  /// The deletion of the release is lost.
  private void release(ByteString key) {
    holding.stream()
        .filter(pair -> pair.getKey().equals(key))
        .findFirst()
        .ifPresent(pair -> {
          holding.remove(pair);
          owners.release(key, pair.getModRevision());
        });
  }

  private void watch(int count) {
    var events = List.copyOf(history.subList(watched, watched + count));
    watched += count;
    apply(count == 0 ? new WatchUpdate.Progress(watched) : new WatchUpdate.Events(watched, events));
  }

  private void compact() {
    var pairs = List.copyOf(store.values());
    int revision = history.size();
    apply(new WatchUpdate.Compacted(watched + 1));
    watched = revision;
    apply(new WatchUpdate.Listed(revision, pairs.subList(0, pairs.size() / 2), false));
    apply(new WatchUpdate.Listed(revision, pairs.subList(pairs.size() / 2, pairs.size()), true));
  }

  private void apply(WatchUpdate update) {
    owners.apply(update, OWN).forEach(this::lose);
    var kept = holding.stream().map(KeyValue::getModRevision).collect(Collectors.toSet());
    responses.forEach(pair -> kept.add(pair.getModRevision()));
    owners
        .garbage()
        .forEach((key, revision) -> {
          assertThat(kept).as("a key with an owner is no garbage").doesNotContain(revision);
          if (store.containsKey(key) && store.get(key).getModRevision() == revision) {
            delete(key);
          }
          owners.deleted(key, revision);
        });
  }

  private void lose(KeyValue pair) {
    assertThat(store.get(pair.getKey())).as("an unchanged key is not lost").isNotEqualTo(pair);
    assertThat(holding.remove(pair)).as("only an owner loses, and once").isTrue();
  }
}
