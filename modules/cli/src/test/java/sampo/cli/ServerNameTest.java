package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sampo.tls.TestCa;

/// Go's clients and curl name the host in the TLS handshake, also if it has an underscore. The JDK
/// reads the setting for this once, so the test needs a JVM of its own.
///
/// This class finds a handshake that the JDK rejects because of that name.
@Tag("slow")
final class ServerNameTest {

  @Test
  void clientsMayNameAHostWithUnderscores() throws Exception {
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var path = System.getProperty("java.class.path");
    var child =
        new ProcessBuilder(java, "-cp", path, Handshake.class.getName())
            .redirectErrorStream(true)
            .start();
    var said = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(child.waitFor()).as(said).isZero();
  }

  /// The program of the other JVM: a server and a client.
  static final class Handshake {

    private static final int HOST_NAME = 0;

    public static void main(String[] args) throws Exception {
      Main.setProperties();
      var ca = new TestCa("ca");
      var tls = ca.client(ca.issue("member"));
      var here = InetAddress.getLoopbackAddress();
      try (var port = tls.getServerSocketFactory().createServerSocket(0, 1, here)) {
        var served = CompletableFuture.runAsync(() -> accept(port));
        try (var client =
            (SSLSocket) tls.getSocketFactory().createSocket(here, port.getLocalPort())) {
          var parameters = client.getSSLParameters();
          byte[] host = "stack_etcd".getBytes(StandardCharsets.US_ASCII);
          parameters.setServerNames(List.of(new SNIServerName(HOST_NAME, host) {}));
          client.setSSLParameters(parameters);
          client.startHandshake();
          served.join();
        }
      }
    }

    private static void accept(ServerSocket port) {
      try (var client = (SSLSocket) port.accept()) {
        client.startHandshake();
      } catch (IOException refused) {
        throw new UncheckedIOException(refused);
      }
    }
  }
}
