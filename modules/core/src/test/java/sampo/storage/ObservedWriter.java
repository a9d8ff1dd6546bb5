package sampo.storage;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.fusesource.leveldbjni.JniDBFactory;

/// The process of [NativeCallsTest]. It loads the native library as a member does, observes the
/// functions that a member replaces, and writes until LevelDB has compacted full tables.
final class ObservedWriter {

  static final int ROWS = 600;
  static final int ROW_BYTES = 10_000;

  private static final CFunction FTRUNCATE = CFunction.of("ftruncate");
  private static final AtomicLong CHECKSUMMED = new AtomicLong();

  private ObservedWriter() {}

  /// Prints `resize FILE BEFORE AFTER LOGS` for each call of `ftruncate`, and `checksummed BYTES`.
  ///
  /// @param args the directory
  public static void main(String[] args) throws IOException {
    Path directory = Path.of(args[0]);
    if (!NativeLibrary.load(directory.resolve("native"))) {
      throw new IOException("no native library");
    }
    var imports = new LibraryImports(directory.resolve("native/libleveldbjni.so"));
    imports.replace("ftruncate", MethodHandles.lookup(), "resize");
    imports.replace(BlockChecksum.EXTEND, MethodHandles.lookup(), "extend");
    var options = DbOptions.of(DbOptions.OPEN_TABLES).writeBufferSize(1 << 19);
    try (var db = JniDBFactory.factory.open(directory.resolve("store").toFile(), options)) {
      var random = new Random(1);
      for (int row = 0; row < ROWS; row++) {
        db.put(ByteBuffer.allocate(8).putLong(random.nextLong()).array(), new byte[ROW_BYTES]);
      }
      db.compactRange(null, null);
      db.put(new byte[1], new byte[ROW_BYTES]);
    }
    IO.println("checksummed " + CHECKSUMMED);
  }

  @SuppressWarnings("unused") // called by the library
  private static int resize(long file, long length, long unused) {
    int descriptor = (int) file;
    try {
      Path path = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor));
      String[] logs = path.getParent().toFile().list((_, name) -> name.endsWith(".log"));
      IO.println(
          "resize "
              + path.getFileName()
              + " "
              + Files.size(path)
              + " "
              + length
              + " "
              + logs.length);
    } catch (IOException failed) {
      return -1;
    }
    return FTRUNCATE.call(descriptor, length);
  }

  @SuppressWarnings("unused") // called by the library
  private static int extend(long before, long address, long length) {
    CHECKSUMMED.addAndGet(length);
    return BlockChecksum.extend(before, address, length);
  }
}
