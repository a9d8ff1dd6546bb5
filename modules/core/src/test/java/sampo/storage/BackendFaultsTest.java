package sampo.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Both implementations of LevelDB keep their rows through compactions, crashes and failures of the
/// disk, and call only corrupt files corrupt.
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class BackendFaultsTest {

  private enum Kind {
    NATIVE,
    JAVA;

    Backend open(Path directory) {
      return this == NATIVE ? NativeLevelDb.open(directory) : JavaLevelDb.open(directory);
    }
  }

  @TempDir private Path directory;

  private static byte[] bytes(String text) {
    return text.getBytes(US_ASCII);
  }

  private static void put(Backend backend, String key, String value) {
    backend.write(sink -> sink.put(bytes(key), bytes(value)), false);
  }

  private static List<String> rows(Backend backend) {
    var rows = new ArrayList<String>();
    backend.scan(
        new byte[0],
        (key, value) -> rows.add(new String(key, US_ASCII) + "=" + new String(value, US_ASCII)));
    return rows;
  }

  /// Opens the database, which makes a table of its log, and writes a row to the new log.
  private void write(Kind kind, String key, String value) {
    try (Backend backend = kind.open(directory)) {
      put(backend, key, value);
    }
  }

  private List<String> read(Kind kind) {
    try (Backend backend = kind.open(directory)) {
      return rows(backend);
    }
  }

  private Path last(String part) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> file.getFileName().toString().contains(part))
          .max(Path::compareTo)
          .orElseThrow();
    }
  }

  private static void assertFails(ThrowingCallable call, boolean isCorrupt) {
    assertThatThrownBy(call)
        .isInstanceOfSatisfying(
            BackendException.class,
            e -> assertThat(e.trouble() == IoFailure.DAMAGED).as("%s", e).isEqualTo(isCorrupt));
  }

  /// Each restart and each compaction makes a small table, so that tables overlap in many ways.
  @ParameterizedTest
  @EnumSource
  void rowsAgreeWithAMapThroughRestartsAndCompactionsOfRanges(Kind kind) {
    var random = new Random(1);
    var model = new TreeMap<String, String>();
    for (int restart = 0; restart < Integer.getInteger("backend.restarts", 60); restart++) {
      try (Backend backend = kind.open(directory)) {
        for (int step = random.nextInt(5); step >= 0; step--) {
          String key = Character.toString('a' + random.nextInt(8));
          switch (random.nextInt(7)) {
            case 0 -> backend.compact(bytes(key), bytes(key + "z"));
            case 1, 2 -> {
              model.remove(key);
              backend.write(sink -> sink.delete(bytes(key)), false);
            }
            default -> put(backend, key, model.compute(key, (_, _) -> "" + random.nextInt()));
          }
          assertThat(rows(backend))
              .isEqualTo(model.entrySet().stream().map(Object::toString).toList());
          model.forEach((k, value) -> assertThat(backend.get(bytes(k))).isEqualTo(bytes(value)));
        }
      }
    }
  }

  /// The number of a log is far above those in the manifest if a compaction was running.
  @ParameterizedTest
  @EnumSource
  void aLogIsRecoveredOnlyOnce(Kind kind) throws IOException {
    write(kind, "k", "old");
    Path log = last(".log");
    Files.move(log, directory.resolve("000090.log"));
    Files.createFile(log);
    try (Backend backend = kind.open(directory)) {
      backend.write(sink -> sink.delete(bytes("k")), true);
      backend.compact(bytes("a"), bytes("z"));
    }
    assertThat(read(kind)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aTornLastRecordOfTheManifestIsDropped(Kind kind) throws IOException {
    write(kind, "a", "1");
    write(kind, "b", "2");
    Files.write(last("MANIFEST"), new byte[] {1, 2, 3, 4, 50, 0, 1, 7}, StandardOpenOption.APPEND);
    assertThat(read(kind)).containsExactly("a=1", "b=2");
  }

  /// The rows of the deleted log are only in the table that the record names.
  @ParameterizedTest
  @EnumSource
  void aCorruptLastRecordThatWasCompleteIsNotDropped(Kind kind) throws IOException {
    try (Backend backend = kind.open(directory)) {
      put(backend, "a", "1");
      backend.compact(bytes("x"), bytes("y"));
    }
    byte[] manifest = Files.readAllBytes(last("MANIFEST"));
    manifest[manifest.length - 3] ^= 1;
    Files.write(last("MANIFEST"), manifest);
    assertFails(() -> read(kind), true);
  }

  @ParameterizedTest
  @EnumSource
  void aDatabaseWhoseFirstManifestWasNotSyncedBeginsAnew(Kind kind) throws IOException {
    Files.createFile(directory.resolve("MANIFEST-000001"));
    Files.createFile(directory.resolve("LOG"));
    Files.writeString(directory.resolve("CURRENT"), "MANIFEST-000001\n");
    write(kind, "a", "1");
    assertThat(read(kind)).containsExactly("a=1");
  }

  @ParameterizedTest
  @EnumSource
  void aLogMayEndInsideTheHeaderOfARecord(Kind kind) throws IOException {
    write(kind, "a", "1");
    byte[] log = Arrays.copyOf(Files.readAllBytes(last(".log")), (32 << 10) + 3);
    log[log.length - 1] = 9;
    Files.write(last(".log"), log);
    assertThat(read(kind)).containsExactly("a=1");
  }

  /// A directory in the place of the log makes each read of it fail.
  @ParameterizedTest
  @EnumSource
  void aLogThatCannotBeReadIsNotSkipped(Kind kind) throws IOException {
    write(kind, "a", "1");
    Path log = last(".log");
    Path aside = Files.move(log, directory.resolve("aside"));
    Files.createDirectory(log);
    assertFails(() -> read(kind), false);

    Files.delete(log);
    Files.move(aside, log);
    assertThat(read(kind)).containsExactly("a=1");
  }

  @ParameterizedTest
  @EnumSource
  void aTableThatCannotBeReadIsNotCorrupt(Kind kind) throws IOException {
    write(kind, "a", "1");
    write(kind, "b", "2");
    Path table = last(".sst");
    Files.delete(table);
    Files.createDirectory(table);
    assertFails(() -> read(kind), false);
  }

  /// The sequence number of a row is covered only by the checksum of its block.
  @ParameterizedTest
  @EnumSource
  void aTableThatHasChangedOrIsMissingIsCorrupt(Kind kind) throws IOException {
    write(kind, "a", "1");
    assertThat(read(kind)).hasSize(1);
    Path table = last(".sst");
    byte[] whole = Files.readAllBytes(table);
    for (int at : new int[] {6, whole.length - 1}) {
      byte[] changed = whole.clone();
      changed[at] ^= 1;
      Files.write(table, changed);
      assertFails(() -> read(kind), true);
    }
    for (int length : new int[] {0, whole.length / 2}) {
      Files.write(table, Arrays.copyOf(whole, length));
      assertFails(() -> read(kind), true);
    }
    Files.delete(table);
    assertFails(() -> read(kind), true);
  }

  /// Directories have the names of the next tables.
  @Test
  void aFailedCompactionInJavaFailsItsCallerAndLaterWrites() throws IOException {
    var inTheWay = new ArrayList<Path>();
    try (Backend backend = JavaLevelDb.open(directory)) {
      put(backend, "a", "1");
      long first = DatabaseFiles.numberOf(DatabaseFiles.currentManifest(directory));
      for (long number = first; number < first + 100; number++) {
        inTheWay.add(Files.createDirectory(directory.resolve("%06d.sst".formatted(number))));
      }
      assertFails(() -> backend.compact(bytes("a"), bytes("z")), false);
      assertFails(() -> put(backend, "b", "2"), false);
    }
    for (Path path : inTheWay) {
      Files.deleteIfExists(path);
    }
    assertThat(read(Kind.JAVA)).containsExactly("a=1");
  }

  /// At the limit of the size of a file, Linux takes a part of a write, as it does on a full disk.
  @Test
  @EnabledOnOs(OS.LINUX)
  void aWriteInJavaThatTheDiskTakesInPartFails() throws Exception {
    assertThat(run("ulimit -f 10", Writer.class)).isNotEmpty().hasSameSizeAs(read(Kind.JAVA));
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void theNativeLibraryDeletesNoFileAfterATornRecordOfItsManifest() throws Exception {
    assertThat(run("true", TearingWriter.class)).containsExactly("OTHER");
    assertThat(read(Kind.NATIVE)).containsExactly("a=1", "b=2");
  }

  /// Runs a program with the directory, after a command of the shell, and returns its lines.
  private List<String> run(String command, Class<?> program) throws Exception {
    Process process =
        new ProcessBuilder(
                "bash",
                "-c",
                command + " && exec \"$@\"",
                "-",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:-UsePerfData",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName(),
                directory.toString())
            .start();
    List<String> lines = process.inputReader(US_ASCII).lines().toList();
    assertThat(process.waitFor()).isZero();
    return lines;
  }

  /// Lets the manifest end with bytes that are no record, as it does after a full disk. The library
  /// is changed only in a process that has not loaded it before.
  static final class TearingWriter {
    private TearingWriter() {}

    public static void main(String[] arguments) throws IOException {
      Path directory = Path.of(arguments[0]);
      assertThat(NativeLibrary.load(directory.resolve("native"))).isTrue();
      NativeLevelDb.open(directory).close();
      try (Backend backend = NativeLevelDb.open(directory)) {
        put(backend, "a", "1");
        put(backend, "b", "2");
        String name = Files.readString(directory.resolve("CURRENT")).strip();
        try (var file = FileChannel.open(directory.resolve(name), READ, WRITE)) {
          var garbage = new byte[1000];
          Arrays.fill(garbage, (byte) 1);
          file.write(ByteBuffer.wrap(garbage), new LogFile(file).length());
        }
        backend.compact(bytes("a"), bytes("z"));
        put(backend, "c", "3");
      } catch (BackendException e) {
        IO.println(e.trouble());
      }
    }
  }

  /// Prints a line for each write, until one fails.
  static final class Writer {
    private Writer() {}

    public static void main(String[] arguments) {
      try (Backend backend = JavaLevelDb.open(Path.of(arguments[0]))) {
        for (int row = 0; row < 100; row++) {
          byte[] key = {(byte) row};
          backend.write(sink -> sink.put(key, new byte[3000]), true);
          IO.println(row);
        }
      } catch (BackendException _) {
        // The test compares the lines with the rows.
      }
    }
  }
}
