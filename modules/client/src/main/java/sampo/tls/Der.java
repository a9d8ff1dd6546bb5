package sampo.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/// One value in DER (X.690). It serves only to unwrap and wrap private keys, which the JDK parses.
record Der(int tag, byte[] content) {

  static final int INTEGER = 0x02;
  static final int OCTET_STRING = 0x04;
  static final int NULL = 0x05;
  static final int OBJECT_IDENTIFIER = 0x06;
  static final int SEQUENCE = 0x30;

  /// The first optional field of a sequence, `[0]`.
  static final int FIELD_0 = 0xa0;

  /// Set in the first byte of a length if further bytes hold the length.
  private static final int LONG_FORM = 0x80;

  /// The first value in some bytes that has a tag.
  ///
  /// @throws IOException if they are malformed, or have none
  static Der first(int tag, byte[] bytes) throws IOException {
    return all(bytes).stream()
        .filter(value -> value.tag == tag)
        .findFirst()
        .orElseThrow(Der::malformed);
  }

  /// The first value in this one that has a tag.
  Der first(int tag) throws IOException {
    return first(tag, content);
  }

  boolean has(int tag) throws IOException {
    return all(content).stream().anyMatch(value -> value.tag == tag);
  }

  private static List<Der> all(byte[] bytes) throws IOException {
    var values = new ArrayList<Der>();
    var in = ByteBuffer.wrap(bytes);
    while (in.hasRemaining()) {
      byte[] header = take(in, BigInteger.TWO);
      byte[] length =
          (header[1] & LONG_FORM) == 0
              ? new byte[] {header[1]}
              : take(in, BigInteger.valueOf(header[1] & (LONG_FORM - 1)));
      values.add(new Der(Byte.toUnsignedInt(header[0]), take(in, new BigInteger(1, length))));
    }
    return values;
  }

  private static byte[] take(ByteBuffer in, BigInteger count) throws IOException {
    if (count.compareTo(BigInteger.valueOf(in.remaining())) > 0) {
      throw malformed();
    }
    byte[] taken = new byte[count.intValue()];
    in.get(taken);
    return taken;
  }

  private static IOException malformed() {
    return new IOException("a private key is malformed, or does not name its algorithm or curve");
  }

  static Der sequence(Der... values) {
    var out = new ByteArrayOutputStream();
    for (Der value : values) {
      out.writeBytes(value.encoded());
    }
    return new Der(SEQUENCE, out.toByteArray());
  }

  byte[] encoded() {
    var out = new ByteArrayOutputStream();
    out.write(tag);
    int bytes = Integer.BYTES - Integer.numberOfLeadingZeros(content.length) / Byte.SIZE;
    if (content.length >= LONG_FORM) {
      out.write(LONG_FORM | bytes);
    }
    for (int i = Math.max(bytes, 1) - 1; i >= 0; i--) {
      out.write(content.length >>> (i * Byte.SIZE));
    }
    out.writeBytes(content);
    return out.toByteArray();
  }

  /// This object identifier as numbers with dots. Each byte has seven bits of a number, and the
  /// first number stands for two.
  String dotted() {
    var text = new StringJoiner(".");
    long number = 0;
    for (byte next : content) {
      number = (number << 7) | (next & 0x7f);
      if (next >= 0) {
        long top = Math.min(number / 40, 2);
        text.add(text.length() == 0 ? top + "." + (number - top * 40) : Long.toString(number));
        number = 0;
      }
    }
    return text.toString();
  }
}
