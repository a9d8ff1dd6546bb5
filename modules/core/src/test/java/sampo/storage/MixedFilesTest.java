package sampo.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.iq80.leveldb.impl.Filename;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Folders;

/// A copy that deletes nothing, or a swap of directories, mixes no two databases and no two logs of
/// records: the last copy counts.
@ParameterizedClass
@ValueSource(booleans = {true, false})
final class MixedFilesTest {

  private static final int SEEDS = Integer.getInteger("mixed.seeds", 6);

  private final boolean isNative;
  private final Path root = Folders.createInMemory("MixedFilesTest-");
  private final Path member = root.resolve("member");

  MixedFilesTest(boolean isNative) throws IOException {
    this.isNative = isNative;
  }

  @AfterEach
  void delete() {
    Folders.delete(root);
  }

  private Backend openStore() {
    Path store = member.resolve("store");
    return isNative ? NativeLevelDb.open(store) : JavaLevelDb.open(store);
  }

  /// Each volume takes two records.
  private RecordLog openLog() {
    RecordLog.Opener opener = isNative ? NativeLevelDb::openVolume : JavaLevelDb::openVolume;
    return RecordLog.open(member.resolve("journal"), opener, 2000, true);
  }

  private static void put(Backend store, String key) {
    store.write(sink -> sink.put(key.getBytes(US_ASCII), new byte[10]), true);
  }

  private static void append(RecordLog log, String type) {
    log.append(List.of(new RecordLog.NumberedRecord(log.last() + 1, type, new byte[1000])));
  }

  private static List<String> keys(Backend store) {
    var keys = new ArrayList<String>();
    store.scan(new byte[0], (key, _) -> keys.add(new String(key, US_ASCII)));
    return keys;
  }

  private static List<String> types(RecordLog log, long from) {
    var types = new ArrayList<String>();
    log.read(from, record -> types.add(record.type()));
    return types;
  }

  private static Map<Path, byte[]> copyOf(Path directory) throws IOException {
    var files = new TreeMap<Path, byte[]>();
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        // Closing a locked file would release the lock of this process.
        files.put(
            directory.relativize(file),
            file.endsWith("LOCK") ? new byte[0] : Files.readAllBytes(file));
      }
    }
    return files;
  }

  private void unpack(Map<Path, byte[]> files) throws IOException {
    for (var file : files.entrySet()) {
      Files.createDirectories(member.resolve(file.getKey()).getParent());
      Files.write(member.resolve(file.getKey()), file.getValue());
    }
  }

  /// @param kept the number of the first record that no deletion has given up
  private record Copy(Map<Path, byte[]> files, List<String> written, long kept) {}

  /// Each startup writes a little, so that files of different copies often fit by their numbers.
  @Test
  void theLastCopyCountsWhateverItWasUnpackedOver() throws IOException {
    for (int seed = 0; seed < SEEDS; seed++) {
      var random = new Random(seed);
      var copies = new ArrayList<Copy>();
      var now = new Copy(Map.of(), List.of(), 1);
      Directories.delete(member);
      for (int startup = 0; startup < 10; startup++) {
        now = run(now, "%d-%d".formatted(seed, startup), random);
        copies.add(now);
        if (random.nextInt(5) == 0) {
          Directories.delete(member);
          now = new Copy(Map.of(), List.of(), 1);
        } else if (random.nextBoolean()) {
          unpack(copies.get(random.nextInt(copies.size())).files);
          now = copies.get(random.nextInt(copies.size()));
          unpack(now.files);
        }
      }
    }
  }

  private Copy run(Copy before, String name, Random random) throws IOException {
    var written = new ArrayList<>(before.written);
    long kept = before.kept;
    try (var store = openStore();
        var log = openLog()) {
      assertThat(keys(store)).as(name).containsExactlyInAnyOrderElementsOf(written);
      assertThat(log.last()).as(name).isEqualTo(written.size());
      assertThat(types(log, kept))
          .as(name)
          .isEqualTo(written.subList((int) kept - 1, written.size()));
      for (int i = random.nextInt(5); i > 0; i--) {
        written.add(name + "-" + i);
        put(store, written.getLast());
        append(log, written.getLast());
      }
      if (random.nextInt(3) == 0) {
        kept = Math.max(kept, log.last() - 1);
        log.deleteUpTo(kept - 1);
        store.deleteObsoleteFiles();
      }
    }
    return new Copy(copyOf(member), written, kept);
  }

  @Test
  void aLogThatWasCopiedWhileItWasOpenEndsThere() throws IOException {
    Map<Path, byte[]> hot;
    try (var log = openLog()) {
      append(log, "a");
      hot = copyOf(member);
      Stream.of("b", "c", "d", "e").forEach(type -> append(log, type));
    }
    Path end = Path.of("journal-end");
    byte[] laterEnd = copyOf(member).get(end);
    unpack(hot);
    try (var log = openLog()) {
      Stream.of("f", "g").forEach(type -> append(log, type));
      assertThat(types(log, 1)).containsExactly("a", "f", "g");
      assertThat(log.checkFiles()).isEmpty();
    }
    assertThat(new Volumes(member.resolve("journal")).all()).hasSize(2);

    Directories.delete(member);
    hot.put(end, laterEnd);
    unpack(hot);
    // Its end was copied later. A log of LevelDB in Java does not show that it was open.
    if (isNative) {
      try (var log = openLog()) {
        assertThat(types(log, 1)).containsExactly("a");
      }
    } else {
      assertThatThrownBy(this::openLog).hasMessageContaining("ends with record 1, but 5 were");
    }
  }

  /// Both logs have a volume that ends with record 4.
  @Test
  void aVolumeOfAnotherLogDoesNotCountAlthoughItFits() throws IOException {
    try (var log = openLog()) {
      Stream.of("b", "b", "b")
          .forEach(type ->
              log.append(
                  List.of(new RecordLog.NumberedRecord(log.last() + 1, type, new byte[500]))));
      Stream.of("b", "b").forEach(type -> append(log, type));
    }
    var last = copyOf(member);
    Directories.delete(member);
    try (var log = openLog()) {
      Stream.of("a", "a", "a", "a", "a").forEach(type -> append(log, type));
    }
    unpack(last);
    assertThat(new Volumes(member.resolve("journal")).all()).containsOnlyKeys(1L, 3L, 5L);
    try (var log = openLog()) {
      assertThat(types(log, 1)).containsExactly("b", "b", "b", "b", "b");
    }
  }

  @Test
  void aCopyWithoutTheEmptyFilesHasAllVolumes() throws IOException {
    try (var log = openLog()) {
      Stream.of("a", "b", "c", "d", "e").forEach(type -> append(log, type));
    }
    var copy = copyOf(member);
    copy.values().removeIf(content -> content.length == 0);
    Directories.delete(member);
    unpack(copy);
    try (var log = openLog()) {
      assertThat(types(log, 1)).containsExactly("a", "b", "c", "d", "e");
    }
  }

  /// Two copies of a database may draw the same number for an opening.
  @Test
  void aLongerHistoryWithTheSameOpeningDoesNotOutrankTheCurrentOne() throws IOException {
    try (var store = openStore()) {
      put(store, "abandoned");
    }
    Path store = member.resolve("store");
    long number = DatabaseFiles.in(store).manifests().lastKey() + 100;
    Files.createFile(store.resolve(Filename.logFileName(number + 1)));
    Manifest.withoutTables(number + 1, 0).makeCurrent(store, number);
    assertThat(LevelDbCopy.otherManifests(store)).hasSize(1);
    try (var last = openStore()) {
      assertThat(keys(last)).isEmpty();
    }
  }

  /// The manifest of the stamp would look like that of another store after hundreds of them.
  @Test
  void openingsThatFailLeaveOnlyTheFilesOfTheLastOne() throws IOException {
    try (var store = openStore()) {
      put(store, "kept");
    }
    Path store = member.resolve("store");
    for (int attempt = 0; attempt < 3; attempt++) {
      var expected = Preflight.run(store, DbOptions.of(DbOptions.OPEN_TABLES), !isNative);
      Path torn = store.resolve(Filename.tableFileName(expected.freeNumber() + 2));
      Files.writeString(torn, "the beginning of a table");
      var failure = BackendException.of(store, new IOException(torn + ": File too large"));
      assertThat(failure.trouble()).isEqualTo(IoFailure.OTHER);
      assertThat(DatabaseFiles.in(store).numbered()).hasSize(3);
    }
    try (var last = openStore()) {
      assertThat(keys(last)).containsExactly("kept");
    }
  }

  @Test
  void aCopyWithoutMarksCanBePutBackAfterOpeningsThatWriteThem() throws IOException {
    try (var log = openLog()) {
      Stream.of("a", "b", "c").forEach(type -> append(log, type));
    }
    var old = copyOf(member);
    old.keySet().removeIf(file -> file.toString().matches(".*(\\.opening|previous)"));
    Directories.delete(member);
    unpack(old);
    openLog().close();
    try (var log = openLog()) {
      append(log, "d");
    }
    unpack(old);
    try (var log = openLog()) {
      assertThat(types(log, 1)).containsExactly("a", "b", "c");
    }
  }

  @Test
  void aCopyOfHardLinksOpensAfterTheOriginalHasGoneOn() throws IOException {
    try (var log = openLog()) {
      append(log, "a");
    }
    Path links = root.resolve("links");
    for (Path file : copyOf(member).keySet()) {
      Files.createDirectories(links.resolve(file).getParent());
      Files.createLink(links.resolve(file), member.resolve(file));
    }
    try (var log = openLog()) {
      append(log, "b");
    }
    Directories.delete(member);
    Files.move(links, member);
    try (var log = openLog()) {
      assertThat(types(log, 1)).containsExactly("a");
    }
  }

  @Test
  void entriesOfOtherProgramsAreIgnored() throws IOException {
    var first = run(new Copy(Map.of(), List.of(), 1), "first", new Random(3));
    try (Stream<Path> all = Files.walk(member)) {
      for (Path directory : all.filter(Files::isDirectory).toList()) {
        Files.createDirectories(directory.resolve("@eaDir/inner"));
        Files.createDirectory(directory.resolve("2030"));
        for (String name : List.of("._000005.log", "._000005.sst", "5 copy.log", "MANIFEST-5~")) {
          Files.writeString(directory.resolve(name), "stray");
        }
      }
    }
    try (var store = openStore();
        var log = openLog()) {
      put(store, "more");
      store.compact(new byte[0], new byte[] {-1});
      assertThat(keys(store)).hasSize(first.written.size() + 1);
      Stream.of("a", "b", "c").forEach(type -> append(log, type));
      log.deleteUpTo(log.last());
    }
    assertThat(new Volumes(member.resolve("journal")).all()).hasSize(1);
  }

  @Test
  void nothingIsWrittenIntoADirectoryThatHasReplacedTheOpenedOne() throws IOException {
    var cold = run(new Copy(Map.of(), List.of(), 1), "first", new Random(3));
    try (var _ = new OpenedDirectory(member);
        var store = openStore();
        var log = openLog()) {
      put(store, "later");
      Stream.of("a", "b", "c").forEach(type -> append(log, type));
      Files.move(member, root.resolve("old"));
      unpack(cold.files);
      for (Runnable call :
          List.<Runnable>of(
              store::checkFiles,
              store::deleteObsoleteFiles,
              () -> store.compact(new byte[0], new byte[] {-1}),
              () -> put(store, "lost"),
              log::checkFiles,
              () -> append(log, "lost"),
              () -> log.deleteUpTo(log.last()))) {
        assertThatThrownBy(call::run).extracting(IoFailure::of).isEqualTo(IoFailure.REPLACED);
      }
    }
    assertThat(copyOf(member)).containsExactlyEntriesOf(cold.files);
  }
}
