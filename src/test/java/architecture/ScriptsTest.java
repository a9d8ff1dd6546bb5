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

/// Rules for shell scripts whose violations a run on this machine need not show.
final class ScriptsTest {

  private static final Pattern EARLY_READER =
      Pattern.compile(
          "(?<!\\|)\\|\\s*(head\\b|grep +-\\w*[qm]|sed .*[0-9/;]q\\b|awk .*\\bexit\\b)");

  private static final List<String> QUICK_START =
      List.of("ops/cluster", "ops/sampo", "ops/bin/etcd", "ops/lib.sh", "ops/setup.sh", "ops/test");

  /// Builtins, options, expansions and operators that bash 3.2 lacks.
  private static final Pattern NEWER_BASH =
      Pattern.compile(
          String.join(
              "|",
              "\\b(mapfile|readarray|coproc|globstar|lastpipe|inherit_errexit|BASHPID)\\b",
              "\\b(declare|local|typeset) +-\\w*[Aglnu]|\\bwait +-n|\\[\\[ +-v ",
              "\\$\\{\\w+(\\[[^]]*])?(,|\\^|@[A-Za-z])|\\$\\{\\w+\\[-\\d",
              "&>>|\\|&|;&|(?<!\\$)\\{\\w+}[<>]|%\\([^)]*\\)T"));

  @Test
  void theQuickStartNeedsOnlyTheBashOfMacOs() throws IOException {
    for (String script : QUICK_START) {
      assertThat(Files.readAllLines(Path.of(script)))
          .as(script)
          .filteredOn(ScriptsTest::needsNewerBash)
          .isEmpty();
    }
  }

  @Test
  void theRuleKnowsFeaturesOfNewerBash() {
    assertThat(List.of("mapfile -t a", "local -A a", "${a,,}", "${a[-1]}", "a |& b", "exec {a}>b"))
        .allMatch(ScriptsTest::needsNewerBash);
    assertThat(List.of("read -r -a b", "${a##*,}", "${a[@]+b}", "a || b", "${a}>b"))
        .noneMatch(ScriptsTest::needsNewerBash);
  }

  @Test
  void theWrapperAndTheSetupDownloadOneVersionOfMaven() throws IOException {
    var maven =
        Files.readAllLines(Path.of("ops/setup.sh")).stream()
            .filter(line -> line.startsWith("maven="))
            .map(line -> line.substring("maven=".length()))
            .findFirst()
            .orElseThrow();
    assertThat(Path.of(".mvn/wrapper/maven-wrapper.properties"))
        .content()
        .contains("https://archive.apache.org/", "/" + maven + "-bin.zip", "Sha256Sum=");
  }

  /// The writer would die of SIGPIPE, and with `pipefail` the script too, but only if the output is
  /// long or the reader fast.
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

  private static boolean needsNewerBash(String line) {
    return NEWER_BASH.matcher(line).find() && !line.endsWith("# only on Linux");
  }

  private static boolean closesPipe(String line) {
    return EARLY_READER.matcher(line).find() && !line.endsWith("# closes the pipe on purpose");
  }
}
