package sampo.backup.archive;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/// Passes any bytes to the reader of segments, which may only reject them with a message that names
/// the file.
public final class Segments {

  private static final String FILE = "the segment";
  private static final int PAYLOAD = 20;
  private static final Pattern NAME = Pattern.compile("[01]-[0-9a-f-]{40,200}\\.changes");

  private Segments() {}

  /// Reads the bytes as they are, and as one frame with the right checksum, so that a search gets
  /// behind that.
  public static void read(byte[] input) throws IOException {
    var _ = accepts(input);
    if (input.length > PAYLOAD) {
      int length = input.length - PAYLOAD;
      var crc = new CRC32C();
      crc.update(input, PAYLOAD, length);
      var fixed = ByteBuffer.wrap(input.clone()).position(SegmentFormat.MAGIC.size());
      var _ = accepts(fixed.putInt(length).putInt(~length).putInt((int) crc.getValue()).array());
    }
  }

  /// Whether the bytes are a segment of cluster 7, under the name that they contain.
  static boolean accepts(byte[] input) throws IOException {
    var name = NAME.matcher(new String(input, ISO_8859_1));
    var segment =
        Segment.parse(name.find() ? name.group() : "")
            .or(() -> Segment.parse("1-000000000001-000000000009-1-9-0-0-0-00000000.changes"))
            .orElseThrow();
    var owner = new Owner("m1", 7);
    try (var reader = new SegmentReader(new ByteArrayInputStream(input), FILE, owner, segment)) {
      while (reader.next() != null) {}
      return true;
    } catch (IOException rejected) {
      if (!String.valueOf(rejected.getMessage()).startsWith(FILE)) {
        throw rejected;
      }
      return false;
    }
  }
}
