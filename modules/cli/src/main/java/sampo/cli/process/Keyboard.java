package sampo.cli.process;

import java.io.Console;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The terminal of a command that reacts to single keys. `stty` switches it, and back at the end of
/// the program, also after ctrl-C. JLine would take three times as long to open it.
public final class Keyboard implements AutoCloseable {

  private static final File TERMINAL = new File("/dev/tty");
  private static final int ROWS = 24;
  private static final int COLUMNS = 80;
  private static final int END_OF_INPUT = 4;

  private final String before;
  private final Thread restore = new Thread(this::restore, "terminal");

  private Keyboard(String before) {
    this.before = before;
    Runtime.getRuntime().addShutdownHook(restore);
  }

  /// Whether there is a terminal to write to and to read from.
  public static boolean isThere() {
    return isTerminal(System.console()) && TERMINAL.canRead();
  }

  private static boolean isTerminal(@Nullable Console console) {
    return console != null && console.isTerminal();
  }

  /// Whether standard input is a terminal, also if standard output is none.
  public static boolean isInput() {
    try {
      var input = Files.readSymbolicLink(Path.of("/proc/self/fd/0")).toString();
      return input.matches("/dev/(pts/.*|tty.*|console)");
    } catch (IOException notLinux) {
      return isTerminal(System.console());
    }
  }

  /// Hides what is typed, for a password.
  public static Keyboard withoutEcho() {
    var keyboard = new Keyboard(stty("-g").strip());
    stty("-echo");
    return keyboard;
  }

  /// Lets the terminal pass each key on at once, and not show it.
  public static Keyboard open() {
    var keyboard = new Keyboard(stty("-g").strip());
    stty("-icanon", "-echo", "min", "0", "time", "1");
    return keyboard;
  }

  public int rows() {
    return size(0, ROWS);
  }

  public int columns() {
    return size(1, COLUMNS);
  }

  private static int size(int field, int otherwise) {
    var size = stty("size").strip().split(" ", -1);
    return size.length == 2 && !size[field].equals("0") ? Integer.parseInt(size[field]) : otherwise;
  }

  /// Waits, and returns whether the user wants to end the program.
  public boolean quits(int seconds) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    try {
      while (System.nanoTime() - end < 0) {
        // Returns after a tenth of a second without a key.
        int key = System.in.read();
        if (key == 'q' || key == 'Q' || key == END_OF_INPUT) {
          return true;
        }
      }
      return false;
    } catch (IOException closed) {
      return true;
    }
  }

  private void restore() {
    stty(before);
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(restore);
    restore();
  }

  private static String stty(String... arguments) {
    var command = new ArrayList<>(List.of("stty"));
    command.addAll(List.of(arguments));
    try {
      var process =
          new ProcessBuilder(command)
              .redirectInput(isInput() ? Redirect.INHERIT : Redirect.from(TERMINAL))
              .redirectErrorStream(true)
              .start();
      return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException missing) {
      throw new UncheckedIOException("stty cannot be run; use --once", missing);
    }
  }
}
