package sampo.cli;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/// The name and the arguments under which this process is in the process list of Linux.
///
/// Programs find an etcd there: by `pidof etcd`, `pgrep -x etcd` or `pgrep -f '^etcd --name=m1'`.
/// For a JVM the list has `java`, and the options of the JVM before those of the program.
///
/// The name is changed through `/proc/self/comm`. Linux reads the arguments from the memory of the
/// process, so they are written there, and zeros behind them, which tools like `ps` do not show.
/// Neither needs a permission, and the JVM has copied its options by then.
final class ProcessName {

  private static final Path PROCESS = Path.of("/proc/self");

  /// The position of the first byte of the arguments in `stat`, counted after the name.
  private static final int ARGUMENTS = 45;

  /// The length to which Linux cuts a name.
  private static final int MAX_LENGTH = 15;

  private ProcessName() {}

  /// Lets the process look like a program that was started with the arguments of `main`.
  ///
  /// @param command the program, as `argv[0]` has it: a name or a path
  /// @param hidden the number of arguments of `main` that do not appear
  static void change(String command, int hidden) {
    try {
      byte[] old = Files.readAllBytes(PROCESS.resolve("cmdline"));
      byte[] arguments = arguments(old, command, hidden);
      try (var memory = new RandomAccessFile(PROCESS.resolve("mem").toFile(), "rw")) {
        memory.seek(addressOfArguments());
        memory.write(arguments);
      }
      String name = command.substring(command.lastIndexOf('/') + 1);
      Files.writeString(
          PROCESS.resolve("comm"), name.substring(0, Math.min(name.length(), MAX_LENGTH)));
    } catch (IOException | RuntimeException unknown) {
      // Not Linux, or a sandbox that does not allow it. The member works all the same.
    }
  }

  /// Returns the new arguments, as long as the old ones.
  ///
  /// @param old the arguments of the JVM, each with a zero behind it
  static byte[] arguments(byte[] old, String command, int hidden) {
    // In this character set, each byte is a character.
    String all = new String(old, StandardCharsets.ISO_8859_1);
    String main = "\0" + Main.class.getName() + "\0";
    int begin = all.indexOf(main) + main.length();
    if (begin < main.length()) {
      throw new IllegalArgumentException("the main class is not among the arguments");
    }
    for (int i = 0; i < hidden; i++) {
      begin = all.indexOf('\0', begin) + 1;
    }
    byte[] first = (command + "\0").getBytes(StandardCharsets.UTF_8);
    if (first.length > begin) {
      throw new IllegalArgumentException("the name of the program is too long");
    }
    byte[] arguments = Arrays.copyOf(first, old.length);
    System.arraycopy(old, begin, arguments, first.length, old.length - begin);
    return arguments;
  }

  private static long addressOfArguments() throws IOException {
    String status = Files.readString(PROCESS.resolve("stat"), StandardCharsets.ISO_8859_1);
    // The name may contain spaces and parentheses.
    return Long.parseLong(status.substring(status.lastIndexOf(')') + 2).split(" ", -1)[ARGUMENTS]);
  }
}
