package sampo.backup.destination;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Base64;
import sampo.util.text.TextDecoder;

/// Reads the binary form of a file that `age --armor` has written. Line ends, indentation and the
/// encoding may be any that an editor or a shell leaves, which the library's reader rejects. That
/// is safe, because the decryption authenticates every byte.
final class Armor extends InputStream {

  /// The first bytes of a file that suffice for [#begins].
  static final int START_BYTES = 256;

  private static final String BEGIN = "-----BEGIN AGE ENCRYPTED FILE-----";
  private static final String END = "-----END AGE ENCRYPTED FILE-----";

  private final BufferedReader lines;
  private final String name;
  private ByteBuffer unread = ByteBuffer.allocate(0);
  private boolean hasEnded;

  /// @param name for messages
  Armor(InputStream text, String name) throws IOException {
    this.lines = TextDecoder.lines(text);
    this.name = name;
  }

  /// Ignores a byte order mark, and the zeros of UTF-16.
  static boolean begins(byte[] start) {
    return new String(start, ISO_8859_1)
        .replaceAll("^(\u00ef\u00bb\u00bf|\u00ff\u00fe|\u00fe\u00ff)|\0", "")
        .stripLeading()
        .startsWith(BEGIN);
  }

  @Override
  public int read() throws IOException {
    return hasMore() ? unread.get() & 0xff : -1;
  }

  @Override
  public int read(byte[] bytes, int offset, int length) throws IOException {
    int count = 0;
    while (count < length && hasMore()) {
      int more = Math.min(length - count, unread.remaining());
      unread.get(bytes, offset + count, more);
      count += more;
    }
    return count == 0 && length > 0 ? -1 : count;
  }

  private boolean hasMore() throws IOException {
    while (!unread.hasRemaining() && !hasEnded) {
      String line = lines.readLine();
      hasEnded = line == null || line.strip().equals(END);
      if (!hasEnded && !line.strip().equals(BEGIN)) {
        try {
          unread = ByteBuffer.wrap(Base64.getDecoder().decode(line.strip()));
        } catch (IllegalArgumentException invalid) {
          throw new IOException(name + " is corrupt or truncated: a line is not in base64");
        }
      }
    }
    return unread.hasRemaining();
  }

  @Override
  public void close() throws IOException {
    lines.close();
  }
}
