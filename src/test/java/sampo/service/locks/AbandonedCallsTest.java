package sampo.service.locks;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.etcd.EtcdError;
import sampo.etcd.LockRecipe;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.mvccpb.KeyValue;
import sampo.etcd.v3electionpb.CampaignRequest;
import sampo.etcd.v3lockpb.LockRequest;
import sampo.fixture.JvmMember;
import sampo.service.request.Caller;

/// An abandoned call takes nothing from another call of its lease, and leaves nothing that no call
/// needs. Two services on one store stand for two members, since they share nothing else.
@ParameterizedClass(name = "election: {0}, same member: {1}")
@CsvSource({"false,true", "false,false", "true,true", "true,false"})
final class AbandonedCallsTest {

  private static final Caller DIRECT = Caller.inside(Runnable::run);

  @AutoClose private final JvmMember member = JvmMember.start();
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final boolean isSameMember;
  private final LongFunction<CompletableFuture<?>> first;
  private final LongFunction<CompletableFuture<?>> twin;

  AbandonedCallsTest(boolean isElection, boolean isSameMember) {
    this.isSameMember = isSameMember;
    first = service(isElection);
    twin = isSameMember ? first : service(isElection);
  }

  private LongFunction<CompletableFuture<?>> service(boolean isElection) {
    var context =
        new LockQueue.Context(member.context(), member.kv(), member.watches(), member.leases());
    var caller = Caller.inside(tasks::add);
    var name = copyFromUtf8("door");
    var locks = new Locks(context);
    var elections = new Elections(context);
    return lease ->
        isElection
            ? elections.campaign(
                CampaignRequest.newBuilder().setName(name).setLease(lease).build(), caller)
            : locks.lock(LockRequest.newBuilder().setName(name).setLease(lease).build(), caller);
  }

  /// Reads run on the thread of the test, so that [#settle] misses none.
  @BeforeEach
  void grantLeases() {
    member.readAtOnce();
    for (long id = 1; id <= 3; id++) {
      var grant = LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build();
      member.leases().grant(grant, DIRECT).join();
    }
  }

  @Test
  void theOwnerKeepsItsKeyWhenItAbandonsARepeatedCall() {
    awaitHeld(first.apply(1));
    abandonInFlight(twin, 1);
    assertThat(queue()).containsExactly(1L);
  }

  @Test
  void aRepeatedCallWritesOnlyAtAnotherMemberAndOnlyOnce() {
    awaitHeld(first.apply(1));
    awaitHeld(twin.apply(1));
    awaitHeld(twin.apply(1));
    assertThat(keys().getFirst().getVersion()).isEqualTo(isSameMember ? 1 : 2);
  }

  @Test
  void aSoleCallThatIsAbandonedInFlightLeavesNoKey() {
    abandonInFlight(first, 1);
    assertThat(queue()).isEmpty();
  }

  @Test
  void aLostDeletionIsRetried() {
    awaitHeld(first.apply(1));
    var waiting = entered(first, 2);
    member.fallSilent();
    waiting.cancel(false);
    assertThat(member.heldProposals()).isOne();
    member.loseHeldProposals();
    member.goOn();
    assertThat(queue()).containsExactly(1L);
  }

  @Test
  void aDeletionThatAFullLeaderRejectsIsRetriedLater() {
    awaitHeld(first.apply(1));
    var waiting = entered(first, 2);
    member.fallSilent();
    waiting.cancel(false);
    member.failHeldProposals(EtcdError.TOO_MANY_REQUESTS);
    member.goOn();
    assertThat(queue()).containsExactly(1L, 2L);

    member.time().advance(member.context().limits().requestTimeout());

    settle();
    assertThat(queue()).containsExactly(1L);
  }

  @Test
  void anAbandonedTwinLeavesTheWaitingCallItsPlace() {
    awaitHeld(first.apply(1));
    var waiting = entered(first, 2);
    var _ = entered(first, 3);
    abandon(entered(twin, 2));
    assertThat(queue()).containsExactly(1L, 2L, 3L);
    release(1);
    awaitHeld(waiting);
  }

  @Test
  void theTwinOfAnAbandonedCreatorGetsItsTurn() {
    awaitHeld(first.apply(1));
    var creator = entered(first, 2);
    var third = entered(first, 3);
    var waiting = entered(twin, 2);
    abandon(creator);
    awaitQueue(isSameMember ? List.of(1L, 2L, 3L) : List.of(1L, 3L, 2L));
    abandon(third);
    assertThat(waiting).isNotDone();
    release(1);
    awaitHeld(waiting);
    assertThat(queue()).containsExactly(2L);
  }

  @Test
  void anAbandonedCreatorLeavesTheKeyThatItsTwinHolds() {
    awaitHeld(first.apply(1));
    var creator = entered(first, 2);
    // The tasks of the creator do not run, so it misses the release, as at a member that lags.
    release(1);
    twin.apply(2).join();
    assertThat(creator.cancel(false)).isTrue();
    assertThat(queue()).containsExactly(2L);
  }

  @Test
  void theKeyGoesWithTheLastAbandonedCallInAnyOrder() {
    awaitHeld(first.apply(1));
    for (boolean creatorFirst : new boolean[] {true, false}) {
      var calls = List.of(entered(first, 2), entered(twin, 2));
      (creatorFirst ? calls : calls.reversed()).forEach(this::abandon);
      awaitQueue(List.of(1L));
    }
  }

  @Test
  void noCallSucceedsAfterItsLeaseHasEnded() {
    awaitHeld(first.apply(1));
    var calls = List.of(entered(first, 2), entered(twin, 2));
    member.leases().revoke(LeaseRevokeRequest.newBuilder().setID(2).build(), DIRECT).join();
    release(1);
    for (var call : calls) {
      awaitDone(call);
      assertThat(call.exceptionNow()).hasMessageFindingMatch("session is expired|not leader");
    }
  }

  private CompletableFuture<?> entered(LongFunction<CompletableFuture<?>> service, long lease) {
    var call = service.apply(lease);
    settle();
    return call;
  }

  private void abandon(CompletableFuture<?> call) {
    assertThat(call.cancel(false)).isTrue();
    settle();
  }

  private void abandonInFlight(LongFunction<CompletableFuture<?>> service, long lease) {
    member.fallSilent();
    assertThat(service.apply(lease).cancel(false)).isTrue();
    member.goOn();
  }

  /// Lets the calls take more steps than any of them has, each a round through the log.
  private void settle() {
    for (int i = 0; i < 10; i++) {
      member.kv().deleteRange(deletion(0)).join();
      for (var task = tasks.poll(); task != null; task = tasks.poll()) {
        task.run();
      }
    }
  }

  private void awaitDone(CompletableFuture<?> call) {
    await(call::isDone);
  }

  private void awaitHeld(CompletableFuture<?> call) {
    awaitDone(call);
    assertThat(call).isCompleted();
  }

  private void awaitQueue(List<Long> leases) {
    await(() -> queue().equals(leases));
  }

  private void await(BooleanSupplier condition) {
    Awaitility.await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .until(() -> {
          settle();
          return condition.getAsBoolean();
        });
  }

  private void release(long lease) {
    member.kv().deleteRange(deletion(lease)).join();
  }

  private static DeleteRangeRequest deletion(long lease) {
    return DeleteRangeRequest.newBuilder().setKey(copyFromUtf8("door/" + lease)).build();
  }

  private List<KeyValue> keys() {
    settle();
    var all = LockRecipe.first(copyFromUtf8("door")).toBuilder().setLimit(0).build();
    return member.kv().range(all).join().getKvsList();
  }

  private List<Long> queue() {
    return keys().stream().map(KeyValue::getLease).toList();
  }
}
