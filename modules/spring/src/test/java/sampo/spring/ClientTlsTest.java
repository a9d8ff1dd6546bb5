package sampo.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import sampo.tls.TestCa;

/// The client's handshakes with a port that requires its certificate. The session of the starter
/// connects again and again, because the port ends each connection.
@Timeout(120)
final class ClientTlsTest {

  private final TestCa ca = new TestCa("ca");

  @TempDir Path files;

  @BeforeEach
  void writeFiles() throws IOException {
    var own = ca.issue("shop");
    var texts =
        Map.of("ca.pem", ca.pem(), "cert.pem", own.certificatePem(), "key.pem", own.keyPem());
    try (var jar = FileSystems.newFileSystem(files.resolve("app.jar"), Map.of("create", "true"))) {
      for (var text : texts.entrySet()) {
        Files.writeString(files.resolve(text.getKey()), text.getValue());
        Files.writeString(jar.getPath(text.getKey()), text.getValue());
      }
    }
  }

  private static SSLServerSocket listen(TestCa issuer, String host) throws IOException {
    var sockets = issuer.client(issuer.issueForHost(host)).getServerSocketFactory();
    var port =
        (SSLServerSocket) sockets.createServerSocket(0, 9, InetAddress.getByName("127.0.0.1"));
    port.setNeedClientAuth(true);
    // The timeout of a test cannot interrupt accept().
    port.setSoTimeout(90_000);
    return port;
  }

  /// The subject of the next client; empty if its handshake fails.
  private static String nextClient(SSLServerSocket port) throws IOException {
    try (var connection = (SSLSocket) port.accept()) {
      connection.setHandshakeApplicationProtocolSelector((_, _) -> "h2");
      try {
        connection.startHandshake();
        return connection.getSession().getPeerPrincipal().getName();
      } catch (IOException refused) {
        return "";
      }
    }
  }

  private static ApplicationContextRunner application(SSLServerSocket port) {
    return new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(SampoAutoConfiguration.class, SslAutoConfiguration.class))
        .withPropertyValues("sampo.endpoints=localhost:" + port.getLocalPort());
  }

  private ApplicationContextRunner withBundle(SSLServerSocket port) {
    var bundle = "spring.ssl.bundle.pem.own.";
    return application(port)
        .withPropertyValues(
            "sampo.ssl.bundle=own",
            bundle + "truststore.certificate=file:" + files.resolve("ca.pem"),
            bundle + "keystore.certificate=file:" + files.resolve("cert.pem"),
            bundle + "keystore.private-key=file:" + files.resolve("key.pem"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s/", "file:%s/", "jar:file:%s/app.jar!/"})
  void pemFilesCanBeAtAnyLocation(String pattern) throws IOException {
    var location = pattern.formatted(files);
    try (var port = listen(ca, "localhost")) {
      application(port)
          .withPropertyValues(
              "sampo.tls.cacert=" + location + "ca.pem",
              "sampo.tls.cert=" + location + "cert.pem",
              "sampo.tls.key=" + location + "key.pem")
          .run(_ -> assertThat(nextClient(port)).isEqualTo("CN=shop,O=test"));
    }
  }

  @Test
  void aBundleDoesNotAcceptTheCertificateOfAnotherHost() throws IOException {
    try (var port = listen(ca, "elsewhere")) {
      withBundle(port).run(_ -> assertThat(nextClient(port)).isEmpty());
    }
  }

  @Test
  void aBundleThatIsReloadedAppliesToTheNextConnection() throws IOException {
    var next = new TestCa("next");
    var own = next.issue("renewed");
    var stores =
        new PemSslStoreBundle(
            PemSslStoreDetails.forCertificate(own.certificatePem()).withPrivateKey(own.keyPem()),
            PemSslStoreDetails.forCertificate(next.pem()));
    try (var port = listen(next, "localhost")) {
      withBundle(port)
          .run(context -> {
            assertThat(nextClient(port)).isEmpty();
            context
                .getBean(DefaultSslBundleRegistry.class)
                .updateBundle("own", SslBundle.of(stores));
            var subject = nextClient(port);
            // Connections from before the reload may still wait in the backlog.
            for (int retry = 0; retry < 20 && subject.isEmpty(); retry++) {
              subject = nextClient(port);
            }
            assertThat(subject).isEqualTo("CN=renewed,O=test");
          });
    }
  }

  @Test
  void theOptionsOfABundleAreRejected() throws IOException {
    try (var port = listen(ca, "localhost")) {
      withBundle(port)
          .withPropertyValues("spring.ssl.bundle.pem.own.options.enabled-protocols=TLSv1.3")
          .run(context -> assertThat(context).getFailure().hasMessageContaining("its options"));
    }
  }
}
