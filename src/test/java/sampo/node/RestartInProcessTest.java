package sampo.node;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import java.lang.ref.WeakReference;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sampo.SampoNode;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Nodes;
import sampo.service.request.MemberContext;
import sampo.storage.Backend;

/// Only this class finds a member that keeps its old store in the heap after it has replaced it.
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

      var _ = ((Backend) field(storeOf(member), "backend")).damaged("a row fails its checksum");

      await().ignoreExceptions().until(() -> !old.refersTo(storeOf(member)));
      put(member, "later");
      await()
          .until(
              () -> {
                System.gc();
                return old.refersTo(null);
              });
    }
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
