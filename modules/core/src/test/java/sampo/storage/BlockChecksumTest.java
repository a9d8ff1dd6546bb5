package sampo.storage;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.foreign.Arena;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/// The checksum that the native LevelDB gets from Java is CRC-32C, wherever its input is cut.
final class BlockChecksumTest {

  @Test
  void aContinuedChecksumIsThatOfAllBytes() {
    var random = new Random(1);
    for (int round = 0; round < 2_000; round++) {
      byte[] bytes = new byte[random.nextInt(round % 2 == 0 ? 12 : 40_000)];
      random.nextBytes(bytes);
      int cut = random.nextInt(bytes.length + 1);
      var expected = new CRC32C();
      expected.update(bytes);
      try (var memory = Arena.ofConfined()) {
        long address = memory.allocateFrom(JAVA_BYTE, bytes).address();
        // A caller in C leaves the upper half of the register undefined.
        long undefined = (long) random.nextInt() << Integer.SIZE;
        long first = Integer.toUnsignedLong(BlockChecksum.extend(undefined, address, cut));

        assertThat(BlockChecksum.extend(undefined | first, address + cut, bytes.length - cut))
            .as("%d bytes, cut at %d", bytes.length, cut)
            .isEqualTo((int) expected.getValue());
      }
    }
  }
}
