package sampo.storage;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// Verifies single files of a LevelDB database without opening it, at the speed of CRC32C.
///
/// In a table (`doc/table_format.md` of LevelDB) it verifies the checksum of each block, and the
/// [RowChecksum] of each row, because a compaction gives a corrupt row a valid block.
public final class LevelDbCheck {

  private static final int FOOTER_BYTES = 48;
  private static final long MAGIC = 0xdb4775248b80fb57L;

  /// A key in a table ends with the type of its row (1 byte) and a sequence number (7).
  private static final int KEY_SUFFIX_BYTES = 8;

  private static final byte DELETION = 0;
  private static final byte UNCOMPRESSED = 0;

  private final ByteBuffer table;
  private final CRC32C crc = new CRC32C();

  /// Receives the entries of a block.
  @FunctionalInterface
  private interface Entries {
    /// @param value between position and limit, which the method may change
    /// @return whether the entry is intact
    boolean check(byte[] key, int keyLength, ByteBuffer value);
  }

  private LevelDbCheck(ByteBuffer table) {
    this.table = table.order(ByteOrder.LITTLE_ENDIAN);
  }

  /// Checks that a closed database has the files that its manifest names, and changes nothing.
  ///
  /// @throws IOException with [IoFailure#DAMAGED] if it has not
  public static void requireFiles(Path directory) throws IOException {
    var _ = Preflight.inspect(directory);
  }

  /// Whether a table is complete, and all its checksums are right.
  public static boolean isIntactTable(Path path) throws IOException {
    return isIntactTable(path, true);
  }

  /// Whether a table is as LevelDB has written it, whatever its rows were before.
  static boolean hasIntactBlocks(Path path) throws IOException {
    return isIntactTable(path, false);
  }

  private static boolean isIntactTable(Path path, boolean withRows) throws IOException {
    try (FileChannel file = FileChannel.open(path);
        Arena arena = Arena.ofConfined()) {
      var bytes = file.map(FileChannel.MapMode.READ_ONLY, 0, file.size(), arena);
      return new LevelDbCheck(bytes.asByteBuffer()).isIntact(withRows);
    } catch (IndexOutOfBoundsException
        | BufferUnderflowException
        | IllegalArgumentException malformed) {
      return false;
    }
  }

  /// Whether a log or a manifest consists of whole records with the right checksums.
  public static boolean isIntactLog(Path path) throws IOException {
    try (FileChannel file = FileChannel.open(path)) {
      return new LogFile(file).read(0, _ -> {}) == file.size();
    }
  }

  private boolean isIntact(boolean withRows) {
    Entries rows = withRows ? this::isIntactRow : (_, _, _) -> true;
    ByteBuffer footer = table.slice(table.limit() - FOOTER_BYTES, FOOTER_BYTES);
    return table.getLong(table.limit() - Long.BYTES) == MAGIC
        && isIntactBlock(footer, (_, _, _) -> true)
        && isIntactBlock(footer, (_, _, handle) -> isIntactBlock(handle, rows));
  }

  /// @param handle has the position and the size of the block next
  private boolean isIntactBlock(ByteBuffer handle, Entries entries) {
    int start = varint(handle);
    int size = varint(handle);
    ByteBuffer block = table.slice(start, size + 1).order(ByteOrder.LITTLE_ENDIAN);
    crc.reset();
    crc.update(block);
    if (LogBlock.masked(crc) != table.getInt(start + size + 1) || block.get(size) != UNCOMPRESSED) {
      return false;
    }
    int end = size - Integer.BYTES * (1 + block.getInt(size - Integer.BYTES));
    byte[] key = new byte[32];
    for (int next = 0; next < end; ) {
      block.limit(end).position(next);
      int shared = varint(block);
      int length = shared + varint(block);
      int valueBytes = varint(block);
      key = length > key.length ? Arrays.copyOf(key, length) : key;
      block.get(key, shared, length - shared);
      next = block.position() + valueBytes;
      if (!entries.check(key, length, block.limit(next))) {
        return false;
      }
    }
    return true;
  }

  private boolean isIntactRow(byte[] key, int keyLength, ByteBuffer sealed) {
    if (key[keyLength - KEY_SUFFIX_BYTES] == DELETION) {
      return true;
    }
    int end = sealed.limit() - Integer.BYTES;
    int stored = sealed.getInt(end);
    crc.reset();
    crc.update(key, 0, keyLength - KEY_SUFFIX_BYTES);
    crc.update(sealed.limit(end));
    return stored == (int) crc.getValue();
  }

  private static int varint(ByteBuffer in) {
    int value = 0;
    for (int shift = 0; shift < Integer.SIZE; shift += 7) {
      byte next = in.get();
      value |= (next & 0x7f) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new IllegalArgumentException("a number of more than 32 bits");
  }
}
