package sampo.cli;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import sampo.cli.connect.ClientOptions;

/// The help of a command: first an example, and at the end only its own options, so that it fits on
/// a screen. `sampo options` has those of all client commands.
final class HelpText {

  private static final String EXAMPLE = "example";
  private static final int COLUMNS = 80;

  private static final String MANUAL =
      """

      The manual begins at /usr/share/doc/sampo/README.md. The archive has it in
      share/doc/sampo, and the sources in docs.
      """;

  /// A synopsis with more options than this says only `[OPTIONS]`.
  private static final int MAX_IN_SYNOPSIS = 8;

  /// The examples, by the words of the command.
  static final Map<String, String> EXAMPLES =
      Map.ofEntries(
          Map.entry("sampo", "get --prefix config/ --endpoints=host1:2379,host2:2379"),
          Map.entry("sampo put", "greeting hello"),
          Map.entry("sampo get", "--prefix config/ --keys-only"),
          Map.entry("sampo del", "--prefix config/old/"),
          Map.entry("sampo txn", "<transaction.txt"),
          Map.entry("sampo watch", "--prefix config/ -- ./reload"),
          Map.entry("sampo history", "config/ --since 13:30"),
          Map.entry("sampo undo", "config/ --to 14:01"),
          Map.entry("sampo lease", "grant 60"),
          Map.entry("sampo lease grant", "60"),
          Map.entry("sampo lease revoke", "694d81417acd4754"),
          Map.entry("sampo lease timetolive", "694d81417acd4754 --keys"),
          Map.entry("sampo lease list", "-w json"),
          Map.entry("sampo lease keep-alive", "694d81417acd4754"),
          Map.entry("sampo lock", "nightly-report ./report"),
          Map.entry("sampo elect", "scheduler host1"),
          Map.entry("sampo user", "add alice"),
          Map.entry("sampo user add", "alice"),
          Map.entry("sampo user delete", "alice"),
          Map.entry("sampo user get", "alice --detail"),
          Map.entry("sampo user list", "--user=root"),
          Map.entry("sampo user passwd", "alice"),
          Map.entry("sampo user grant-role", "alice reader"),
          Map.entry("sampo user revoke-role", "alice reader"),
          Map.entry("sampo role", "grant-permission reader read config/ --prefix"),
          Map.entry("sampo role add", "reader"),
          Map.entry("sampo role delete", "reader"),
          Map.entry("sampo role get", "reader"),
          Map.entry("sampo role list", "--user=root"),
          Map.entry("sampo role grant-permission", "reader read config/ --prefix"),
          Map.entry("sampo role revoke-permission", "reader config/ --prefix"),
          Map.entry("sampo auth", "enable"),
          Map.entry("sampo auth enable", ""),
          Map.entry("sampo auth disable", "--user=root"),
          Map.entry("sampo auth status", ""),
          Map.entry("sampo alarm", "list"),
          Map.entry("sampo alarm list", ""),
          Map.entry("sampo alarm disarm", ""),
          Map.entry("sampo compaction", "10000"),
          Map.entry("sampo defrag", "--cluster"),
          Map.entry("sampo endpoint", "health --cluster"),
          Map.entry("sampo endpoint health", "--cluster"),
          Map.entry("sampo endpoint status", "--cluster -w table"),
          Map.entry("sampo endpoint hashkv", "--cluster"),
          Map.entry("sampo check", "perf"),
          Map.entry("sampo check perf", "--load=m"),
          Map.entry("sampo check datascale", "--load=m"),
          Map.entry("sampo check move", "--config-file=/etc/sampo/sampo.yml"),
          Map.entry("sampo member", "list -w table"),
          Map.entry("sampo member list", "-w table"),
          Map.entry("sampo member add", "m4 --peer-urls=http://host4:2380"),
          Map.entry("sampo member remove", "m4 --dry-run"),
          Map.entry("sampo member replace", "m1 http://host4:2380"),
          Map.entry("sampo member promote", "m4"),
          Map.entry("sampo member update", "m1 --peer-urls=http://host5:2380"),
          Map.entry("sampo move-leader", "m2"),
          Map.entry("sampo snapshot", "save backup.db"),
          Map.entry("sampo snapshot save", "backup.db"),
          Map.entry("sampo snapshot status", "backup.db -w table"),
          Map.entry("sampo snapshot restore", "backup.db --data-dir=m1"),
          Map.entry("sampo make-mirror", "host4:2379 --prefix config/"),
          Map.entry("sampo downgrade", "validate 3.6"),
          Map.entry("sampo downgrade validate", "3.6"),
          Map.entry("sampo downgrade enable", "3.6"),
          Map.entry("sampo downgrade cancel", ""),
          Map.entry("sampo completion", "bash"),
          Map.entry("sampo bench", "put --clients=100"),
          Map.entry("sampo status", "--endpoints=host1:2379,host2:2379"),
          Map.entry("sampo top", "--endpoints=host1:2379"),
          Map.entry("sampo doctor", "--endpoints=host1:2379"),
          Map.entry("sampo init", "m1=10.0.0.1 m2=10.0.0.2 m3=10.0.0.3 --backups s3://bucket/a"),
          Map.entry("sampo members", "-w json"),
          Map.entry("sampo version", ""));

  /// The groups of the program's commands, as in etcdctl. A command in none of them comes last.
  private static final List<Map.Entry<String, String>> GROUPS =
      List.of(
          Map.entry("Server commands", "server init gateway grpc-proxy application-secret"),
          Map.entry("Key-value commands", "get put del txn watch history undo lease compaction"),
          Map.entry("Concurrency commands", "lock elect"),
          Map.entry(
              "Cluster maintenance commands",
              "member members move-leader endpoint status alarm defrag downgrade top doctor"),
          Map.entry("Backup and migration commands", "snapshot import make-mirror"),
          Map.entry("Authentication commands", "auth user role"),
          Map.entry("Load test commands", "bench check verify"));

  private HelpText() {}

  /// Sets the help of a program and its commands.
  static void install(CommandLine program) {
    var sections = new ArrayList<>(program.getHelpSectionKeys());
    sections.addFirst(EXAMPLE);
    program
        .getHelpSectionMap()
        .put(
            EXAMPLE,
            help ->
                example(help.commandSpec()).map(line -> "Example: " + line + "\n\n").orElse(""));
    program.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_SYNOPSIS, HelpText::synopsis);
    program.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, HelpText::options);
    program.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, HelpText::commands);
    program.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, _ -> "");
    program
        .getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_DESCRIPTION, HelpText::description);
    program
        .getHelpSectionMap()
        .put(
            UsageMessageSpec.SECTION_KEY_FOOTER,
            help -> help.commandSpec().parent() == null ? MANUAL : help.footer());
    program.setHelpSectionKeys(sections);
    program.setHelpSectionMap(program.getHelpSectionMap());
  }

  static Optional<String> example(CommandSpec command) {
    var name = command.qualifiedName();
    return Optional.ofNullable(EXAMPLES.get(name)).map(rest -> (name + " " + rest).strip());
  }

  private static String synopsis(Help help) {
    return isOfClient(help.commandSpec()) || help.commandSpec().options().size() > MAX_IN_SYNOPSIS
        ? shortSynopsis(help)
        : help.synopsis(help.synopsisHeadingLength());
  }

  static String shortSynopsis(Help help) {
    return help.commandSpec().usageMessage().customSynopsis().length == 0
        ? help.abbreviatedSynopsis()
        : help.customSynopsis();
  }

  private static String description(Help help) {
    return paragraphs(help.commandSpec()).stream()
        .map(paragraph -> wrapped("", paragraph))
        .collect(Collectors.joining());
  }

  /// The description of a command. A string of it that ends within a sentence is continued by the
  /// next one.
  static List<String> paragraphs(CommandSpec command) {
    var text = String.join("\n", command.usageMessage().description());
    return text.replaceAll("(?<![.:])\n", " ").lines().filter(line -> !line.isBlank()).toList();
  }

  /// The header of a command, or the first sentence of its description.
  static String summary(CommandSpec command) {
    var usage = command.usageMessage();
    var text = String.join(" ", usage.header().length > 0 ? usage.header() : usage.description());
    return text.strip().replaceFirst("(?s)(?<=\\.)\\s.*", "");
  }

  private static String options(Help help) {
    var command = help.commandSpec();
    if (!isOfClient(command) || command.userObject() instanceof OptionsCommand) {
      return help.optionList();
    }
    var layout = help.createDefaultLayout();
    layout.addOptions(ownOptions(command), help.parameterLabelRenderer());
    return layout
        + "Also --endpoints, --write-out, --user, --cacert and others: see sampo options\n";
  }

  /// The options of a command without those that `sampo options` shows.
  static List<OptionSpec> ownOptions(CommandSpec command) {
    Set<OptionSpec> shared =
        command.userObject() instanceof OptionsCommand ? Set.of() : Set.copyOf(shared(command));
    return command.options().stream()
        .filter(option -> !shared.contains(option) && !option.usageHelp() && !option.versionHelp())
        .sorted(Comparator.comparing(OptionSpec::longestName))
        .toList();
  }

  /// The visible subcommands, each once.
  static List<CommandSpec> subcommands(CommandSpec command) {
    return command.subcommands().values().stream()
        .map(CommandLine::getCommandSpec)
        .distinct()
        .filter(each -> !each.usageMessage().hidden())
        .toList();
  }

  /// The subcommands by the titles of their groups.
  static Map<String, List<CommandSpec>> groups(CommandSpec command) {
    var groups = new LinkedHashMap<String, List<CommandSpec>>();
    var rest = new LinkedHashMap<String, CommandSpec>();
    subcommands(command).forEach(each -> rest.put(each.name(), each));
    boolean isProgram = command.parent() == null;
    if (isProgram) {
      for (var group : GROUPS) {
        var names = Stream.of(group.getValue().split(" "));
        groups.put(group.getKey(), names.map(rest::remove).filter(Objects::nonNull).toList());
      }
    }
    groups.put(isProgram ? "Other commands" : "Commands", List.copyOf(rest.values()));
    groups.values().removeIf(List::isEmpty);
    return groups;
  }

  private static String commands(Help help) {
    var command = help.commandSpec();
    int width =
        subcommands(command).stream().mapToInt(each -> each.name().length()).max().orElse(0);
    var list = new StringBuilder();
    groups(command)
        .forEach((title, commands) -> {
          list.append('\n').append(title).append(":\n");
          for (var each : commands) {
            list.append(wrapped(("  %-" + width + "s  ").formatted(each.name()), summary(each)));
          }
        });
    return list.toString();
  }

  /// Lines that fit the screen: the first after a margin, and the others indented as far.
  private static String wrapped(String margin, String text) {
    var lines = new StringBuilder(margin);
    int column = margin.length();
    for (var word : text.split(" +", -1)) {
      if (column > margin.length()) {
        boolean fits = column + 1 + word.length() <= COLUMNS;
        lines.append(fits ? " " : "\n" + " ".repeat(margin.length()));
        column = fits ? column + 1 : margin.length();
      }
      lines.append(word);
      column += word.length();
    }
    return lines.append('\n').toString();
  }

  private static boolean isOfClient(CommandSpec command) {
    return !shared(command).isEmpty();
  }

  /// The options that all client commands have.
  private static List<OptionSpec> shared(CommandSpec command) {
    return command.mixins().values().stream()
        .filter(mixin -> mixin.userObject() instanceof ClientOptions)
        .flatMap(mixin -> mixin.options().stream())
        .map(option -> command.findOption(option.longestName()))
        .toList();
  }
}
