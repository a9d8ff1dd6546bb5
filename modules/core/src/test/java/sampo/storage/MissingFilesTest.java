package sampo.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.iq80.leveldb.impl.FileChannelLogWriter;
import org.iq80.leveldb.impl.VersionEdit;
import org.iq80.leveldb.util.Slices;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/// A store and a log of records know which files they must have, when they are opened and while
/// they are open. The package `diskfaults` tries all files of a member.
@ParameterizedClass
@ValueSource(booleans = {true, false})
final class MissingFilesTest {

  private final boolean isNative;
  @TempDir private Path directory;

  MissingFilesTest(boolean isNative) {
    this.isNative = isNative;
  }

  private Backend open() {
    return isNative ? NativeLevelDb.open(directory) : JavaLevelDb.open(directory);
  }

  private static void put(Backend backend, String key) {
    backend.write(sink -> sink.put(key.getBytes(US_ASCII), new byte[100]), true);
  }

  private void write(String... keys) {
    try (var backend = open()) {
      Stream.of(keys).forEach(key -> put(backend, key));
    }
  }

  private List<String> read() {
    var keys = new ArrayList<String>();
    try (var backend = open()) {
      backend.scan(new byte[0], (key, _) -> keys.add(new String(key, US_ASCII)));
    }
    return keys;
  }

  private List<Path> files(String part) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(file -> file.getFileName().toString().contains(part)).sorted().toList();
    }
  }

  private void delete(String part) throws IOException {
    for (Path file : files(part)) {
      Files.delete(file);
    }
  }

  private static void cut(Path file, long length) throws IOException {
    try (var channel = FileChannel.open(file, WRITE)) {
      channel.truncate(length);
    }
  }

  private static void assertDamaged(ThrowingCallable call, String words) {
    assertThatThrownBy(call)
        .hasMessageContaining(words)
        .extracting(IoFailure::of)
        .isEqualTo(IoFailure.DAMAGED);
  }

  @Test
  void aStoreWithoutItsLogDoesNotOpen() throws IOException {
    write("a");
    delete(".log");
    assertDamaged(this::read, ".log is missing");
    assertDamaged(this::read, ".log is missing");
  }

  @Test
  void aStoreWithoutCurrentIsNotCreatedAgain() throws IOException {
    write("a");
    write("b");
    delete("CURRENT");
    assertDamaged(this::read, "CURRENT is missing");
    assertThat(files(".sst")).hasSize(1);
  }

  @Test
  void theRowsOfALogThatIsDeletedOrEmptiedWhileItIsOpenAreSaved() throws IOException {
    try (var backend = open()) {
      put(backend, "a");
      delete(".log");
      put(backend, "b");
      cut(files(".log").getLast(), 0);
      put(backend, "c");
      delete(".log");
      backend.checkFiles();
    }
    assertThat(read()).containsExactly("a", "b", "c");
  }

  @Test
  void anOpenStoreReportsEachOtherFileThatItLoses() throws IOException {
    write("a");
    for (String part : List.of(".sst", "MANIFEST", "CURRENT")) {
      var failures = new ArrayList<BackendException>();
      try (var backend = open()) {
        backend.onFailure(failures::add);
        backend.checkFiles();
        Path file = files(part).getFirst();
        Path aside = Files.move(file, directory.resolve("aside"));
        assertDamaged(backend::checkFiles, file + " is missing");
        assertThat(failures).hasSize(1);
        Files.move(aside, file);
      }
    }
  }

  /// LevelDB would skip the block with the gap, and apply the writes after it.
  @Test
  void aLogWithAGapCountsOnlyUpToIt() throws IOException {
    write(LongStream.range(1000, 1600).mapToObj(Long::toString).toArray(String[]::new));
    try (var log = FileChannel.open(files(".log").getLast(), WRITE)) {
      log.write(ByteBuffer.allocate(512), 200);
    }
    assertThat(read()).containsExactly("1000");
  }

  /// The files are those of a crash during a flush, but the older log has lost its last write.
  @Test
  void aLogThatDoesNotFollowTheOneBeforeDoesNotCount(@TempDir Path aside) throws IOException {
    try (var backend = open()) {
      put(backend, "a");
      for (Path file : Directories.list(directory)) {
        Files.copy(file, aside.resolve(file.getFileName()));
      }
      put(backend, "b");
      backend.deleteObsoleteFiles();
      put(backend, "c");
    }
    putBack(aside);
    assertThat(read()).containsExactly("a");
  }

  /// The files are those of an opening whose manifest has not reached the disk.
  @Test
  void theManifestBeforeAnUnfinishedOpeningCounts() throws IOException {
    write("a");
    var options = DbOptions.of(DbOptions.OPEN_TABLES);
    var _ = Preflight.run(directory, options, !isNative);
    long number = DatabaseFiles.numberOf(DatabaseFiles.currentManifest(directory));
    new Manifest().makeCurrent(directory, number + 1);
    cut(DatabaseFiles.currentManifest(directory), 0);
    assertThat(read()).containsExactly("a");
    assertThat(files("MANIFEST")).hasSize(1);
  }

  /// The library has taken the record of a flush for unwritten, and has made another table.
  @Test
  void aRecordThatRepeatsAFlushDoesNotCount() throws IOException {
    write("a");
    write();
    var manifest = Manifest.current(directory);
    var table = manifest.tables().firstEntry().getValue().file();
    var again = new VersionEdit();
    again.setLogNumber(manifest.oldestLog());
    again.addFile(0, 99, table.getFileSize(), table.getSmallest(), table.getLargest());
    Path file = DatabaseFiles.currentManifest(directory);
    var records = new ArrayList<byte[]>();
    try (var channel = FileChannel.open(file)) {
      var _ = new LogFile(channel).read(0, records::add);
    }
    records.add(again.encode().getBytes());
    var writer = new FileChannelLogWriter(file.toFile(), 1);
    for (byte[] record : records) {
      writer.addRecord(Slices.wrappedBuffer(record), false);
    }
    writer.close();
    Files.copy(files(".sst").getFirst(), directory.resolve("000099.sst"));
    assertThat(read()).containsExactly("a");
    assertThat(files(".sst")).hasSize(1);
  }

  private void putBack(Path aside) throws IOException {
    for (Path file : Directories.list(aside)) {
      Files.write(directory.resolve(file.getFileName()), Files.readAllBytes(file));
    }
  }

  /// Each volume takes two records.
  private RecordLog openLog() {
    RecordLog.Opener opener = isNative ? NativeLevelDb::openVolume : JavaLevelDb::openVolume;
    return RecordLog.open(directory.resolve("journal"), opener, 2000, true);
  }

  private static void append(RecordLog log, int count) {
    for (int i = 0; i < count; i++) {
      log.append(List.of(new RecordLog.NumberedRecord(log.last() + 1, "E", new byte[1000])));
    }
  }

  private void append(int count) {
    try (var log = openLog()) {
      append(log, count);
    }
  }

  private void moveVolumeAway(int first) throws IOException {
    Files.move(directory.resolve("journal/%019d".formatted(first)), directory.resolve("" + first));
  }

  @Test
  void aLogOfRecordsWithoutItsLastOnesDoesNotOpen() throws IOException {
    append(6);
    cut(files(".log").getLast(), 1500);
    assertDamaged(this::openLog, "ends with record 5, but 6 were written");
    moveVolumeAway(5);
    assertDamaged(this::openLog, "ends with record 4, but 6 were written");
  }

  @Test
  void aLogOfRecordsWithAGapBeginsAfterIt() throws IOException {
    append(8);
    cut(files(".log").getFirst(), 1500);
    assertThat(new Volumes(directory.resolve("journal")).own().firstKey()).isEqualTo(3);
    moveVolumeAway(5);
    var numbers = new ArrayList<Long>();
    try (var log = openLog()) {
      log.read(1, record -> numbers.add(record.number()));
    }
    assertThat(numbers).containsExactly(7L, 8L);
  }

  /// An earlier release replaces a lost journal without a word in the file beside it.
  @Test
  void theEndOfAnotherLogDoesNotCount() throws IOException {
    append(6);
    Files.move(directory.resolve("journal"), directory.resolve("journal.damaged"));
    append(1);
    append(1);
  }

  @Test
  void anOpenLogOfRecordsOutlastsACleanupOfLogFiles() throws IOException {
    append(4);
    try (var log = openLog()) {
      for (int cleanup = 0; cleanup < 2; cleanup++) {
        append(log, 3);
        delete(".log");
        log.checkFiles();
      }
    }
    var numbers = new ArrayList<Long>();
    try (var log = openLog()) {
      log.read(1, record -> numbers.add(record.number()));
    }
    assertThat(numbers).isEqualTo(LongStream.rangeClosed(1, 10).boxed().toList());
  }

  @Test
  void anOpenLogOfRecordsReportsOlderVolumesThatAreLostAndOpensWithoutThem() throws IOException {
    try (var log = openLog()) {
      append(log, 8);
      assertThat(log.checkFiles()).isEmpty();
      moveVolumeAway(1);
      assertThat(log.checkFiles().orElseThrow().lastNumber()).isEqualTo(2);
      cut(files(".log").get(1), 0);
      RecordLog.Lost lost = log.checkFiles().orElseThrow();
      assertThat(lost.lastNumber()).isEqualTo(4);
      assertThat(lost.cause()).contains(".log was shortened");
      log.deleteUpTo(4);
      assertThat(log.checkFiles()).isEmpty();
    }
    try (var log = openLog()) {
      moveVolumeAway(7);
      assertDamaged(log::checkFiles, "is missing");
    }
  }
}
