package sampo.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Folders;
import sampo.storage.LevelDbCopy.Loss;

/// [LevelDbCopy] with generated copies of a database that is written, flushed, compacted and
/// reopened between the copies of its files. `-Dcopy.seeds=50` makes it run longer.
final class LevelDbCopyTest {

  private static final int SEEDS = Integer.getInteger("copy.seeds", 1);
  private static final int STEPS = 50;
  private static final int COPIES = 80;

  /// The row with the number of the last write, like the head of a store.
  private static final int HEAD = 1000;

  private final Path root = Folders.createInMemory("LevelDbCopyTest-");

  /// The files after one step.
  ///
  /// @param writes the number of writes so far
  /// @param isLogged whether the step was a write, so that the newest log has it
  private record Moment(Map<String, ByteBuffer> files, int writes, boolean isLogged) {}

  /// The hash of each value by its key, after each number of writes.
  private final List<Map<Integer, Integer>> states = new ArrayList<>();

  private final List<Moment> moments = new ArrayList<>();

  private record Result(int writes, @Nullable Loss loss) {
    boolean hasHole() {
      return loss != null && loss.laterFile() != null;
    }
  }

  LevelDbCopyTest() throws IOException {}

  @AfterEach
  void delete() {
    Folders.delete(root);
  }

  private static Backend open(Path directory, boolean isNative) {
    return isNative ? NativeLevelDb.open(directory) : JavaLevelDb.open(directory);
  }

  private static byte[] bytes(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCopyHasTheRowsOfOneMomentAndHidesNoHole(boolean isNative) throws IOException {
    var outcomes = new TreeMap<String, Integer>();
    for (int seed = 0; seed < SEEDS; seed++) {
      var random = new Random(seed);
      var steps = new StringBuilder();
      random.ints(STEPS, 0, 20).forEach(one -> steps.append("wwwwwwwwwwwwdffffcro".charAt(one)));
      run(steps.toString(), isNative, random);
      for (int i = 0; i < COPIES; i++) {
        Result result = check(copy(random), "seed %d, copy %d".formatted(seed, i));
        outcomes.merge(
            result.hasHole() ? "hole" : result.loss == null ? "whole" : "older", 1, Integer::sum);
      }
    }
    assertThat(outcomes).containsOnlyKeys("hole", "older", "whole");
  }

  /// Runs a new database, and records its moments.
  ///
  /// @param steps `w` writes, `d` writes and ends with a deletion, `f` flushes, `c` compacts, `r`
  ///   reopens, and `o` reopens with the other implementation
  private void run(String steps, boolean isNative, Random random) throws IOException {
    states.clear();
    states.add(Map.of());
    moments.clear();
    Path database = Files.createTempDirectory(root, "database");
    Backend backend = open(database, isNative);
    for (char step : steps.toCharArray()) {
      switch (step) {
        case 'w', 'd' -> write(backend, step == 'd', random);
        case 'f' -> backend.deleteObsoleteFiles();
        case 'c' -> backend.compact(new byte[0], new byte[] {-1});
        default -> {
          backend.close();
          backend = open(database, isNative == (step == 'r'));
        }
      }
      moments.add(new Moment(settled(database), states.size() - 1, step == 'w' || step == 'd'));
    }
    backend.close();
  }

  private void write(Backend into, boolean endsWithDeletion, Random random) {
    var rows = new TreeMap<>(states.getLast());
    into.write(
        sink -> {
          for (int i = random.nextInt(4); i > 0; i--) {
            int key = random.nextInt(20);
            byte[] value = new byte[random.nextInt(random.nextInt(8) == 0 ? 40_000 : 100)];
            random.nextBytes(value);
            sink.put(bytes(key), value);
            rows.put(key, Arrays.hashCode(value));
          }
          sink.put(bytes(HEAD), bytes(states.size()));
          rows.put(HEAD, states.size());
          if (endsWithDeletion) {
            int key = random.nextInt(20);
            sink.delete(bytes(key));
            rows.remove(key);
          }
        },
        false);
    states.add(rows);
  }

  /// The files of one instant, although a compaction may run in the background.
  private static Map<String, ByteBuffer> settled(Path database) throws IOException {
    Map<String, ByteBuffer> before = Map.of();
    while (true) {
      var files = new TreeMap<String, ByteBuffer>();
      try (Stream<Path> all = Files.list(database)) {
        for (Path file : all.filter(one -> !one.toString().matches(".*(LOCK|LOG.*)")).toList()) {
          files.put(file.getFileName().toString(), ByteBuffer.wrap(Files.readAllBytes(file)));
        }
      } catch (NoSuchFileException compacted) {
        continue;
      }
      if (files.equals(before)) {
        return files;
      }
      before = files;
    }
  }

  /// One file of a copy.
  ///
  /// @param moment when it was copied; -1 if only a part of it was
  private record Copied(ByteBuffer bytes, int moment) {}

  /// Copies the files in a random order. They are listed first, as by `cp` and `tar`, or at several
  /// moments, as by several runs of `rsync`.
  private Map<String, Copied> copy(Random random) {
    var copy = new HashMap<String, Copied>();
    int now = random.nextInt(STEPS);
    for (int runs = 1 + random.nextInt(2); runs > 0; runs--) {
      var names = new ArrayList<>(moments.get(now).files.keySet());
      Collections.shuffle(names, random);
      for (String name : names) {
        now = Math.min(STEPS - 1, now + (random.nextBoolean() ? 0 : random.nextInt(3)));
        ByteBuffer bytes = moments.get(now).files.get(name);
        int fault = random.nextInt(30);
        if (bytes != null && fault > 0 && !(copy.containsKey(name) && random.nextBoolean())) {
          copy.put(name, fault < 3 ? inPart(bytes, fault == 1, random) : new Copied(bytes, now));
        }
      }
    }
    return copy;
  }

  /// A file that is cut, or has zeros where its copy has overtaken the writer.
  private static Copied inPart(ByteBuffer whole, boolean isCut, Random random) {
    byte[] bytes = whole.array().clone();
    int used = bytes.length;
    while (used > 0 && bytes[used - 1] == 0) {
      used--;
    }
    int at = random.nextInt(used + 1);
    Arrays.fill(bytes, at, Math.min(used, at + 100), (byte) 0);
    return new Copied(ByteBuffer.wrap(isCut ? Arrays.copyOf(bytes, at) : bytes), -1);
  }

  private Result check(Map<String, Copied> copy, String what) throws IOException {
    Copied current = copy.get("CURRENT");
    String text = current == null ? "" : new String(current.bytes.array(), US_ASCII);
    var manifests = copy.keySet().stream().filter(name -> name.startsWith("MANIFEST")).toList();
    String named =
        text.matches("MANIFEST-\\d+\n")
            ? text.strip()
            : manifests.size() == 1 ? manifests.getFirst() : "";
    Result result;
    try {
      result = assemble(copy, what);
    } catch (BackendException rejected) {
      assertThat(rejected).hasMessageContaining("CURRENT names no whole manifest");
      assertThat(copy.containsKey(named) && copy.get(named).moment >= 0).as(what).isFalse();
      assertThat(manifests).as(what).anyMatch(name -> !name.equals(named));
      return new Result(0, new Loss("rejected", "CURRENT"));
    }
    for (int i = 0; i < moments.size(); i++) {
      int at = i;
      Moment moment = moments.get(at);
      // The files of a later opening are those of a copy that an older one was unpacked over.
      if (!manifests.isEmpty() && !moment.files.containsKey(named)) {
        continue;
      }
      var names = moment.files.keySet();
      if (names.stream().allMatch(name -> copy.containsKey(name) && copy.get(name).moment >= at)) {
        assertThat(result.writes).as("%s is whole", what).isGreaterThanOrEqualTo(moment.writes);
      }
      String log = Collections.max(names.stream().filter(name -> name.endsWith(".log")).toList());
      if (moment.isLogged && copy.containsKey(log) && copy.get(log).moment >= at) {
        assertThat(result.writes >= moment.writes || result.hasHole())
            .as("%s ignores %s: %s", what, log, result)
            .isTrue();
      }
    }
    return result;
  }

  /// Verifies that the database of a copy has the rows of the write that its head names.
  private Result assemble(Map<String, Copied> copy, String what) throws IOException {
    Path directory = Files.createTempDirectory(root, "copy");
    for (var file : copy.entrySet()) {
      Files.write(directory.resolve(file.getKey()), file.getValue().bytes.array());
    }
    Path database = directory.resolve("database");
    Loss loss = new LevelDbCopy(directory).assemble(directory.resolve("files"), database);
    var rows = new TreeMap<Integer, Integer>();
    int writes;
    try (Backend backend = JavaLevelDb.open(database)) {
      backend.scan(
          new byte[0],
          (key, value) -> rows.put(ByteBuffer.wrap(key).getInt(), Arrays.hashCode(value)) == null);
      byte[] head = backend.get(bytes(HEAD));
      writes = head == null ? 0 : ByteBuffer.wrap(head).getInt();
      rows.computeIfPresent(HEAD, (_, hash) -> hash == Arrays.hashCode(head) ? writes : -1);
    }
    assertThat(rows).as("%s: %s", what, copy.keySet()).isEqualTo(states.get(writes));
    Folders.delete(directory);
    return new Result(writes, loss);
  }

  /// The files of some moments whose names match, each after the one before.
  private Result assemble(Map<Integer, String> patterns) throws IOException {
    var copy = new HashMap<String, Copied>();
    new TreeMap<>(patterns)
        .forEach((at, pattern) ->
            moments.get(at).files.entrySet().stream()
                .filter(file -> file.getKey().matches(pattern))
                .forEach(file -> copy.put(file.getKey(), new Copied(file.getValue(), at))));
    return assemble(copy, patterns.toString());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void filesOfDifferentMomentsAreJoinedWhereTheyFit(boolean isNative) throws IOException {
    run("wfwwfw", isNative, new Random(1));
    // The manifest is older than the flush that has replaced a log.
    assertThat(assemble(Map.of(2, "CURRENT|MANIFEST.*", 5, ".*\\.(sst|log)")))
        .isEqualTo(new Result(4, null));
    // The manifest is newer than the listing.
    assertThat(assemble(Map.of(3, ".*\\.(sst|log)", 5, "CURRENT|MANIFEST.*")).writes).isEqualTo(3);
    // The table of a flush is missing, but its log is there.
    assertThat(assemble(Map.of(3, ".*", 5, ".*(?<!sst)"))).isEqualTo(new Result(4, null));
    // That log was copied before its last write.
    Result cut = assemble(Map.of(2, ".*", 5, ".*\\.log"));
    assertThat(cut.writes).isEqualTo(2);
    assertThat(cut.hasHole()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void tablesWithoutLogsAreAnOlderState(boolean isNative) throws IOException {
    run("wwfw", isNative, new Random(1));
    Result result = assemble(Map.of(3, ".*(?<!log)"));
    assertThat(result.writes).isEqualTo(2);
    assertThat(result.hasHole()).isFalse();
    assertThat(Objects.requireNonNull(result.loss).cause()).matches("\\d+\\.log is missing");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMissingTableBeforeAnEmptyLogIsAHole(boolean isNative) throws IOException {
    run("wfwf", isNative, new Random(1));
    Result result = assemble(Map.of(1, ".*\\.sst", 3, ".*(?<!sst)"));
    assertThat(result.hasHole()).isTrue();
    assertThat(Objects.requireNonNull(result.loss).cause()).matches("\\d+\\.sst is missing");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aDeletionThatACompactionHasDroppedIsNoHole(boolean isNative) throws IOException {
    run("wfdcw", isNative, new Random(1));
    assertThat(assemble(Map.of(4, ".*"))).isEqualTo(new Result(3, null));
  }

  /// `rsync` without `--delete` keeps the files of a store that was replaced since. Its tables are
  /// compacted, or look like flushes of the new log. With the seed 1 both have the same first rows.
  @ParameterizedTest
  @CsvSource({"wrwrwcwww, ww, 2", "wrwrwww, ww, 2", "wwwfw, wd, 1", "wfwww, wd, 1", "dfwww, ww, 1"})
  void filesOfAnEarlierDatabaseAreNotTakenForNewer(String earlier, String later, int seed)
      throws IOException {
    for (boolean isNative : List.of(true, false)) {
      var copy = new HashMap<String, Copied>();
      run(earlier, isNative, new Random(1));
      moments.getLast().files.forEach((name, bytes) -> copy.put(name, new Copied(bytes, -1)));
      run(later, isNative, new Random(seed));
      moments.getLast().files.forEach((name, bytes) -> copy.put(name, new Copied(bytes, -1)));
      Result result = assemble(copy, "two databases");
      assertThat(result).isEqualTo(new Result(2, null));
    }
  }

  @Test
  void onlyAnotherManifestMakesAnEmptyOneAnObstacle() throws IOException {
    var former = new HashMap<String, Copied>();
    run("www", true, new Random(1));
    moments.getLast().files.forEach((name, bytes) -> former.put(name, new Copied(bytes, -1)));
    run("ww", true, new Random(2));
    for (String emptied : List.of("CURRENT", "MANIFEST")) {
      var copy = new HashMap<String, Copied>();
      moments
          .getLast()
          .files
          .forEach((name, bytes) ->
              copy.put(
                  name, new Copied(name.startsWith(emptied) ? ByteBuffer.allocate(0) : bytes, -1)));
      assertThat(assemble(copy, emptied).writes).isEqualTo(2);
      former.forEach(copy::putIfAbsent);
      assertThatThrownBy(() -> assemble(copy, emptied)).hasMessageContaining("of another store");
    }
  }

  /// The copy has listed the log, which a flush has deleted before its turn.
  @ParameterizedTest
  @ValueSource(strings = {"wwww", "wrwrwww", "wfwww"})
  void anEarlierDatabaseDoesNotStandInForAMissingLog(String earlier) throws IOException {
    for (boolean isNative : List.of(true, false)) {
      var copy = new HashMap<String, Copied>();
      run(earlier, isNative, new Random(1));
      moments.getLast().files.forEach((name, bytes) -> copy.put(name, new Copied(bytes, -1)));
      run("wf", isNative, new Random(2));
      moments.getLast().files.entrySet().stream()
          .filter(file -> file.getKey().matches("CURRENT|MANIFEST.*"))
          .forEach(file -> copy.put(file.getKey(), new Copied(file.getValue(), -1)));
      assertThat(assemble(copy, "two databases").writes).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void intactWritesAfterACorruptOneAreAHole(boolean isNative) throws IOException {
    run("wwww", isNative, new Random(1));
    var copy = new HashMap<String, Copied>();
    moments.getLast().files.forEach((name, bytes) -> copy.put(name, new Copied(bytes, -1)));
    copy.forEach((name, file) -> file.bytes.array()[8] ^= (byte) (name.endsWith(".log") ? 1 : 0));
    assertThat(assemble(copy, "a flipped bit").hasHole()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLogThatWasCopiedEarlyIsContinuedByItsFlush(boolean isNative) throws IOException {
    run("wdwfw", isNative, new Random(1));
    assertThat(assemble(Map.of(1, ".*", 4, ".*\\.(sst|log)"))).isEqualTo(new Result(4, null));
  }
}
