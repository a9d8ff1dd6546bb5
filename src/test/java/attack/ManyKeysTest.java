package attack;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import process.fixture.Bytes;
import process.fixture.Cluster;
import process.fixture.Member;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.LeaseRevokeRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.TxnRequest;

/// One small request deletes as many keys as fit into the heap of a member. The member applies it,
/// and starts again afterwards. `sampo.state.apply.ApplyCostTest` has the memory of such an entry
/// alone.
@Tag("process")
@Tag("long")
final class ManyKeysTest {

  private static final int KEYS = Integer.getInteger("attack.keys", 100_000);
  private static final String HEAP = System.getProperty("attack.heap", "160m");
  private static final int TXN_PUTS = 5_000;

  @RegisterExtension
  static final Cluster cluster =
      Cluster.of(1).withElections().with("-Xmx" + HEAP, "--max-txn-ops=" + TXN_PUTS);

  private static ByteString key(int number) {
    return Bytes.of(String.format(Locale.ROOT, "many/%059d", number));
  }

  private static long count() {
    var keys = RangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(KEYS)).setCountOnly(true);
    return cluster.member(0).kv(Member.TIMEOUT).range(keys.build()).getCount();
  }

  private static void fill(long lease) {
    for (int from = 0; from < KEYS; from += TXN_PUTS) {
      var txn = TxnRequest.newBuilder();
      for (int i = from; i < from + TXN_PUTS; i++) {
        var put = PutRequest.newBuilder().setKey(key(i)).setLease(lease);
        txn.addSuccess(RequestOp.newBuilder().setRequestPut(put));
      }
      var _ = cluster.member(0).kv(Member.TIMEOUT).txn(txn.build());
    }
    assertThat(count()).isEqualTo(KEYS);
  }

  /// Runs a request that may take longer to apply than its client waits. The next reads wait too.
  private static void run(Runnable request) {
    try {
      request.run();
    } catch (StatusRuntimeException late) {
      assertThat(late.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }
    cluster.awaitEverywhere();
    assertThat(count()).isZero();
  }

  private static void restart() {
    Member member = cluster.member(0);
    member.kill();
    member.start();
    member.awaitServing();
    assertThat(count()).isZero();
  }

  @Test
  void oneRequestDeletesAllKeys() {
    fill(0);
    var all = DeleteRangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(KEYS)).build();
    run(() -> cluster.member(0).kv(Member.TIMEOUT).deleteRange(all));
    restart();
    compact();
  }

  /// Frees the memory of the deleted keys.
  private static void compact() {
    var kv = cluster.member(0).kv(Member.TIMEOUT);
    var now = kv.range(RangeRequest.newBuilder().setKey(key(0)).build()).getHeader().getRevision();
    var _ = kv.compact(CompactionRequest.newBuilder().setRevision(now).setPhysical(true).build());
  }

  @Test
  void aLeaseEndsWithAllKeys() {
    var leases = LeaseGrpc.newBlockingStub(cluster.member(0).channel());
    long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(3600).build()).getID();
    fill(lease);
    run(() -> leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build()));
    restart();
    compact();
  }
}
