package torture.ask;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sampo.client.WatchUpdate;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Violation;
import sampo.tools.verify.watches.EventHistory;

/// Correct histories of `SampoClient` are accepted, and each broken guarantee is reported.
final class AskCheckersTest {

  private static final String KEY = "k";
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  /// A key is put at the revisions 2, 3 and 5, and another one exists from revision 4 to 6.
  private static final List<Event> EVENTS =
      List.of(
          put(KEY, 1, 2, 2, 1),
          put(KEY, 2, 3, 2, 2),
          put("other", 1, 4, 4, 1),
          put(KEY, 3, 5, 2, 3),
          deletion("other", 6));

  private static Event put(String key, long value, long revision, long created, long version) {
    return Event.newBuilder()
        .setKv(
            KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(Long.toString(value)))
                .setModRevision(revision)
                .setCreateRevision(created)
                .setVersion(version))
        .build();
  }

  private static Event deletion(String key, long revision) {
    return Event.newBuilder()
        .setType(Event.EventType.DELETE)
        .setKv(KeyValue.newBuilder().setKey(ByteString.copyFromUtf8(key)).setModRevision(revision))
        .build();
  }

  private static List<Guarantee> broken(Consumer<Consumer<Violation>> judge) {
    var violations = new ArrayList<Violation>();
    judge.accept(violations::add);
    return violations.stream().map(Violation::guarantee).toList();
  }

  /// The guarantees that a client breaks whose first puts have these effects.
  private static List<Guarantee> brokenByPuts(List<Event> events, PutAttempt.Effect... effects) {
    return brokenByPuts(true, events, effects);
  }

  private static List<Guarantee> brokenByPuts(
      boolean isNumbered, List<Event> events, PutAttempt.Effect... effects) {
    var attempts = new ArrayList<PutAttempt>();
    for (var effect : effects) {
      attempts.add(new PutAttempt(ByteString.copyFromUtf8(KEY), attempts.size() + 1, 0, 0, effect));
    }
    return broken(violations ->
        PutChecker.judge(
            "a client", attempts, isNumbered, EventHistory.of(events.stream()), violations));
  }

  private static PutAttempt.Effect at(long revision) {
    return new PutAttempt.Once(revision);
  }

  private static final PutAttempt.Effect UNKNOWN = new PutAttempt.Unknown();
  private static final PutAttempt.Effect NONE = new PutAttempt.None("refused");

  @Test
  void aPutThatSucceedsTakesEffectOnce() {
    assertThat(brokenByPuts(EVENTS, at(2), at(3), at(5))).isEmpty();
    assertThat(brokenByPuts(EVENTS, at(2), at(4), at(5)))
        .as("another revision than that of the response")
        .containsExactly(Guarantee.TAKES_EFFECT_ONCE);
    assertThat(brokenByPuts(EVENTS, at(2), at(3), at(5), at(6)))
        .as("no effect")
        .containsExactly(Guarantee.TAKES_EFFECT_ONCE);
    var twice = List.of(put(KEY, 1, 2, 2, 1), put(KEY, 1, 3, 2, 2));
    assertThat(brokenByPuts(twice, at(2))).containsExactly(Guarantee.TAKES_EFFECT_ONCE);
  }

  @Test
  void aPutOfUnknownOutcomeTakesEffectAtMostOnce() {
    assertThat(brokenByPuts(EVENTS, at(2), UNKNOWN, at(5), UNKNOWN)).isEmpty();
    var twice = List.of(put(KEY, 1, 2, 2, 1), put(KEY, 1, 3, 2, 2));
    assertThat(brokenByPuts(twice, UNKNOWN)).containsExactly(Guarantee.TAKES_EFFECT_ONCE);
  }

  @Test
  void aPutThatIsRefusedHasNoEffect() {
    assertThat(brokenByPuts(EVENTS, at(2), at(3), at(5), NONE)).isEmpty();
    assertThat(brokenByPuts(EVENTS, at(2), NONE, at(5)))
        .containsExactly(Guarantee.TAKES_EFFECT_ONCE);
  }

  @Test
  void aPutTakesNoEffectAfterALaterOne() {
    var late = List.of(put(KEY, 2, 2, 2, 1), put(KEY, 1, 3, 2, 2));
    assertThat(brokenByPuts(late, UNKNOWN, at(2))).containsExactly(Guarantee.TAKES_EFFECT_ONCE);
    assertThat(brokenByPuts(false, late, UNKNOWN, at(2)))
        .as("etcd does not know its client")
        .isEmpty();
    assertThat(brokenByPuts(false, late, at(3), at(2)))
        .containsExactly(Guarantee.TAKES_EFFECT_ONCE);
  }

  private static LockTurn turn(long token, long first, long last) {
    return new LockTurn("owner " + token, token, first, last, LockTurn.End.RELEASED);
  }

  private static List<Guarantee> brokenByTurns(LockTurn... turns) {
    return broken(violations -> LockChecker.judge("a lock", Arrays.asList(turns), violations));
  }

  @Test
  void aLockHasOneOwnerAtATime() {
    assertThat(brokenByTurns(turn(7, 30, 40), turn(5, 10, 20))).isEmpty();
    assertThat(brokenByTurns(turn(5, 10, 20), turn(7, 20, 40)))
        .containsExactly(Guarantee.LOCK_HAS_ONE_OWNER);
    assertThat(brokenByTurns(turn(5, 10, 50), turn(7, 20, 30), turn(9, 40, 60)))
        .containsExactly(Guarantee.LOCK_HAS_ONE_OWNER, Guarantee.LOCK_HAS_ONE_OWNER);
  }

  @Test
  void fencingTokensGrow() {
    assertThat(brokenByTurns(turn(7, 10, 20), turn(5, 30, 40)))
        .containsExactly(Guarantee.FENCING_TOKENS_GROW);
    assertThat(brokenByTurns(turn(7, 10, 20), turn(7, 30, 40)))
        .containsExactly(Guarantee.FENCING_TOKENS_GROW);
  }

  @Test
  void aSemaphoreHasNoMoreOwnersThanPlaces() {
    var two = List.of(turn(5, 10, 50), turn(7, 20, 30), turn(9, 31, 60));
    assertThat(broken(found -> LockChecker.judgePlaces("pool", 2, two, found))).isEmpty();
    var three = List.of(turn(5, 10, 50), turn(7, 20, 30), turn(9, 30, 60));
    assertThat(broken(found -> LockChecker.judgePlaces("pool", 2, three, found)))
        .containsExactly(Guarantee.LOCK_HAS_ONE_OWNER);
  }

  @Test
  void anIncrementIsNeitherLostNorAppliedTwice() {
    var found = new ArrayList<String>();
    CounterLoad.check(List.of(1L, 3L), 1, 3, found::add);
    assertThat(found).isEmpty();
    CounterLoad.check(List.of(1L, 1L), 1, 2, found::add);
    CounterLoad.check(List.of(1L, 3L), 1, 2, found::add);
    CounterLoad.check(List.of(1L, 3L), 0, 3, found::add);
    assertThat(found).hasSize(3);
  }

  @Test
  void aDurableStateHasEachWriteOnce() {
    var found = new ArrayList<String>();
    StateLoad.check(List.of("a"), 2, List.of("unknown", "a"), found::add);
    assertThat(found).isEmpty();
    StateLoad.check(List.of("a", "b"), 1, List.of("b"), found::add);
    StateLoad.check(List.of("a"), 2, List.of("a", "a"), found::add);
    StateLoad.check(List.of("a"), 2, List.of("a"), found::add);
    assertThat(found).hasSize(3);
  }

  private static List<Guarantee> brokenByUpdates(WatchUpdate... updates) {
    return broken(violations -> {
      var judge = judge(violations);
      Stream.of(updates).forEach(update -> judge.judge(new WatchClient.Received(SECOND, update)));
    });
  }

  private static WatchChecker judge(Consumer<Violation> violations) {
    var history = EventHistory.of(EVENTS.stream());
    history.compacted(4, Long.MIN_VALUE);
    return new WatchChecker("a watch", "", history, violations);
  }

  private static WatchUpdate list(long revision, int... events) {
    return new WatchUpdate.Listed(
        revision, Arrays.stream(events).mapToObj(i -> EVENTS.get(i).getKv()).toList(), true);
  }

  private static WatchUpdate events(long revision, int... events) {
    return new WatchUpdate.Events(revision, Arrays.stream(events).mapToObj(EVENTS::get).toList());
  }

  @Test
  void aClientHasExactlyTheKeysOfTheStore() {
    assertThat(brokenByUpdates(list(3, 1), events(4, 2), events(6, 3, 4))).isEmpty();
    assertThat(brokenByUpdates(list(4, 1))).containsExactly(Guarantee.NEVER_WRONG);
    assertThat(brokenByUpdates(list(3, 1, 2))).containsExactly(Guarantee.NEVER_WRONG);
    assertThat(brokenByUpdates(list(3, 1), events(6, 3, 4)))
        .as("a missing event")
        .containsExactly(Guarantee.BOOKMARKABLE);
    assertThat(brokenByUpdates(list(3, 1), new WatchUpdate.Progress(4)))
        .as("progress past a missing event")
        .containsExactly(Guarantee.BOOKMARKABLE);
  }

  @Test
  void theRevisionsOfAKeyGrow() {
    assertThat(brokenByUpdates(list(2, 0), events(5, 1, 2, 3), events(5, 1)))
        .contains(Guarantee.BOOKMARKABLE);
    assertThat(brokenByUpdates(list(2, 0), events(5, 3, 2, 1))).contains(Guarantee.ORDERED);
  }

  @Test
  void changesAreOnlyLostToCompactions() {
    assertThat(brokenByUpdates(list(2, 0), new WatchUpdate.Compacted(3), list(6, 3))).isEmpty();
    assertThat(brokenByUpdates(list(4, 1, 2), new WatchUpdate.Compacted(5), list(6, 3)))
        .containsExactly(Guarantee.RESUMABLE);
    assertThat(brokenByUpdates(list(2, 0), new WatchUpdate.Compacted(3), events(5, 3)))
        .as("changes without a new list")
        .contains(Guarantee.RESUMABLE);
  }

  /// Members serve writes for the first 20 s, and then from 40 s on.
  @Test
  void aWaitingClientKeepsUpWhileMembersServe() {
    var served =
        new ServedTime(LongStream.range(0, 600).map(i -> (i < 200 ? i : i + 200) * SECOND / 10));
    assertThat(brokenByDelay(served, 1, 10)).isEmpty();
    assertThat(brokenByDelay(served, 1, 18)).containsExactly(Guarantee.KEEPS_UP);
    assertThat(brokenByDelay(served, 18, 45)).as("while no member served").isEmpty();
    assertThat(brokenByDelay(served, 18, 55)).containsExactly(Guarantee.KEEPS_UP);
  }

  private static List<Guarantee> brokenByDelay(ServedTime served, long put, long received) {
    return broken(violations -> {
      var judge = judge(violations);
      judge.judge(new WatchClient.Received(0, list(2, 0)));
      judge.judge(new WatchClient.Received(received * SECOND, events(3, 1)));
      var key = ByteString.copyFromUtf8(KEY);
      var attempt = new PutAttempt(key, 2, 0, put * SECOND, at(3));
      judge.judgeDelays(List.of(attempt), served);
    });
  }
}
