package actors;

import static actors.JournalNode.entries;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.MemberId;
import sampo.raft.journal.JournalIndex;
import sampo.storage.RecordLog;
import sampo.storage.Volumes;

final class JournalStoreTest {

  private static final int VOLUME_BYTES = 4096;

  @TempDir Path directory;

  @Test
  void anEmptyJournalRecoversToTheInitialState() {
    try (var node = JournalNode.start(directory, 0)) {
      assertThat(node.recovered())
          .isEqualTo(
              new Raft.Recovered(
                  HardState.INITIAL,
                  EntryId.ZERO,
                  EntryId.ZERO,
                  List.of(),
                  List.of(),
                  List.of(),
                  0));
    }
  }

  /// [JournalCompactionTest] has the cases with crashes.
  @Test
  void aSnapshotReplacesALogThatLacksItsLastEntryButNotTheVoteOrTheMembers() {
    var vote = new HardState(4, new MemberId(2));
    var members = Entry.membership(1, 2, ByteString.copyFromUtf8("members"));
    var last = new EntryId(2, 2);
    try (var node = JournalNode.start(directory, 0)) {
      node.recovered();
      node.write(vote, entries(1, 3, 1));
    }
    var contained = new JournalStore.Applied(new EntryId(2, 1), true, null);
    try (var node = JournalNode.start(directory, contained, Map.of())) {
      assertThat(node.recovered().entries()).isEqualTo(entries(1, 3, 1));
    }
    var other = new JournalStore.Applied(last, true, members);
    try (var node = JournalNode.start(directory, other, Map.of())) {
      assertThat(node.recovered())
          .isEqualTo(
              new Raft.Recovered(vote, last, last, List.of(last), List.of(members), List.of(), 2));
    }
  }

  /// Any other log that ends before the store has lost entries, which must not be hidden.
  @Test
  void onlyASnapshotOrAnEmptyJournalLetsTheLogBeginAnew() {
    var index = new JournalIndex(100);
    var applied = new JournalStore.Applied(new EntryId(5, 1), false, null);
    assertThat(applied.replaces(index)).isTrue();
    index.append(index.next(null, entries(1, 3, 1)));
    assertThat(applied.replaces(index)).isFalse();
  }

  @Test
  void recoversAllWritesAfterARestart() {
    var hardState = new HardState(4, new MemberId(-3));
    try (var node = JournalNode.start(directory, 0)) {
      node.recovered();
      node.write(new HardState(1, null), entries(1, 3, 1));
      node.write(null, entries(4, 5, 1));
      node.write(hardState, List.of());
    }
    try (var node = JournalNode.start(directory, 2)) {
      assertThat(node.recovered())
          .isEqualTo(
              new Raft.Recovered(
                  hardState,
                  EntryId.ZERO,
                  EntryId.ZERO,
                  List.of(),
                  List.of(),
                  entries(1, 5, 1),
                  2));
    }
  }

  @Test
  void recoversAVoteWithoutEntries() {
    var hardState = new HardState(4, new MemberId(2));
    try (var node = JournalNode.start(directory, 0)) {
      node.recovered();
      node.write(hardState, List.of());
    }
    try (var node = JournalNode.start(directory, 0)) {
      assertThat(node.recovered().hardState()).isEqualTo(hardState);
    }
  }

  @Test
  void recoversTheEndOfALongLogAndReadsTheRestOnDemand() {
    var log = new ArrayList<Entry>();
    writeLog(log);
    int last = log.size();
    try (var node = JournalNode.start(directory, last)) {
      Raft.Recovered recovered = node.recovered();
      long start = recovered.start().index();
      assertThat(start).isBetween(last - 70L, last - 50L);
      assertThat(recovered.start()).isEqualTo(log.get((int) start - 1).id());
      assertThat(recovered.entries()).isEqualTo(log.subList((int) start, last));
      assertThat(recovered.terms()).isEqualTo(termsOf(log.subList(0, (int) start)));
      assertThat(node.readAll(1, last, 5000)).isEqualTo(log);
    }
  }

  @Test
  void aStoreThatIsFarBehindNeedsNoMoreMemoryAtTheStart() {
    var log = new ArrayList<Entry>();
    writeLog(log);
    try (var node = JournalNode.start(directory, 0)) {
      Raft.Recovered recovered = node.recovered();
      assertThat(recovered.lastApplied()).isZero();
      assertThat(Entry.sizeOf(recovered.entries())).isBetween(7_000L, 8_192L);
    }
  }

  @Test
  void recoversWithoutCheckpoints() throws IOException {
    var log = new ArrayList<Entry>();
    writeLog(log);
    Raft.Recovered withCheckpoints;
    try (var node = JournalNode.start(directory, log.size())) {
      withCheckpoints = node.recovered();
    }
    assertThat(checkpoints()).isNotEmpty();
    for (Path snapshot : checkpoints()) {
      Files.delete(snapshot);
    }
    try (var node = JournalNode.start(directory, log.size())) {
      assertThat(node.recovered()).isEqualTo(withCheckpoints);
      assertThat(node.readAll(1, log.size(), 5000)).isEqualTo(log);
    }
  }

  @Test
  void ignoresDamagedCheckpoints() throws IOException {
    var log = new ArrayList<Entry>();
    writeLog(log);
    List<Path> checkpoints = checkpoints();
    assertThat(checkpoints).hasSizeGreaterThan(3);
    for (int i = 0; i < checkpoints.size(); i++) {
      byte[] bytes = Files.readAllBytes(checkpoints.get(i));
      switch (i % 3) {
        case 0 -> Files.write(checkpoints.get(i), new byte[0]);
        case 1 -> Files.write(checkpoints.get(i), Arrays.copyOf(bytes, bytes.length / 2));
        default -> {
          bytes[bytes.length - 2] ^= 4;
          Files.write(checkpoints.get(i), bytes);
        }
      }
    }
    try (var node = JournalNode.start(directory, log.size())) {
      assertThat(node.recovered().hardState()).isEqualTo(new HardState(9, null));
      assertThat(node.readAll(1, log.size(), 5000)).isEqualTo(log);
    }
  }

  @Test
  void writesAfterARestartFromACheckpoint() {
    var log = new ArrayList<Entry>();
    writeLog(log);
    int last = log.size();
    try (var node = JournalNode.start(directory, last)) {
      node.recovered();
      List<Entry> more = entries(last - 5, last + 5, 12);
      node.write(new HardState(12, null), more);
      replace(log, more);
    }
    try (var node = JournalNode.start(directory, last)) {
      assertThat(node.recovered().hardState()).isEqualTo(new HardState(12, null));
      assertThat(node.readAll(1, log.size(), 5000)).isEqualTo(log);
    }
  }

  @Test
  void aReadReturnsAtLeastOneEntryAndAtMostItsMaximumSize() {
    var log = new ArrayList<Entry>();
    writeLog(log);
    try (var node = JournalNode.start(directory, 0)) {
      node.recovered();
      assertThat(node.read(500, 1)).isEqualTo(log.subList(499, 500));
      assertThat(node.read(500, 3 * log.getFirst().size())).hasSizeBetween(1, 3);
    }
  }

  @Test
  void refusesAStoreThatHasAppliedMoreThanTheLog() {
    try (var node = JournalNode.start(directory, 0)) {
      node.recovered();
      node.write(null, entries(1, 3, 1));
    }
    try (var node = JournalNode.start(directory, 4)) {
      assertThat(node.whyStopped())
          .isEqualTo(
              "the journal is damaged: the store has applied entry 4, the log ends at 3/1; see"
                  + " docs/operations.md, \"When a member has lost its data\"");
    }
  }

  @Test
  void refusesACheckpointOfMissingEvents() throws IOException {
    writeLog(new ArrayList<>());
    try (Stream<Path> files = Files.walk(directory.resolve("journal"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.delete(file);
      }
    }
    try (var node = JournalNode.start(directory, 0)) {
      assertThat(node.whyStopped())
          .containsPattern("the journal is damaged: event \\d+ is missing");
    }
  }

  /// A start from a checkpoint does not read them, and the member would count as having them.
  @Test
  void refusesAJournalWithoutItsFirstEvents() throws IOException {
    writeLog(new ArrayList<>());
    Files.move(directory.resolve("journal/0000000000000000001"), directory.resolve("lost"));
    try (var node = JournalNode.start(directory, 0)) {
      assertThat(node.whyStopped()).contains("event 1 is missing");
    }
  }

  /// Its volume is still there, and the replay takes the second event for the start of the log.
  @Test
  void refusesAJournalWithoutItsFirstEvent() throws IOException {
    try (var node = startWithVolumes()) {
      node.write(new HardState(2, null), List.of());
    }
    JournalRows.of(directory).delete(1);
    try (var node = JournalNode.start(directory, 0)) {
      assertThat(node.whyStopped()).contains("event 1 is missing");
    }
  }

  @Test
  void aCompactionDeletesTheEventsBeforeTheNewStartAndNoOther() throws IOException {
    try (var node = startWithVolumes()) {
      assertThat(node.compact(2)).isEqualTo(new EntryId(2, 1));
      node.store.tell(new JournalStore.Read(2, 1, node.journal.getRef()));
      assertThat(node.read(3, 1)).containsExactly(JournalNode.entry(3, 1, VOLUME_BYTES));
      node.awaitDeletion();
    }
    assertThat(JournalRows.of(directory).events().firstKey()).isEqualTo(3);
  }

  /// [JournalFailureTest] has a simulated plugin. Here a file is in the place of the next volume.
  @Test
  void aWriteThatTheFilesRefuseIsNotConfirmed() throws IOException {
    try (var node = startWithVolumes()) {
      Files.createFile(directory.resolve("journal/0000000000000000006"));
      node.store.tell(new JournalStore.Persist(null, entries(6, 6, 1), node.journal.getRef()));
      assertThat(node.whyStopped()).contains("0000000000000000006");
    }
  }

  /// The read would miss its event, and take the journal for damaged.
  @Test
  void aDeletionWaitsForAnEarlierRead() {
    var mayRead = new CompletableFuture<Void>();
    try (var node = startWithVolumes()) {
      var reads = DispatcherSelector.fromConfig("sampo.dispatchers.replay");
      node.kit.system().dispatchers().lookup(reads).execute(mayRead::join);
      node.store.tell(new JournalStore.Read(1, 1, node.journal.getRef()));
      assertThat(node.compact(2)).isEqualTo(new EntryId(2, 1));
      node.write(new HardState(2, null), List.of());
      CompletableFuture.runAsync(() -> {}, node.deletions()).join();
      mayRead.complete(null);
      assertThat(node.journal.expectMessageClass(Journal.EntriesFound.class).entries())
          .containsExactly(JournalNode.entry(1, 1, VOLUME_BYTES));
    } finally {
      mayRead.complete(null);
    }
  }

  /// Writes to files that have no name would be confirmed, and gone at the next start.
  @Test
  void aCheckReportsTheLossOfOlderFilesAndStopsTheJournalForThatOfTheNewest() throws IOException {
    try (var node = startWithVolumes()) {
      var older = node.kit.<RecordLog.Lost>createTestProbe();
      List<Path> volumes = List.copyOf(new Volumes(directory.resolve("journal")).all().values());
      Files.move(volumes.getFirst(), directory.resolve("oldest"));
      JournalPlugin.checkFiles(node.kit.system(), older.getRef()::tell);
      assertThat(older.receiveMessage().lastNumber()).isEqualTo(1);

      Files.move(volumes.getLast(), directory.resolve("newest"));
      JournalPlugin.checkFiles(node.kit.system(), older.getRef()::tell);
      assertThat(node.whyStopped()).startsWith("the journal is damaged").contains("is missing");
    }
  }

  /// Starts a journal of five entries, each with an event and a volume of its own.
  private JournalNode startWithVolumes() {
    var node = JournalNode.start(directory, 0);
    node.recovered();
    for (int i = 1; i <= 5; i++) {
      node.write(null, List.of(JournalNode.entry(i, 1, VOLUME_BYTES)));
    }
    return node;
  }

  @Test
  void aWriteThatLeavesAGapStopsTheStore() {
    try (var node = JournalNode.start(directory, 0)) {
      node.recovered();
      node.write(null, entries(1, 3, 1));
      node.store.tell(new JournalStore.Persist(null, entries(5, 5, 1), node.journal.getRef()));
      assertThat(node.whyStopped()).contains("entries from 5 do not follow");
    }
  }

  @Test
  void stopsAtOnceIfTheFilesCannotBeOpened() throws IOException {
    Files.createDirectories(directory.resolve("journal/0000000000000000001/LOCK"));
    try (var node = JournalNode.start(directory, 0)) {
      assertThat(node.whyStopped()).contains("0000000000000000001/LOCK").doesNotContain("damaged");
    }
  }

  /// Writes a log of about 1,500 entries in several terms, of which some are replaced. The log is
  /// the same in each run.
  private void writeLog(List<Entry> log) {
    var random = new Random(17);
    try (var node = JournalNode.start(directory, 0)) {
      node.recovered();
      for (long term = 1; term < 10; term++) {
        long first = Math.max(1, log.size() + 1 - random.nextInt(40));
        node.write(new HardState(term, null), List.of());
        for (int i = 0; i < 30; i++) {
          List<Entry> more = entries(first, first + random.nextInt(12), term);
          node.write(null, more);
          replace(log, more);
          first = log.size() + 1;
        }
      }
    }
    assertThat(log.size()).isGreaterThan(1000);
  }

  private static void replace(List<Entry> log, List<Entry> more) {
    log.subList((int) more.getFirst().index() - 1, log.size()).clear();
    log.addAll(more);
  }

  private static List<EntryId> termsOf(List<Entry> log) {
    var terms = new ArrayList<EntryId>();
    for (Entry entry : log) {
      if (terms.isEmpty() || terms.getLast().term() != entry.term()) {
        terms.add(entry.id());
      }
    }
    return terms;
  }

  private List<Path> checkpoints() throws IOException {
    try (Stream<Path> files = Files.list(directory.resolve("journal-index"))) {
      return files.sorted().toList();
    }
  }
}
