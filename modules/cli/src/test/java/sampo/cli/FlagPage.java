package sampo.cli;

import static java.util.function.Predicate.not;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import sampo.cli.syntax.FlagSyntax;
import sampo.config.InvalidSettings;
import sampo.config.flags.Configuration;
import sampo.config.flags.UnsupportedFlags;

/// The reference of a member's flags, from picocli's model of the commands.
final class FlagPage {
  private final CommandSpec program;

  FlagPage(CommandSpec program) {
    this.program = program;
  }

  String text() {
    var page =
        new Markdown(
            """
            # Flags of a member

            These are the flags of `sampo server` and `etcd`. Each is also an environment variable
            (`ETCD_DATA_DIR` for `--data-dir`) and a key of the configuration file; see
            [Configuration](../guides/configuration.md). [Settings](settings.md) has what no flag
            sets.
            """);
    var server = Objects.requireNonNull(program.subcommands().get("server")).getCommandSpec();
    var own = HelpText.ownOptions(server);
    page.table(List.of("flag", "meaning"), rows(server.options().stream().filter(own::contains)));
    page.block("## Flags of etcd that Sampo does not support");
    page.table(List.of("flags", "response of a member"), unsupported());
    return page.toString();
  }

  /// The flags, grouped by what a member says when it gets one.
  private static List<List<String>> unsupported() {
    var command = CommandSpec.create();
    UnsupportedFlags.addTo(command);
    var flags = new LinkedHashMap<String, List<String>>();
    for (var option : command.options()) {
      var flag = option.longestName();
      flags.computeIfAbsent(responseTo(flag), _ -> new ArrayList<>()).add(Markdown.code(flag));
    }
    return flags.entrySet().stream()
        .map(each -> List.of(String.join(", ", each.getValue()), each.getKey()))
        .toList();
  }

  private static String responseTo(String flag) {
    String response;
    try {
      // The only one of these flags that checks its value, --v2-deprecation, accepts this one.
      response = Configuration.parse(flag + "=gone").notes().getFirst();
    } catch (InvalidSettings rejected) {
      response = rejected.getMessage() + ". The member does not start";
    }
    return Markdown.prose(List.of(response.substring(flag.length())));
  }

  private static List<List<String>> rows(Stream<OptionSpec> options) {
    return options
        .filter(not(OptionSpec::hidden))
        .map(each -> List.of(label(each), Markdown.prose(List.of(each.description()))))
        .toList();
  }

  private static String label(OptionSpec option) {
    var names = String.join(", ", option.names());
    return Markdown.code(names + (FlagSyntax.takesValue(option) ? "=" + option.paramLabel() : ""));
  }
}
