package sampo.backup.bolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// The content of a meta page, which begins 16 bytes after the start of the page:
///
/// | bytes | content |
/// |---|---|
/// | 4 | [#MAGIC] |
/// | 4 | the version, 2 |
/// | 4 | the page size |
/// | 4 | flags, 0 |
/// | 8, 8 | the top page of the root bucket, and a counter that etcd does not use |
/// | 8 | the first page of the freelist; [#NO_FREELIST] if the file has none |
/// | 8 | the number of pages in use |
/// | 8 | the number of the transaction that has written it |
/// | 8 | the FNV-1a hash of the 56 bytes before |
///
/// @param root the top page of the root bucket
/// @param pages the number of pages in use
/// @param transaction of the valid meta pages of a file, the one with the highest number counts
record Meta(int pageSize, long root, long pages, long transaction) {

  static final int MAGIC = 0xED0CDAED;
  static final int VERSION = 2;
  static final int BYTES = 64;

  private static final long NO_FREELIST = -1;
  private static final int HASHED_BYTES = 56;
  private static final long FNV_BASIS = 0xCBF29CE484222325L;
  private static final long FNV_PRIME = 0x100000001B3L;

  /// Parses a meta page; null if it is not valid.
  ///
  /// @param in the [#BYTES] of the content, in little-endian order
  static @Nullable Meta of(ByteBuffer in) {
    boolean valid =
        in.getInt(0) == MAGIC && in.getInt(4) == VERSION && in.getLong(HASHED_BYTES) == hash(in);
    return valid ? new Meta(in.getInt(8), in.getLong(16), in.getLong(40), in.getLong(48)) : null;
  }

  /// Writes the content at the position of `out`.
  void to(ByteBuffer out) {
    var meta = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
    meta.putInt(MAGIC).putInt(VERSION).putInt(pageSize).putInt(0);
    meta.putLong(root).putLong(0).putLong(NO_FREELIST).putLong(pages).putLong(transaction);
    out.put(meta.putLong(hash(meta)).flip());
  }

  private static long hash(ByteBuffer meta) {
    long hash = FNV_BASIS;
    for (int i = 0; i < HASHED_BYTES; i++) {
      hash = (hash ^ Byte.toUnsignedLong(meta.get(i))) * FNV_PRIME;
    }
    return hash;
  }
}
