package manual;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import process.fixture.Processes;

/// A person who pastes the commands of one procedure, one after the other, and sometimes waits in
/// between. Each command must succeed.
final class Operator implements AutoCloseable {

  /// Enough for the unit to restart a member that has stopped, and for that member to act.
  static final int LONG_WAIT_SECONDS = 20;

  /// The defaults can pass on a busy machine although nothing is wrong.
  static final String TIMEOUTS = "export ETCDCTL_DIAL_TIMEOUT=10s ETCDCTL_COMMAND_TIMEOUT=15s";

  private static final Pattern REMOVAL = Pattern.compile("\\bmember (remove|replace)\\b");
  private static final Pattern CHANGE = Pattern.compile("\\b(systemctl|member)\\b|/install\\b");

  private final Machines machines;
  private final Random random;
  private final Shell shell;
  private final Map<String, String> variables = new HashMap<>();
  private final Set<Block> followed = new HashSet<>();
  private Consumer<String> afterEachCommand = _ -> {};

  Operator(Machines machines, Random random) {
    this.machines = machines;
    this.random = random;
    shell = machines.open("admin", Trace.COMMANDS);
    shell.run("test ! -e cluster || . cluster/admin/env; " + TIMEOUTS);
  }

  /// The administrator's shell, for commands that cause a fault or check something.
  Shell shell() {
    return shell;
  }

  Set<Block> followed() {
    return followed;
  }

  /// Sets a variable, as the text of a page asks.
  void set(String name, Object value) {
    variables.put(name, value.toString());
    shell.run(name + "=" + Shell.quoted(value.toString()));
  }

  /// Does some steps, with a check after each of their commands.
  void checking(Consumer<String> check, Runnable steps) {
    afterEachCommand = check;
    steps.run();
    afterEachCommand = _ -> {};
  }

  /// Runs the blocks of a recipe, and returns their output.
  String follow(Recipe recipe) {
    return follow(recipe, UnaryOperator.identity());
  }

  /// @param adaptation puts other machines or names in the place of those of the example
  String follow(Recipe recipe, UnaryOperator<String> adaptation) {
    var output = new StringBuilder();
    for (var block : recipe.blocks()) {
      followed.add(block);
      String commands = adaptation.apply(block.text());
      if (block.machines().isEmpty()) {
        output.append(paste(commands));
      }
      block.machines().forEach(machine -> output.append(pasteOn(machine, commands)));
    }
    return output.toString();
  }

  /// Returns a command that does not end, so that the caller can start it in the background.
  String read(Recipe recipe) {
    followed.addAll(recipe.blocks());
    return recipe.blocks().getFirst().text();
  }

  private String pasteOn(int machine, String commands) {
    try (var remote = machines.logIn(machine)) {
      remote.run(". /etc/sampo/env; " + TIMEOUTS);
      variables.forEach((name, value) -> remote.run(name + "=" + Shell.quoted(value)));
      return paste(remote, commands);
    }
  }

  /// Exchanges the names and the addresses of two machines.
  static UnaryOperator<String> swap(int one, int other) {
    var number = Pattern.compile("(?<=\\bm|\\b10\\.0\\.0\\.)[%d%d]\\b".formatted(one, other));
    return text ->
        number
            .matcher(text)
            .replaceAll(found -> "" + (one + other - Integer.parseInt(found.group())));
  }

  /// Runs the commands in the output of `sampo init`.
  String pastePrinted(String output) {
    var commands = output.lines().filter(line -> line.startsWith("  ")).map(String::strip).toList();
    if (commands.isEmpty()) {
      throw new AssertionError("sampo init has printed no command:\n" + output);
    }
    return paste(String.join("\n", commands));
  }

  String paste(String commands) {
    return paste(shell, commands);
  }

  private String paste(Shell where, String commands) {
    var output = new StringBuilder();
    for (String command : split(commands)) {
      output.append(where.run(command)).append('\n');
      afterEachCommand.accept(command);
      hesitateAfter(command);
    }
    return output.toString();
  }

  /// Long waits come where they can matter: after a command that changes a member.
  private void hesitateAfter(String command) {
    int percent = REMOVAL.matcher(command).find() ? 35 : CHANGE.matcher(command).find() ? 3 : 0;
    if (random.nextInt(100) < percent) {
      linger();
    } else if (random.nextInt(8) == 0) {
      shell.run("sleep " + random.nextInt(1, 20) / 10.0);
    }
  }

  void linger() {
    shell.run("sleep " + LONG_WAIT_SECONDS);
  }

  /// Splits lines into complete commands. Bash knows where each ends.
  static List<String> split(String lines) {
    var commands = new ArrayList<String>();
    String begun = "";
    for (String line : lines.lines().toList()) {
      begun += line + "\n";
      if (!begun.isBlank() && !line.endsWith("\\") && isComplete(begun)) {
        commands.add(begun.strip());
        begun = "";
      }
    }
    if (!begun.isBlank()) {
      throw new AssertionError("this command has no end:\n" + begun);
    }
    return commands;
  }

  /// A here-document without its end causes only a warning.
  private static boolean isComplete(String command) {
    return Processes.run(Map.of(), command, List.of("bash", "-n")).err().isEmpty();
  }

  @Override
  public void close() {
    shell.close();
  }
}
