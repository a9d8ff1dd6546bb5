package sampo.pekko.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.pekko.state.StoreApplication.get;

import com.google.protobuf.ByteString;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.NotSerializableException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.query.DurableStateChange;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.UpdatedDurableState;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.exception.DeleteRevisionException;
import org.apache.pekko.persistence.testkit.state.PersistenceTestKitDurableStateStoreProvider;
import org.apache.pekko.persistence.testkit.state.javadsl.PersistenceTestKitDurableStateStore;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import scala.Option;

/// The contract of a durable state store, on any cluster.
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class StateStoreRules {

  private static final String PREFIX = "pekko/state/";

  record Note(String text) {}

  /// A serializer whose manifest has characters that the format must escape.
  public static final class NoteSerializer extends SerializerWithStringManifest {
    @Override
    public int identifier() {
      return 4711;
    }

    @Override
    public String manifest(Object note) {
      return "note v2\n+ä";
    }

    @Override
    public byte[] toBinary(Object note) {
      return ((Note) note).text().getBytes(UTF_8);
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
      var text = new String(bytes, UTF_8);
      return switch (manifest) {
        case "note v2\n+ä" -> new Note(text);
        case "note v1" -> new Note("migrated " + text);
        default -> throw new NotSerializableException(manifest);
      };
    }
  }

  private static final Config SETTINGS =
      ConfigFactory.parseString(
          """
          pekko.actor.serializers.note = "%s"
          pekko.actor.serialization-bindings { "%s" = note }
          sampo.client { timeout = 60 s, attempt-timeout = 30 s, knock-timeout = 30 s }
          other = ${pekko.persistence.state.sampo} { prefix = "other/" }
          unprefixed = ${pekko.persistence.state.sampo} { prefix = "" }
          """
              .formatted(NoteSerializer.class.getName(), Note.class.getName()));

  private StoreApplication application;
  private SampoStateStore store;

  /// Starts the application of all tests of the class.
  ///
  /// @param client the settings that name the cluster
  void connect(Map<String, ?> client) {
    application = new StoreApplication(ConfigFactory.parseMap(client).withFallback(SETTINGS));
    store = application.store;
  }

  @BeforeEach
  void deleteStates() {
    // This read is retried until the cluster serves.
    application.read("any");
    var prefix = ByteString.copyFromUtf8(PREFIX);
    var all =
        DeleteRangeRequest.newBuilder().setKey(prefix).setRangeEnd(KeyRange.endOfPrefix(prefix));
    get(application.client.delete(all.build()));
  }

  @AfterAll
  void stop() {
    application.close();
  }

  private void upsert(String id, long revision, Object value) {
    get(store.upsertObject(id, revision, value, "t"));
  }

  private String stored(String id) {
    return get(application.client.get(PREFIX + id)).getKvs(0).getValue().toStringUtf8();
  }

  private List<DurableStateChange<Object>> current(Offset offset) {
    return application.list(store.currentChanges("t", offset));
  }

  private static List<String> described(List<DurableStateChange<Object>> changes) {
    return changes.stream().map(StoreApplication::describe).toList();
  }

  private void compact() {
    get(application.client.compact(get(application.client.put("x", "")).getHeader().getRevision()));
  }

  @Test
  void onlyTheNextRevisionIsWritten() {
    assertThat(application.read("a")).isEqualTo("0 none");
    assertThatThrownBy(() -> upsert("a", 2, "early")).hasMessageContaining("revision is 0");
    // The revisions pass 10, where their text gets longer.
    for (int revision = 1; revision <= 11; revision++) {
      upsert("a", revision, "v" + revision);
    }
    for (long wrong : new long[] {1, 2, 10, 11, 13, 111, 120, Long.MAX_VALUE}) {
      assertThatThrownBy(() -> upsert("a", wrong, "v11"))
          .hasCauseInstanceOf(IllegalStateException.class)
          .hasMessageContaining("revision %d of a, because the stored revision is 11", wrong);
      assertThatThrownBy(() -> get(store.deleteObject("a", wrong)))
          .hasCauseInstanceOf(DeleteRevisionException.class);
    }
    assertThat(application.read("a")).isEqualTo("11 v11");
  }

  @Test
  void revisionsContinueAfterADeletion() {
    upsert("a", 1, "first");
    get(store.deleteObject("a", 2));
    compact();
    assertThat(application.read("a")).isEqualTo("2 none");
    assertThatThrownBy(() -> upsert("a", 1, "stale")).hasMessageContaining("revision is 2");
    assertThatThrownBy(() -> upsert("a", 2, "stale")).hasMessageContaining("revision is 2");
    upsert("a", 3, "again");
    assertThat(application.read("a")).isEqualTo("3 again");

    get(store.deleteObject("never written", 1));
    upsert("never written", 2, "now");
  }

  @Test
  @SuppressWarnings("deprecation")
  void aDeletionWithoutARevisionRemovesTheKey() {
    upsert("a", 1, "first");
    upsert("ab", 1, "other");
    get(store.deleteObject("a"));
    assertThat(application.read("a")).isEqualTo("0 none");
    assertThat(described(current(Offset.noOffset()))).containsExactly("ab 1 other");
    upsert("a", 1, "again");
  }

  /// Each plugin has its own order of calls, as two nodes have. Only the cluster can choose.
  @Test
  void oneOfTwoConcurrentWritersWins() {
    var system = (ExtendedActorSystem) Adapter.toClassic(application.system);
    var settings = system.settings().config().getConfig(SampoStateStore.IDENTIFIER);
    var rival = new SampoStateStoreProvider(system, settings, "rival").javadslDurableStateStore();
    for (int revision = 1; revision <= 30; revision++) {
      var own = succeeds(store.upsertObject("a", revision, "own", "t"));
      var other =
          succeeds(
              revision % 3 == 0
                  ? rival.deleteObject("a", revision)
                  : rival.upsertObject("a", revision, "own", "t"));
      assertThat(get(own)).isNotEqualTo(get(other));
      assertThat(application.read("a"))
          .isEqualTo(revision + (revision % 3 == 0 && get(other) ? " none" : " own"));
    }
  }

  private static CompletionStage<Boolean> succeeds(CompletionStage<Done> write) {
    return write.handle((_, failure) -> failure == null);
  }

  @Test
  void theCallsForOneEntityKeepTheirOrder() {
    for (int revision = 1; revision < 60; revision += 2) {
      store.upsertObject("a", revision, "v", "t");
      store.deleteObject("a", revision + 1);
    }
    assertThat(application.read("a")).isEqualTo("60 none");
  }

  /// Released versions have stored these values.
  @Test
  void formatOneStaysReadable() {
    var write = " 0b0e4c1e-5a0c-4e0b-9d53-7c2f6f1a8e21 1767225600000 ";
    var client = application.client;
    get(client.put(PREFIX + "a", "1 0000000000000000007" + write + "t 4711 note+v1\nold\n text"));
    get(client.put(PREFIX + "b", "1 0000000000000000012" + write + "t\n"));
    get(client.put(PREFIX + "c", "1 0000000000000000001" + write + " 20 \n"));
    var changes = current(Offset.noOffset());
    assertThat(described(changes))
        .containsExactly("a 7 Note[text=migrated old\n text]", "b 12 none");
    assertThat(((UpdatedDurableState<?>) changes.getFirst()).timestamp()).isEqualTo(1767225600000L);
    assertThat(application.read("c")).isEqualTo("1 ");
    upsert("a", 8, "next");
    upsert("b", 13, "next");
  }

  @Test
  void formatOneIsWritten() {
    var write = " [0-9a-f-]{36} \\d{13} ";
    get(store.upsertObject("a", 1, new Note("one\ntwo"), "x y"));
    assertThat(stored("a"))
        .matches("1 0000000000000000001" + write + "x\\+y 4711 note\\+v2%0A%2B%C3%A4\none\ntwo");
    get(store.deleteObject("a", 2));
    assertThat(stored("a")).matches("1 0000000000000000002" + write + "x\\+y\n");
  }

  @Test
  void theValueInTheDocumentationIsReadable() {
    var documented = StoreApplication.documented("docs/internals/data-files.md", "text");
    get(application.client.put(PREFIX + "a", documented));
    assertThatThrownBy(() -> application.read("a"))
        .hasMessageContaining("serializer 31 cannot read the state of a with the manifest");
    upsert("a", 8, "next");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "1 0000000000000000001",
        "1 0000000000000000001 w 1 t 20 ",
        "1 0000000000000000001 w 1 t\nbytes",
        "1 1 w 1 t 20 \n",
        "2 0000000000000000001 w 1 t 20 \n"
      })
  void aValueOfAnotherFormatIsReportedWithItsKey(String value) {
    get(application.client.put(PREFIX + "a", value));
    var message = "the value of pekko/state/a is not a durable state of format 1";
    assertThatThrownBy(() -> application.read("a")).hasMessageContaining(message);
    assertThatThrownBy(() -> upsert("a", 1, "v")).hasMessageContaining(message);
    assertThatThrownBy(() -> get(store.deleteObject("a", 2))).hasMessageContaining(message);
    assertThatThrownBy(() -> current(Offset.noOffset())).hasMessageContaining(message);
    assertThat(stored("a")).isEqualTo(value);
  }

  @Test
  void statesGoThroughTheSerializersOfTheApplication() {
    var large = new byte[1 << 20];
    new Random(1).nextBytes(large);
    for (var state : List.of(new Note("ä\n\0"), "", 42L, new byte[0], large)) {
      var id = UUID.randomUUID().toString();
      upsert(id, 1, state);
      assertThat(get(store.getObject(id)).value().orElseThrow()).isEqualTo(state);
    }
    upsert("null", 1, null);
    assertThat(application.read("null")).isEqualTo("1 none");
  }

  @Test
  void aWriteThatIsNotUnderstoodChangesNothing() {
    var failures =
        Map.of(
            "No configured serialization-bindings", store.upsertObject("a", 1, new Object(), "t"),
            "too large", store.upsertObject("a", 1, new byte[1600 << 10], "t"),
            "revisions begin with 1", store.upsertObject("a", 0, "v", "t"),
            "revision -1 of a", store.deleteObject("a", -1),
            "the persistence id", store.upsertObject("a\ud800", 1, "v", "t"),
            "the tag", store.upsertObject("a", 1, "v", "\ud800"));
    failures.forEach(
        (message, write) -> assertThatThrownBy(() -> get(write)).hasMessageContaining(message));
    assertThat(application.list(store.currentPersistenceIds(Optional.empty(), 9))).isEmpty();
  }

  @Test
  void aSecondPluginHasItsOwnPrefix() {
    var registry = DurableStateStoreRegistry.get(application.system);
    get(
        registry
            .getDurableStateStoreFor(SampoStateStore.class, "other")
            .upsertObject("a", 1, "v", "t"));
    assertThat(get(application.client.get("other/a")).getCount()).isOne();
    assertThat(application.read("a")).isEqualTo("0 none");
    assertThatThrownBy(() -> registry.getDurableStateStoreFor(SampoStateStore.class, "unprefixed"))
        .rootCause()
        .hasMessageContaining("unprefixed.prefix is empty");
  }

  @Test
  void theScalaApiHasTheQueriesToo() {
    upsert("a", 1, "v");
    upsert("b", 1, "v");
    ScalaStateStore scala =
        DurableStateStoreRegistry.get(application.system).durableStateStoreFor("");
    assertThat(application.list(scala.currentChanges("t", Offset.noOffset()).asJava())).hasSize(2);
    assertThat(application.list(scala.changes("t", Offset.noOffset()).asJava().take(2))).hasSize(2);
    assertThat(application.list(scala.currentPersistenceIds(Option.apply("a"), 9).asJava()))
        .containsExactly("b");
  }

  /// More entities than the client has requests in flight, and than a page has keys.
  @Test
  void manyEntitiesWriteAtOnceAndAreListed() {
    int count = Integer.getInteger("entities", 1100);
    var ids = IntStream.range(0, count).mapToObj("e%07d"::formatted).toList();
    var writes = ids.reversed().stream().map(id -> store.upsertObject(id, 1, id, "t")).toList();
    writes.forEach(StoreApplication::get);
    assertThat(application.list(store.currentPersistenceIds(Optional.empty(), Long.MAX_VALUE)))
        .isEqualTo(ids);
    var changes = current(Offset.noOffset());
    assertThat(changes.stream().map(DurableStateChange::persistenceId).sorted()).isEqualTo(ids);
    assertThat(changes.stream().map(change -> (Sequence) change.offset()).map(Sequence::value))
        .isSorted();
  }

  @Test
  void anOffsetStaysValidAfterACompaction() {
    upsert("a", 1, "v");
    upsert("b", 1, "v");
    upsert("c", 1, "v");
    var offset = current(Offset.noOffset()).getLast().offset();
    upsert("c", 2, "w");
    get(store.deleteObject("a", 2));
    upsert("c", 3, "x");
    compact();
    assertThat(described(current(offset))).containsExactly("a 2 none", "c 3 x");
  }

  @Test
  void anOffsetOfAnotherStoreIsRejected() {
    assertThatThrownBy(
            () -> store.changes("t", Offset.timeBasedUUID(UUID.fromString("0-0-1000-0-0"))))
        .hasMessageContaining("is not of this store");
    assertThatThrownBy(() -> application.list(store.changes("t", Offset.sequence(1L << 40))))
        .hasMessageContaining("is ahead of the cluster's revision");
  }

  /// `sampo import` writes many keys in one transaction, and resets their versions.
  @Test
  void copiedStatesKeepTheirRevisionsAndNoneIsSkipped() {
    var value = "1 0000000000000000005 w 1 t 20 \nv";
    var copy = application.client.transaction();
    get(copy.put(PREFIX + "a", value).put(PREFIX + "b", value).run());
    var changes = current(Offset.noOffset());
    assertThat(described(current(changes.getFirst().offset()))).contains("b 5 v");
    assertThat(current(changes.getLast().offset())).isEmpty();
    upsert("a", 6, "w");
  }

  private SinkQueueWithCancel<DurableStateChange<Object>> follow() {
    var queue =
        Sink.<DurableStateChange<Object>>queue().withAttributes(Attributes.inputBuffer(1, 1));
    return store.changes("t", Offset.noOffset()).runWith(queue, application.system);
  }

  private static String next(SinkQueueWithCancel<DurableStateChange<Object>> changes) {
    return StoreApplication.describe(get(changes.pull()).orElseThrow());
  }

  @Test
  void aRunningQueryEmitsTheChangesAndDeletionsOfItsTag() {
    upsert("a", 1, "skipped");
    upsert("a", 2, "listed");
    var changes = follow();
    assertThat(next(changes)).isEqualTo("a 2 listed");
    get(store.upsertObject("b", 1, "v", "other tag"));
    get(store.deleteObject("b", 2));
    upsert("a", 3, "watched");
    assertThat(next(changes)).isEqualTo("a 3 watched");
    get(store.deleteObject("a", 4));
    assertThat(next(changes)).isEqualTo("a 4 none");
    get(store.deleteObject("a", 0));
    upsert("c", 1, "last");
    assertThat(next(changes)).isEqualTo("c 1 last");
    changes.cancel();
  }

  @Test
  void aSlowQueryGetsTheLatestChangesOnceAfterACompaction() {
    upsert("unchanged", 1, "v");
    upsert("deleted", 1, "v");
    var changes = follow();
    var seen = new ArrayList<>(List.of(next(changes), next(changes)));
    for (int revision = 1; revision <= 50; revision++) {
      upsert("busy", revision, "v");
    }
    get(store.deleteObject("deleted", 2));
    compact();
    upsert("last", 1, "v");
    while (!seen.getLast().equals("last 1 v")) {
      seen.add(next(changes));
    }
    changes.cancel();
    assertThat(seen).doesNotHaveDuplicates().endsWith("busy 50 v", "deleted 2 none", "last 1 v");
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void generatedCallsHaveTheResultsOfPekkosOwnStore(long seed) {
    var comparison = new Comparison(new Random(seed));
    for (int step = 0; step < Integer.getInteger("steps", 120); step++) {
      comparison.step();
    }
  }

  /// The same calls on this store and on that of Pekko's test kit. That one checks no revision, so
  /// it gets only the writes with the right one.
  private final class Comparison {
    private static final List<String> IDS = List.of("a", "a/", "a\0", "Cart|1", "ä b\n", "", "z");
    private static final List<String> TAGS = List.of("t", "t u+%", "");

    private final Random random;
    private final PersistenceTestKitDurableStateStore<Object> reference =
        (PersistenceTestKitDurableStateStore<Object>)
            new PersistenceTestKitDurableStateStoreProvider(
                    (ExtendedActorSystem) Adapter.toClassic(application.system))
                .javadslDurableStateStore();

    /// The offset of this store for each one that the reference has returned.
    private final Map<Offset, Offset> offsets = new HashMap<>();

    private final List<Offset> returned = new ArrayList<>(List.of(Offset.noOffset()));

    Comparison(Random random) {
      this.random = random;
      offsets.put(Offset.noOffset(), Offset.noOffset());
    }

    private <T> T any(List<T> choices) {
      return choices.get(random.nextInt(choices.size()));
    }

    void step() {
      var id = any(IDS);
      long next = get(reference.getObject(id)).revision() + 1;
      long wrong = next > 1 && random.nextBoolean() ? random.nextLong(1, next) : next + 1;
      switch (random.nextInt(8)) {
        case 0 -> assertThat(get(succeeds(store.upsertObject(id, wrong, "w", "t")))).isFalse();
        case 1 -> assertThat(get(succeeds(store.deleteObject(id, wrong)))).isFalse();
        case 2 -> delete(id, next);
        case 3 -> compareChanges(any(TAGS));
        case 4 -> compareIds(Optional.of(id).filter(_ -> random.nextBoolean()));
        case 5 -> compact();
        default -> upsertBoth(id, any(TAGS));
      }
      assertThat(application.read(id)).isEqualTo(StoreApplication.read(reference, id));
    }

    private void upsertBoth(String id, String tag) {
      long next = get(reference.getObject(id)).revision() + 1;
      var state = new Note("n" + random.nextInt());
      get(reference.upsertObject(id, next, state, tag));
      get(store.upsertObject(id, next, state, tag));
    }

    /// The reference ignores the deletion of an entity that it does not know.
    private void delete(String id, long next) {
      if (next > 1) {
        get(reference.deleteObject(id, next));
        get(store.deleteObject(id, next));
      }
    }

    /// The query of the reference ends only if the newest change has its tag.
    private void compareChanges(String tag) {
      upsertBoth(any(IDS), tag);
      var offset = any(returned);
      var expected = application.list(reference.currentChanges(tag, offset));
      var actual = application.list(store.currentChanges(tag, offsets.get(offset)));
      assertThat(described(actual)).isEqualTo(described(expected));
      for (int i = 0; i < actual.size(); i++) {
        returned.add(expected.get(i).offset());
        offsets.put(expected.get(i).offset(), actual.get(i).offset());
      }
    }

    private void compareIds(Optional<String> after) {
      int limit = random.nextInt(1, 9);
      assertThat(application.list(store.currentPersistenceIds(after, limit)))
          .isEqualTo(application.list(reference.currentPersistenceIds(after, limit)));
    }
  }
}
