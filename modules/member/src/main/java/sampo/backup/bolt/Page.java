package sampo.backup.bolt;

import java.io.IOException;
import java.nio.ByteBuffer;

/// A branch or leaf page, with the pages that belong to it.
///
/// It begins with 16 bytes: its number (8), flags (2), the number of elements (2), and how many
/// further pages belong to it (4). An element for each key follows, of 16 bytes:
///
/// - in a branch page the position of the key (4), its length (4), and the number of the page with
///   the keys from there on (8);
/// - in a leaf page flags (4), the position of the key (4), its length (4), and that of the value
///   (4), which follows the key. Flag 1 means that the value is a bucket.
///
/// Positions count from the start of the element.
///
/// A page holds up to four rows of any size, so only its beginning is in memory. Keys and values
/// after that are read one at a time.
///
/// @param bytes the beginning of the page with all elements, in little-endian order
/// @param offset the position of the page in the file
/// @param size the size of the whole page in bytes
record Page(ByteBuffer bytes, long offset, long size, BoltFile file) {

  static final int HEADER_BYTES = 16;
  static final int ELEMENT_BYTES = 16;

  static final int BRANCH = 0x01;
  static final int LEAF = 0x02;
  static final int META = 0x04;

  /// The flag of an element whose value is a bucket.
  static final int BUCKET = 1;

  static final int MAX_KEY_BYTES = 32_768;

  /// The most elements that the header can count.
  static final int MAX_ELEMENTS = 65_534;

  /// The most bytes of a page that stay in memory: its header and as many elements as it can have.
  static final int HEAD_BYTES = 1 << 20;

  /// Checks what is the same for all elements.
  Page {
    int flags = Short.toUnsignedInt(bytes.getShort(8));
    if (flags != BRANCH && flags != LEAF) {
      throw new Damage(
          offset + 8, "a page that is neither branch nor leaf, but 0x%02x".formatted(flags));
    }
    int count = Short.toUnsignedInt(bytes.getShort(10));
    if (HEADER_BYTES + count * ELEMENT_BYTES > bytes.limit()) {
      throw new Damage(offset + 10, "%d elements do not fit into their page".formatted(count));
    }
    if (flags == BRANCH && count == 0) {
      throw new Damage(offset + 10, "a branch page without children");
    }
  }

  /// Damage that is found while a page is read. [BoltFile] and [BoltCursor] report it as a
  /// [BoltException].
  static final class Damage extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final long offset;

    Damage(long offset, String what) {
      super(what, null, false, false);
      this.offset = offset;
    }

    BoltException report() {
      return new BoltException(offset, String.valueOf(getMessage()));
    }
  }

  boolean isBranch() {
    return bytes.getShort(8) == BRANCH;
  }

  int count() {
    return Short.toUnsignedInt(bytes.getShort(10));
  }

  private static int element(int i) {
    return HEADER_BYTES + i * ELEMENT_BYTES;
  }

  private int field(int i, int field) {
    return bytes.getInt(element(i) + field);
  }

  private long unsigned(int i, int field) {
    return Integer.toUnsignedLong(field(i, field));
  }

  byte[] key(int i) throws IOException {
    boolean branch = isBranch();
    int length = field(i, branch ? 4 : 8);
    if (length <= 0 || length > MAX_KEY_BYTES) {
      throw damaged(i, "a key of %d bytes".formatted(Integer.toUnsignedLong(length)));
    }
    return part(i, element(i) + unsigned(i, branch ? 0 : 4), length);
  }

  /// The page with the keys from `key(i)` on.
  long child(int i) {
    return bytes.getLong(element(i) + 8);
  }

  boolean isBucket(int i) {
    return field(i, 0) == BUCKET;
  }

  byte[] value(int i) throws IOException {
    long from = valueOffset(i) - offset;
    long length = unsigned(i, 12);
    // Without this, a corrupt length could claim the memory of the whole page.
    if (from + length <= size
        && i + 1 < count()
        && from + length > element(i + 1) + unsigned(i + 1, 4)) {
      throw damaged(i, "%d bytes overlap the next row".formatted(length));
    }
    return part(i, from, length);
  }

  /// The position of a value in the file.
  long valueOffset(int i) {
    return offset + element(i) + unsigned(i, 4) + unsigned(i, 8);
  }

  /// @param from counted from the start of the page
  private byte[] part(int i, long from, long length) throws IOException {
    if (from + length > size) {
      throw damaged(i, "%d bytes lie outside of their page".formatted(length));
    }
    if (from + length > bytes.limit()) {
      return file.read(offset + from, length).array();
    }
    byte[] part = new byte[(int) length];
    bytes.get((int) from, part);
    return part;
  }

  Damage damaged(int i, String what) {
    return new Damage(offset + element(i), what);
  }
}
