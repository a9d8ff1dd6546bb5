package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.client.RecipeRules.TIMEOUT;
import static sampo.client.RecipeRules.await;
import static sampo.client.RecipeRules.get;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import sampo.coordination.PrefixCache;
import sampo.coordination.PrefixCache.Change;
import sampo.coordination.PrefixCache.View;

/// The rules of a [PrefixCache], for any real cluster. A test with the number of a bug report of
/// Curator arranges the race of that report.
abstract class PrefixCacheRules extends CoordinationFixture {

  private final KeySpace<Long, Long> cached = client.keySpace(name + "/", Codec.LONG, Codec.LONG);
  private final KeySpace<Long, Long> stored = direct.keySpace(name + "/", Codec.LONG, Codec.LONG);

  PrefixCacheRules(String endpoint) {
    super(endpoint);
  }

  /// Applies the changes to a map of its own, which must then equal the view.
  private static final class Replay implements PrefixCache.Listener<Long, Long> {
    final List<View<Long, Long>> views = new CopyOnWriteArrayList<>();
    final List<Change<Long, Long>> changes = new CopyOnWriteArrayList<>();
    private final List<String> faults = new CopyOnWriteArrayList<>();
    private final Map<Long, Long> own = new HashMap<>();

    @Override
    public void changed(View<Long, Long> view, List<Change<Long, Long>> news) {
      for (var change : news) {
        if (!change.before().equals(Optional.ofNullable(own.remove(change.key())))) {
          faults.add(change + " does not follow the last change of its key");
        }
        change.after().ifPresent(value -> own.put(change.key(), value));
      }
      if (!own.equals(view.entries())) {
        faults.add("the changes lead to " + own + ", and not to " + view);
      }
      changes.addAll(news);
      views.add(view);
    }

    void await(long revision) {
      RecipeRules.await(() -> !views.isEmpty() && views.getLast().revision() >= revision);
      assertThat(faults).isEmpty();
      assertThat(views.stream().map(View::revision)).isSorted();
    }
  }

  private Map<Long, Long> storedAt(long revision) {
    var all = new HashMap<Long, Long>();
    get(stored.listAfter(-1L, 10_000, revision)).items().forEach(i -> all.put(i.key(), i.value()));
    return all;
  }

  /// CURATOR-324 and CURATOR-191: keys come and go while watches break and lists begin again.
  @Test
  void eachViewIsTheStoreAtItsRevision() {
    var random = new Random(7);
    var cache = cached.cache();
    List<Replay> replays = new CopyOnWriteArrayList<>();
    Map<Long, Map<Long, Long>> history = new ConcurrentHashMap<>();
    long revision = 0;
    for (long step = 0; step < 60; step++) {
      long key = random.nextInt(3);
      var change = direct.transaction().put(stored, key, step).put(stored, key + 10, -step);
      var all = random.nextBoolean() ? change : change.delete(stored, (key + 1) % 3);
      revision = get(all.run()).getHeader().getRevision();
      history.put(revision, storedAt(revision));
      if (step % 20 == 0) {
        replays.add(new Replay());
        cache.addListener(replays.getLast());
      } else if (step % 10 == 5) {
        replays.getFirst().await(revision);
        proxy.cut();
      } else if (step % 10 == 8) {
        if (random.nextBoolean()) {
          get(direct.compact(revision));
        }
        proxy.heal();
      }
    }
    for (var replay : replays) {
      replay.await(revision);
      assertThat(replay.views.stream().filter(view -> history.containsKey(view.revision())))
          .isNotEmpty()
          .allSatisfy(view -> assertThat(view.entries()).isEqualTo(history.get(view.revision())));
    }
    assertThat(replays.getFirst().views).anyMatch(view -> view.revision() > 0 && view.isStale());
  }

  /// CURATOR-476 and CURATOR-4.
  @Test
  void keysThatAreDeletedAndCompactedDuringTheFirstListAreNotShown() throws Exception {
    var fill = direct.transaction();
    for (long key = 0; key < 100; key++) {
      fill = fill.put(stored, key, key);
    }
    get(fill.run());
    var firstPage = proxy.holdResponse("Range");
    var cache = cached.cache();
    firstPage.awaitArrival();
    var secondPage = proxy.holdRequest("Range");
    firstPage.pass();
    secondPage.awaitArrival();
    assertThat(cache.view()).isEqualTo(new View<>(0, Map.of(), Set.of(), true));
    get(direct.transaction().delete(stored, 0L).delete(stored, 99L).run());
    compact();
    secondPage.pass();
    var view = cache.await(TIMEOUT);
    assertThat(view.entries()).hasSize(98).isEqualTo(storedAt(view.revision()));
  }

  /// CURATOR-391.
  @Test
  void aKeyThatIsDeletedAndCreatedInAnOutageIsOneChange() throws Exception {
    get(stored.put(1L, 10L));
    long revision = get(stored.put(2L, 20L));
    var cache = cached.cache();
    var replay = new Replay();
    cache.addListener(replay);
    replay.await(revision);
    var before = cache.view();
    proxy.cut();
    get(stored.delete(1L));
    revision = get(stored.put(1L, 11L));
    compact();
    proxy.heal();
    replay.await(revision);
    assertThat(replay.changes)
        .hasSize(3)
        .endsWith(new Change<>(1L, Optional.of(10L), Optional.of(11L)));
    assertThat(before.entries()).isEqualTo(Map.of(1L, 10L, 2L, 20L));
    assertThatThrownBy(() -> before.entries().clear())
        .isInstanceOf(UnsupportedOperationException.class);
  }

  /// CURATOR-328.
  @Test
  void aCacheThatStartsInAnOutageIsStaleAndFillsLater() throws Exception {
    long revision = get(stored.put(1L, 10L));
    proxy.cut();
    var cache = cached.cache();
    assertThatThrownBy(() -> cache.await(Duration.ofMillis(20)))
        .isInstanceOf(TimeoutException.class)
        .hasMessageContainingAll(name, "stale", proxy.endpoint());
    proxy.heal();
    assertThat(cache.await(revision, TIMEOUT).entries()).isEqualTo(Map.of(1L, 10L));
  }

  /// CURATOR-141 and CURATOR-167.
  @Test
  void aClosedCacheIsStaleAndLeavesNoWatch() throws Exception {
    get(stored.put(1L, 10L));
    var list = proxy.holdResponse("Range");
    var early = cached.cache();
    list.awaitArrival();
    var waiter = Task.start(() -> early.await(TIMEOUT));
    early.close();
    list.pass();
    assertThat(RecipeRules.failureOf(waiter.result())).isInstanceOf(IllegalStateException.class);
    var late = cached.cache();
    late.await(TIMEOUT);
    await(() -> proxy.watches() == 1);
    late.close();
    await(() -> proxy.watches() == 0);
    assertThat(early.view().entries()).isEmpty();
    assertThat(late.view().entries()).hasSize(1);
    assertThat(late.view().isStale()).isTrue();
    var last = cached.cache();
    last.await(TIMEOUT);
    client.close();
    assertThat(last.view().isStale()).isTrue();
    assertThat(log.with(name)).isEmpty();
  }

  @Test
  void aKeyThatCannotBeDecodedIsNamedAndHasNoOldValue() throws Exception {
    get(stored.put(1L, 10L));
    var cache = cached.cache();
    cache.await(TIMEOUT);
    cache.addListener((_, _) -> {
      throw new IllegalStateException("a bug of the application");
    });
    var replay = new Replay();
    cache.addListener(replay);
    get(direct.put(name + "/007", "7"));
    long revision = get(direct.put(name + "/1", "ten")).getHeader().getRevision();
    replay.await(revision);
    assertThat(cache.view().entries()).isEmpty();
    assertThat(cache.view().malformed().stream().map(ByteString::toStringUtf8))
        .containsExactly(name + "/007", name + "/1");
    assertThat(log.with(name + "/1\"")).singleElement().asString().contains("ten");
    cache.removeListener(replay);
    int calls = replay.views.size();
    get(stored.put(1L, 11L));
    cache.await(get(stored.put(2L, 22L)), TIMEOUT);
    var view = cache.await(get(direct.delete(name + "/007")).getHeader().getRevision(), TIMEOUT);
    assertThat(view.entries()).isEqualTo(Map.of(1L, 11L, 2L, 22L));
    assertThat(view.malformed()).isEmpty();
    assertThat(replay.views).hasSize(calls);
  }
}
