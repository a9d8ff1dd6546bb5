package sampo.pekko.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static sampo.pekko.journal.JournalApplication.get;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.api.ask.AskProtocol.Kind;
import sampo.client.ClientException;
import sampo.client.HeldRequest;
import sampo.client.TinyCluster;
import sampo.client.TinyMember;
import sampo.etcd.EtcdError;
import sampo.pekko.journal.JournalApplication.Recovered;

/// The plugins when requests are lost, late or rejected, and their stored format. The client does
/// not retry writes here, as over gRPC.
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class JournalFaultsTest {

  private static final long ALL = Long.MAX_VALUE;

  private final TinyCluster cluster = new TinyCluster();
  private final TinyMember member = cluster.start();
  private final JournalApplication east = start(Map.of());
  private final JournalApplication west = start(Map.of());
  private final JournalApplication impatient =
      start(
          Map.of(
              SampoJournal.IDENTIFIER + ".retry-for", "0 s",
              SampoSnapshotStore.IDENTIFIER + ".retry-for", "0 s"));

  private JournalApplication start(Map<String, ?> more) {
    Map<String, Object> settings = new HashMap<>(more);
    settings.put("sampo.client.contact-points", List.of(member.address()));
    settings.put("sampo.client.repeat-writes", false);
    return new JournalApplication(settings);
  }

  @AfterEach
  void serve() {
    member.serveAll();
  }

  @AfterAll
  void stop() {
    List.of(east, west, impatient).forEach(JournalApplication::close);
    cluster.close();
  }

  private HeldRequest holdNext(Kind kind, String containing) {
    return new HeldRequest(member, kind, request -> request.toStringUtf8().contains(containing));
  }

  @ParameterizedTest
  @CsvSource({"true,TIMEOUT", "false,TIMEOUT", "true,RESPONSE_LOST", "false,TOO_MANY_REQUESTS"})
  void anAppendWithoutAResponseTakesEffectOnce(boolean isApplied, EtcdError error) {
    var id = isApplied + " " + error.name();
    var held = new HeldRequest(member, Kind.TXN);
    var write = east.append(id, 1, "a", "b");
    if (isApplied) {
      held.apply();
      await().until(() -> west.recover(id).highest() == 2);
      get(west.append(id, 3, "c"));
    }
    held.respond(error);

    assertThat(get(write)).isEmpty();
    assertThat(west.recover(id).events()).startsWith("a", "b").hasSize(isApplied ? 3 : 2);
  }

  @Test
  void aRetryDoesNotMistakeAnEqualEventOfAnotherIncarnationForItsOwn() {
    var held = new HeldRequest(member, Kind.TXN);
    var write = east.append("equal", 1, "a");
    held.awaitArrival();
    get(west.append("equal", 1, "a"));
    held.respond(EtcdError.TIMEOUT);
    assertThatThrownBy(() -> get(write)).hasMessageContaining("is 1 and not 0");
  }

  @Test
  void anAppendThatWasGivenUpFailsAndCannotOverwriteLaterOnes() {
    var held = new HeldRequest(member, Kind.TXN);
    var write = impatient.append("late", 1, "late");
    held.respond(EtcdError.TIMEOUT);
    assertThatThrownBy(() -> get(write)).hasCauseInstanceOf(ClientException.OutcomeUnknown.class);
    get(west.append("late", 1, "a"));
    held.apply();
    get(west.append("late", 2, "b"));
    assertThat(west.recover("late")).isEqualTo(new Recovered(List.of("a", "b"), 2));
  }

  @Test
  void lateDeletionsSpareLaterEventsAndSnapshots() {
    get(west.append("spared", 1, "a"));
    get(west.save("spared", 1, "a"));
    var ofEvents = new HeldRequest(member, Kind.TXN);
    var deletion = east.delete("spared", ALL);
    ofEvents.respond(EtcdError.TIMEOUT);
    get(deletion);
    var ofSnapshots = new HeldRequest(member, Kind.TXN);
    deletion = east.deleteSnapshots("spared", 0, ALL);
    ofSnapshots.respond(EtcdError.TIMEOUT);
    get(deletion);
    get(west.append("spared", 2, "b"));
    get(west.save("spared", 2, "b"));

    ofEvents.apply();
    ofSnapshots.apply();

    get(west.append("spared", 3, "c"));
    assertThat(west.recover("spared").events()).containsExactly("b", "c");
    assertThat(west.load("spared")).contains("b");
  }

  @Test
  void aRecoveryWaitsForTheWriteOfItsPredecessor() {
    var held = new HeldRequest(member, Kind.TXN);
    var _ = east.append("restarted", 1, "a");
    var recovery = east.replay("restarted", 1, ALL, ALL);
    held.awaitArrival();
    east.recover("another entity");
    held.respond(EtcdError.TIMEOUT);
    assertThat(get(recovery)).isEqualTo(new Recovered(List.of("a"), 1));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, 10, 150, 300})
  void aRecoveryOutlastsACompactionAndFailsIfADeletionOvertakesIt(long deleted) {
    var id = "overtaken" + deleted;
    get(west.write(id, 1, List.of(Collections.nCopies(300, "a"))));
    var secondPage = holdNext(Kind.RANGE, id + "/0000000000000000017\u0012");
    var recovery = east.replay(id, 1, ALL, ALL);
    secondPage.awaitArrival();
    get(west.delete(id, deleted));
    get(west.client.compact(get(west.client.put("other", "")).getHeader().getRevision()));
    secondPage.serve();

    if (deleted < 100) {
      assertThat(get(recovery).events()).hasSize(300);
    } else {
      assertThatThrownBy(() -> get(recovery)).hasMessageContaining("deleted during its recovery");
    }
  }

  @Test
  void aPageThatIsTooLargeIsReadInSmallerOnes() {
    get(west.write("pages", 1, List.of(Collections.nCopies(300, "a"))));
    var page = holdNext(Kind.RANGE, "events/pages/");
    var recovery = east.replay("pages", 1, ALL, ALL);
    page.respond(EtcdError.READS_TOO_MUCH);
    assertThat(get(recovery).events()).hasSize(300);
  }

  @Test
  void aFullPrefixFailsOnlyItsOwnEntitiesAndOpensNoBreaker() {
    var combined = new AtomicInteger();
    member.reject(
        (_, request) -> {
          var text = request.toStringUtf8();
          combined.addAndGet(text.contains("events/full") && text.contains("events/free") ? 1 : 0);
          return text.contains("events/full") && text.contains("highest/full");
        },
        EtcdError.PREFIX_FULL);
    var writes =
        IntStream.range(0, 400)
            .mapToObj(i -> east.append((i % 2 == 0 ? "full" : "free") + i, 1, "a"))
            .toList();

    for (int i = 0; i < writes.size(); i += 2) {
      var refused = writes.get(i);
      assertThatThrownBy(() -> get(refused)).hasMessageContaining("the store is full");
      assertThat(get(writes.get(i + 1))).isEmpty();
    }
    assertThat(combined).hasPositiveValue();
    for (int i = 0; i < 20; i++) {
      assertThatThrownBy(() -> get(east.append("full", 1, "a"))).hasMessageContaining("is full");
    }
    assertThat(east.recover("free1").events()).containsExactly("a");
  }

  /// Pekko deletes the snapshot of that number after a failed save.
  @Test
  void aFailedSaveKeepsTheEarlierSnapshotAndLeavesNoParts() {
    get(east.save("kept", 5, "earlier"));
    var commit = holdNext(Kind.TXN, "/2/0");
    var large = east.save("kept", 5, new byte[1 << 20]);
    commit.respond(EtcdError.NO_SPACE);
    assertThatThrownBy(() -> get(large)).hasMessageContaining("the store is full");

    assertThat(east.load("kept")).contains("earlier");
    assertThat(west.count("pekko/snapshots/kept/")).isEqualTo(1);
  }

  @Test
  void aSnapshotWhosePartsAreDeletedDuringItsSaveNeverExists() {
    get(west.save("torn", 1, "whole"));
    var commit = holdNext(Kind.TXN, "/2/0");
    var large = east.save("torn", 2, new byte[1 << 20]);
    commit.awaitArrival();
    assertThat(west.load("torn")).contains("whole");
    get(west.deleteSnapshots("torn", 2, 2));
    commit.serve();

    assertThatThrownBy(() -> get(large)).hasMessageContaining("deleted or replaced");
    assertThat(west.load("torn")).contains("whole");
  }

  @Test
  void aSnapshotThatIsReplacedDuringItsLoadIsLoadedAgain() {
    get(west.save("replaced", 1, new byte[1 << 20]));
    var secondPart = holdNext(Kind.RANGE, "/2/1");
    var loaded = east.load("replaced", ALL);
    secondPart.awaitArrival();
    get(west.save("replaced", 1, "new"));
    secondPart.serve();
    assertThat(get(loaded)).contains("new");
  }

  @Test
  void aSnapshotBeyondTheLimitFailsBeforeAnyWrite() {
    assertThatThrownBy(() -> get(east.save("huge", 1, new byte[100 << 20])))
        .hasMessageContaining("the limit is 100 MiB");
    assertThat(west.count("pekko/snapshots/huge/")).isZero();
  }

  @Test
  void anEntityAndAQueryThatAreAheadOfARestoredStoreFail() {
    get(east.append("restored", 1, "a", "b"));
    var query = west.queries().eventsByPersistenceId("restored", 0, ALL);
    var events = query.runWith(Sink.queue(), west.system);
    get(events.pull());
    get(events.pull());

    get(west.client.put("pekko/journal/highest/restored", "1 0000000000000000001"));

    assertThatThrownBy(() -> get(events.pull())).hasMessageContaining("the store was restored");
    assertThatThrownBy(() -> get(east.append("restored", 3, "c"))).hasMessageContaining("not 2");
  }

  /// Stored data have these keys and values, so they must stay readable.
  @Test
  void theFormatIsThatOfTheGuide() {
    var value = "1 1767225600000 5 20  20  w%2B1 v+2 carts\nbreadmeta";
    get(west.client.put("pekko/journal/events/Cart|a%2Fb%25/0000000000000000007", value));
    get(west.client.put("pekko/journal/highest/Cart|a%2Fb%25", "1 0000000000000000007"));
    var snapshot = "pekko/snapshots/Cart|a%2Fb%25/9223372036854775800/1767225600000/w/2/";
    get(west.client.put(snapshot + "0", "1 1767225600000 5 20   \nbr"));
    get(west.client.put(snapshot + "1", "ead"));

    var read = west.list(west.queries().currentEventsByPersistenceId("Cart|a/b%", 0, ALL));
    assertThat(read)
        .map(one -> List.of(one.sequenceNr(), one.timestamp(), one.event(), one.getEventMetaData()))
        .containsExactly(List.of(7L, 1767225600000L, "bread", Optional.of("meta")));
    assertThat(get(west.load("Cart|a/b%", 7))).contains("bread");
    assertThat(get(west.load("Cart|a/b%", 6))).isEmpty();
    var tagged = new Tagged("bread", Set.of("carts"));
    var event = PersistentRepr.apply(tagged, 7, "", "v 2", false, null, "w+1").withMetadata("meta");
    assertThat(StoredEvent.encode(event, 1767225600000L, SerializationExtension.get(west.system)))
        .isEqualTo(ByteString.copyFromUtf8(value));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "2 0 1 20    w \na", "1 0 2 20    w \na", "1 0 1 20   \na", "1 0"})
  void aValueOfAnotherFormatFailsTheRecovery(String value) {
    get(west.client.put("pekko/journal/events/foreign/0000000000000000001", value));
    get(west.client.put("pekko/journal/highest/foreign", "1 0000000000000000001"));
    assertThatThrownBy(() -> west.recover("foreign")).hasMessageContaining("of format 1");
  }
}
