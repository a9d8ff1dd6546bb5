package sampo.cli.process;

import java.io.Console;
import java.io.PrintStream;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import sampo.tools.bench.Generator;

/// The progress of a run, in one line that is overwritten.
///
/// @param out a terminal
public record ProgressBar(PrintStream out) implements Generator.Progress {

  private static final int WIDTH = 40;

  /// A bar on the terminal; none if the errors of this program go elsewhere.
  public static Optional<ProgressBar> onTerminal() {
    return isTerminal(System.console())
        ? Optional.of(new ProgressBar(System.err))
        : Optional.empty();
  }

  @Override
  public void at(double done, boolean warming) {
    show(warming ? "warming" : "measuring", done);
  }

  public static boolean isTerminal(@Nullable Console console) {
    return console != null && console.isTerminal();
  }

  /// Shows which part of the work is done, from 0 to 1.
  public void show(String work, double done) {
    int full = (int) Math.round(Math.clamp(done, 0, 1) * WIDTH);
    out.printf(
        Locale.ROOT,
        "\r%-9s [%s%s] %3.0f %%",
        work,
        "#".repeat(full),
        "-".repeat(WIDTH - full),
        done * 100);
    out.flush();
  }

  /// Shows a line instead of the bar.
  public void say(String text) {
    out.print("\r" + text);
    out.flush();
  }

  public void clear() {
    out.print("\r" + " ".repeat(WIDTH + 38) + "\r");
    out.flush();
  }
}
