package architecture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// No pipe of a script has a reader that ends before its input does. The writer would die of
/// SIGPIPE, and with `pipefail` the script too, but only if the output is long or the reader fast.
final class ScriptsTest {

  private static final Pattern EARLY_READER =
      Pattern.compile(
          "(?<!\\|)\\|\\s*(head\\b|grep +-\\w*[qm]|sed .*[0-9/;]q\\b|awk .*\\bexit\\b)");

  @Test
  void readersOfPipesReadToTheEnd() throws IOException {
    var lines = new ArrayList<String>();
    for (String folder : List.of(".ci", "ops", "src/test/sh")) {
      try (var files = Files.walk(Path.of(folder))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          Files.readAllLines(file, ISO_8859_1).forEach(line -> lines.add(file + ": " + line));
        }
      }
    }
    assertThat(lines).isNotEmpty().filteredOn(ScriptsTest::closesPipe).isEmpty();
  }

  @Test
  void theRuleKnowsReadersThatEndEarly() {
    assertThat(List.of("sort | head -n 1", "ls |grep -Fq a", "ls | sed 3q", "ls | awk '{ exit }'"))
        .allMatch(ScriptsTest::closesPipe);
    assertThat(List.of("sort | sed -n 1p", "true || grep -q a file"))
        .noneMatch(ScriptsTest::closesPipe);
  }

  private static boolean closesPipe(String line) {
    return EARLY_READER.matcher(line).find() && !line.endsWith("# closes the pipe on purpose");
  }
}
