package torture;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import process.fixture.Processes;

/// Runs short system commands, whose words are separated by spaces.
final class Shell {

  private Shell() {}

  /// @throws IllegalStateException if the command fails
  static void run(String command) {
    var result = execute(command);
    if (result.exitCode() != 0) {
      throw new IllegalStateException(command + ": " + (result.out() + result.err()).strip());
    }
  }

  /// Returns whether the command exists and succeeds.
  static boolean succeeds(String command) {
    try {
      return execute(command).exitCode() == 0;
    } catch (UncheckedIOException missing) {
      return false;
    }
  }

  private static Processes.Result execute(String command) {
    return Processes.run(Map.of(), "", List.of(command.split(" ")), Nemesis.TIMEOUT);
  }
}
