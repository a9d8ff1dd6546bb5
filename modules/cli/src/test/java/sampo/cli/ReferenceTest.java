package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The reference of flags is what the code generates today.
final class ReferenceTest {
  private static final String REWRITE =
      "mvn -q -Dfast -Dtest=ReferenceTest -Dreference.rewrite test";

  @Test
  void theFlagsOfAMemberAreCurrent() throws IOException {
    var page = Path.of("docs", "reference", "flags.md");
    var text = new FlagPage(Main.commandLine(Map.of()).getCommandSpec()).text();
    var expected = "<!-- Generated from the code by: %s -->\n\n%s".formatted(REWRITE, text);
    if (System.getProperty("reference.rewrite") != null) {
      Files.writeString(page, expected);
    }
    assertThat(Files.readString(page))
        .withFailMessage("%s is outdated. Regenerate it: %s", page, REWRITE)
        .isEqualTo(expected);
  }
}
