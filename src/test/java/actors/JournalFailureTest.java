package actors;

import static actors.JournalNode.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.persistence.testkit.JournalOperation;
import org.apache.pekko.persistence.testkit.PersistenceTestKitPlugin;
import org.apache.pekko.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import org.apache.pekko.persistence.testkit.ProcessingPolicy;
import org.apache.pekko.persistence.testkit.ProcessingResult;
import org.apache.pekko.persistence.testkit.ProcessingSuccess;
import org.apache.pekko.persistence.testkit.SnapshotOperation;
import org.apache.pekko.persistence.testkit.WriteEvents;
import org.apache.pekko.persistence.testkit.WriteSnapshot;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;
import org.apache.pekko.persistence.testkit.javadsl.SnapshotTestKit;
import org.iq80.leveldb.DBException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.raft.HardState;

/// The journal stops after each failed write, and confirms nothing, because it is unknown what the
/// disk holds.
final class JournalFailureTest {

  @TempDir Path directory;

  @Test
  void aFailedWriteStopsTheJournal() {
    try (var node = start(Map.of())) {
      node.write(null, entries(1, 2, 1));
      PersistenceTestKit.create(node.kit.system()).failNextPersisted();
      persist(node);
      assertThat(node.whyStopped()).startsWith("the journal failed: ");
    }
  }

  @Test
  void aRejectedWriteStopsTheJournal() {
    try (var node = start(Map.of())) {
      node.write(null, entries(1, 2, 1));
      PersistenceTestKit.create(node.kit.system()).rejectNextPersisted();
      persist(node);
      assertThat(node.whyStopped()).startsWith("the journal failed: ");
    }
  }

  @Test
  void aWriteThatTakesTooLongStopsTheJournalAlthoughItMaySucceed() {
    var released = new CountDownLatch(1);
    try (var node = start(Map.of("sampo.journal.write-timeout", "1 s"))) {
      PersistenceTestKit.create(node.kit.system()).withPolicy(new StuckDisk(released));
      persist(node);
      try {
        assertThat(node.whyStopped()).contains("a write took more than 1000 ms");
      } finally {
        released.countDown();
      }
    }
  }

  /// The checkpoint of the index follows a write, and holds up the next one.
  @Test
  void aCheckpointThatTakesTooLongStopsTheJournal() {
    var released = new CountDownLatch(1);
    var config = new HashMap<String, Object>(unwrapped(PersistenceTestKitSnapshotPlugin.config()));
    config.put("sampo.journal.write-timeout", "1 s");
    config.put("sampo.journal.snapshot-bytes", "1 B");
    try (var node = start(config)) {
      SnapshotTestKit.create(node.kit.system()).withPolicy(new StuckSnapshots(released));
      persist(node);
      try {
        assertThat(node.whyStopped()).contains("a write took more than 1000 ms");
      } finally {
        released.countDown();
      }
    }
  }

  @Test
  void aWriteToAFullDiskWaits() {
    try (var node = start(Map.of("sampo.journal.disk-floor", "4 EiB"))) {
      persist(node);
      node.journal.expectNoMessage(Duration.ofMillis(300));
      assertThat(PersistenceTestKit.create(node.kit.system()).persistedInStorage("raft-log"))
          .isEmpty();
    }
  }

  /// LevelDB finds damage also when it merges tables after a write.
  @Test
  void damageThatAWriteHasFoundIsReportedAsDamageOfTheJournal() {
    var failed =
        new ChildFailed(
            TestInbox.create().getRef().unsafeUpcast(),
            new DBException("Corruption: block checksum mismatch"));
    assertThatThrownBy(() -> FailTogether.onSignal(failed))
        .satisfies(
            failure ->
                assertThat(JournalFailure.explain(failure)).startsWith("the journal is damaged"));
  }

  private JournalNode start(Map<String, ?> more) {
    var config = new HashMap<String, Object>(more);
    config.putAll(unwrapped(PersistenceTestKitPlugin.getInstance().config()));
    var node = JournalNode.start(directory, 0, config);
    node.recovered();
    return node;
  }

  private static Map<String, Object> unwrapped(Config config) {
    return config.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().unwrapped()));
  }

  private static void persist(JournalNode node) {
    node.store.tell(
        new JournalStore.Persist(new HardState(2, null), entries(1, 1, 2), node.journal.getRef()));
  }

  /// A disk that blocks each write until it is released, and then writes it successfully.
  private record StuckDisk(CountDownLatch released) implements ProcessingPolicy<JournalOperation> {
    @Override
    public ProcessingResult tryProcess(String persistenceId, JournalOperation operation) {
      if (operation instanceof WriteEvents) {
        await(released);
      }
      return ProcessingSuccess.getInstance();
    }
  }

  /// The same for checkpoints.
  private record StuckSnapshots(CountDownLatch released)
      implements ProcessingPolicy<SnapshotOperation> {
    @Override
    public ProcessingResult tryProcess(String persistenceId, SnapshotOperation operation) {
      if (operation instanceof WriteSnapshot) {
        await(released);
      }
      return ProcessingSuccess.getInstance();
    }
  }

  private static void await(CountDownLatch released) {
    try {
      released.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
