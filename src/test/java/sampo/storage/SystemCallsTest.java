package sampo.storage;

import static org.assertj.core.api.Assertions.assertThat;

import actors.ChildJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// The system calls of the journal and the store, in the steps of [TracedWriter]. A missing sync
/// shows only there, or after a power failure.
@Tag("slow")
@Tag("process")
final class SystemCallsTest {

  private static final Path TRACER = Path.of("/usr/bin/strace");
  private static final Pattern STEP = Pattern.compile(" write\\(1<.*?>, \"([a-z ]+)\\\\n\"");
  private static final Pattern CALL = Pattern.compile(" (\\w+)\\(\\d+<(.*?)>");

  /// The calls of each step, as the function and the path of its file.
  private static final Map<String, List<String>> CALLS = new HashMap<>();

  @TempDir private static Path directory;

  @BeforeAll
  @Timeout(180)
  static void trace() throws IOException, InterruptedException {
    Assumptions.assumeTrue(Files.isExecutable(TRACER), "strace is not installed");
    Path trace = directory.resolve("trace");
    var tracer =
        List.of(TRACER.toString(), "-fy", "-o" + trace, "-efsync,write,pwrite64,getdents64");
    Process writer =
        ChildJvm.of(tracer, TracedWriter.class, directory.toString())
            .redirectErrorStream(true)
            .start();
    List<String> output = writer.inputReader().readAllLines();
    assertThat(writer.waitFor()).as("%s", output).isZero();
    String root = directory.toRealPath().toString();
    var calls = new ArrayList<String>();
    for (String line : Files.readAllLines(trace)) {
      var step = STEP.matcher(line);
      var call = CALL.matcher(line);
      if (step.find()) {
        CALLS.put(step.group(1), List.copyOf(calls));
        calls.clear();
      } else if (call.find() && call.group(2).startsWith(root)) {
        calls.add(call.group(1) + " ." + call.group(2).substring(root.length()));
      }
    }
  }

  @Test
  void everyDirectoryAboveANewJournalIsSyncedBeforeTheFirstWriteReturns() {
    assertThat(CALLS.get("created"))
        .contains(
            "fsync .",
            "fsync ./new",
            "fsync ./new/journal",
            "fsync ./new/journal/0000000000000000001");
  }

  /// LevelDB begins a new log file whenever it is opened.
  @Test
  void theDirectoriesOfAReopenedJournalAreSyncedBeforeTheFirstWriteReturns() {
    assertThat(CALLS.get("reopened"))
        .contains("fsync ./new/journal", "fsync ./new/journal/0000000000000000001");
  }

  @Test
  void theDirectoryOfANewStoreIsSynced() {
    assertThat(CALLS.get("small")).contains("fsync .", "fsync ./store");
  }

  @Test
  void aSyncDoesNotListTheTablesWhileTheLogIsTheSame() {
    assertThat(CALLS.get("small again"))
        .anyMatch(call -> call.matches("fsync ./store/\\d+.log"))
        .doesNotContain("getdents64 ./store");
  }

  @Test
  void aSyncFindsTheLogsThatWereBegunSinceTheLastOne() {
    String newest =
        CALLS.get("large").stream()
            .filter(call -> call.matches("pwrite64 .*log"))
            .toList()
            .getLast();
    assertThat(CALLS.get("synced")).contains(newest.replace("pwrite64", "fsync"), "fsync ./store");
  }

  @Test
  void onlyLargeWritesAndTablesHaveTheirPagesPrepared() {
    assertThat(CALLS.get("small again")).noneMatch(call -> call.startsWith("pwrite64"));
    assertThat(CALLS.get("large"))
        .filteredOn(call -> call.startsWith("pwrite64"))
        .anyMatch(call -> call.endsWith(".sst"))
        .anyMatch(call -> call.endsWith(".log"))
        .noneMatch(call -> call.contains("MANIFEST"));
  }

  /// LevelDB in Java verifies the checksums of the logs with its own code. The native library
  /// verifies those of the blocks.
  @Test
  void bothImplementationsReadWhatWasWritten() {
    try (var store = JavaLevelDb.open(directory.resolve("store"))) {
      assertHasAllRows(store);
    }
    try (var store = NativeLevelDb.open(directory.resolve("store"))) {
      assertHasAllRows(store);
    }
  }

  private static void assertHasAllRows(Backend store) {
    int[] rows = {0};
    store.scan(
        new byte[0],
        (key, value) -> {
          assertThat(key).isEqualTo(TracedWriter.key(rows[0]));
          assertThat(value).isEqualTo(TracedWriter.value(rows[0]++));
          return true;
        });
    assertThat(rows[0]).isEqualTo(TracedWriter.ROWS);
  }
}
