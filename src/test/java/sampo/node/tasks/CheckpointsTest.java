package sampo.node.tasks;

import static org.assertj.core.api.Assertions.assertThat;

import actors.Applier;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.ManualTime;
import sampo.fixture.Nodes;
import sampo.state.mvcc.IndexCheckpoint;
import sampo.state.mvcc.RandomStore;
import sampo.util.threads.Worker;

/// The times of the checkpoints of the index, and of the syncs of the store.
final class CheckpointsTest {

  /// More than a hundredth of `sampo.store.checkpoint-revisions`, which are written at the latest.
  private static final int PUTS = 1100;

  private static final int DUE_REVISIONS = 1000;

  @TempDir private Path directory;

  private final ManualTime time = new ManualTime();
  private final RandomStore random = new RandomStore(1);
  private final Worker writer = Worker.start("test", time);
  private final Queue<Applier.Sync> syncs = new ConcurrentLinkedQueue<>();

  @AfterEach
  void close() {
    writer.close();
  }

  private Path start(String name) {
    Path file = directory.resolve(name);
    var checkpoint = new IndexCheckpoint(file, DUE_REVISIONS);
    new Checkpoints(random.store(), checkpoint, syncs::add, writer, time).schedule();
    return file;
  }

  /// Advances the time, and then completes the requested syncs and the writes that follow them.
  ///
  /// @return the number of syncs
  private int syncsIn(int seconds) {
    time.advance(Duration.ofSeconds(seconds));
    int count = syncs.size();
    while (!syncs.isEmpty()) {
      syncs.remove().synced().accept(random.store().view());
    }
    CompletableFuture.runAsync(() -> {}, writer).join();
    return count;
  }

  @Test
  void aCheckpointWaitsForOneSyncOfTheStore() {
    Path file = start("checkpoint");
    random.write(DUE_REVISIONS / 10);
    time.advance(Duration.ofSeconds(10));
    assertThat(file).doesNotExist();
    assertThat(syncsIn(0)).isOne();
    assertThat(file).exists();
  }

  @Test
  void aFailedCheckpointIsRetriedAfterAMinute() throws IOException {
    Path file = start("missing/checkpoint");
    random.write(DUE_REVISIONS / 10);
    assertThat(syncsIn(2)).isOne();
    Files.createDirectory(file.getParent());
    syncsIn(59);
    assertThat(file).doesNotExist();
    syncsIn(1);
    assertThat(file).exists();
  }

  @Test
  void aFewChangesAreSyncedOnceWithoutACheckpoint() {
    Path file = start("checkpoint");
    random.write(5);
    assertThat(syncsIn(29)).isZero();
    assertThat(syncsIn(1)).isOne();
    assertThat(syncsIn(60)).isZero();
    assertThat(file).doesNotExist();
  }

  /// This test finds a member that does not start its checkpoints.
  @Test
  @Tag("process")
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
