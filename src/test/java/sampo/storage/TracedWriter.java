package sampo.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/// The process that [SystemCallsTest] traces. It writes with the native library as a member loads
/// it, and prints the name of each step after that step.
public final class TracedWriter {

  /// The number of large rows, which fill the write buffer of LevelDB twice.
  static final int ROWS = 120;

  private TracedWriter() {}

  static byte[] key(int row) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(row).array();
  }

  static byte[] value(int row) {
    var random = new Random(row);
    byte[] value = new byte[100_000 + random.nextInt(400_000)];
    random.nextBytes(value);
    return value;
  }

  /// @param args the directory
  public static void main(String[] args) throws IOException {
    Path directory = Path.of(args[0]);
    if (!NativeLibrary.load(directory.resolve("native"))) {
      throw new IOException("no native library");
    }
    appendToJournal(directory.resolve("new/journal"), 1, "created");
    appendToJournal(directory.resolve("new/journal"), 2, "reopened");
    try (var store = NativeLevelDb.open(directory.resolve("store"))) {
      writeSmallRows(store);
      System.out.println("small");
      writeSmallRows(store);
      System.out.println("small again");
      for (int row = 0; row < ROWS; row++) {
        int next = row;
        store.write(sink -> sink.put(key(next), value(next)), false);
      }
      System.out.println("large");
      store.write(sink -> sink.delete(key(ROWS)), true);
      System.out.println("synced");
    }
  }

  private static void appendToJournal(Path directory, int number, String step) {
    try (var log = RecordLog.open(directory, NativeLevelDb::openVolume, 16 << 20, true)) {
      log.append(List.of(new RecordLog.NumberedRecord(number, "E", new byte[1])));
      System.out.println(step);
    }
  }

  /// Writes enough for LevelDB to lengthen its log.
  private static void writeSmallRows(Backend store) {
    for (int i = 1; i <= 10; i++) {
      store.write(sink -> sink.put(key(ROWS), new byte[20_000]), i % 5 == 0);
    }
  }
}
