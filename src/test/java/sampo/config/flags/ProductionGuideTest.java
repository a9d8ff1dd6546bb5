package sampo.config.flags;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A member accepts the configuration file of `docs/guides/production.md`.
final class ProductionGuideTest {

  @Test
  void everyLineOfTheFileHasAnEffect(@TempDir Path directory) throws IOException {
    var page = Files.readString(Path.of("docs", "guides", "production.md"));
    var file =
        Files.writeString(
            directory.resolve("sampo.yml"), page.split("```yaml", -1)[1].split("```", -1)[0]);

    var configuration = Configuration.parse("--config-file=" + file);

    assertThat(configuration.notes()).isEmpty();
    assertThat(configuration.flags())
        .containsKeys("cert-file", "peer-secret-file", "auto-compaction-retention", "backup-dir");
  }
}
