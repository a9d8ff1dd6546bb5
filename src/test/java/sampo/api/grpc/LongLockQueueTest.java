package sampo.api.grpc;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.ListenableFuture;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.v3lockpb.LockGrpc;
import sampo.etcd.v3lockpb.LockRequest;
import sampo.etcd.v3lockpb.LockResponse;
import sampo.etcd.v3lockpb.UnlockRequest;
import sampo.memory.ClientMemory;
import sampo.memory.RequestMemory;

/// To find its predecessor in a queue of more than 100 keys, a waiter needs the memory of a large
/// read. It must not keep that while it waits.
@Timeout(120)
final class LongLockQueueTest {

  private static final int WAITERS = Integer.getInteger("waiters", 200);

  private final ClientMemory memory =
      new ClientMemory(() -> 128 << 20, 16 << 20, RequestMemory.defaults());
  private final ClientPort port = new ClientPort(memory);
  private final List<ListenableFuture<LockResponse>> calls = new ArrayList<>();

  @AfterEach
  void close() {
    port.close();
  }

  private static void until(Callable<Boolean> condition) {
    await().pollInterval(Duration.ofMillis(1)).until(condition);
  }

  private void enqueue() {
    var leases = LeaseGrpc.newBlockingStub(port.channel());
    for (int i = 0; i < WAITERS; i++) {
      long lease = leases.leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build()).getID();
      var request = LockRequest.newBuilder().setName(copyFromUtf8("queue")).setLease(lease).build();
      long before = port.member().store().view().revision();
      calls.add(LockGrpc.newFutureStub(port.channel()).lock(request));
      until(() -> port.member().store().view().revision() > before);
    }
  }

  private void unlock(ListenableFuture<LockResponse> call) throws Exception {
    var owner = UnlockRequest.newBuilder().setKey(call.get(30, TimeUnit.SECONDS).getKey());
    var _ = LockGrpc.newBlockingStub(port.channel()).unlock(owner.build());
  }

  @Test
  void largeReadsAreServedAndEveryWaiterGetsTheLock() throws Exception {
    enqueue();
    var all = RangeRequest.newBuilder().setKey(copyFromUtf8("q")).setRangeEnd(copyFromUtf8("r"));
    var kv = KVGrpc.newBlockingStub(port.channel()).withDeadlineAfter(30, TimeUnit.SECONDS);
    assertThat(kv.range(all.build()).getKvsCount()).isEqualTo(WAITERS);
    until(() -> memory.calls().held() == 0);
    for (var call : calls) {
      unlock(call);
    }
  }
}
