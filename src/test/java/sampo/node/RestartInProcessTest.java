package sampo.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sampo.SampoNode;
import sampo.etcd.EtcdError;
import sampo.etcd.etcdserverpb.LeaseGrantRequest;
import sampo.etcd.etcdserverpb.LeaseKeepAliveRequest;
import sampo.etcd.etcdserverpb.LeaseTimeToLiveRequest;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.fixture.Nodes;
import sampo.service.request.Caller;
import sampo.service.request.MemberContext;
import sampo.storage.Backend;

/// This class finds a member that keeps its old store in the heap after it has replaced it.
@Tag("slow")
final class RestartInProcessTest {

  @Test
  void theOldStoreLeavesTheHeap() throws Exception {
    try (var cluster = new Nodes()) {
      cluster.startCluster(3);
      var first = cluster.nodes.getFirst().status();
      SampoNode member = cluster.nodes.get(first.self().equals(first.leader()) ? 1 : 0);
      put(member, "key");
      var old = new WeakReference<>(storeOf(member));
      var stopped = StoppedServices.like((Core) field(field(member, "state"), "core"));

      var _ = ((Backend) field(storeOf(member), "backend")).damaged("a row fails its checksum");

      await().ignoreExceptions().until(() -> !old.refersTo(storeOf(member)));
      put(member, "later");
      await()
          .pollInterval(Duration.ofSeconds(1))
          .until(() -> {
            System.gc();
            return old.refersTo(null);
          });
      assertThat(calls(stopped))
          .allSatisfy(call ->
              assertThat(call.exceptionNow()).hasMessageContaining(EtcdError.STOPPED.text()));
    }
  }

  private static List<CompletableFuture<?>> calls(StoppedServices services) {
    var key = ByteString.copyFromUtf8("key");
    var caller = Caller.inside(Runnable::run);
    return List.of(
        services.kv().put(PutRequest.newBuilder().setKey(key).build()),
        services.kv().range(RangeRequest.newBuilder().setKey(key).build()),
        services.kv().range(RangeRequest.newBuilder().setKey(key).setSerializable(true).build()),
        services.leases().grant(LeaseGrantRequest.getDefaultInstance(), caller),
        services.leases().keepAliveOnce(LeaseKeepAliveRequest.getDefaultInstance(), caller),
        services.leases().timeToLive(LeaseTimeToLiveRequest.getDefaultInstance(), caller));
  }

  private static Object storeOf(SampoNode member) throws ReflectiveOperationException {
    return field(((MemberContext) field(member.kv(), "member")).views().get(), "store");
  }

  private static Object field(Object owner, String name) throws ReflectiveOperationException {
    var field = owner.getClass().getDeclaredField(name);
    field.setAccessible(true);
    return Objects.requireNonNull(field.get(owner));
  }

  private static void put(SampoNode member, String key) {
    var bytes = ByteString.copyFromUtf8(key);
    var put = PutRequest.newBuilder().setKey(bytes).setValue(bytes).build();
    await().ignoreExceptions().until(() -> member.kv().put(put).get().hasHeader());
  }
}
