package sampo.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.fixture.ManualTime;

final class StoreFilesTest {

  @Test
  void aMeasuredSizeIsReusedForOneSecond(@TempDir Path directory) throws IOException {
    var time = new ManualTime();
    var files = new StoreFiles(directory);
    Files.write(directory.resolve("a"), new byte[3]);
    assertThat(files.size(time.nanoTime())).isEqualTo(3);
    Files.write(directory.resolve("b"), new byte[4]);
    time.advance(Duration.ofMillis(999));
    assertThat(files.size(time.nanoTime())).isEqualTo(3);
    time.advance(Duration.ofMillis(1));
    assertThat(files.size(time.nanoTime())).isEqualTo(7);
  }
}
