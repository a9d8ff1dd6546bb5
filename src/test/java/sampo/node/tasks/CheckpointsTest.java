package sampo.node.tasks;

import com.google.protobuf.ByteString;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Nodes;

/// The timer of the checkpoints in a running member.
@Tag("process")
final class CheckpointsTest {

  /// More than a hundredth of `sampo.store.checkpoint-revisions`, which are written at the latest.
  private static final int PUTS = 1100;

  @Test
  void anIdleMemberWritesACheckpointBeforeItIsDue() throws Exception {
    try (var cluster = new Nodes()) {
      cluster.startCluster(1);
      var member = cluster.nodes.getFirst();
      var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
      CompletableFuture.allOf(
              Stream.generate(() -> member.kv().put(put))
                  .limit(PUTS)
                  .toArray(CompletableFuture[]::new))
          .join();
      Path checkpoint = cluster.flags(0).dataDir().resolve("member/store-index/checkpoint");
      Awaitility.await().until(() -> Files.exists(checkpoint));
    }
  }
}
