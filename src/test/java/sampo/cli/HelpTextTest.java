package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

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
        .forEach(
            words -> {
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
      assertThat(help.toString().lines()).as(name).hasSizeLessThanOrEqualTo(SCREEN_LINES);
    }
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
    HelpText.EXAMPLES.forEach(
        (command, rest) -> {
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
