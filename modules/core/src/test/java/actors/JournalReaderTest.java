package actors;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.raft.Entry;
import sampo.raft.HardState;

/// Reads of a real journal whose entries have very different sizes, as those of clients do.
final class JournalReaderTest {

  @TempDir Path directory;

  @Test
  @Tag("slow")
  void aReadReturnsTheNextEntriesThatFitWhateverTheirSizes() {
    for (long seed = 1; seed <= 3; seed++) {
      var random = new Random(seed);
      Path journal = directory.resolve("seed-" + seed);
      List<Entry> log = write(journal, random);
      try (var node = JournalNode.start(journal, log.size())) {
        node.recovered();
        for (int i = 0; i < 300; i++) {
          int from = random.nextInt(log.size());
          int maxBytes = 1 + random.nextInt(12_000);
          List<Entry> read = node.read(from + 1, maxBytes);
          assertThat(read)
              .as("seed %d, from entry %d, %d bytes", seed, from + 1, maxBytes)
              .isNotEmpty()
              .isEqualTo(log.subList(from, from + read.size()));
          assertThat(read.size() == 1 || Entry.sizeOf(read) <= maxBytes).isTrue();
        }
        assertThat(node.readAll(1, log.size(), 5_000)).isEqualTo(log);
      }
    }
  }

  /// Each event has one entry. Three of them are requested at a time, and three or four have the
  /// size of a segment, so that the missing one is at each place in both.
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9})
  void aReadNoticesAMissingEvent(long missing) throws IOException {
    int events = 60;
    try (var node = JournalNode.start(directory, 0)) {
      node.recovered();
      for (int i = 1; i <= events; i++) {
        node.write(null, List.of(JournalNode.entry(i, 1, 600)));
      }
    }
    JournalRows.of(directory).delete(missing);

    try (var node = JournalNode.start(directory, events)) {
      node.recovered();
      node.store.tell(new JournalStore.Read(missing, 1 << 20, node.journal.getRef()));
      assertThat(node.whyStopped()).contains("event " + missing + " is missing");
    }
  }

  /// A member would replace its journal. Directories in the place of the logs make reads fail.
  @Test
  void aReadThatTheOperatingSystemFailsIsNoDamage() throws IOException {
    var settings = Map.of("pekko.persistence.journal.leveldb.volume-bytes", "1 KiB");
    try (var node = JournalNode.start(directory, 0, settings)) {
      node.recovered();
      for (int i = 1; i <= 4; i++) {
        node.write(null, List.of(JournalNode.entry(i, 1, 2000)));
      }
      try (var files = Files.walk(directory)) {
        for (Path log : files.filter(file -> file.toString().endsWith(".log")).toList()) {
          Files.delete(log);
          Files.createDirectory(log);
        }
      }
      node.store.tell(new JournalStore.Read(1, 1 << 20, node.journal.getRef()));
      assertThat(node.whyStopped()).contains("the journal failed").doesNotContain("damaged");
    }
  }

  /// Writes a log with entries of up to 8 KB, most of them small. Some ends of the log are
  /// replaced.
  private static List<Entry> write(Path journal, Random random) {
    var log = new ArrayList<Entry>();
    try (var node = JournalNode.start(journal, 0)) {
      node.recovered();
      long term = 1;
      for (int i = 0; i < 80; i++) {
        int keep = log.size();
        if (random.nextInt(8) == 0) {
          term++;
          keep = Math.max(0, keep - random.nextInt(12));
        }
        var entries = new ArrayList<Entry>();
        for (int count = 1 + random.nextInt(6); count > 0; count--) {
          int bytes = random.nextInt(1 << random.nextInt(1, 14));
          entries.add(JournalNode.entry(keep + entries.size() + 1, term, bytes));
        }
        node.write(new HardState(term, null), entries);
        log.subList(keep, log.size()).clear();
        log.addAll(entries);
      }
    }
    return log;
  }
}
