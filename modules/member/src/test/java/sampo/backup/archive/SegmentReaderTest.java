package sampo.backup.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// No change of a segment goes unnoticed, and no bytes make its reader fail in another way.
final class SegmentReaderTest {

  static List<Path> golden() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("src/test/resources/golden/archive"))) {
      return files.filter(file -> file.toString().endsWith(".changes")).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("golden")
  void aFlippedBitInEveryByteAndEveryOtherLengthIsRejected(Path file) throws IOException {
    byte[] intact = Files.readAllBytes(file);
    assertThat(Segments.accepts(intact)).isTrue();
    assertThat(Segments.accepts(Arrays.copyOf(intact, intact.length + 1))).isFalse();
    for (int bit = 0; bit < intact.length * 8; bit += 7) {
      byte[] flipped = intact.clone();
      flipped[bit / 8] ^= (byte) (1 << bit % 8);
      assertThat(Segments.accepts(flipped)).as("bit %d", bit).isFalse();
      assertThat(Segments.accepts(Arrays.copyOf(intact, bit / 8)))
          .as("%d bytes", bit / 8)
          .isFalse();
    }
  }

  @ParameterizedTest
  @MethodSource("golden")
  void randomChangesBehindTheChecksumAreAcceptedOrRejected(Path file) throws IOException {
    byte[] intact = Files.readAllBytes(file);
    var random = new SplittableRandom(1);
    for (int i = 0; i < 1000; i++) {
      byte[] changed =
          Arrays.copyOf(intact, intact.length - random.nextInt(2) * random.nextInt(40));
      for (int change = random.nextInt(3); change >= 0; change--) {
        changed[random.nextInt(changed.length)] =
            (byte) random.nextInt(random.nextBoolean() ? 10 : 256);
      }
      Segments.read(changed);
    }
  }
}
