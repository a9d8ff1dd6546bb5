package sampo.storage;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LogFileTest {

  private static final byte FULL = 1;

  @TempDir private Path directory;

  /// LevelDB reports it as corruption, although its checksum is right.
  @ParameterizedTest
  @ValueSource(bytes = {0, 5, -1})
  void aFragmentOfAnUnknownTypeIsAGap(byte type) throws IOException {
    Path log = directory.resolve("000003.log");
    try (var out = Files.newOutputStream(log)) {
      out.write(fragment(FULL, "first"));
      out.write(fragment(type, "unknown"));
      out.write(fragment(FULL, "last"));
    }
    try (var channel = FileChannel.open(log)) {
      var file = new LogFile(channel);
      var records = new ArrayList<String>();
      long end = file.read(0, record -> records.add(new String(record, US_ASCII)));
      assertThat(records).containsExactly("first");
      assertThat(file.hasRecordAfterCorruption(end)).isTrue();
    }
  }

  private static byte[] fragment(byte type, String payload) {
    byte[] bytes = payload.getBytes(US_ASCII);
    var crc = new CRC32C();
    crc.update(type);
    crc.update(bytes);
    return ByteBuffer.allocate(LogBlock.HEADER_BYTES + bytes.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(LogBlock.masked(crc))
        .putShort((short) bytes.length)
        .put(type)
        .put(bytes)
        .array();
  }
}
