package manual;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;

/// The directory with the records of one run. Its times are in UTC, as those of the journals.
record Trace(Path directory) {

  /// The file with the commands of the operator and the checks, and their output.
  static final String COMMANDS = "commands";

  void note(String file, String line) {
    append(file, LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS) + " " + line);
  }

  synchronized void append(String file, String text) {
    try {
      Files.writeString(
          directory.resolve(file + ".log"),
          text + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException unwritable) {
      throw new UncheckedIOException(unwritable);
    }
  }
}
