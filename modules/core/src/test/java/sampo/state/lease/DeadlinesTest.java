package sampo.state.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.fixture.Defaults;
import sampo.raft.proposal.wire.LeaseCheckpoint;
import sampo.raft.proposal.wire.LeaseGrantId;
import sampo.state.mvcc.Batch;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// The deadlines of leases on a leader, in virtual time.
final class DeadlinesTest {

  private static final Duration ELECTION = Duration.ofSeconds(1);
  private static final LeaseTimes TIMES = new LeaseTimes(ELECTION, Duration.ofMinutes(5), 3);

  private final LeaseTable table = new LeaseTable(LeaseListener.NONE);
  private final Store store = Store.open(new MemoryBackend(), Defaults.storeLimits(), table);
  private long index;
  private long now = Long.MAX_VALUE - 5;
  private Deadlines deadlines = new Deadlines(table, TIMES, LeaseListener.NONE, now);

  @Test
  void aLeaseIsDueAfterItsTtl() {
    grant(5, 10);
    pass(9.9);
    assertThat(deadlines.hasDue()).isFalse();
    pass(0.2);
    assertThat(expire()).containsExactly(5L);
    assertThat(deadlines.hasDue()).isFalse();
  }

  @Test
  void aRenewalRestoresTheWholeTtl() {
    grant(5, 10);
    pass(8);
    assertThat(renew(5)).isEqualTo(new LeaseAnswer.Alive(10, 10));
    pass(9.9);
    assertThat(deadlines.hasDue()).isFalse();
    assertThat(timeToLive(5)).isEqualTo(new LeaseAnswer.Alive(0, 10));
    pass(0.2);
    assertThat(expire()).containsExactly(5L);
  }

  @Test
  void aLeaseThatIsRenewedWhileItIsDueEndsAWholeTtlLater() {
    grant(5, 10);
    pass(10.1);
    assertThat(renew(5)).isEqualTo(new LeaseAnswer.Alive(10, 10));
    pass(9.9);
    assertThat(expire()).isEmpty();
    pass(0.2);
    assertThat(expire()).containsExactly(5L);
  }

  /// The clock counts nanoseconds and deadlines are in milliseconds. Rounding must not shorten a
  /// lease.
  @Test
  void aRenewalWithinAMillisecondIsNotShortened() {
    grant(5, 10);
    now += 200_900_000;
    deadlines.advance(now);
    renew(5);
    pass(9);
    now += 999_500_000;
    deadlines.advance(now);
    assertThat(deadlines.hasDue()).isFalse();
    pass(0.2);
    assertThat(expire()).containsExactly(5L);
  }

  @Test
  void anUnknownLeaseIsGone() {
    assertThat(renew(404)).isEqualTo(LeaseAnswer.Gone.GONE);
    assertThat(timeToLive(404)).isEqualTo(LeaseAnswer.Gone.GONE);
  }

  /// The proposed end of the lease may still be applied, so no renewal may succeed.
  @Test
  void aLeaseWhoseEndIsProposedCannotBeRenewed() {
    grant(5, 10);
    pass(10.1);
    expire();
    for (int i = 0; i < 100; i++) {
      assertThat(renew(5)).isEqualTo(LeaseAnswer.Busy.BUSY);
      assertThat(timeToLive(5)).isEqualTo(new LeaseAnswer.Alive(0, 10));
      pass(0.1);
    }
    revoke(5);
    assertThat(renew(5)).isEqualTo(LeaseAnswer.Gone.GONE);
  }

  @Test
  void aLostExpiryIsProposedAgain() {
    grant(5, 10);
    pass(10.1);
    assertThat(expire()).containsExactly(5L);
    pass(1.9);
    assertThat(expire()).isEmpty();
    pass(0.3);
    assertThat(ids(deadlines.expire(_ -> true))).as("despite a renewal").containsExactly(5L);
  }

  @Test
  void theNumberOfProposedExpiriesIsLimited() {
    for (int id = 1; id <= 7; id++) {
      grant(id, 10);
    }
    pass(10.1);
    assertThat(expire()).hasSize(3);
    assertThat(deadlines.hasDue()).isFalse();
    revoke(1);
    revoke(2);
    assertThat(expire()).hasSize(2);
    revoke(3);
    revoke(4);
    revoke(5);
    assertThat(expire()).containsExactly(6L, 7L);
  }

  /// All proposed expiries are lost, and more leases are due than may expire at the same time.
  @Test
  void lostExpiriesAreProposedAgainWithinTheLimit() {
    for (int id = 1; id <= 7; id++) {
      grant(id, 10);
    }
    pass(10.1);
    assertThat(expire()).containsExactly(1L, 2L, 3L);
    pass(2.2);
    assertThat(expire()).containsExactlyInAnyOrder(1L, 2L, 3L);
  }

  @Test
  void leasesWithAWaitingRenewalDoNotExpire() {
    grant(5, 10);
    grant(6, 10);
    pass(10.1);
    assertThat(ids(deadlines.expire(id -> id == 5))).containsExactly(6L);
    revoke(6);
    assertThat(renew(5)).isEqualTo(new LeaseAnswer.Alive(10, 10));
    pass(9.9);
    assertThat(deadlines.hasDue()).isFalse();
  }

  /// etcd's issue 12291: only the monotonic clock counts, without its jumps.
  @Test
  void aJumpOfTheClockCountsAsOneElectionTimeout() {
    grant(5, 10);
    pass(5);
    now += Duration.ofHours(1).toNanos();
    deadlines.advance(now);
    pass(3.9);
    assertThat(deadlines.hasDue()).isFalse();
    pass(0.2);
    assertThat(deadlines.hasDue()).isTrue();
  }

  @Test
  void aNewLeaderAddsAnElectionTimeoutToTheWholeTtl() {
    grant(5, 10);
    pass(9);
    lead();
    pass(10.9);
    assertThat(deadlines.hasDue()).isFalse();
    pass(0.2);
    assertThat(expire()).containsExactly(5L);
  }

  @Test
  void aLeaseThatIsGrantedAgainHasANewDeadline() {
    grant(5, 10);
    pass(9);
    // The deadlines are not notified of the revocation.
    apply(batch -> table.revoke(batch, 5));
    grant(5, 10);
    pass(9.9);
    assertThat(deadlines.hasDue()).isFalse();
  }

  @Test
  void theMaximumTtlDoesNotOverflow() {
    grant(5, LeaseTimes.MAX_TTL);
    lead();
    assertThat(timeToLive(5))
        .isEqualTo(new LeaseAnswer.Alive(LeaseTimes.MAX_TTL + 1, LeaseTimes.MAX_TTL));
    assertThat(renew(5)).isEqualTo(new LeaseAnswer.Alive(LeaseTimes.MAX_TTL, LeaseTimes.MAX_TTL));
  }

  @Test
  void leasesAreListedByDeadline() {
    grant(5, 30);
    grant(6, 20);
    pass(15);
    renew(6);
    assertThat(deadlines.byEnd()).containsExactly(5L, 6L);
  }

  // -- checkpoints

  @Test
  void theRemainingTimeOfLongLeasesIsCheckpointed() {
    grant(5, 900);
    grant(6, 200);
    assertThat(deadlines.checkpoints(10)).isEmpty();
    pass(300.1);
    List<LeaseCheckpoint> first = deadlines.checkpoints(10);
    assertThat(first).extracting(LeaseCheckpoint::getRemainingTtl).containsExactly(600L);
    write(first);
    lead();
    assertThat(timeToLive(5)).isEqualTo(new LeaseAnswer.Alive(601, 900));
    pass(300.1);
    assertThat(deadlines.checkpoints(10))
        .extracting(LeaseCheckpoint::getRemainingTtl)
        .containsExactly(301L);
  }

  /// Otherwise the next leader would end the lease too early.
  @Test
  void aRenewalSucceedsOnlyAfterTheCheckpointIsReset() {
    grant(5, 900);
    pass(300.1);
    write(deadlines.checkpoints(10));
    assertThat(renew(5)).isEqualTo(LeaseAnswer.Busy.BUSY);
    List<LeaseCheckpoint> reset = deadlines.checkpoints(10);
    assertThat(reset).extracting(LeaseCheckpoint::getRemainingTtl).containsExactly(0L);
    assertThat(renew(5)).isEqualTo(LeaseAnswer.Busy.BUSY);
    assertThat(deadlines.checkpoints(10)).isEmpty();
    write(reset);
    assertThat(renew(5)).isEqualTo(new LeaseAnswer.Alive(900, 900));
    lead();
    assertThat(timeToLive(5)).isEqualTo(new LeaseAnswer.Alive(901, 900));
  }

  @Test
  void aProposedCheckpointIsResetToo() {
    grant(5, 900);
    pass(300.1);
    List<LeaseCheckpoint> proposed = deadlines.checkpoints(10);
    assertThat(renew(5)).isEqualTo(LeaseAnswer.Busy.BUSY);
    List<LeaseCheckpoint> reset = deadlines.checkpoints(10);
    write(proposed);
    assertThat(renew(5)).isEqualTo(LeaseAnswer.Busy.BUSY);
    write(reset);
    assertThat(renew(5)).isEqualTo(new LeaseAnswer.Alive(900, 900));
  }

  /// The checkpoint may be lost, or may still be applied before the reset.
  @Test
  void renewalsWaitExactlyUntilTheResetOfAProposedCheckpointIsApplied() {
    grant(5, 900);
    pass(300.1);
    assertThat(deadlines.checkpoints(10)).hasSize(1);
    assertThat(renew(5)).isEqualTo(LeaseAnswer.Busy.BUSY);
    assertThat(renew(5)).isEqualTo(LeaseAnswer.Busy.BUSY);
    write(deadlines.checkpoints(10));
    assertThat(renew(5)).isEqualTo(new LeaseAnswer.Alive(900, 900));
  }

  /// It would outlast the renewal, and the next leader would end the lease too early.
  @Test
  void noCheckpointFollowsAProposedReset() {
    grant(5, 900);
    pass(300.1);
    write(deadlines.checkpoints(10));
    pass(299.9);
    renew(5);
    pass(0.2);
    assertThat(deadlines.checkpoints(10))
        .extracting(LeaseCheckpoint::getRemainingTtl)
        .containsExactly(0L);
  }

  @Test
  void aLongLeaseIsCheckpointedInEachInterval() {
    grant(5, 900);
    pass(300);
    write(deadlines.checkpoints(10));
    pass(300);
    write(deadlines.checkpoints(10));
    lead();
    assertThat(timeToLive(5)).isEqualTo(new LeaseAnswer.Alive(301, 900));
  }

  @Test
  void aLostResetIsProposedAgain() {
    grant(5, 900);
    pass(300.1);
    write(deadlines.checkpoints(10));
    renew(5);
    assertThat(deadlines.checkpoints(10)).hasSize(1);
    pass(2.1);
    renew(5);
    assertThat(deadlines.checkpoints(10)).hasSize(1);
  }

  @Test
  void withoutAnIntervalThereAreNoCheckpoints() {
    grant(5, 900);
    deadlines =
        new Deadlines(table, new LeaseTimes(ELECTION, Duration.ZERO, 3), LeaseListener.NONE, now);
    pass(600);
    assertThat(deadlines.checkpoints(10)).isEmpty();
  }

  // -- steps

  private void lead() {
    deadlines = new Deadlines(table, TIMES, LeaseListener.NONE, now);
  }

  private interface Change {
    void in(Batch batch);
  }

  private void apply(Change change) {
    Batch batch = store.begin();
    change.in(batch);
    batch.commit(++index, 1);
  }

  private void grant(long id, long ttl) {
    apply(batch -> table.grant(batch, index + 1, id, ttl));
    deadlines.changed(id);
  }

  private void revoke(long id) {
    apply(batch -> table.revoke(batch, id));
    deadlines.changed(id);
  }

  private void write(List<LeaseCheckpoint> checkpoints) {
    apply(batch -> table.checkpoint(batch, checkpoints));
    checkpoints.forEach(one -> deadlines.changed(one.getLease().getId()));
  }

  /// Advances the time in steps of 100 ms.
  private void pass(double seconds) {
    long end = now + Math.round(seconds * 1e9);
    while (end - now > 0) {
      now += Math.min(end - now, Duration.ofMillis(100).toNanos());
      deadlines.advance(now);
    }
  }

  private LeaseAnswer renew(long id) {
    return deadlines.answer(new LeaseQuestion(LeaseQuestion.Kind.RENEW, id));
  }

  private LeaseAnswer timeToLive(long id) {
    return deadlines.answer(new LeaseQuestion(LeaseQuestion.Kind.TIME_TO_LIVE, id));
  }

  private List<Long> expire() {
    return ids(deadlines.expire(_ -> false));
  }

  private static List<Long> ids(List<LeaseGrantId> leases) {
    return leases.stream().map(LeaseGrantId::getId).toList();
  }
}
