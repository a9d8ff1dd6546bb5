package sampo.tools.verify.watches;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.tools.verify.watches.WatchFixture.ALL;
import static sampo.tools.verify.watches.WatchFixture.RECREATED_A;
import static sampo.tools.verify.watches.WatchFixture.WROTE_B;
import static sampo.tools.verify.watches.WatchFixture.utf8;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Violation;

/// An event history must follow from the requests of the clients and lead to the keys that exist at
/// the end.
final class EventHistoryCheckerTest {

  private static final List<KeyValue> FINAL_PAIRS = List.of(RECREATED_A.getKv(), WROTE_B.getKv());

  private final List<Violation> violations = new ArrayList<>();
  private final EventHistoryChecker judge = new EventHistoryChecker(violations::add);

  @Test
  void acceptsEventsThatWereRequestedAndLeadToTheFinalKeys() {
    attemptAll();
    judge.acknowledged(WatchFixture.eventHistory(), utf8("a"), 4, Optional.of(utf8("3")));
    judge.acknowledged(WatchFixture.eventHistory(), utf8("a"), 5, Optional.empty());
    assertThat(broken(ALL.stream(), FINAL_PAIRS)).isEmpty();
  }

  @Test
  void anAcknowledgedWriteHasAnEvent() {
    judge.acknowledged(WatchFixture.eventHistory(), utf8("a"), 4, Optional.of(utf8("4")));
    judge.acknowledged(WatchFixture.eventHistory(), utf8("a"), 3, Optional.of(utf8("3")));
    judge.acknowledged(WatchFixture.eventHistory(), utf8("b"), 4, Optional.empty());
    assertThat(violations)
        .extracting(Violation::guarantee)
        .hasSize(3)
        .containsOnly(Guarantee.NEVER_WRONG);
  }

  @Test
  void everyPutWasRequested() {
    attemptAll();
    Event unrequested = WatchFixture.put("c", "5", 7, 7, 1, null);
    assertThat(
            broken(
                Stream.concat(ALL.stream(), Stream.of(unrequested)),
                Stream.concat(FINAL_PAIRS.stream(), Stream.of(unrequested.getKv())).toList()))
        .containsExactly(Guarantee.NEVER_WRONG);
  }

  @Test
  void everyDeletionWasRequested() {
    attemptPuts();
    assertThat(broken(ALL.stream(), FINAL_PAIRS)).containsExactly(Guarantee.NEVER_WRONG);
  }

  @Test
  void eachEventFollowsFromTheEventsBefore() {
    attemptAll();
    assertThat(
            broken(
                ALL.stream().filter(event -> !event.equals(WatchFixture.CREATED_B)), FINAL_PAIRS))
        .containsExactly(Guarantee.PREVIOUS_PAIR, Guarantee.CREATION);
  }

  @Test
  void theEventsLeadToTheFinalKeys() {
    attemptAll();
    assertThat(broken(ALL.stream(), List.of(WROTE_B.getKv())))
        .containsExactly(Guarantee.NEVER_WRONG);
    assertThat(broken(ALL.stream().filter(event -> !event.equals(RECREATED_A)), FINAL_PAIRS))
        .containsOnly(Guarantee.NEVER_WRONG);
  }

  private void attemptAll() {
    attemptPuts();
    judge.attemptedDeletion(utf8("a"));
  }

  private void attemptPuts() {
    ALL.forEach(event -> judge.attemptedPut(event.getKv().getKey(), event.getKv().getValue()));
  }

  private List<Guarantee> broken(Stream<Event> events, List<KeyValue> finalPairs) {
    judge.judge(EventHistory.of(events), finalPairs);
    return violations.stream().map(Violation::guarantee).toList();
  }
}
