package sampo.cli.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import sampo.cli.connect.ClientOptions;

/// Finds the command in a command line as cobra, the parser of etcdctl, does. Any flag may come
/// before the command or the subcommand, and an unambiguous prefix names a command: `--limit 1 get
/// KEY`, `compact 3`.
public final class LeadingOptions {

  /// The commands of etcdctl. Only these can be abbreviated, so that those of Sampo make no
  /// abbreviation ambiguous.
  private static final List<String> OF_ETCDCTL =
      List.of(
          ("alarm auth check compaction completion defrag del downgrade elect endpoint get help"
                  + " lease lock make-mirror member move-leader options put role snapshot txn user"
                  + " version watch")
              .split(" "));

  /// The subcommands that etcdctl does not have, for the same reason.
  private static final Set<String> OF_SAMPO = Set.of("timelines", "replace");

  private LeadingOptions() {}

  /// Not needed for a command line that begins with its command.
  private static final class Shared {
    static final CommandSpec OPTIONS = CommandSpec.forAnnotatedObject(new ClientOptions());
  }

  /// A command line in two parts.
  ///
  /// @param commands the program, then the command and its subcommands
  /// @param words all other words, in their order
  record Split(List<CommandSpec> commands, List<String> words) {}

  /// The option with this name that all client commands have; null if there is none.
  static @Nullable OptionSpec shared(String name) {
    return Shared.OPTIONS.optionsMap().get(name);
  }

  /// The name of the command, found without loading any. It is empty if there is none, or if it
  /// depends on whether a flag of some command takes a value.
  public static String command(String... words) {
    int at = 0;
    while (at < words.length && words[at].startsWith("-")) {
      String flag = words[at++];
      if (flag.contains("=") || (!flag.startsWith("--") && flag.length() != 2)) {
        continue;
      }
      var option = shared(flag);
      if (option == null) {
        return "";
      }
      at += FlagSyntax.takesValue(option) ? 1 : 0;
    }
    return at < words.length ? completed(words[at], OF_ETCDCTL) : "";
  }

  static Split split(CommandSpec program, List<String> all) {
    var commands = new ArrayList<>(List.of(program));
    var words = new ArrayList<String>();
    int at = 0;
    for (; at < all.size() && !commands.getLast().subcommands().isEmpty(); at++) {
      String word = all.get(at);
      var command = subcommand(commands.getLast(), word);
      if (command != null) {
        commands.add(command);
      } else if (!word.startsWith("-") || word.equals("--")) {
        break;
      } else {
        words.add(word);
        if (at + 1 < all.size() && isValue(all.get(at + 1), word, commands.getLast())) {
          words.add(all.get(++at));
        }
      }
    }
    words.addAll(all.subList(at, all.size()));
    return new Split(commands, words);
  }

  /// Whether a word is the value of the flag before it. Unlike cobra, this also accepts a boolean
  /// flag directly before its command: `--prefix get KEY`.
  private static boolean isValue(String word, String flag, CommandSpec parent) {
    if (flag.contains("=") || (!flag.startsWith("--") && flag.length() != 2)) {
      return false;
    }
    var option = parent.optionsMap().get(flag);
    option = option == null ? shared(flag) : option;
    if (option != null) {
      return FlagSyntax.takesValue(option);
    }
    var next = subcommand(parent, word);
    return word.startsWith("-") ? !isBoolean(flag, parent) : next == null || !isBoolean(flag, next);
  }

  /// Whether a command, or one of its subcommands, has this flag without a value.
  private static boolean isBoolean(String flag, CommandSpec command) {
    var option = command.optionsMap().get(flag);
    return option != null
        ? !FlagSyntax.takesValue(option)
        : command.subcommands().values().stream()
            .anyMatch(each -> isBoolean(flag, each.getCommandSpec()));
  }

  private static @Nullable CommandSpec subcommand(CommandSpec parent, String word) {
    var all = parent.subcommands();
    CommandLine exact = all.get(word);
    if (exact != null) {
      return exact.getCommandSpec();
    }
    boolean isProgram = parent.parent() == null && parent.name().equals("sampo");
    var names =
        isProgram
            ? OF_ETCDCTL
            : all.keySet().stream().filter(it -> !OF_SAMPO.contains(it)).toList();
    var abbreviated = all.get(completed(word, names));
    return abbreviated == null ? null : abbreviated.getCommandSpec();
  }

  /// The only name that begins with a word, or else the word.
  private static String completed(String word, List<String> names) {
    var matches = names.stream().filter(name -> name.startsWith(word)).toList();
    return matches.size() == 1 && !word.isEmpty() ? matches.getFirst() : word;
  }
}
