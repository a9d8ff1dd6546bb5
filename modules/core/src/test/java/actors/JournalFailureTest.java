package actors;

import static actors.JournalNode.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.journal.JournalDamaged;
import sampo.raft.journal.JournalEvent;
import sampo.raft.journal.LostData;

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
  void aFailedCompactionIsNotAnnouncedAndDeletesNothing() {
    try (var node = start(Map.of("sampo.journal.keep-bytes", "0 B"))) {
      node.write(null, entries(1, 30, 1));
      node.write(null, entries(31, 60, 1));
      var disk = PersistenceTestKit.create(node.kit.system());
      disk.failNextPersisted();
      node.store.tell(new JournalStore.Compact(30, 0));
      assertThat(node.whyStopped()).startsWith("the journal failed: ");
      assertThat(disk.persistedInStorage("raft-log")).hasSize(2);
    }
  }

  /// The member would begin without its vote.
  @Test
  void aJournalThatHasLostAllEventsIsNotANewOne() {
    try (var node = start(Map.of())) {
      node.write(new HardState(2, null), List.of());
      PersistenceTestKit.create(node.kit.system()).clearAllPreservingSeqNumbers();
      assertThat(node.restart(0).whyStopped()).contains("1 events were written");
    }
  }

  /// The start replays no event, so only the read of the end of the log can notice it.
  @ParameterizedTest
  @CsvSource({
    "1, 3, 2, the log ends at 3/2 and should at 3/1",
    "1, 2, 1, 'entry 3 is missing, its events end before it'",
    "2, 3, 1, 'entry 1 is missing, found 2/1'"
  })
  void anEventThatContradictsTheCheckpointIsDamage(long first, long last, long term, String why) {
    try (var node = start(Map.of("sampo.journal.snapshot-bytes", "1 B"))) {
      node.write(null, entries(1, 3, 1));
      assertThat(node.read(1, 1)).as("a read waits for the checkpoint").hasSize(1);
      var previous = new EntryId(first - 1, first - 1);
      var disk = PersistenceTestKit.create(node.kit.system());
      disk.clearAll();
      disk.persistForRecovery(
          "raft-log", List.of(new JournalEvent(1, null, previous, entries(first, last, term))));
      assertThat(node.restart(0).whyStopped()).contains(why);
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
        .satisfies(failure ->
            assertThat(JournalFailure.explain(failure)).startsWith("the journal is damaged"));
  }

  /// A member that has lost its log begins a new one, and gives up what the old one holds.
  @Test
  void onlyDamageOfTheJournalIsALossOfTheLog() {
    var damage = new DBException("Corruption: block checksum mismatch");
    var ofStore = new FailTogether.PartFailure("the applier", damage);
    assertThat(JournalFailure.isLossOfLog(damage)).isTrue();
    assertThat(JournalFailure.isLossOfLog(new JournalDamaged("event 1 is missing"))).isTrue();
    assertThat(JournalFailure.isLossOfLog(LostData.ofJournal(1))).isTrue();
    assertThat(JournalFailure.isLossOfLog(new DBException("IO error: Too many open files")))
        .isFalse();
    assertThat(JournalFailure.isLossOfLog(ofStore)).isFalse();

    var failed = new ChildFailed(TestInbox.create().getRef().unsafeUpcast(), ofStore);
    assertThatThrownBy(() -> FailTogether.onSignal(failed)).isSameAs(ofStore);
    assertThat(JournalFailure.explain(ofStore)).startsWith("the applier failed: ");
  }

  /// After a bare error, the applier would go on without the rest of its entries.
  @Test
  void anErrorIsAFailureOfItsPart() {
    var error = new StackOverflowError();
    var failing =
        Behaviors.<String>receiveMessage(_ -> {
          throw error;
        });
    var part = BehaviorTestKit.create(FailTogether.part("the applier", String.class, failing));
    assertThatThrownBy(() -> part.run("entries"))
        .isInstanceOf(FailTogether.PartFailure.class)
        .hasMessage("the applier failed")
        .hasCause(error);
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
