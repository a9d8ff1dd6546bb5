package sampo.cli;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// Options before the command, which etcdctl takes too: `--endpoints=HOST:2379 -w json get KEY`.
final class LeadingOptions {

  private LeadingOptions() {}

  /// Not needed for a command line that begins with its command.
  private static final class Shared {
    static final CommandSpec OPTIONS = CommandSpec.forAnnotatedObject(new Members());
  }

  /// The first word that is neither an option of client commands nor its value; empty if there is
  /// none.
  static String command(String... words) {
    int at = 0;
    while (at < words.length && isShared(words[at])) {
      at += takesValue(words[at]) ? 2 : 1;
    }
    return at < words.length ? words[at] : "";
  }

  private static boolean isShared(String word) {
    var option = word.startsWith("-") ? Shared.OPTIONS.findOption(word.split("=", 2)[0]) : null;
    return option != null && !option.usageHelp() && !option.versionHelp();
  }

  private static boolean takesValue(String word) {
    var option = Shared.OPTIONS.findOption(word);
    return option != null && option.arity().min() > 0;
  }

  /// The arguments with such options behind the command. Arguments for the program itself, such as
  /// `--help`, stay as they are.
  static String[] moved(CommandLine program, String... words) {
    if (words.length == 0 || !words[0].startsWith("-") || isOf(program, words[0])) {
      return words;
    }
    var commands = new ArrayList<String>();
    var options = new ArrayList<String>();
    var command = program;
    int at = 0;
    for (; at < words.length && !command.getSubcommands().isEmpty(); at++) {
      var word = words[at];
      var sub = command.getSubcommands().get(word);
      if (sub != null) {
        commands.add(word);
        command = sub;
      } else if (word.startsWith("-")) {
        options.add(word);
        if (takesValue(word) && at + 1 < words.length) {
          at++;
          options.add(words[at]);
        }
      } else {
        break;
      }
    }
    commands.addAll(options);
    commands.addAll(List.of(words).subList(at, words.length));
    return commands.toArray(String[]::new);
  }

  private static boolean isOf(CommandLine program, String word) {
    return program.getCommandSpec().findOption(word) != null;
  }
}
