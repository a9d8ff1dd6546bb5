package sampo.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class RecordLogTest {

  private static final long VOLUME_BYTES = 10_000;
  private static final int RECORD_BYTES = 1000;

  private enum Kind {
    NATIVE(NativeLevelDb::openVolume),
    JAVA(JavaLevelDb::openVolume);

    private final RecordLog.Opener opener;

    Kind(RecordLog.Opener opener) {
      this.opener = opener;
    }
  }

  @TempDir private Path directory;

  private RecordLog open(Kind kind) {
    return RecordLog.open(directory, kind.opener, VOLUME_BYTES, true);
  }

  private static void append(RecordLog log, long last) {
    for (long number = log.last() + 1; number <= last; number++) {
      var value = new byte[RECORD_BYTES];
      value[0] = (byte) number;
      log.append(List.of(new RecordLog.NumberedRecord(number, "T" + number % 2, value)));
    }
  }

  private static List<Long> read(RecordLog log, long from, int count) {
    var found = new ArrayList<Long>();
    log.read(
        from,
        entry -> {
          assertThat(entry.type()).isEqualTo("T" + entry.number() % 2);
          assertThat(entry.value()).hasSize(RECORD_BYTES).startsWith((int) (byte) entry.number());
          found.add(entry.number());
          return found.size() < count;
        });
    return found;
  }

  private static List<Long> numbers(long first, long last) {
    return LongStream.rangeClosed(first, last).boxed().toList();
  }

  private List<Path> files(String suffix) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(suffix)).toList();
    }
  }

  /// LevelDB keeps the last volume in memory.
  @ParameterizedTest
  @CsvSource({
    "NATIVE, 100, 1, 2501",
    "NATIVE, 1000, 1, 2001",
    "NATIVE, 100, 10, 10001",
    "JAVA, 100, 1, 2501"
  })
  void manySmallAppendsEndAVolumeAtAQuarterOfItsSize(Kind kind, int bytes, int batch, long second)
      throws IOException {
    long volumeBytes = Math.max(1_000_000, 2500L * bytes);
    try (var log = RecordLog.open(directory, kind.opener, volumeBytes, false)) {
      while (log.last() < 2 * second - 1) {
        log.append(
            LongStream.rangeClosed(log.last() + 1, log.last() + batch)
                .mapToObj(number -> new RecordLog.NumberedRecord(number, "T", new byte[bytes]))
                .toList());
      }
    }
    assertThat(List.copyOf(new Volumes(directory).all().values()))
        .extracting(volume -> Long.parseLong(volume.getFileName().toString()))
        .containsExactly(1L, second, 2 * second - 1);
  }

  @ParameterizedTest
  @EnumSource
  void recordsAreReadInOrderAcrossVolumesAndRestarts(Kind kind) throws IOException {
    try (var log = open(kind)) {
      assertThat(log.last()).isZero();
      append(log, 57);
      assertThat(read(log, 1, 100)).isEqualTo(numbers(1, 57));
      assertThat(read(log, 19, 3)).isEqualTo(numbers(19, 21));
    }
    assertThat(new Volumes(directory).all()).hasSize(6);
    try (var log = open(kind)) {
      assertThat(log.last()).isEqualTo(57);
      append(log, 60);
      assertThat(read(log, 50, 100)).isEqualTo(numbers(50, 60));
    }
  }

  /// LevelDB writes the tables of all databases of a process on one thread, which the store needs.
  @ParameterizedTest
  @EnumSource
  void aLogThatGrowsWritesNoTables(Kind kind) throws IOException {
    try (var log = open(kind)) {
      append(log, 200);
      log.deleteUpTo(150);
      assertThat(files(".sst")).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aDeletionRemovesOnlyVolumesWithoutLaterRecords(Kind kind) throws IOException {
    try (var log = open(kind)) {
      append(log, 57);
      log.deleteUpTo(35);
      assertThat(new Volumes(directory).all()).hasSize(3);
      assertThat(read(log, 1, 100)).isEqualTo(numbers(31, 57));
      log.deleteUpTo(1000);
      assertThat(read(log, 1, 100)).isEqualTo(numbers(51, 57));
      append(log, 58);
    }
  }

  @ParameterizedTest
  @EnumSource
  void aCheckFinishesADeletionThatWasInterrupted(Kind kind) throws IOException {
    try (var log = open(kind)) {
      append(log, 25);
    }
    Path oldest = List.copyOf(new Volumes(directory).all().values()).getFirst();
    Files.move(oldest, directory.resolve(oldest.getFileName() + ".deleted"));
    try (var log = open(kind)) {
      assertThat(read(log, 1, 100)).isEqualTo(numbers(11, 25));
      assertThat(log.checkFiles()).isEmpty();
      assertThat(files(".deleted")).isEmpty();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aVolumeWhoseCreationWasInterruptedHasNoRecords(Kind kind) throws IOException {
    try (var log = open(kind)) {
      append(log, 10);
    }
    Files.createDirectories(directory.resolve("%019d".formatted(11)));
    try (var log = open(kind)) {
      assertThat(log.last()).isEqualTo(10);
      append(log, 12);
      assertThat(read(log, 1, 100)).isEqualTo(numbers(1, 12));
    }
  }

  /// The name for the first volume cannot be used. The volume after it must not go first, because
  /// release 0.6.0 would reject the gap.
  @ParameterizedTest
  @EnumSource
  void aDeletionThatHasFailedIsRetried(Kind kind) throws IOException {
    try (var log = open(kind)) {
      append(log, 35);
      Path obstacle = Files.createDirectory(directory.resolve("%019d.deleted".formatted(1)));
      try (var _ = new OpenedDirectory(obstacle)) {
        Files.move(obstacle, directory.resolve("aside"));
        assertThatThrownBy(() -> log.deleteUpTo(20)).isInstanceOf(BackendException.class);
        assertThat(new Volumes(directory).all()).hasSize(4);
      }
      assertThat(log.checkFiles()).isEmpty();
      assertThat(new Volumes(directory).all()).containsOnlyKeys(21L, 31L);
    }
  }

  /// LevelDB would delete the other files.
  @ParameterizedTest
  @EnumSource
  void aVolumeWithoutItsFirstFileIsDamage(Kind kind) throws IOException {
    try (var log = open(kind)) {
      append(log, 5);
    }
    Files.delete(files("CURRENT").getFirst());
    assertThatThrownBy(() -> open(kind)).hasMessageContaining("CURRENT is missing");
    assertThat(files(".log")).isNotEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void nothingCanBeReadAfterTheEnd(Kind kind) {
    var log = open(kind);
    append(log, 15);
    log.close();
    assertThatThrownBy(() -> read(log, 1, 1)).hasMessageContaining("is closed");
  }
}
