package sampo.storage;

import static org.assertj.core.api.Assertions.assertThat;

import actors.ChildJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.iq80.leveldb.impl.DbImpl;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import sampo.fixture.PlainLevelDb;

/// The native LevelDB calls the functions that a member replaces, in the ways that the replacements
/// assume. [ObservedWriter] has its own process, because a loaded library stays as it is.
@EnabledOnOs(OS.LINUX)
final class NativeCallsTest {

  /// @param logs the number of logs that the database had at that time
  private record Resize(String file, long before, long after, int logs) {}

  private static final List<Resize> GROWTH = new ArrayList<>();
  private static final List<Long> CHECKSUMMED = new ArrayList<>();

  @TempDir private static Path directory;

  @BeforeAll
  @Timeout(180)
  static void write() throws IOException, InterruptedException {
    Process writer =
        ChildJvm.of(ObservedWriter.class, directory.toString()).redirectErrorStream(true).start();
    List<String> output = writer.inputReader().readAllLines();
    assertThat(writer.waitFor()).as("%s", output).isZero();
    for (String line : output) {
      String[] words = line.split(" ", -1);
      if (words[0].equals("checksummed")) {
        CHECKSUMMED.add(Long.valueOf(words[1]));
      } else if (words[0].equals("resize")) {
        GROWTH.add(
            new Resize(
                words[1],
                Long.parseLong(words[2]),
                Long.parseLong(words[3]),
                Integer.parseInt(words[4])));
      }
    }
    GROWTH.removeIf(resize -> resize.after <= resize.before);
  }

  private static List<Resize> growthOf(String suffix) {
    return GROWTH.stream().filter(resize -> resize.file.endsWith(suffix)).toList();
  }

  @Test
  void logsTablesAndTheManifestGrowByFtruncate() {
    assertThat(GROWTH)
        .extracting(Resize::file)
        .anyMatch(file -> file.endsWith(".log"))
        .anyMatch(file -> file.endsWith(".sst"))
        .anyMatch(file -> file.startsWith("MANIFEST-"));
  }

  @Test
  void filesGrowInWholeUnitsUpToTheLargestStep() {
    assertThat(GROWTH)
        .map(resize -> resize.after - resize.before)
        .contains(PrefilledPages.MAX_STEP_BYTES)
        .allMatch(step -> step <= PrefilledPages.MAX_STEP_BYTES)
        .allMatch(step -> step % PrefilledPages.UNIT_BYTES == 0);
  }

  @Test
  void theLastStepOfAFullTableEndsAtTheAssumedLength() {
    assertThat(growthOf(".sst")).map(Resize::after).contains(PrefilledPages.FULL_TABLE_BYTES);
  }

  @Test
  void aDatabaseHasAtMostTwoLogsWhenItBeginsOne() {
    assertThat(growthOf(".log"))
        .filteredOn(resize -> resize.before == 0)
        .hasSizeGreaterThan(10)
        .allMatch(resize -> resize.logs <= 2);
  }

  /// Each row is in a log, and then in a table. LevelDB in Java verifies the last log.
  @Test
  void theChecksumsOfLogsAndTablesAreComputedInJava() throws IOException {
    assertThat(CHECKSUMMED.getFirst())
        .isGreaterThan(2L * ObservedWriter.ROWS * ObservedWriter.ROW_BYTES);
    var options = DbOptions.of(DbOptions.OPEN_TABLES);
    try (var store =
        (DbImpl) PlainLevelDb.factory().open(directory.resolve("store").toFile(), options)) {
      assertThat(store.get(new byte[1])).hasSize(ObservedWriter.ROW_BYTES);
    }
  }
}
