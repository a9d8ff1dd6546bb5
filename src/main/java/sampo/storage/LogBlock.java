package sampo.storage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.zip.CRC32C;

/// One block of a file in LevelDB's log format (`doc/log_format.md` of LevelDB). No other class
/// knows that format.
///
/// A file has blocks of 32 KiB. A record is cut into fragments, so that none crosses the end of a
/// block. A fragment has a header of its checksum (4 bytes), its length (2) and its type (1). Zeros
/// fill the end of a block that is too short for a header, and may follow the last record.
///
/// Each parameter `at` is the position of a header within the block.
public final class LogBlock {

  public static final int BYTES = 32 << 10;
  public static final int HEADER_BYTES = 7;

  private static final int LENGTH = 4;
  private static final int TYPE = 6;

  /// The types of fragments: a whole record, or its first, middle (3) or last part.
  private static final byte FULL = 1;

  private static final byte FIRST = 2;
  private static final byte LAST = 4;

  private final ByteBuffer bytes = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);

  /// A checksum as LevelDB stores it, also in its tables.
  static int masked(CRC32C crc) {
    return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
  }

  /// Replaces the content by the block that begins at a position of a file.
  ///
  /// @return false at the end of the file
  public boolean load(FileChannel file, long start) throws IOException {
    bytes.clear();
    while (bytes.hasRemaining() && file.read(bytes, start + bytes.position()) >= 0) {}
    return bytes.flip().hasRemaining();
  }

  /// Less than [#BYTES] only at the end of the file.
  public int size() {
    return bytes.limit();
  }

  /// Whether the block is long enough for a header there.
  public boolean hasHeader(int at) {
    return at + HEADER_BYTES <= size();
  }

  /// The position after a fragment, as its header says.
  public int after(int at) {
    return at + HEADER_BYTES + Short.toUnsignedInt(bytes.getShort(at + LENGTH));
  }

  /// Whether a fragment is there, complete and with the right checksum.
  public boolean isFragment(int at) {
    if (!hasHeader(at) || type(at) < FULL || type(at) > LAST || after(at) > size()) {
      return false;
    }
    var crc = new CRC32C();
    crc.update(bytes.array(), at + TYPE, after(at) - at - TYPE);
    return masked(crc) == bytes.getInt(at);
  }

  /// Whether one changed bit of the header would make it a fragment.
  public boolean hasOneWrongBitInHeader(int at) {
    boolean found = false;
    for (int bit = 0; bit < HEADER_BYTES * Byte.SIZE && !found; bit++) {
      int place = at + bit / Byte.SIZE;
      byte original = bytes.get(place);
      bytes.put(place, (byte) (original ^ (1 << (bit % Byte.SIZE))));
      found = isFragment(at);
      bytes.put(place, original);
    }
    return found;
  }

  /// Whether a header has neither a length nor a type, whatever its checksum is.
  public boolean lacksLengthAndType(int at) {
    return isZero(at + LENGTH, at + HEADER_BYTES);
  }

  public boolean beginsRecord(int at) {
    return type(at) == FULL || type(at) == FIRST;
  }

  boolean endsRecord(int at) {
    return type(at) == FULL || type(at) == LAST;
  }

  /// Appends the bytes of a fragment to those of its record.
  void copyPayload(int at, ByteArrayOutputStream record) {
    record.write(bytes.array(), at + HEADER_BYTES, after(at) - at - HEADER_BYTES);
  }

  /// Whether the block has only zeros from one position until before another, or until its end.
  public boolean isZero(int from, int end) {
    for (int i = from; i < Math.min(end, size()); i++) {
      if (bytes.get(i) != 0) {
        return false;
      }
    }
    return true;
  }

  private byte type(int at) {
    return bytes.get(at + TYPE);
  }
}
