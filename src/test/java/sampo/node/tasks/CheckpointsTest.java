package sampo.node.tasks;

import com.google.protobuf.ByteString;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.Folders;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import sampo.SampoNode;
import sampo.config.flags.Flags;
import sampo.etcd.etcdserverpb.PutRequest;

@Tag("process")
@Tag("slow")
final class CheckpointsTest {

  /// More than a hundredth of `sampo.store.checkpoint-revisions`, which are written at the latest.
  private static final int PUTS = 1100;

  @Test
  void anIdleMemberWritesACheckpointBeforeItIsDue() throws Exception {
    Path folder = Folders.create("Checkpoints-");
    var flags =
        new MemberFlags("m1", folder.resolve("m1"), Ports.free(), Ports.free(), "", List.of());
    var words = flags.inCluster("m1=" + flags.peerUrl()).words();
    try (var member = SampoNode.start(Flags.parse(words.toArray(String[]::new)))) {
      var put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("key")).build();
      CompletableFuture.allOf(
              Stream.generate(() -> member.kv().put(put))
                  .limit(PUTS)
                  .toArray(CompletableFuture[]::new))
          .join();
      Path checkpoint = flags.dataDir().resolve("member/store-index/checkpoint");
      Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> Files.exists(checkpoint));
    } finally {
      Folders.delete(folder);
    }
  }
}
