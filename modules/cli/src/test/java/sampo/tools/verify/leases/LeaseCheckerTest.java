package sampo.tools.verify.leases;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.tools.verify.Guarantee;
import sampo.tools.verify.Violation;
import sampo.tools.verify.watches.EventHistory;

/// Correct histories of leases are accepted, and each broken guarantee is reported. Times are in
/// seconds. Clients observe each revision at the second with the same number.
final class LeaseCheckerTest {

  private static final long LEASE = 77;
  private static final long OTHER = 78;
  private static final Event ONE = put("one", 2);
  private static final Event TWO = put("two", 3);
  private static final LeaseOperation GRANTED = confirmed(0, 5);

  @Test
  void aLeaseEndsAfterItsTtlWithAllItsKeys() {
    assertThat(
            broken(
                List.of(GRANTED, attached(ONE), attached(TWO), confirmed(4, 5)),
                ONE,
                TWO,
                deleted(ONE, 10),
                deleted(TWO, 10)))
        .isEmpty();
  }

  @Test
  void aLeaseThatIsRevokedEndsAtOnce() {
    assertThat(broken(List.of(GRANTED, attached(ONE), revoked(3, 4)), ONE, deleted(ONE, 4)))
        .isEmpty();
    assertThat(
            broken(
                List.of(GRANTED, attached(ONE), revokedWithoutResponse(3)), ONE, deleted(ONE, 4)))
        .as("revoked without a response")
        .isEmpty();
  }

  @Test
  void noKeyIsDeletedBeforeTheTtlOfItsLease() {
    assertThat(broken(List.of(GRANTED, attached(ONE)), ONE, deleted(ONE, 4)))
        .containsExactly(Guarantee.LEASE_NOT_ENDED_EARLY);
    assertThat(broken(List.of(GRANTED, attached(ONE), confirmed(4, 5)), ONE, deleted(ONE, 8)))
        .containsExactly(Guarantee.LEASE_NOT_ENDED_EARLY);
  }

  @Test
  void noLeaseIsReportedMissingBeforeItsTtl() {
    assertThat(
            broken(
                List.of(GRANTED, attached(ONE), new LeaseOperation.NotFound(nanos(3), nanos(4))),
                ONE,
                deleted(ONE, 6)))
        .containsExactly(Guarantee.LEASE_NOT_ENDED_EARLY);
    assertThat(
            broken(
                List.of(GRANTED, attached(ONE), new LeaseOperation.NotFound(nanos(6), nanos(7))),
                ONE,
                deleted(ONE, 6)))
        .isEmpty();
  }

  @Test
  void allKeysOfALeaseAreDeletedInOneRevision() {
    assertThat(
            broken(
                List.of(GRANTED, attached(ONE), attached(TWO)),
                ONE,
                TWO,
                deleted(ONE, 6),
                deleted(TWO, 7)))
        .containsExactly(Guarantee.LEASE_TAKES_ITS_KEYS);
  }

  @Test
  void noKeyStaysWhenItsLeaseEnds() {
    assertThat(broken(List.of(GRANTED, attached(ONE), attached(TWO)), ONE, TWO, deleted(ONE, 6)))
        .containsExactly(Guarantee.LEASE_TAKES_ITS_KEYS);
  }

  @Test
  void aLeaseThatHasEndedGetsNoKeys() {
    Event late = put("two", 8);
    assertThat(broken(List.of(GRANTED, attached(ONE), attached(late)), ONE, deleted(ONE, 6), late))
        .containsExactly(Guarantee.LEASE_TAKES_ITS_KEYS);
  }

  @Test
  void aRevokedLeaseHasNoKeysAtTheRevisionOfTheResponse() {
    assertThat(broken(List.of(GRANTED, attached(ONE), revoked(3, 4)), ONE, deleted(ONE, 6)))
        .containsExactly(Guarantee.LEASE_TAKES_ITS_KEYS);
  }

  @Test
  void aLeaseThatHasEndedIsNotRenewed() {
    assertThat(broken(List.of(GRANTED, attached(ONE), confirmed(8, 5)), ONE, deleted(ONE, 6)))
        .containsExactly(Guarantee.LEASE_ENDS_FOR_GOOD);
    assertThat(
            broken(
                List.of(GRANTED, attached(ONE), revoked(3, 4), confirmed(6, 5)),
                ONE,
                deleted(ONE, 4)))
        .containsExactly(Guarantee.LEASE_ENDS_FOR_GOOD);
  }

  @Test
  void aLeaseWithoutRenewalsEnds() {
    assertThat(broken(List.of(GRANTED, attached(ONE)), ONE)).containsExactly(Guarantee.LEASE_ENDS);
  }

  @Test
  void anAcknowledgedPutIsInTheEventHistory() {
    assertThat(broken(List.of(GRANTED, attached(ONE), attached(TWO)), ONE, deleted(ONE, 6)))
        .containsExactly(Guarantee.NEVER_WRONG);
  }

  @Test
  void aKeyMovesToTheLeaseOfItsLastPut() {
    Event moved = after(ONE, put("one", 4, OTHER));
    assertThat(
            broken(
                List.of(GRANTED, attached(ONE), attached(TWO), revoked(5, 6)),
                ONE,
                TWO,
                moved,
                deleted(TWO, 6),
                deleted(moved, 9)))
        .isEmpty();
    assertThat(
            broken(
                List.of(GRANTED, attached(ONE), attached(TWO), revoked(5, 6)),
                ONE,
                TWO,
                moved,
                deleted(moved, 6),
                deleted(TWO, 6)))
        .as("the end of the previous lease deletes the key")
        .containsExactly(Guarantee.KEY_HAS_LAST_LEASE);
    assertThat(broken(List.of(GRANTED, attached(moved)), ONE, moved, deleted(moved, 9)))
        .as("the put was meant to attach the key to this lease")
        .containsExactly(Guarantee.KEY_HAS_LAST_LEASE);
  }

  @Test
  void aKeyThatIsPutWithoutALeaseStays() {
    Event freed = after(ONE, put("one", 4, 0));
    assertThat(broken(List.of(GRANTED, attached(ONE), detached(freed)), ONE, freed)).isEmpty();
    assertThat(
            broken(List.of(GRANTED, attached(ONE), detached(freed)), ONE, freed, deleted(freed, 7)))
        .containsExactly(Guarantee.KEY_HAS_LAST_LEASE);
    Event held = after(ONE, put("one", 4));
    assertThat(broken(List.of(GRANTED, attached(ONE), detached(held)), ONE, held, deleted(held, 7)))
        .containsExactly(Guarantee.KEY_HAS_LAST_LEASE);
  }

  @Test
  void aPutWithIgnoreLeaseKeepsTheLease() {
    Event kept = after(ONE, put("one", 4));
    assertThat(broken(List.of(GRANTED, attached(ONE), kept(kept)), ONE, kept, deleted(kept, 7)))
        .isEmpty();
    Event freed = after(ONE, put("one", 4, 0));
    assertThat(broken(List.of(GRANTED, attached(ONE), kept(freed)), ONE, freed))
        .containsExactly(Guarantee.KEY_HAS_LAST_LEASE);
    assertThat(broken(List.of(GRANTED, kept(ONE)), ONE, deleted(ONE, 7)))
        .as("the key did not exist")
        .containsExactly(Guarantee.KEY_HAS_LAST_LEASE);
  }

  @Test
  void aPutWithoutAResponseTakesEffectAsRequestedOrNotAtAll() {
    Event freed = after(ONE, put("one", 4, 0));
    assertThat(
            broken(
                List.of(GRANTED, attached(ONE), withoutResponse(detached(freed))),
                ONE,
                deleted(ONE, 7)))
        .isEmpty();
    Event held = after(ONE, put("one", 4));
    assertThat(
            broken(
                List.of(GRANTED, attached(ONE), withoutResponse(detached(held))),
                ONE,
                held,
                deleted(held, 7)))
        .containsExactly(Guarantee.KEY_HAS_LAST_LEASE);
  }

  @Test
  void aLeaseThatHasEndedGetsNoKeysThoughOthersGetThemLater() {
    Event late = after(ONE, put("one", 8));
    Event moved = after(late, put("one", 9, OTHER));
    assertThat(
            broken(
                List.of(GRANTED, attached(ONE)),
                ONE,
                deleted(ONE, 6),
                late,
                moved,
                deleted(moved, 12)))
        .containsExactly(Guarantee.LEASE_TAKES_ITS_KEYS);
    assertThat(broken(List.of(GRANTED, revoked(3, 4), attached(late)), late, moved))
        .containsExactly(Guarantee.LEASE_TAKES_ITS_KEYS);
  }

  @Test
  void aLeaseIsNotShorterThanRequested() {
    assertThat(broken(List.of(granted(1, 2)))).as("a TTL above the requested one").isEmpty();
    assertThat(broken(List.of(granted(3, 2))))
        .containsExactly(Guarantee.LEASE_NOT_SHORTER_THAN_ASKED);
  }

  @Test
  void aKeepAliveStreamOutlivesItsLeases() {
    assertThat(
            broken(
                List.of(GRANTED, revoked(1, 1), new LeaseOperation.NotFound(nanos(2), nanos(3)))))
        .isEmpty();
    assertThat(
            broken(
                List.of(
                    GRANTED,
                    revoked(1, 1),
                    new LeaseOperation.StreamClosed(nanos(3), "UNAVAILABLE"))))
        .as("the member was stopped")
        .isEmpty();
    assertThat(
            broken(
                List.of(
                    GRANTED,
                    revoked(1, 1),
                    new LeaseOperation.StreamClosed(nanos(3), "NOT_FOUND"))))
        .containsExactly(Guarantee.LEASE_REPORTED_GONE);
    assertThat(
            broken(
                List.of(GRANTED, revoked(1, 1), new LeaseOperation.StreamClosed(nanos(3), "OK"))))
        .containsExactly(Guarantee.LEASE_REPORTED_GONE);
  }

  private static List<Guarantee> broken(List<LeaseOperation> operations, Event... events) {
    var violations = new ArrayList<Violation>();
    new LeaseChecker(EventHistory.of(Stream.of(events)), LeaseCheckerTest::nanos, violations::add)
        .judge(List.of(new LeaseHistory(LEASE, operations)));
    return violations.stream().map(Violation::guarantee).toList();
  }

  private static LeaseOperation confirmed(long sent, long ttl) {
    return new LeaseOperation.Confirmed(nanos(sent), nanos(sent) + 1, Duration.ofSeconds(ttl));
  }

  private static LeaseOperation attached(Event put) {
    KeyValue pair = put.getKv();
    return new LeaseOperation.Attached(
        nanos(1), pair.getKey(), pair.getValue(), OptionalLong.of(pair.getModRevision()));
  }

  private static LeaseOperation granted(long requestedTtl, long ttl) {
    return new LeaseOperation.Granted(0, Duration.ofSeconds(requestedTtl), Duration.ofSeconds(ttl));
  }

  private static LeaseOperation.Detached detached(Event put) {
    KeyValue pair = put.getKv();
    return new LeaseOperation.Detached(
        nanos(1), pair.getKey(), pair.getValue(), OptionalLong.of(pair.getModRevision()));
  }

  private static LeaseOperation withoutResponse(LeaseOperation.Detached put) {
    return new LeaseOperation.Detached(put.sent(), put.key(), put.value(), OptionalLong.empty());
  }

  private static LeaseOperation kept(Event put) {
    KeyValue pair = put.getKv();
    return new LeaseOperation.Kept(
        nanos(1), pair.getKey(), pair.getValue(), OptionalLong.of(pair.getModRevision()));
  }

  private static LeaseOperation revoked(long sent, long revision) {
    return new LeaseOperation.Revoked(nanos(sent), nanos(sent) + 1, OptionalLong.of(revision));
  }

  private static LeaseOperation revokedWithoutResponse(long sent) {
    return new LeaseOperation.Revoked(nanos(sent), Long.MAX_VALUE, OptionalLong.empty());
  }

  private static Event put(String key, long revision) {
    return put(key, revision, LEASE);
  }

  private static Event after(Event before, Event put) {
    return put.toBuilder().setPrevKv(before.getKv()).build();
  }

  private static Event put(String key, long revision, long lease) {
    return Event.newBuilder()
        .setKv(
            KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8("v" + revision))
                .setModRevision(revision)
                .setCreateRevision(revision)
                .setVersion(1)
                .setLease(lease))
        .build();
  }

  private static Event deleted(Event put, long revision) {
    return Event.newBuilder()
        .setType(Event.EventType.DELETE)
        .setKv(KeyValue.newBuilder().setKey(put.getKv().getKey()).setModRevision(revision))
        .setPrevKv(put.getKv())
        .build();
  }

  /// Converts seconds to nanoseconds.
  private static long nanos(long seconds) {
    return Duration.ofSeconds(seconds).toNanos();
  }
}
