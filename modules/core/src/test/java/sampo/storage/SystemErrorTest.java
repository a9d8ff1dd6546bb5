package sampo.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real errors of the operating system are recognized in a process with a German locale.
final class SystemErrorTest {

  @Test
  void errorsAreRecognizedInAnotherLanguage(@TempDir Path locales) throws Exception {
    // The name of a locale selects the translations, so it needs no data of its own.
    var installed = Path.of("/usr/lib/locale/C.utf8");
    assumeTrue(Files.exists(installed), "needs glibc's locale C.UTF-8");
    assumeTrue(
        Files.exists(Path.of("/usr/share/locale/de/LC_MESSAGES/libc.mo")),
        "needs glibc's translations (Debian: libc-l10n)");
    Files.createSymbolicLink(locales.resolve("de_DE.UTF-8"), installed);
    var java =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--enable-native-access=ALL-UNNAMED",
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Failing.class.getName());
    java.environment().remove("LANGUAGE");
    java.environment().put("LOCPATH", locales.toString());
    java.environment().put("LC_ALL", "de_DE.UTF-8");

    var process = java.redirectErrorStream(true).start();
    var output = new String(process.getInputStream().readAllBytes(), UTF_8);

    assertThat(output.lines())
        .as(output)
        .contains("[NO_SPACE] NO_SPACE", "[ADDRESS_IN_USE] OTHER", "[BROKEN_PIPE] OTHER");
    assertThat(output).as("the texts are translated").doesNotContain("No space", "Broken pipe");
  }

  /// Causes errors, and prints the text of each and what it counts as.
  static final class Failing {
    private Failing() {}

    static void main() throws Exception {
      var loopback = InetAddress.getLoopbackAddress();
      var pipe = Pipe.open();
      pipe.source().close();
      try (var listener = new ServerSocket(0, 1, loopback)) {
        report(() -> Files.write(Path.of("/dev/full"), new byte[1]));
        report(() -> new ServerSocket(listener.getLocalPort(), 1, loopback));
        report(() -> pipe.sink().write(ByteBuffer.allocate(1)));
      }
    }

    private static void report(Callable<?> action) throws Exception {
      try {
        action.call();
      } catch (IOException failure) {
        List<SystemError> errors =
            Stream.of(SystemError.values()).filter(error -> error.isReportedBy(failure)).toList();
        System.out.println(failure.getMessage());
        System.out.println(errors + " " + IoFailure.of(failure));
      }
    }
  }
}
