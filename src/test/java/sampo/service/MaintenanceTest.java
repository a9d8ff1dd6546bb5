package sampo.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DefragmentRequest;
import sampo.etcd.etcdserverpb.DowngradeRequest;
import sampo.etcd.etcdserverpb.DowngradeRequest.DowngradeAction;
import sampo.etcd.etcdserverpb.HashKVRequest;
import sampo.etcd.etcdserverpb.HashRequest;
import sampo.etcd.etcdserverpb.MoveLeaderRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fairness.Backlog;
import sampo.fixture.JvmCluster;
import sampo.fixture.JvmMember;
import sampo.history.wire.FindRevisionRequest;
import sampo.raft.MemberId;
import sampo.service.request.Caller;

/// Tests the Maintenance service of a single member, except alarms and backups.
final class MaintenanceTest {

  private static final Caller CALLER = Caller.inside(Runnable::run);
  private static final MemberId OTHER = new MemberId(9);

  private final JvmMember member = JvmMember.start();
  private final Maintenance maintenance = member.maintenance();

  @AfterEach
  void close() {
    member.close();
  }

  private static void assertRefused(EtcdError error, CompletableFuture<?> answer) {
    assertThatThrownBy(answer::join).hasMessageContaining(error.text());
  }

  private void put(String key) {
    member.kv().put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build()).join();
  }

  private static HashKVRequest at(long revision) {
    return HashKVRequest.newBuilder().setRevision(revision).build();
  }

  @Test
  void theStatusReportsThatThereIsNoLeader() {
    var healthy = member.maintenance().status();
    assertThat(healthy.getErrorsList()).isEmpty();
    assertThat(healthy.getLeader()).isEqualTo(JvmCluster.FIRST.value());
    assertThat(healthy.getHeader().getRevision()).isEqualTo(1);
    assertThat(healthy.getVersion()).matches("3\\.7\\.\\d+");
    assertThat(healthy.getDbSizeQuota()).isEqualTo(2L << 30);
    assertThat(healthy.getDbSize()).isEqualTo(4096);
    assertThat(healthy.getDbSizeInUse()).isEqualTo(1024);
    assertThat(healthy.hasDowngradeInfo()).isTrue();
    member.loseLeader();
    var leaderless = member.maintenance().status();
    assertThat(leaderless.getLeader()).isZero();
    assertThat(leaderless.getErrorsList()).containsExactly("etcdserver: no leader");
  }

  @Test
  void hashesContainTheirRevision() {
    put("a");
    put("b");
    var now = maintenance.hashKv(at(0), CALLER).join();
    assertThat(now.getHashRevision()).isEqualTo(3);
    assertThat(now.getCompactRevision()).isEqualTo(-1);
    assertThat(now.getHeader().getRevision()).isEqualTo(3);
    assertThat(maintenance.hashKv(at(2), CALLER).join().getHash()).isNotEqualTo(now.getHash());
    assertThat(maintenance.hash(HashRequest.getDefaultInstance(), CALLER).join().getHeader())
        .isEqualTo(now.getHeader());
  }

  @Test
  void hashesAndReadsOfTheHistoryWaitInTheShareOfTheirClient() {
    var free = new CompletableFuture<Void>();
    member.occupyBulkReads(free);
    var hashing = CALLER.from(InetSocketAddress.createUnresolved("client", 1));
    var finding = CALLER.from(InetSocketAddress.createUnresolved("client", 2));
    var history = new History(member.context(), member.raftRequests(), "");
    try {
      var _ = maintenance.hashKv(at(0), hashing);
      var _ = history.findRevision(FindRevisionRequest.getDefaultInstance(), finding);
      await()
          .until(
              () -> member.context().bulkReads().backlog().delays(),
              delays -> delays.stream().mapToInt(Backlog.Delay::items).sum() == 2);
      assertThat(member.context().bulkReads().backlog().delays())
          .extracting(delay -> delay.flow().connection())
          .containsExactlyInAnyOrder(hashing.address(), finding.address());
    } finally {
      free.complete(null);
    }
  }

  /// As in etcd, which keeps the hashes of the last compactions.
  @Test
  void aCompactionDoesNotChangeTheHashOfItsRevision() {
    put("a");
    put("a");
    put("b");
    var before = maintenance.hashKv(at(3), CALLER).join();
    member.kv().compact(CompactionRequest.newBuilder().setRevision(3).build()).join();
    member.swept().join();
    assertThat(maintenance.hashKv(at(3), CALLER).join().getHash()).isEqualTo(before.getHash());
    assertThat(before.getCompactRevision()).isEqualTo(-1);
  }

  @Test
  void hashesOfUnreadableRevisionsAreRefused() {
    put("a");
    put("b");
    member.kv().compact(CompactionRequest.newBuilder().setRevision(3).build()).join();
    assertRefused(EtcdError.COMPACTED, maintenance.hashKv(at(2), CALLER));
    assertRefused(EtcdError.FUTURE_REVISION, maintenance.hashKv(at(4), CALLER));
  }

  @Test
  void defragmentFreesDiskSpaceInTheBackground() {
    var answer = maintenance.defragment(DefragmentRequest.getDefaultInstance(), CALLER);
    assertThat(answer).isCompleted();
    assertThat(answer.join().hasHeader()).isTrue();
    assertThat(member.defragmentations()).isOne();
  }

  @Test
  void moveLeaderCompletesWhenTheNewLeaderIsKnown() {
    var other = member.cluster().add(OTHER);
    member.fallSilent();
    var moved = maintenance.moveLeader(to(OTHER), CALLER);
    assertThat(moved).isNotDone();
    member.goOn();
    member.time().advance(Duration.ofMillis(100));
    assertThat(moved.resultNow().hasHeader()).isTrue();
    assertThat(other.context().isLeader()).isTrue();
  }

  @Test
  void moveLeaderNeedsTheLeaderAndAVoterAsTarget() {
    member.cluster().elect(member.cluster().add(OTHER));
    assertRefused(EtcdError.NOT_LEADER, maintenance.moveLeader(to(OTHER), CALLER));
    member.cluster().elect(member);
    assertRefused(
        EtcdError.BAD_LEADER_TRANSFEREE, maintenance.moveLeader(to(new MemberId(77)), CALLER));
    assertThat(maintenance.moveLeader(to(JvmCluster.FIRST), CALLER)).isCompleted();
    assertThat(member.context().isLeader()).isTrue();
  }

  @Test
  void moveLeaderTimesOut() {
    var limits = member.context().limits();
    var now = new AtomicLong();
    member.cluster().add(OTHER);
    var transfers = new LeaderTransfers(member.context(), _ -> {}, now::get);
    var moved = transfers.move(OTHER);
    now.addAndGet(limits.requestTimeout().minus(Duration.ofMillis(1)).toNanos());
    transfers.observe();
    assertThat(moved).isNotDone();
    now.addAndGet(Duration.ofMillis(1).toNanos());
    transfers.observe();
    assertRefused(EtcdError.TIMEOUT_LEADER_TRANSFER, moved);
  }

  private static MoveLeaderRequest to(MemberId target) {
    return MoveLeaderRequest.newBuilder().setTargetID(target.value()).build();
  }

  @Test
  void downgradesAreRefusedAndCancellingOneSucceeds() {
    for (var action : new DowngradeAction[] {DowngradeAction.VALIDATE, DowngradeAction.ENABLE}) {
      assertRefused(EtcdError.INVALID_DOWNGRADE_TARGET_VERSION, downgrade(action, "3.5"));
      assertRefused(EtcdError.INVALID_DOWNGRADE_TARGET_VERSION, downgrade(action, "3.5.0"));
      assertRefused(EtcdError.WRONG_DOWNGRADE_VERSION_FORMAT, downgrade(action, "old"));
    }
    var canceled =
        maintenance.downgrade(
            DowngradeRequest.newBuilder().setAction(DowngradeAction.CANCEL).build(), CALLER);
    assertThat(canceled.join().getVersion()).isEqualTo("3.7");
    assertThat(maintenance.status().getDowngradeInfo().getEnabled()).isFalse();
  }

  private CompletableFuture<?> downgrade(DowngradeAction action, String version) {
    return maintenance.downgrade(
        DowngradeRequest.newBuilder().setAction(action).setVersion(version).build(), CALLER);
  }
}
