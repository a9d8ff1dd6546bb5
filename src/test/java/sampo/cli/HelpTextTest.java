package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import process.fixture.Processes;
import process.fixture.Program;

/// The help of each client command fits on a screen, and begins with an example that works.
final class HelpTextTest {

  private static final int SCREEN_LINES = 40;

  private static CommandLine program() {
    return Main.commandLine(
        _ -> {
          throw new AssertionError("no member is to be started");
        },
        Map.of());
  }

  private static List<CommandLine> commands() {
    var all = new ArrayList<CommandLine>();
    var program = program();
    HelpText.EXAMPLES
        .keySet()
        .forEach(words -> {
          var command = program;
          for (var word : words.split(" ")) {
            command = word.equals("sampo") ? command : command.getSubcommands().get(word);
            assertThat(command).as(words).isNotNull();
          }
          all.add(command);
        });
    return all;
  }

  @Test
  void fitsOnAScreenAndBeginsWithAnExample() {
    for (var command : commands()) {
      var help = new StringWriter();
      command.usage(new PrintWriter(help, true));
      var name = command.getCommandSpec().qualifiedName();
      assertThat(help.toString()).startsWith("Example: " + name);
      if (command.getParent() != null) {
        assertThat(help.toString().lines()).as(name).hasSizeLessThanOrEqualTo(SCREEN_LINES);
      }
    }
  }

  private static Stream<CommandLine> all(CommandLine command) {
    var below = command.getSubcommands().values().stream().distinct();
    return Stream.concat(Stream.of(command), below.flatMap(HelpTextTest::all))
        .filter(each -> !each.getCommandName().equals("generate-completion"));
  }

  @Test
  void eachCommandIsListedWithAWholeSentence() {
    var softly = new SoftAssertions();
    for (var command : all(program()).skip(1).toList()) {
      var usage = command.getCommandSpec().usageMessage();
      var text = String.join(" ", usage.header().length > 0 ? usage.header() : usage.description());
      var sentence = text.substring(0, (text + " ").indexOf(". ") + 1);
      softly.assertThat(sentence).as(command.getCommandName()).isNotEmpty();
      softly
          .assertThat(command.getParent().getUsageMessage().replaceAll("\\s+", " "))
          .contains(" " + command.getCommandName() + " " + sentence + " ");
    }
    softly.assertAll();
  }

  @Test
  void noDescriptionIsCutOrTooWide() {
    for (var command : all(program()).toList()) {
      var help = command.getUsageMessage();
      var description = command.getCommandSpec().usageMessage().description();
      assertThat(help.replaceAll("\\s+", " "))
          .contains(String.join(" ", description).strip().replaceAll("\\s+", " "));
      assertThat(help.lines().skip(1)).allSatisfy(line -> assertThat(line).hasSizeLessThan(81));
    }
  }

  @Test
  void theCommandsAreInGroupsWithTheServerFirst() {
    assertThat(program().getUsageMessage())
        .containsSubsequence("Server commands:\n  server ", "Key-value commands:\n  get ");
  }

  @Test
  void theHelpOfTheProgramSaysWhereTheManualIs() {
    assertThat(program().getUsageMessage()).contains("/usr/share/doc/sampo/README.md");
  }

  /// groff is the checker of the syntax.
  @Test
  @Tag("process")
  void eachCommandHasAManPageWithItsOptions(@TempDir Path directory) throws Exception {
    ManPages.main(new String[] {directory.toString()});
    var groff = new ArrayList<>(List.of("groff", "-man", "-ww", "-Tascii", "-P-cbou", "-rLL=500n"));
    for (var command : all(program()).toList()) {
      var page = directory.resolve(command.getCommandSpec().qualifiedName("-") + ".1");
      assertThat(page).content().doesNotContain("${").doesNotContainPattern("\\bnull\\b");
      groff.add(page.toString());
    }
    assumeTrue(Program.onPath("groff"), "groff is not installed");
    var typeset = Processes.run(Map.of(), "", groff);
    assertThat(typeset.err()).isEmpty();
    assertThat(typeset.out())
        .contains(
            "sampo-member-add - Adds a member",
            "--peer-urls=URL",
            "--election-timeout=MS",
            "(default: 127.0.0.1:2379)");
  }

  @Test
  void theOutlineHasTheHelpOfTheWholeProgram() {
    var outline = Main.commandLine("--help");
    assertThat(outline.getSubcommands().get("get").getCommandSpec().options()).isEmpty();
    assertThat(outline.getUsageMessage()).isEqualTo(program().getUsageMessage());
  }

  @Test
  void optionsBeforeACommandLoadNoOtherCommand() {
    assertThat(Main.commandLine("--endpoints=a:1", "--user", "user", "get", "k").getSubcommands())
        .containsOnlyKeys("get");
    assertThat(Main.commandLine("--endpoints=a:1", "bench", "put").getSubcommands())
        .containsKey("bench");
  }

  @Test
  void theExamplesAreUnderstood() {
    var program = program();
    HelpText.EXAMPLES.forEach((command, rest) -> {
      var words = (command + " " + rest).replaceFirst("<.*", "").strip().split(" ");
      var parsed =
          program.parseArgs(List.of(words).subList(1, words.length).toArray(new String[0]));
      assertThat(parsed.errors()).isEmpty();
    });
  }

  /// Each command for the members has an example.
  @Test
  void noExampleIsMissing() {
    var program = program();
    for (var name :
        List.of("watch", "lease", "lock", "elect", "user", "role", "auth", "alarm", "endpoint")) {
      var command = program.getSubcommands().get(name);
      assertThat(HelpText.EXAMPLES).containsKey("sampo " + name);
      command
          .getSubcommands()
          .keySet()
          .forEach(sub -> assertThat(HelpText.EXAMPLES).containsKey("sampo " + name + " " + sub));
    }
  }
}
