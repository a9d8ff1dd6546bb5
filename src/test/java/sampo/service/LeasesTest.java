package sampo.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrantResponse;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveResponse;
import sampo.etcd.etcdserverpb.LeaseLeasesRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.LeaseRevokeResponse;
import sampo.etcd.etcdserverpb.LeaseStatus;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveResponse;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.fixture.JvmCluster;
import sampo.fixture.JvmMember;
import sampo.raft.MemberId;
import sampo.raft.impairment.Impairment;
import sampo.service.request.Caller;
import sampo.state.lease.LeaseTimes;
import sampo.util.threads.Failures;

/// Tests the Lease service of a single member.
final class LeasesTest {

  private static final Caller CALLER = Caller.inside(Runnable::run);

  private final JvmMember member = JvmMember.start();
  private final Leases leases = member.leases();
  private final Kv kv = member.kv();

  @AfterEach
  void close() {
    member.close();
  }

  // -- grants

  @Test
  void theServerChoosesAnIdIfNoneIsRequested() {
    LeaseGrantResponse granted = grant(0, 60);
    assertThat(granted.getID()).isPositive();
    assertThat(granted.getTTL()).isEqualTo(60);
    assertThat(granted.getError()).isEmpty();
    assertThat(granted.getHeader().getRevision()).isEqualTo(1);
    assertThat(granted.getHeader().getMemberId()).isEqualTo(JvmCluster.FIRST.value());
    assertThat(grant(0, 60).getID()).isNotEqualTo(granted.getID());
  }

  @Test
  void aRequestedIdCanBeUsedOnce() {
    assertThat(grant(-7, 60).getID()).isEqualTo(-7);
    assertThatThrownBy(() -> grant(-7, 60)).satisfies(refusedWith(EtcdError.LEASE_EXISTS));
    revoke(-7);
    assertThat(grant(-7, 60).getID()).isEqualTo(-7);
  }

  @ParameterizedTest
  @CsvSource({"0, 2", "-5, 2", "1, 2", "2, 2", "3, 3", "9000000000, 9000000000"})
  void shortTimesToLiveAreRaisedToTheMinimum(long asked, long granted) {
    assertThat(grant(0, asked).getTTL()).isEqualTo(granted);
  }

  @ParameterizedTest
  @CsvSource({"1000, 2", "500, 1", "1001, 2", "5000, 8", "100, 1"})
  void theMinimumTimeToLiveIsOneAndAHalfElectionTimeouts(long electionMillis, long seconds) {
    assertThat(LeaseTimes.minTtl(Duration.ofMillis(electionMillis))).isEqualTo(seconds);
  }

  @Test
  void aTimeToLiveOverTheMaximumIsRefused() {
    assertThatThrownBy(() -> grant(0, 9_000_000_001L))
        .satisfies(refusedWith(EtcdError.LEASE_TTL_TOO_LARGE));
  }

  // -- keys

  @Test
  void aPutWithAnUnknownLeaseIsRefused() {
    assertThatThrownBy(() -> put("a", 5)).satisfies(refusedWith(EtcdError.LEASE_NOT_FOUND));
    grant(5, 60);
    put("a", 5);
    revoke(5);
    assertThatThrownBy(() -> put("a", 5)).satisfies(refusedWith(EtcdError.LEASE_NOT_FOUND));
  }

  @Test
  void revokingDeletesAllKeysInOneRevision() {
    grant(5, 60);
    put("c", 5);
    put("a", 5);
    put("b", 5);
    put("free", 0);
    LeaseRevokeResponse revoked = revoke(5);
    assertThat(revoked.getHeader().getRevision()).isEqualTo(6);
    assertThat(count("a", "g")).isEqualTo(1);
    assertThatThrownBy(() -> revoke(5)).satisfies(refusedWith(EtcdError.LEASE_NOT_FOUND));
  }

  @Test
  void revokingALeaseWithoutKeysDoesNotChangeTheRevision() {
    grant(5, 60);
    assertThat(revoke(5).getHeader().getRevision()).isEqualTo(1);
  }

  @Test
  void aKeyBelongsToTheLeaseOfItsLastPut() {
    grant(5, 60);
    grant(6, 60);
    put("moved", 5);
    put("moved", 6);
    put("kept", 5);
    kv.put(request("kept", 0).toBuilder().setIgnoreLease(true).build()).join();
    put("freed", 5);
    put("freed", 0);
    assertThat(keys(5)).containsExactly("kept");
    assertThat(keys(6)).containsExactly("moved");
    revoke(5);
    assertThat(count("a", "z")).isEqualTo(2);
  }

  @Test
  void deletingAKeyDetachesIt() {
    grant(5, 60);
    put("a", 5);
    kv.deleteRange(DeleteRangeRequest.newBuilder().setKey(utf8("a")).build()).join();
    assertThat(keys(5)).isEmpty();
    put("a", 0);
    revoke(5);
    assertThat(count("a", "b")).isEqualTo(1);
  }

  @Test
  void aRefusedTransactionAttachesNothing() {
    grant(5, 60);
    var txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(request("a", 5)))
            .addSuccess(RequestOp.newBuilder().setRequestPut(request("b", 404)));
    assertThatThrownBy(() -> kv.txn(txn.build()).join())
        .satisfies(refusedWith(EtcdError.LEASE_NOT_FOUND));
    assertThat(keys(5)).isEmpty();
    kv.txn(txn.removeSuccess(1).build()).join();
    assertThat(keys(5)).containsExactly("a");
  }

  // -- time

  @Test
  void timeToLiveCountsDown() {
    grant(5, 60);
    put("b", 5);
    put("a", 5);
    member.time().advance(Duration.ofSeconds(10));
    LeaseTimeToLiveResponse live = timeToLive(5, false);
    assertThat(live.getTTL()).isEqualTo(50);
    assertThat(live.getGrantedTTL()).isEqualTo(60);
    assertThat(live.getKeysList()).isEmpty();
    assertThat(live.getHeader().getRevision()).isEqualTo(3);
    assertThat(keys(5)).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void theTimeToLiveOfAnUnknownLeaseIsNegative() {
    LeaseTimeToLiveResponse unknown = timeToLive(404, true);
    assertThat(unknown.getID()).isEqualTo(404);
    assertThat(unknown.getTTL()).isEqualTo(-1);
    assertThat(unknown.getGrantedTTL()).isZero();
  }

  @Test
  void leasesAreListedByTheirDeadline() {
    grant(5, 70);
    grant(6, 60);
    grant(7, 80);
    assertThat(list()).containsExactly(6L, 5L, 7L);
    keepAlive(6);
    revoke(5);
    assertThat(list()).containsExactly(6L, 7L);
  }

  @Test
  void aRenewalReturnsTheTimeToLive() {
    grant(5, 60);
    put("a", 5);
    LeaseKeepAliveResponse renewed = keepAlive(5);
    assertThat(renewed.getID()).isEqualTo(5);
    assertThat(renewed.getTTL()).isEqualTo(60);
    assertThat(renewed.getHeader().getRevision()).isEqualTo(2);
    assertThat(keepAlive(404).getTTL()).isZero();
    revoke(5);
    assertThat(keepAlive(5).getTTL()).isZero();
  }

  @Test
  void aLeaseExpiresAndNotTooEarly() {
    grant(5, 2);
    put("a", 5);
    member.time().advance(Duration.ofMillis(1999));
    assertThat(count("a", "b")).isOne();
    member.time().advance(Duration.ofMillis(201));
    assertThat(count("a", "b")).isZero();
    assertThat(timeToLive(5, false).getTTL()).isEqualTo(-1);
    assertThat(list()).isEmpty();
  }

  @Test
  void aRenewalAtAFollowerDefersTheExpiryOnAllMembers() {
    var follower = member.cluster().add(new MemberId(2));
    grant(5, 2);
    put("a", 5);
    member.time().advance(Duration.ofSeconds(1));
    join(
        follower
            .leases()
            .keepAliveOnce(LeaseKeepAliveRequest.newBuilder().setID(5).build(), CALLER));
    member.time().advance(Duration.ofMillis(1999));
    assertThat(follower.store().view().revision()).isEqualTo(2);
    member.time().advance(Duration.ofMillis(201));
    assertThat(follower.store().view().revision()).isEqualTo(3);
  }

  @Test
  void renewalsWaitWhileThereIsNoLeader() {
    grant(5, 60);
    member.loseLeader();
    var renewal = leases.keepAliveOnce(LeaseKeepAliveRequest.newBuilder().setID(5).build(), CALLER);
    assertThat(renewal).isNotDone();
    member.cluster().elect(member);
    assertThat(join(renewal).getTTL()).isEqualTo(60);
  }

  // Patroni 3 takes an early error for the loss of its lease, and a timeout for that of a member.
  @Test
  void aRenewalWaitsAtAWithdrawnMemberAndOnlyThenIsWorthANewStream() {
    grant(5, 60);
    member.loseLeader();
    member.context().withdrawal().set(Impairment.ISOLATED);
    var client = new UserActs.Listener<LeaseKeepAliveResponse>(_ -> true);
    var stream = leases.keepAlive(client, Caller.inside(Runnable::run));
    assertThat(stream.gainsFromReopening()).isFalse();
    stream.next(LeaseKeepAliveRequest.newBuilder().setID(5).build());
    assertThat(stream.gainsFromReopening()).isFalse();
    member.time().advance(member.context().limits().electionTimeout());
    assertThat(stream.gainsFromReopening()).isTrue();
    assertThat(client.end).isNotDone();
  }

  // -- requests

  private LeaseGrantResponse grant(long id, long ttl) {
    return join(leases.grant(LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build(), CALLER));
  }

  private LeaseRevokeResponse revoke(long id) {
    return join(leases.revoke(LeaseRevokeRequest.newBuilder().setID(id).build(), CALLER));
  }

  private LeaseKeepAliveResponse keepAlive(long id) {
    return join(leases.keepAliveOnce(LeaseKeepAliveRequest.newBuilder().setID(id).build(), CALLER));
  }

  private LeaseTimeToLiveResponse timeToLive(long id, boolean keys) {
    return join(
        leases.timeToLive(
            LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build(), CALLER));
  }

  private List<String> keys(long id) {
    return timeToLive(id, true).getKeysList().stream().map(ByteString::toStringUtf8).toList();
  }

  private List<Long> list() {
    return join(leases.leases(LeaseLeasesRequest.getDefaultInstance(), CALLER))
        .getLeasesList()
        .stream()
        .map(LeaseStatus::getID)
        .toList();
  }

  private void put(String key, long lease) {
    join(kv.put(request(key, lease)));
  }

  private long count(String from, String to) {
    return join(kv.range(
            RangeRequest.newBuilder().setKey(utf8(from)).setRangeEnd(utf8(to)).build()))
        .getCount();
  }

  private static PutRequest request(String key, long lease) {
    return PutRequest.newBuilder().setKey(utf8(key)).setLease(lease).build();
  }

  private static <T> T join(CompletableFuture<T> answer) {
    return answer.orTimeout(30, TimeUnit.SECONDS).join();
  }

  private static ByteString utf8(String text) {
    return ByteString.copyFromUtf8(text);
  }

  private static Consumer<Throwable> refusedWith(EtcdError error) {
    return thrown ->
        assertThat(Failures.cause(thrown))
            .isInstanceOfSatisfying(
                EtcdException.class, e -> assertThat(e.error()).isEqualTo(error));
  }
}
