package sampo.pekko.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.pekko.journal.JournalApplication.get;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.journal.ReadEventAdapter;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.journal.WriteEventAdapter;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.pekko.journal.JournalApplication.Recovered;

/// The rules of the journal, the snapshot store and the queries on any server, beyond Pekko's TCK,
/// which `src/test/applications/persistence-tck` runs.
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class JournalRules {

  private static final long ALL = Long.MAX_VALUE;
  private static final Object NOT_SERIALIZABLE = new Object();

  private final Map<String, Object> settings = new HashMap<>();

  /// Two nodes of one application.
  private JournalApplication east;

  private JournalApplication west;

  /// Reads a number as two events.
  public static final class Doubling implements ReadEventAdapter {
    @Override
    public EventSeq fromJournal(Object event, String manifest) {
      return EventSeq.create(event + "a", event + "b");
    }
  }

  public static final class Failing implements WriteEventAdapter {
    @Override
    public String manifest(Object event) {
      return "";
    }

    @Override
    public Object toJournal(Object event) {
      throw new IllegalArgumentException("cannot adapt " + event);
    }
  }

  void connect(Map<String, ?> members) {
    settings.putAll(members);
    String journal = SampoJournal.IDENTIFIER;
    settings.put(journal + ".event-adapters.doubling", Doubling.class.getName());
    settings.put(journal + ".event-adapter-bindings.\"java.lang.Integer\"", "doubling");
    settings.put(journal + ".event-adapters.failing", Failing.class.getName());
    settings.put(journal + ".event-adapter-bindings.\"java.lang.Double\"", "failing");
    east = new JournalApplication(settings);
    west = new JournalApplication(settings);
  }

  @AfterAll
  void stop() {
    east.close();
    west.close();
  }

  private static List<Object> numbers(long first, long last) {
    return LongStream.rangeClosed(first, last).<Object>mapToObj(n -> n).toList();
  }

  private static byte[] random(int size) {
    var bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return bytes;
  }

  private List<Object> current(String id, long from, long to) {
    var query = west.queries().currentEventsByPersistenceId(id, from, to);
    return west.list(query.map(EventEnvelope::event));
  }

  private void compact() {
    get(west.client.compact(get(west.client.put("other", "")).getHeader().getRevision()));
  }

  @Test
  void anIdIsOnlyText() {
    var one = "0000000000000000001";
    var ids = List.of("a", "a/", "a/" + one, "a%2F", "a%", "a|b", "a\0", "ab", "a лес 🌲", "a\n");
    for (String id : ids) {
      get(east.append(id, 1, id));
      get(east.save(id, 1, id));
    }
    get(east.delete("a", ALL));
    get(east.deleteSnapshots("a", 0, ALL));

    assertThat(west.recover("a")).isEqualTo(new Recovered(List.of(), 1));
    assertThat(west.load("a")).isEmpty();
    for (String id : ids.subList(1, ids.size())) {
      assertThat(west.recover(id)).isEqualTo(new Recovered(List.of(id), 1));
      assertThat(west.load(id)).contains(id);
    }
    assertThat(west.list(west.queries().currentPersistenceIds())).containsAll(ids);
    assertThatThrownBy(() -> west.recover("a\ud800")).hasMessageContaining("unpaired surrogate");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 4, 100})
  void onlyTheNextNumberIsWritten(long wrong) {
    var id = "next " + wrong;
    get(east.append(id, 1, "a", "b"));

    assertThatThrownBy(() -> get(west.append(id, wrong, "c", "d", "e")))
        .hasMessageContaining("its highest sequence number is 2 and not " + (wrong - 1));

    assertThat(west.recover(id)).isEqualTo(new Recovered(List.of("a", "b"), 2));
  }

  /// After a restart, a classic actor can send its next events before it learns of a failure.
  @Test
  void aStaleIncarnationCannotGoOnAfterItsConflict() {
    get(west.append("goes on", 1, "a"));
    assertThatThrownBy(() -> get(east.append("goes on", 1, "b"))).hasMessageContaining("is 1");
    assertThatThrownBy(() -> get(east.append("goes on", 2, "c"))).hasMessageContaining("earlier");
    assertThat(west.recover("goes on").events()).containsExactly("a");
  }

  @Test
  void aStaleIncarnationFailsAlsoAfterAllEventsAreDeleted() {
    get(east.append("cleared", 1, "a"));
    get(east.delete("cleared", ALL));
    assertThatThrownBy(() -> get(west.append("cleared", 1, "b"))).hasMessageContaining("is 1");
    west.writer = "after a restart";
    get(west.append("cleared", 2, "b"));
    assertThat(east.recover("cleared")).isEqualTo(new Recovered(List.of("b"), 2));
  }

  @Test
  void ofTwoIncarnationsOfManyEntitiesOneWins() {
    Function<JournalApplication, List<CompletableFuture<Boolean>>> race =
        node ->
            IntStream.range(0, 500)
                .mapToObj(i -> node.append("race " + i, 1, node == east ? "east" : "west"))
                .map(write -> write.handle((_, failure) -> failure == null))
                .toList();
    var ofEast = race.apply(east);
    var ofWest = race.apply(west);

    for (int i = 0; i < ofEast.size(); i++) {
      assertThat(get(ofEast.get(i))).isNotEqualTo(get(ofWest.get(i)));
      var winner = get(ofEast.get(i)) ? "east" : "west";
      assertThat(west.recover("race " + i).events()).containsExactly(winner);
    }
  }

  /// A classic actor counts on after a rejection by the serializer or by an event adapter.
  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void aRejectedEventLeavesAGapOnlyForItsOwnWriter(boolean byAdapter, boolean isOnOneNode) {
    var id = "gap " + byAdapter + isOnOneNode;
    Object bad = byAdapter ? (Object) 0.5 : NOT_SERIALIZABLE;
    var other = isOnOneNode ? east : west;
    assertThat(get(east.append(id, 1, "a", bad))).hasSize(2);
    assertThat(other.recover(id).highest()).isZero();
    get(east.append(id, 3, "c"));
    assertThat(get(east.append(id, 4, bad))).hasSize(1);
    var stale = east.writer;

    other.writer = "second of " + id;
    assertThat(other.recover(id)).isEqualTo(new Recovered(List.of("c"), 3));
    get(other.append(id, 4, "d"));

    east.writer = stale;
    assertThatThrownBy(() -> get(east.append(id, 5, "e"))).hasMessageContaining("4 and not 3");
  }

  @Test
  void anEntityContinuesAfterASnapshotThatIsAheadOfItsEvents() {
    long far = 1_000_000_000_000L;
    get(east.append("ahead", 1, "a"));
    get(east.replay("ahead", far + 1, ALL, ALL));
    get(east.append("ahead", far + 1, "b"));
    assertThat(west.recover("ahead")).isEqualTo(new Recovered(List.of("a", "b"), far + 1));
    get(east.delete("ahead", ALL));
    assertThat(west.count("pekko/journal/events/ahead/")).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {39, 40, 41, 1599, 1600, 1601, 11_000})
  void persistAllIsOneRevision(int events) {
    var id = "all" + events;
    long before = get(east.client.get("a")).getHeader().getRevision();
    assertThat(get(east.write(id, 1, List.of(numbers(1, events))))).isEmpty();
    assertThat(get(east.client.get("a")).getHeader().getRevision()).isEqualTo(before + 1);
    assertThat(west.recover(id)).isEqualTo(new Recovered(numbers(1, events), events));
  }

  @Test
  void aWriteBeyondTheLimitIsRejectedAndTheLargestOnesAreStored() {
    var half = random(770_000);
    assertThat(get(east.append("large", 1, half, half)))
        .hasSize(2)
        .allMatch(cause -> cause.contains("max-write-bytes = 1536000"));
    assertThat(west.recover("large")).isEqualTo(new Recovered(List.of(), 0));

    var largest = random(1_535_700);
    assertThat(get(west.write("large", 1, List.of(List.of(largest), List.of(half), List.of(half)))))
        .isEmpty();
    assertThat(east.recover("large").events()).containsExactly(largest, half, half);
  }

  @Test
  void aDeletionRemovesTheKeysAndKeepsTheHighestNumber() {
    get(east.write("deleted", 1, List.of(numbers(1, 6000), numbers(6001, 12_000))));
    get(east.delete("deleted", 100));
    get(east.delete("deleted", 50));
    get(east.delete("deleted", 11_990));
    assertThat(west.count("pekko/journal/events/deleted/")).isEqualTo(10);
    compact();
    assertThat(west.recover("deleted")).isEqualTo(new Recovered(numbers(11_991, 12_000), 12_000));
  }

  @Test
  void aSnapshotOfManyPartsIsReplacedAndDeletedWhole() {
    var large = random(3_500_000);
    get(east.save("parts", 7, large));
    assertThat(west.load("parts")).get().isEqualTo(large);
    assertThat(west.count("pekko/snapshots/parts/")).isEqualTo(4);
    get(east.save("parts", 7, "small"));
    assertThat(west.count("pekko/snapshots/parts/")).isEqualTo(1);
    get(east.save("parts", 8, large));
    get(east.deleteSnapshots("parts", 8, 8));
    assertThat(west.count("pekko/snapshots/parts/")).isEqualTo(1);
    assertThat(west.load("parts")).contains("small");
  }

  @Test
  void aLiveQueryHasEachEventOnceThroughCompactions() throws InterruptedException {
    var seen = new LinkedBlockingQueue<Object>();
    var query = west.queries().eventsByPersistenceId("live", 3, 400);
    var ended = query.runForeach(envelope -> seen.add(envelope.event()), west.system);
    var received = new ArrayList<Object>();
    for (long first = 1; first < 500; first += 50) {
      get(east.write("live", first, List.of(numbers(first, first + 49))));
      compact();
      if (first == 101) {
        received.add(seen.take());
      }
    }
    get(ended);
    seen.drainTo(received);
    assertThat(received).isEqualTo(numbers(3, 400));
    assertThat(current("live", 499, ALL)).isEqualTo(numbers(499, 500));
    assertThat(current("live", 0, 2)).isEqualTo(numbers(1, 2));
    assertThat(current("unknown", 0, ALL)).isEmpty();
  }

  @Test
  void aLiveQueryOfIdsHasEachOnce() {
    get(east.append("ids 1", 1, "a"));
    var ids = west.queries().persistenceIds().filter(id -> id.startsWith("ids "));
    var queue = ids.runWith(Sink.queue(), west.system);
    assertThat(get(queue.pull())).contains("ids 1");
    get(east.append("ids 1", 2, "b"));
    get(east.append("ids 2", 1, "a"));
    assertThat(get(queue.pull())).contains("ids 2");
    queue.cancel();
    assertThat(west.list(west.queries().currentPersistenceIds(Optional.of("ids 1"), 1)))
        .containsExactly("ids 2");
  }

  @Test
  void queriesUseEventAdaptersAndTagsAreKept() {
    get(east.append("tagged", 1, new Tagged(7, Set.of("a tag")), "text"));
    assertThat(current("tagged", 0, ALL)).containsExactly("7a", "7b", "text");
    assertThat(west.recover("tagged").events()).containsExactly("7a", "7b", "text");
    var stored = get(west.client.get("pekko/journal/events/tagged/0000000000000000001"));
    assertThat(stored.getKvs(0).getValue().toStringUtf8()).contains(" a+tag\n");
  }

  /// The twin is Pekko's journal in memory, with its snapshot store in files.
  @Test
  void generatedCallsHaveTheResultsOfPekkosOwnPlugins(@TempDir Path directory) {
    var own = new HashMap<>(settings);
    own.put("pekko.persistence.journal.plugin", "pekko.persistence.journal.inmem");
    own.put("pekko.persistence.snapshot-store.plugin", "pekko.persistence.snapshot-store.local");
    own.put("pekko.persistence.snapshot-store.local.dir", directory.toString());
    try (var twin = new JournalApplication(own)) {
      for (int seed = 0; seed < 4; seed++) {
        assertThat(run(east, seed)).as("seed %d", seed).isEqualTo(run(twin, seed));
      }
    }
  }

  private static List<Object> run(JournalApplication node, int seed) {
    var random = new Random(seed);
    var id = "seed" + seed;
    var results = new ArrayList<Object>();
    long highest = 0;
    for (int step = 0; step < 80; step++) {
      long some = random.nextLong(highest + 2);
      long other = random.nextInt(3) == 0 ? ALL : random.nextLong(highest + 2);
      switch (random.nextInt(8)) {
        case 0, 1 -> {
          int count = 1 + random.nextInt(seed == 0 ? 1000 : 100);
          get(node.write(id, highest + 1, List.of(numbers(highest + 1, highest + count))));
          highest += count;
        }
        case 2 -> get(node.delete(id, Math.min(some, highest) / 2));
        case 3 -> get(node.save(id, some, "at " + some));
        case 4 -> get(node.deleteSnapshots(id, some, other));
        case 5 -> results.add(get(node.load(id, other)));
        default ->
            results.add(get(node.replay(id, Math.max(1, some), other, 1 + random.nextInt(3000))));
      }
    }
    return results;
  }
}
