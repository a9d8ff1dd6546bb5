package torture;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;

/// The program in `src/test/go/links`, which delays, limits and drops the packets that are routed
/// into its device. It ends with this process, because its input does.
final class SlowLinks {

  /// The system property with the path of the program.
  static final String PROGRAM = "torture.links";

  static final String DEVICE = "links";

  private final Writer input;
  private final BufferedReader output;

  /// Creates the device.
  ///
  /// @throws IllegalStateException if that is impossible; the message says why
  SlowLinks() {
    String program = System.getProperty(PROGRAM, "");
    if (program.isEmpty()) {
      throw new IllegalStateException("-D" + PROGRAM + " names no program");
    }
    try {
      Process process = new ProcessBuilder(program, DEVICE).redirectErrorStream(true).start();
      input = process.outputWriter();
      output = process.inputReader();
      awaitReady();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  /// Sets one direction between two IP addresses.
  void set(String from, String to, Network.Link link) {
    long micros = link.roundTrip().toNanos() / 2000;
    long bits = 1000L * link.kilobitsPerSecond();
    try {
      input.write("%s %s %d %d %d\n".formatted(from, to, micros, bits, link.lossPercent()));
      input.flush();
      awaitReady();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
  }

  private void awaitReady() throws IOException {
    String line = output.readLine();
    if (!"ready".equals(line)) {
      throw new IllegalStateException("no TUN device: " + line);
    }
  }
}
