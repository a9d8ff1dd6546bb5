package sampo.cli.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import sampo.storage.SystemError;

/// The standard output of a client command, which ends the process if a write fails. The JVM
/// ignores SIGPIPE, and `System.out` hides errors, so `get | head` would read all keys, and a dump
/// to a full disk would end with 0.
public final class StandardOutput extends OutputStream {

  private final OutputStream out = new FileOutputStream(FileDescriptor.out);

  private StandardOutput() {}

  public static void install() {
    System.setOut(new PrintStream(new BufferedOutputStream(new StandardOutput()), true, UTF_8));
  }

  @Override
  public void write(int oneByte) {
    write(new byte[] {(byte) oneByte}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int length) {
    try {
      out.write(bytes, from, length);
    } catch (IOException failure) {
      boolean isClosedPipe = SystemError.BROKEN_PIPE.isReportedBy(failure);
      if (!isClosedPipe) {
        System.err.println("Error: cannot write to standard output: " + failure.getMessage());
      }
      // Shutdown hooks might wait for this thread.
      Runtime.getRuntime().halt(isClosedPipe ? ClosedPipe.EXIT_CODE : CommandFailed.FAILED);
    }
  }
}
