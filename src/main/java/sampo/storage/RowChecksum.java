package sampo.storage;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import java.io.IOException;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.iq80.leveldb.WriteBatch;
import org.jspecify.annotations.Nullable;

/// The checksum that follows each value on disk: the CRC32C of key and value, in four bytes.
///
/// LevelDB has checksums too, of its files. Its compactions read rows and give them new checksums,
/// whatever the rows contain by then. This one goes with the row from its write to each of its
/// reads.
final class RowChecksum {

  private static final int BYTES = Integer.BYTES;

  private RowChecksum() {}

  /// The bytes to store for a value.
  static byte[] seal(byte[] key, byte[] value) {
    return withChecksum(key, Arrays.copyOf(value, value.length + BYTES));
  }

  /// The bytes to store for a message, which is encoded directly into them.
  static byte[] seal(byte[] key, MessageLite value) {
    int length = value.getSerializedSize();
    byte[] sealed = new byte[length + BYTES];
    try {
      value.writeTo(CodedOutputStream.newInstance(sealed, 0, length));
    } catch (IOException e) {
      throw new IllegalStateException("writing to memory failed", e);
    }
    return withChecksum(key, sealed);
  }

  private static byte[] withChecksum(byte[] key, byte[] sealed) {
    int length = sealed.length - BYTES;
    int crc = crc(key, sealed, length);
    for (int i = 0; i < BYTES; i++) {
      sealed[length + i] = (byte) (crc >>> (i * Byte.SIZE));
    }
    return sealed;
  }

  /// The value that was stored; null if key or value have changed since.
  static byte @Nullable [] open(byte[] key, byte[] sealed) {
    int length = sealed.length - BYTES;
    if (length < 0) {
      return null;
    }
    int stored = 0;
    for (int i = 0; i < BYTES; i++) {
      stored |= (sealed[length + i] & 0xff) << (i * Byte.SIZE);
    }
    return stored == crc(key, sealed, length) ? Arrays.copyOf(sealed, length) : null;
  }

  private static int crc(byte[] key, byte[] value, int length) {
    var crc = new CRC32C();
    crc.update(key, 0, key.length);
    crc.update(value, 0, length);
    return (int) crc.getValue();
  }

  /// Puts rows into a batch of LevelDB, each with its checksum.
  static final class SealingSink implements Backend.Sink {
    private final WriteBatch batch;
    private long bytes;

    SealingSink(WriteBatch batch) {
      this.batch = batch;
    }

    /// The size of the keys and values so far.
    long bytes() {
      return bytes;
    }

    @Override
    public void put(byte[] key, byte[] value) {
      putSealed(key, seal(key, value));
    }

    @Override
    public void put(byte[] key, MessageLite value) {
      putSealed(key, seal(key, value));
    }

    private void putSealed(byte[] key, byte[] sealed) {
      batch.put(key, sealed);
      bytes += key.length + sealed.length;
    }

    @Override
    public void delete(byte[] key) {
      batch.delete(key);
      bytes += key.length;
    }
  }
}
