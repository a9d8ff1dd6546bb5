package actors;

import static actors.JournalNode.entries;
import static actors.JournalNode.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.MemberId;

/// Compactions of a journal on real files, and restarts at each point of them.
@Tag("slow")
class JournalCompactionTest {

  /// A store that a snapshot has brought further than the log.
  private static final JournalStore.Applied INSTALLED =
      new JournalStore.Applied(new EntryId(5000, 40), true, null);

  private static final HardState VOTE = new HardState(41, new MemberId(2));

  @TempDir Path directory;

  private final List<Entry> log = new ArrayList<>();
  private final Random random = new Random(17);
  private long term = 1;

  /// More settings of the journal.
  Map<String, ?> settings() {
    return Map.of();
  }

  /// The files of a closed journal.
  JournalRows rows() {
    return JournalRows.of(directory);
  }

  private JournalNode start(long lastApplied) {
    return JournalNode.start(directory, lastApplied, settings());
  }

  /// Writes entries. Some of them replace the last ones before.
  private void write(JournalNode node, int events) {
    for (int i = 0; i < events; i++) {
      int keep = log.size();
      if (random.nextInt(10) == 0) {
        term++;
        node.write(new HardState(term, null), List.of());
        keep = Math.max(0, keep - random.nextInt(30));
      }
      List<Entry> more = entries(keep + 1, keep + 1 + random.nextInt(12), term);
      node.write(null, more);
      log.subList(keep, log.size()).clear();
      log.addAll(more);
    }
  }

  /// Writes a log and compacts it.
  ///
  /// @return the events before the compaction
  private SortedMap<Long, JournalRows.Row> writeAndCompact() throws IOException {
    try (var node = start(0)) {
      node.recovered();
      write(node, 100);
    }
    var events = rows().events();
    try (var node = start(log.size())) {
      node.recovered();
      compact(node);
    }
    assertThat(rows().events().firstKey()).isGreaterThan(30);
    return events;
  }

  private void compact(JournalNode node) {
    EntryId base = node.compact(log.size() - 100L);
    assertThat(base).isEqualTo(log.get((int) base.index() - 1).id());
    node.awaitDeletion();
  }

  /// Restarts the member, with and without checkpoints.
  ///
  /// @return the base of the log
  private EntryId assertRestarts() throws IOException {
    Raft.Recovered withCheckpoints = assertRestart();
    deleteCheckpoints();
    assertThat(assertRestart()).isEqualTo(withCheckpoints);
    return withCheckpoints.base();
  }

  private Raft.Recovered assertRestart() {
    int last = log.size();
    try (var node = start(last)) {
      Raft.Recovered recovered = node.recovered();
      assertThat(recovered.hardState()).isEqualTo(new HardState(term, null));
      assertThat(recovered.entries())
          .isNotEmpty()
          .isEqualTo(log.subList((int) recovered.start().index(), last));
      int base = (int) recovered.base().index();
      assertThat(node.readAll(base + 1, last, 5000)).isEqualTo(log.subList(base, last));
      return recovered;
    }
  }

  private void deleteCheckpoints() throws IOException {
    Path folder = directory.resolve("journal-index");
    if (Files.exists(folder)) {
      try (Stream<Path> files = Files.list(folder)) {
        for (Path checkpoint : files.toList()) {
          Files.delete(checkpoint);
        }
      }
    }
  }

  @Test
  void aRestartFindsTheCompactedLog() throws IOException {
    writeAndCompact();

    assertThat(assertRestarts().index()).isBetween(log.size() - 150L, log.size() - 100L);
  }

  // The new start is durable before the first event is deleted.
  @Test
  void aRestartFindsTheCompactedLogIfNothingWasDeleted() throws IOException {
    rows().restore(writeAndCompact().values());

    assertThat(rows().events().firstKey()).isEqualTo(1);
    assertThat(assertRestarts().index()).isPositive();
  }

  @Test
  void aRestartFindsTheCompactedLogIfSomeEventsWereDeleted() throws IOException {
    var events = writeAndCompact();
    long start = rows().events().firstKey();

    for (long first = start - 1; first > start - 20; first -= 3) {
      rows().restore(events.tailMap(first).values());
      assertThat(rows().events().firstKey()).isEqualTo(first);
      assertThat(assertRestarts().index()).isPositive();
    }
  }

  @Test
  void theNextCompactionDeletesWhatACrashHasLeft() throws IOException {
    rows().restore(writeAndCompact().values());

    try (var node = start(log.size())) {
      node.recovered();
      write(node, 30);
      compact(node);
    }
    assertThat(rows().events().firstKey()).isGreaterThan(50);
    assertRestarts();
  }

  @Test
  void lostEventsThatACrashHasLeftAreDeletedWithoutACompaction() throws IOException {
    rows().restore(writeAndCompact().values());

    try (var node = start(log.size())) {
      long base = node.recovered().base().index();
      node.store.tell(new JournalStore.Compact(base, 1));
      node.awaitDeletion();
    }
    assertThat(rows().events().firstKey()).isGreaterThan(30);
    assertRestarts();
  }

  @Test
  void aLogIsCompactedManyTimes() throws IOException {
    for (int i = 0; i < 4; i++) {
      try (var node = start(log.size())) {
        node.recovered();
        for (int j = 0; j < 3; j++) {
          write(node, 40);
          compact(node);
        }
      }
      assertRestarts();
    }
    assertThat(rows().events()).hasSizeLessThan(80);
  }

  @Test
  void aVoteSurvivesTheDeletionOfItsEvent() throws IOException {
    try (var node = start(0)) {
      node.recovered();
      node.write(VOTE, List.of());
      for (int i = 1; i < 200; i++) {
        node.write(null, entries(i, i, 41));
      }
      node.compact(150);
      node.awaitDeletion();
    }
    deleteCheckpoints();
    assertThat(rows().events().firstKey()).isGreaterThan(1);

    try (var node = start(199)) {
      assertThat(node.recovered().hardState()).isEqualTo(VOTE);
    }
  }

  @Test
  void aMissingEventAfterTheStartIsDamage() throws IOException {
    writeAndCompact();
    deleteCheckpoints();
    var events = rows().events();
    long last = events.lastKey();

    for (long missing : List.of(last - 10, last - 9, last - 1)) {
      rows().delete(missing);
      try (var node = start(log.size())) {
        assertThat(node.whyStopped()).containsPattern("(event|record) " + missing + " is missing");
      }
      rows().restore(List.of(events.get(missing)));
    }
    assertRestarts();
  }

  @Test
  void readsGoOnWhileEventsAreDeleted() {
    try (var node = start(0)) {
      node.recovered();
      write(node, 100);
      for (int i = 0; i < 5; i++) {
        write(node, 20);
        int last = log.size();
        node.store.tell(new JournalStore.Compact(last - 100, 0));
        assertThat(node.readAll(last - 99, last, 2000)).isEqualTo(log.subList(last - 100, last));
        node.raft.expectMessageClass(Raft.LogCompacted.class);
      }
    }
  }

  // A large journal takes long, and Pekko refuses all writes after a call of the plugin has timed
  // out. Slow, because each write must beat the real timer of that circuit breaker.
  @Test
  void writesGoOnHoweverLongADeletionTakes() {
    var settings = new HashMap<String, Object>(settings());
    settings.put("pekko.persistence.journal.leveldb.circuit-breaker.call-timeout", "2 s");
    var mayDelete = new CompletableFuture<Void>();
    try (var node = JournalNode.start(directory, 0, settings)) {
      node.recovered();
      write(node, 100);
      node.deletions().execute(mayDelete::join);
      node.compact(log.size() - 100L);
      for (long began = System.nanoTime(); System.nanoTime() - began < 2_500_000_000L; ) {
        write(node, 1);
      }
      mayDelete.complete(null);
      node.awaitDeletion();
    } finally {
      mayDelete.complete(null);
    }
  }

  @Test
  void aCompactionFreesSpaceOnTheDisk() throws IOException {
    long before;
    try (var node = start(0)) {
      node.recovered();
      for (int i = 1; i <= 100; i++) {
        node.write(null, List.of(entry(i, 1, 200_000)));
      }
      before = size();
      node.compact(95);
      node.awaitDeletion();
      assertThat(size()).isLessThan(before / 4);
    }
    assertThat(before).isGreaterThan(20_000_000);
  }

  private long size() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("journal"))) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }

  // -- snapshots

  @Test
  void theLogBeginsAnewAfterAnInstalledSnapshot() throws IOException {
    writeAndCompact();
    try (var node = start(log.size())) {
      node.recovered();
      node.write(VOTE, List.of());
    }
    var events = rows().events();

    assertBeginsAnew();
    // A crash may have come before the deletion of the events, or in the middle of it.
    rows().restore(events.values());
    assertBeginsAnew();
    rows().restore(events.tailMap(events.lastKey() - 20).values());
    deleteCheckpoints();
    assertBeginsAnew();

    Entry next = entry(5001, 41, 100);
    try (var node = JournalNode.start(directory, INSTALLED, settings())) {
      node.recovered();
      node.write(null, List.of(next));
    }
    deleteCheckpoints();
    try (var node = start(5001)) {
      Raft.Recovered recovered = node.recovered();
      assertThat(recovered.base()).isEqualTo(INSTALLED.last());
      assertThat(recovered.entries()).containsExactly(next);
      assertThat(recovered.hardState()).isEqualTo(VOTE);
    }
  }

  private void assertBeginsAnew() {
    EntryId base = INSTALLED.last();
    try (var node = JournalNode.start(directory, INSTALLED, settings())) {
      assertThat(node.recovered())
          .isEqualTo(
              new Raft.Recovered(VOTE, base, base, List.of(base), List.of(), List.of(), 5000));
    }
  }

  @Test
  void aLogThatContainsTheLastEntryOfASnapshotIsKept() throws IOException {
    writeAndCompact();
    EntryId last = log.get(log.size() - 10).id();

    try (var node =
        JournalNode.start(directory, new JournalStore.Applied(last, true, null), settings())) {
      Raft.Recovered recovered = node.recovered();
      assertThat(recovered.lastApplied()).isEqualTo(last.index());
      assertThat(recovered.entries().getLast()).isEqualTo(log.getLast());
    }
  }

  @Test
  void aLogWithAnotherEntryInPlaceOfTheLastOneOfASnapshotIsReplaced() throws IOException {
    writeAndCompact();
    var last = new EntryId(log.size() - 10, term + 1);

    try (var node =
        JournalNode.start(directory, new JournalStore.Applied(last, true, null), settings())) {
      Raft.Recovered recovered = node.recovered();
      assertThat(recovered.base()).isEqualTo(last);
      assertThat(recovered.entries()).isEmpty();
    }
  }

  // The member then takes the store of another one.
  @Test
  void aStoreThatLacksCompactedEntriesIsNoDamage() throws IOException {
    writeAndCompact();

    try (var node = start(3)) {
      Raft.Recovered recovered = node.recovered();
      assertThat(recovered.lastApplied()).isEqualTo(3);
      assertThat(recovered.base().index()).isGreaterThan(3);
    }
  }
}
