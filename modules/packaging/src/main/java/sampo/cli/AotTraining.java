package sampo.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import sampo.config.LogSettings;
import sampo.util.text.TextDecoder;

/// Runs the commands on the lines of standard input, for `ops/dev/aot`. The JVM can write only what
/// one process has loaded to its cache, and each command needs classes of its own.
///
/// It is the only class of this module in `sampo.jar`: the JVM accepts a cache only with the class
/// path of its training.
final class AotTraining {

  private AotTraining() {}

  /// Ends with 0 also if commands fail, because their errors are a part of the rehearsal.
  public static void main(String[] args) {
    Main.setProperties();
    try {
      TextDecoder.lines(System.in).lines().forEach(AotTraining::run);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    System.exit(0);
  }

  private static void run(String line) {
    String[] words = line.split(" ");
    int code = Main.run(LogSettings.Format.CONSOLE, words);
    System.out.println(List.of(words) + " ended with " + code);
  }
}
