package sampo.cli.syntax;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.Stack;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;
import sampo.cli.connect.ClientOptions;
import sampo.cli.text.RawText;
import sampo.config.flags.GoSyntax;

/// Reads flags as pflag, the parser of etcdctl, does, and passes them to picocli in one form that
/// leaves it nothing to guess or to expand.
///
/// 1. Find the command ([LeadingOptions]).
/// 2. Separate the flags from the arguments. A flag that takes a value takes the next word,
///    whatever it is. A boolean flag has a value only after `=`. `--` ends the flags.
/// 3. Add the shared flags that `ETCDCTL_*` variables set, unless the command line has them.
/// 4. Write the command, each flag as `--name=value`, an end mark, and the arguments.
///
/// A field of type [ByteString] gets the bytes of its word. A field of type `String` is text, and a
/// word that is not UTF-8 is rejected for it.
public final class FlagSyntax {

  /// The name of the command that runs a member.
  public static final String SERVER = "server";

  /// Stands for `--`, which can be the value of a flag. No [RawText] has an unpaired high
  /// surrogate.
  private static final String END_OF_FLAGS = "\uD800";

  private static final String PREFIX = "ETCDCTL_";

  /// A negative number is an argument, although pflag rejects it.
  private static final Pattern NEGATIVE =
      Pattern.compile(
          "-((\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?[dDfF]?|0[xX]\\p{XDigit}+|Infinity)");

  /// Commands of etcdctl that accept the shared flags even where they connect to no member.
  private static final Set<String> IGNORE_SHARED = Set.of("snapshot", "completion", "help");

  private record Flag(CommandSpec command, OptionSpec option, String word) {}

  private final List<CommandSpec> commands;
  private final Deque<String> words;
  private final List<Flag> flags = new ArrayList<>();
  private final List<String> arguments = new ArrayList<>();

  private FlagSyntax(LeadingOptions.Split line) {
    commands = line.commands();
    words = new ArrayDeque<>(line.words());
  }

  /// Makes a parser read its command lines this way. It must have all its subcommands already.
  ///
  /// @param variables the environment, as [RawText]
  public static CommandLine install(CommandLine parser, Map<String, String> variables) {
    parser
        .getCommandSpec()
        .preprocessor((stack, program, _, _) -> rewrite(stack, program, variables));
    return parser
        .setExpandAtFiles(false)
        .setTrimQuotes(false)
        .setOverwrittenOptionsAllowed(true)
        .setAllowOptionsAsOptionParameters(true)
        .setAllowSubcommandsAsOptionParameters(true)
        .setEndOfOptionsDelimiter(END_OF_FLAGS)
        .registerConverter(ByteString.class, RawText::bytes)
        .registerConverter(String.class, FlagSyntax::text);
  }

  public static boolean takesValue(OptionSpec option) {
    return !option.typeInfo().isBoolean();
  }

  private static String text(String word) {
    if (!RawText.isUtf8(word)) {
      throw new TypeConversionException("it must be text in UTF-8");
    }
    return word;
  }

  /// @return false, so that picocli goes on
  private static boolean rewrite(
      Stack<String> stack, CommandSpec program, Map<String, String> variables) {
    var line = LeadingOptions.split(program, List.copyOf(stack).reversed());
    var rewritten = new ArrayList<String>();
    if (line.commands().getLast().name().equals(SERVER)) {
      // etcd reads its flags with Go's own package, which FlagNames imitates.
      rewritten.add(SERVER);
      line.words().forEach(word -> rewritten.add(word.equals("--") ? END_OF_FLAGS : word));
    } else {
      new FlagSyntax(line).read(variables).write(rewritten);
    }
    stack.clear();
    stack.addAll(rewritten.reversed());
    return false;
  }

  private FlagSyntax read(Map<String, String> variables) {
    while (!words.isEmpty()) {
      String word = words.pop();
      if (word.equals("--")) {
        arguments.addAll(words);
        words.clear();
      } else if (word.startsWith("--")) {
        String[] parts = word.split("=", 2);
        readFlag(parts[0], parts.length > 1 ? parts[1] : null, word);
      } else if (word.length() > 1 && word.startsWith("-") && !NEGATIVE.matcher(word).matches()) {
        readShortFlags(word);
      } else {
        arguments.add(word);
      }
    }
    requirePlaces();
    readVariables(variables);
    return this;
  }

  /// Rejects an argument that the command has no place for. picocli would name its position in the
  /// rewritten line.
  private void requirePlaces() {
    var places = commands.getLast().positionalParameters();
    if (arguments.size() <= places.size() || places.stream().anyMatch(ArgSpec::isMultiValue)) {
      return;
    }
    String word = arguments.get(places.size());
    if (commands.getLast().subcommands().isEmpty()) {
      throw new ParameterException(parser(), "Unmatched argument: '%s'".formatted(word));
    }
    var similar = new UnmatchedArgumentException(parser(), List.of(word)).getSuggestions();
    throw new ParameterException(
        parser(),
        "Unknown command: '%s'%s"
            .formatted(
                word, similar.isEmpty() ? "" : "; did you mean " + similar.getFirst() + "?"));
  }

  /// Reads `-w json`, `-wjson`, `-w=json`, or several letters such as `-iw json`.
  private void readShortFlags(String word) {
    for (int at = 1; at < word.length(); at++) {
      String name = "-" + word.charAt(at);
      String rest = word.substring(at + 1);
      if (rest.length() > 1 && rest.startsWith("=")) {
        readFlag(name, rest.substring(1), word);
        return;
      }
      if (!rest.isEmpty() && takesValue(option(name, word))) {
        readFlag(name, rest, word);
        return;
      }
      readFlag(name, null, word);
    }
  }

  private void readFlag(String name, @Nullable String attached, String word) {
    var option = option(name, word);
    String value = attached;
    if (value == null && takesValue(option)) {
      value = words.poll();
      if (value == null) {
        throw new ParameterException(
            parser(), "Missing required parameter for option '%s'".formatted(name));
      }
    } else if (value == null) {
      // Flags that are true by default also take `false` as a word of its own.
      boolean follows = option.arity().max() > 0 && isTrueOrFalse(words.peek());
      value = follows ? words.pop() : "true";
    }
    var command = commandWith(name);
    if (command != null) {
      flags.add(flag(command, option, name, value, "option '" + name + "'"));
    }
  }

  private void readVariables(Map<String, String> variables) {
    var command = commands.getLast();
    for (var variable : variables.entrySet()) {
      if (variable.getKey().startsWith(PREFIX) && !variable.getValue().isEmpty()) {
        String name = "--" + variable.getKey().substring(PREFIX.length()).replace('_', '-');
        var option = command.optionsMap().get(name.toLowerCase(Locale.ROOT));
        if (option != null
            && variable.getKey().equals(variableOf(option))
            && isShared(command, option)
            && flags.stream().noneMatch(given -> given.option().equals(option))) {
          var source = "variable " + variable.getKey();
          check(option, variable.getValue(), source);
          flags.add(flag(command, option, option.longestName(), variable.getValue(), source));
        }
      }
    }
  }

  private static String variableOf(OptionSpec option) {
    return PREFIX + option.longestName().substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
  }

  /// Whether etcdctl has a variable for a flag: it has for those that a command inherits. Those
  /// that have no effect here have several names or values, and their variables are ignored.
  private boolean isShared(CommandSpec command, OptionSpec option) {
    if (option.usageHelp() || option.versionHelp() || (option.hidden() && option.isMultiValue())) {
      return false;
    }
    return (commands.size() > 2
            && commands.get(1).name().equals("endpoint")
            && option.longestName().equals("--cluster"))
        || command.mixins().values().stream()
            .filter(mixin -> mixin.userObject() instanceof ClientOptions)
            .anyMatch(mixin -> mixin.optionsMap().containsKey(option.longestName()));
  }

  /// Converts the value of a variable on trial, so that an error names the variable.
  private void check(OptionSpec option, String value, String source) {
    try {
      for (var converter : option.converters()) {
        var _ = converter.convert(value);
      }
    } catch (Exception malformed) {
      throw new ParameterException(
          parser(), "Invalid value for %s: %s".formatted(source, malformed.getMessage()));
    }
  }

  private Flag flag(
      CommandSpec command, OptionSpec option, String name, String value, String source) {
    if (takesValue(option)) {
      return new Flag(command, option, name + "=" + GoSyntax.translate(option, value));
    }
    var truth = isTrueOrFalse(value) ? Boolean.valueOf(value) : GoSyntax.parseBoolean(value);
    if (truth == null) {
      throw new ParameterException(
          parser(), "Invalid value for %s: '%s' is not a boolean".formatted(source, value));
    }
    boolean asksForText = option.usageHelp() || option.versionHelp();
    return new Flag(command, option, asksForText ? (truth ? name : "") : name + "=" + truth);
  }

  private static boolean isTrueOrFalse(@Nullable String word) {
    return "true".equalsIgnoreCase(word) || "false".equalsIgnoreCase(word);
  }

  private OptionSpec option(String name, String word) {
    var command = commandWith(name);
    OptionSpec option = null;
    if (command != null) {
      option = command.optionsMap().get(name);
    } else if (!commands.getLast().subcommands().isEmpty()
        || (commands.size() > 1 && IGNORE_SHARED.contains(commands.get(1).name()))) {
      // Also where the subcommand is missing or unknown, which is then the error.
      option = LeadingOptions.shared(name);
    }
    if (option == null) {
      throw new UnmatchedArgumentException(parser(), List.of(word));
    }
    return option;
  }

  /// The innermost command that has a flag.
  private @Nullable CommandSpec commandWith(String name) {
    return commands.reversed().stream()
        .filter(command -> command.optionsMap().containsKey(name))
        .findFirst()
        .orElse(null);
  }

  private CommandLine parser() {
    return commands.getLast().commandLine();
  }

  private void write(List<String> line) {
    for (int depth = 0; depth < commands.size(); depth++) {
      var command = commands.get(depth);
      if (depth > 0) {
        line.add(command.name());
      }
      flags.stream()
          .filter(flag -> flag.command().equals(command) && !flag.word().isEmpty())
          .forEach(flag -> line.add(flag.word()));
    }
    if (!arguments.isEmpty()) {
      line.add(END_OF_FLAGS);
      line.addAll(arguments);
    }
  }
}
