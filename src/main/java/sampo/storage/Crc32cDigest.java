package sampo.storage;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.zip.CRC32C;

/// The CRC32C as a [MessageDigest] of four bytes.
public final class Crc32cDigest extends MessageDigest {

  private final CRC32C crc = new CRC32C();

  public Crc32cDigest() {
    super("CRC32C");
  }

  @Override
  protected int engineGetDigestLength() {
    return Integer.BYTES;
  }

  @Override
  protected void engineUpdate(byte input) {
    crc.update(input);
  }

  @Override
  protected void engineUpdate(byte[] input, int offset, int length) {
    crc.update(input, offset, length);
  }

  @Override
  protected byte[] engineDigest() {
    byte[] digest = ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array();
    crc.reset();
    return digest;
  }

  @Override
  protected void engineReset() {
    crc.reset();
  }
}
