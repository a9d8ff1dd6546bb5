package sampo.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import sampo.cli.server.Server;
import sampo.config.InvalidSettings;
import sampo.config.flags.Environment;

/// The commands of the program in this JVM, for tests of other packages.
public final class Commands {

  private Commands() {}

  private static CommandLine program() {
    return Main.commandLine(
        _ -> {
          throw new AssertionError("no member is to be started");
        },
        RunInJvm.LONG_TIMEOUTS);
  }

  /// Runs a command other than `sampo server`, with long timeouts.
  ///
  /// @return what it has printed
  /// @throws AssertionError if it fails
  public static String run(String... words) {
    var out = new StringWriter();
    int exit =
        program()
            .setOut(new PrintWriter(out, true))
            .setErr(new PrintWriter(out, true))
            .execute(words);
    if (exit != 0) {
      throw new AssertionError(
          "%s: exit code %d: %s".formatted(String.join(" ", words), exit, out));
    }
    return out.toString();
  }

  /// Runs a command for one member.
  ///
  /// @return its exit code and what it has printed
  public static Output output(String endpoint, List<String> words) throws Exception {
    var ran = RunInJvm.run(endpoint, 0, words);
    return new Output(ran.exit(), ran.out());
  }

  /// The exit code and the standard output of a command.
  public record Output(int exitCode, String out) {}

  /// All commands, their options, and the environment variables of a member, one a line.
  public static SortedSet<String> names() {
    var names = new TreeSet<String>();
    addCommand("sampo", program(), names);
    for (var option : program().getSubcommands().get(Server.NAME).getCommandSpec().options()) {
      var flag = option.longestName().substring(2);
      for (var prefix : List.of("ETCD_", "ETCD_EXPERIMENTAL_", "SAMPO_")) {
        addVariable(option, prefix + flag.replace('-', '_').toUpperCase(Locale.ROOT), names);
      }
    }
    return names;
  }

  private static void addCommand(String words, CommandLine command, SortedSet<String> names) {
    names.add("command " + words);
    for (var option : command.getCommandSpec().options()) {
      for (var name : option.names()) {
        names.add("option " + words + " " + name);
      }
    }
    command.getSubcommands().forEach((name, each) -> addCommand(words + " " + name, each, names));
  }

  private static void addVariable(OptionSpec option, String variable, SortedSet<String> names) {
    boolean isRead;
    try {
      isRead = new Environment(Map.of(variable, "1")).defaultValue(option) != null;
    } catch (InvalidSettings wrongValue) {
      isRead = true;
    }
    if (isRead) {
      names.add("variable " + variable);
    }
  }
}
