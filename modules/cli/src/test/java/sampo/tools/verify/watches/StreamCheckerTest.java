package sampo.tools.verify.watches;

import static org.assertj.core.api.Assertions.assertThat;
import static sampo.tools.verify.watches.WatchFixture.CREATED_A;
import static sampo.tools.verify.watches.WatchFixture.CREATED_B;
import static sampo.tools.verify.watches.WatchFixture.DELETED_A;
import static sampo.tools.verify.watches.WatchFixture.RECREATED_A;
import static sampo.tools.verify.watches.WatchFixture.WROTE_A;
import static sampo.tools.verify.watches.WatchFixture.WROTE_B;
import static sampo.tools.verify.watches.WatchFixture.broken;
import static sampo.tools.verify.watches.WatchFixture.canceled;
import static sampo.tools.verify.watches.WatchFixture.compacted;
import static sampo.tools.verify.watches.WatchFixture.created;
import static sampo.tools.verify.watches.WatchFixture.events;
import static sampo.tools.verify.watches.WatchFixture.fragment;
import static sampo.tools.verify.watches.WatchFixture.from;
import static sampo.tools.verify.watches.WatchFixture.progress;
import static sampo.tools.verify.watches.WatchFixture.sentCancel;
import static sampo.tools.verify.watches.WatchFixture.sentCreate;
import static sampo.tools.verify.watches.WatchFixture.utf8;

import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.WatchCreateRequest;
import sampo.etcd.etcdserverpb.WatchCreateRequest.FilterType;
import sampo.etcd.mvccpb.Event;
import sampo.tools.verify.Guarantee;

/// Correct streams are accepted, and each broken guarantee about watches is reported.
final class StreamCheckerTest {

  @Test
  void aResponseMayHaveAnyNumberOfWholeRevisions() {
    assertThat(
            broken(
                2,
                events(CREATED_A, CREATED_B),
                events(WROTE_A, WROTE_B, DELETED_A),
                progress(5),
                events(RECREATED_A),
                progress(6)))
        .isEmpty();
    assertThat(broken(0)).isEmpty();
    assertThat(broken(4, events(WROTE_A, WROTE_B))).isEmpty();
  }

  @Test
  void revisionsNeverDecrease() {
    assertThat(broken(2, events(CREATED_A), events(WROTE_A, WROTE_B), events(CREATED_B)))
        .containsExactly(Guarantee.ORDERED);
    assertThat(broken(2, events(CREATED_A, CREATED_B), events(WROTE_B, WROTE_A)))
        .containsExactly(Guarantee.ORDERED);
  }

  @Test
  void noEventIsSentTwice() {
    assertThat(broken(2, events(CREATED_A, CREATED_B), events(CREATED_A)))
        .containsExactly(Guarantee.UNIQUE);
  }

  @Test
  void noEventIsMissing() {
    assertThat(broken(2, events(CREATED_A), events(WROTE_A, WROTE_B)))
        .containsExactly(Guarantee.RELIABLE);
  }

  @Test
  void aRevisionIsInOneResponse() {
    assertThat(broken(4, events(WROTE_A), events(WROTE_B))).containsOnly(Guarantee.ATOMIC);
    assertThat(broken(4, events(WROTE_A), events(DELETED_A))).containsExactly(Guarantee.ATOMIC);
  }

  @Test
  void fragmentsAreSentOnlyIfRequested() {
    var fragments = from(4).toBuilder().setFragment(true).build();
    assertThat(broken(fragments, fragment(WROTE_A), events(WROTE_B))).isEmpty();
    assertThat(broken(4, fragment(WROTE_A), events(WROTE_B))).containsExactly(Guarantee.ATOMIC);
    assertThat(broken(fragments, fragment(WROTE_A), progress(6))).contains(Guarantee.ATOMIC);
    assertThat(broken(fragments, fragment(WROTE_A))).as("a stream that broke in between").isEmpty();
  }

  @Test
  void aWatcherReceivesAllEventsFromItsStartRevision() {
    assertThat(broken(2, events(CREATED_B))).containsExactly(Guarantee.RESUMABLE);
  }

  @Test
  void aCompactionCancelsOnlyAWatcherThatIsBehindIt() {
    assertThat(broken(2, canceled(0, 3))).isEmpty();
    assertThat(broken(3, canceled(0, 3))).containsExactly(Guarantee.RESUMABLE);
    assertThat(broken(2, events(CREATED_A, CREATED_B), canceled(0, 4)))
        .containsExactly(Guarantee.RESUMABLE);
  }

  @Test
  void allEventsUpToAProgressNotificationHaveBeenSent() {
    assertThat(broken(2, events(CREATED_A), progress(3))).containsExactly(Guarantee.BOOKMARKABLE);
    assertThat(broken(7, progress(6))).isEmpty();
    assertThat(broken(8, progress(6))).containsExactly(Guarantee.BOOKMARKABLE);
  }

  @Test
  void noEventUpToAProgressNotificationIsSentLater() {
    assertThat(broken(2, events(CREATED_A), progress(3), events(CREATED_B)))
        .containsExactly(Guarantee.BOOKMARKABLE, Guarantee.BOOKMARKABLE);
  }

  @Test
  void progressNeverDecreases() {
    assertThat(broken(4, events(WROTE_A, WROTE_B), progress(4), progress(3)))
        .contains(Guarantee.BOOKMARKABLE);
  }

  @Test
  void onlyMatchingEventsAreSent() {
    var onlyA = WatchCreateRequest.newBuilder().setKey(utf8("a")).setStartRevision(3);
    assertThat(broken(onlyA.build(), events(withoutPrevious(WROTE_A)))).isEmpty();
    assertThat(broken(onlyA.build(), events(withoutPrevious(CREATED_B))))
        .containsExactly(Guarantee.FILTERED);
    var noPuts = from(4).toBuilder().addFilters(FilterType.NOPUT).build();
    assertThat(broken(noPuts, events(DELETED_A))).isEmpty();
    assertThat(broken(noPuts, events(DELETED_A), events(RECREATED_A)))
        .containsExactly(Guarantee.FILTERED);
    var noDeletions = from(5).toBuilder().addFilters(FilterType.NODELETE).build();
    assertThat(broken(noDeletions, events(DELETED_A))).containsExactly(Guarantee.FILTERED);
  }

  @Test
  void theCreateRevisionIsThatOfTheFirstPut() {
    var createdTwice = RECREATED_A.toBuilder();
    createdTwice.getKvBuilder().setCreateRevision(2).setVersion(3);
    assertThat(broken(6, events(createdTwice.build()))).containsExactly(Guarantee.CREATION);
  }

  @Test
  void thePreviousPairIsRight() {
    var wrong = DELETED_A.toBuilder().setPrevKv(CREATED_A.getKv()).build();
    assertThat(broken(5, events(wrong))).containsExactly(Guarantee.PREVIOUS_PAIR);
    assertThat(broken(5, events(withoutPrevious(DELETED_A))))
        .containsExactly(Guarantee.PREVIOUS_PAIR);
    var unasked = from(5).toBuilder().setPrevKv(false).build();
    assertThat(broken(unasked, events(DELETED_A))).containsExactly(Guarantee.PREVIOUS_PAIR);
  }

  @Test
  void thePreviousPairMayBeCompacted() {
    EventHistory eventHistory = WatchFixture.eventHistory();
    eventHistory.compacted(5, Long.MIN_VALUE);
    assertThat(
            broken(
                eventHistory,
                List.of(sentCreate(from(5)), created(0), events(withoutPrevious(DELETED_A)))))
        .isEmpty();
  }

  @Test
  void noPreviousPairIsMissingBeforeACompactionIsRequested() {
    EventHistory eventHistory = WatchFixture.eventHistory();
    eventHistory.compacted(5, 1);
    assertThat(
            broken(
                eventHistory,
                List.of(sentCreate(from(5)), created(0), events(withoutPrevious(DELETED_A)))))
        .containsExactly(Guarantee.PREVIOUS_PAIR);
  }

  @Test
  void aWatcherBelowTheCompactedRevisionIsOnlyCanceled() {
    assertThat(broken(List.of(compacted(4), sentCreate(from(3)), created(0), canceled(0, 4))))
        .isEmpty();
    assertThat(
            broken(
                List.of(compacted(4), sentCreate(from(4)), created(0), events(WROTE_A, WROTE_B))))
        .isEmpty();
    assertThat(broken(List.of(compacted(4), sentCreate(from(3)), created(0), events(CREATED_B))))
        .containsExactly(Guarantee.COMPACTED_FOR_GOOD);
    assertThat(broken(List.of(compacted(4), sentCreate(from(2)), created(0), canceled(0, 3))))
        .containsExactly(Guarantee.COMPACTED_FOR_GOOD);
    assertThat(broken(List.of(sentCreate(from(3)), compacted(4), created(0), events(CREATED_B))))
        .isEmpty();
  }

  @Test
  void noEventIsBeforeTheStartRevision() {
    assertThat(broken(4, events(CREATED_B))).containsExactly(Guarantee.NEVER_BACK_IN_TIME);
  }

  @Test
  void aWatcherIsCreatedOnceAndCanceledOnce() {
    assertThat(broken(2, canceled(0, 3), canceled(0, 3))).containsExactly(Guarantee.ANSWERED_ONCE);
    assertThat(broken(2, canceled(0, 3), sentCancel(0), canceled(0, 0))).isEmpty();
    assertThat(broken(2, sentCancel(0), canceled(0, 0))).isEmpty();
    assertThat(broken(2, canceled(0, 0))).containsExactly(Guarantee.ANSWERED_ONCE);
    assertThat(broken(2, created(1))).containsExactly(Guarantee.ANSWERED_ONCE);
  }

  @Test
  void noTwoWatchersHaveOneId() {
    assertThat(broken(List.of(sentCreate(from(2)), created(0), sentCreate(from(2)), created(0))))
        .containsExactly(Guarantee.ANSWERED_ONCE);
  }

  @Test
  void noEventIsSentAfterTheCancellation() {
    assertThat(broken(2, sentCancel(0), canceled(0, 0), events(CREATED_A)))
        .containsExactly(Guarantee.ANSWERED_ONCE);
  }

  @Test
  void onlyRealEventsAreSent() {
    assertThat(broken(2, events(CREATED_A), events(WatchFixture.put("c", "5", 3, 3, 1, null))))
        .containsExactly(Guarantee.NEVER_WRONG);
    var otherValue = RECREATED_A.toBuilder();
    otherValue.getKvBuilder().setValue(utf8("5"));
    assertThat(broken(6, events(otherValue.build()))).containsExactly(Guarantee.NEVER_WRONG);
  }

  private static Event withoutPrevious(Event event) {
    return event.toBuilder().clearPrevKv().build();
  }
}
