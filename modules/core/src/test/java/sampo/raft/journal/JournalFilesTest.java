package sampo.raft.journal;

import static actors.JournalNode.entries;
import static actors.JournalNode.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import actors.JournalNode;
import actors.Raft;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.raft.Entry;

/// The check of the journal's files refuses every damage, except a last write that a power failure
/// has interrupted.
final class JournalFilesTest {

  private static final int EVENTS = 40;
  private static final int BLOCK = 32 * 1024;

  /// The size of the last event. It is larger than a block, so that LevelDB writes it in several
  /// fragments.
  private static final int LAST_BYTES = 50_000;

  @TempDir Path directory;

  private Path log = Path.of("");
  private byte[] whole = {};
  private int lastRecord;

  /// Writes forty events and a large last one. The last record begins at the first byte that the
  /// last write has changed. The end of the journal is noted as if that write had not returned.
  @BeforeEach
  void writeJournal() throws IOException {
    byte[] before;
    byte[] endBefore;
    Path end = directory.resolve("journal-end");
    // Without checkpoints, because one that includes the last event would refer to a missing event.
    var noCheckpoints =
        Map.of(
            "sampo.journal.snapshot-bytes",
            "1 GiB",
            "pekko.persistence.journal.leveldb.volume-bytes",
            "1 MiB");
    try (var node = JournalNode.start(directory, 0, noCheckpoints)) {
      node.recovered();
      for (int i = 0; i < EVENTS; i++) {
        node.write(null, entries(3 * i + 1, 3 * i + 3, 1));
      }
      log = newest(".log");
      before = Files.readAllBytes(log);
      endBefore = Files.readAllBytes(end);
      node.write(null, List.of(entry(3 * EVENTS + 1, 1, LAST_BYTES)));
    }
    Files.write(end, endBefore);
    whole = Files.readAllBytes(log);
    lastRecord = Arrays.mismatch(before, whole);
    assertThat(lastRecord).isBetween(10_000, whole.length - LAST_BYTES);
  }

  @Test
  void acceptsAnUndamagedLog() {
    assertAccepted();
  }

  @Test
  void refusesAnyFlippedBit() throws IOException {
    var random = new Random(5);
    for (int i = 0; i < 300; i++) {
      byte[] damaged = whole.clone();
      int at = random.nextInt(whole.length);
      damaged[at] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      Files.write(log, damaged);
      assertRefused("byte " + at);
    }
  }

  @Test
  void refusesAFlippedBitInTheLastHeaderBeforeUnwrittenSpace() throws IOException {
    int lastFragment = whole.length / BLOCK * BLOCK;
    for (int header : List.of(lastRecord, lastFragment)) {
      for (int bit = 0; bit < 7 * Byte.SIZE; bit++) {
        byte[] damaged = Arrays.copyOf(whole, whole.length + 200_000);
        damaged[header + bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
        Files.write(log, damaged);
        assertRefused("bit " + bit + " at " + header);
      }
    }
  }

  @Test
  void refusesAnOverwrittenChecksumOrLengthOfTheLastRecord() throws IOException {
    overwrite(whole.length, lastRecord, lastRecord + 4, 0);
    assertRefused("no checksum");
    overwrite(whole.length, lastRecord + 4, lastRecord + 6, 0);
    assertRefused("no length");
    overwrite(whole.length, lastRecord + 4, lastRecord + 6, 0xff);
    assertRefused("longer than a block");
  }

  @Test
  void acceptsALastRecordWithoutItsEnd() throws IOException {
    for (int length = lastRecord + 1; length < whole.length; length += 997) {
      Files.write(log, Arrays.copyOf(whole, length));
      assertAccepted();
      Files.write(log, Arrays.copyOf(Arrays.copyOf(whole, length), whole.length + 100_000));
      assertAccepted();
    }
    assertRecoversAllButTheLastEvent();
  }

  @Test
  void acceptsALastRecordWithAnUnwrittenSector() throws IOException {
    int sector = 512;
    for (int at = (lastRecord / sector + 1) * sector; at + sector < whole.length; at += 16_384) {
      overwrite(whole.length, at, at + sector, 0);
      assertAccepted();
    }
    assertRecoversAllButTheLastEvent();
  }

  /// LevelDB begins a log only when all writes to the one before are confirmed.
  @Test
  void refusesATornRecordInALogThatIsNotTheNewest() throws IOException {
    Files.write(log, Arrays.copyOf(whole, lastRecord + 100));
    var logs = List.of(log, Files.createFile(log.resolveSibling("999999.log")));
    assertThatThrownBy(() -> JournalFiles.check(logs)).hasMessageContaining("is not what was");
  }

  @Test
  void refusesZerosBeforeTheLastRecord() throws IOException {
    overwrite(lastRecord, 4096, 8192, 0);
    assertRefused("before small records");
    overwrite(whole.length, 4096, lastRecord, 0);
    assertRefused("before a record in fragments");
    try (var node = JournalNode.start(directory, 0)) {
      assertThat(node.whyStopped())
          .startsWith("the journal is damaged: the record at byte")
          .contains("is not what was written");
    }
  }

  @Test
  void refusesAMissingEndThatTheStoreHasApplied() throws IOException {
    Files.write(log, Arrays.copyOf(whole, lastRecord));
    try (var node = JournalNode.start(directory, 3 * EVENTS + 1)) {
      assertThat(node.whyStopped()).contains("the store has applied entry 121");
    }
  }

  @Test
  void refusesAFlippedBitInATableWhenItIsRead() throws IOException {
    // LevelDB moves the log to a table when it starts.
    try (var node = JournalNode.start(directory, 0)) {
      node.recovered();
    }
    Path table = newest(".sst");
    byte[] bytes = Files.readAllBytes(table);
    bytes[bytes.length / 3] ^= 16;
    Files.write(table, bytes);
    try (var node = JournalNode.start(directory, 0)) {
      assertThat(node.whyStopped()).startsWith("the journal is damaged: Corruption: block");
    }
  }

  /// Leaves the first `length` bytes of the log, with `value` in a range of them.
  private void overwrite(int length, int from, int to, int value) throws IOException {
    byte[] damaged = Arrays.copyOf(whole, length);
    Arrays.fill(damaged, from, to, (byte) value);
    Files.write(log, damaged);
  }

  private void assertRecoversAllButTheLastEvent() {
    try (var node = JournalNode.start(directory, 0)) {
      Raft.Recovered recovered = node.recovered();
      long start = recovered.start().index();
      assertThat(recovered.entries()).isEqualTo(entries(start + 1, 3 * EVENTS, 1));
      assertThat(node.readAll(1, start, 5_000))
          .startsWith(entries(1, start, 1).toArray(Entry[]::new));
    }
  }

  private void assertAccepted() {
    assertThatCode(() -> JournalFiles.check(List.of(log))).doesNotThrowAnyException();
  }

  private void assertRefused(String what) {
    assertThatThrownBy(() -> JournalFiles.check(List.of(log)))
        .as(what)
        .isInstanceOf(JournalDamaged.class)
        .hasMessageContaining("is not what was written");
  }

  private Path newest(String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("journal"))) {
      return files
          .filter(file -> file.toString().endsWith(suffix))
          .max(Comparator.naturalOrder())
          .orElseThrow();
    }
  }
}
