package sampo.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.awaitility.Awaitility;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/// Verification of certificates, and reloading of files. Handshakes run in memory, without sockets.
///
/// This class finds a revoked or replaced certificate that is still accepted.
@Tag("slow")
final class LiveTlsTest {

  private static final Duration RELOAD_INTERVAL = Duration.ofMillis(10);

  private final TestCa ca = new TestCa("ca");
  private final List<LiveTls> opened = new ArrayList<>();
  @TempDir private Path folder;

  @BeforeEach
  void issue() {
    TestCa.write(folder.resolve("ca.pem"), ca.pem());
    ca.issue("server").write(folder, "server");
    ca.issue("client").write(folder, "client");
  }

  @AfterEach
  void close() {
    opened.forEach(LiveTls::close);
  }

  @Test
  void certificatesOfTheCaAreAccepted() throws SSLException {
    assertThat(handshake(open("server"), open("client"))).isEqualTo("CN=client,O=test");
  }

  @ParameterizedTest
  @CsvSource({"RSA,2048", "EC,384", "Ed25519,255"})
  void rsaEcAndEd25519KeysAreSupported(String algorithm, int bits) throws SSLException {
    ca.issue("other", algorithm, bits, Duration.ofHours(1)).write(folder, "server");
    assertThat(handshake(open("server"), open("client"))).isEqualTo("CN=client,O=test");
  }

  @Test
  void clientCertificatesOfAnotherCaAreRejected() {
    new TestCa("ca").issue("client").write(folder, "client");
    assertRejected(open("server"), open("client"));
  }

  @Test
  void serverCertificatesOfAnotherCaAreRejected() {
    new TestCa("ca").issue("server").write(folder, "server");
    assertRejected(open("server"), open("client"));
  }

  @Test
  void serverCertificatesOfAnotherHostAreRejected() {
    var server = open("server");
    var client = open("client");
    assertThatThrownBy(
            () -> handshake(server.serverEngine(), client.clientEngine("example.org", 1)))
        .isInstanceOf(SSLException.class);
  }

  /// Docker Swarm names services so. The JDK alone refuses such a name.
  @Test
  void aHostNameWithUnderscoresIsComparedToo() throws SSLException {
    ca.issueForHost("stack_etcd").write(folder, "server");
    var server = open("server");
    var client = open("client");
    handshake(server.serverEngine(), client.clientEngine("stack_etcd", 1));
    assertThatThrownBy(() -> handshake(server.serverEngine(), client.clientEngine("other_etcd", 1)))
        .isInstanceOf(SSLException.class);
  }

  @ParameterizedTest
  @CsvSource({"UTF-8,M", "UTF-16LE,M", "UTF-16BE,M", "ISO-8859-1,é"})
  void pemFilesMayBeAsEditorsSaveThem(Charset charset, String begin) throws IOException {
    for (String name : List.of("ca.pem", "server.pem", "server-key.pem")) {
      String saved =
          begin.replace('M', '\uFEFF')
              + (name.equals("ca.pem") ? "My CA\r\n" : "")
              + Files.readString(folder.resolve(name)).replace("\n", " \t\r\n").strip();
      Files.write(
          folder.resolve(name),
          (begin.equals("é") ? saved.replace("é", "é\n") : saved).getBytes(charset));
    }
    assertThat(handshake(open("server"), open("client"))).isEqualTo("CN=client,O=test");
  }

  @Test
  void aCertificateInDerIsNamed() throws IOException {
    var server = ca.issue("server").write(folder, "server");
    Files.write(folder.resolve("server.pem"), server.certificate().getEncoded());
    assertThatThrownBy(() -> open("server"))
        .isInstanceOf(InvalidTls.class)
        .hasMessageContaining("server.pem: binary data (DER) instead of PEM: convert it");
  }

  @Test
  void revokedCertificatesAreRejected() throws SSLException {
    var bad = ca.issue("bad").write(folder, "bad");
    TestCa.write(folder.resolve("crl.pem"), ca.revoke(bad));
    var server = open("server", "crl.pem", List.of(), List.of());
    assertThat(handshake(server, open("client"))).isEqualTo("CN=client,O=test");
    assertRejected(server, open("bad"));
  }

  /// etcd reads DER only, Sampo also PEM.
  @Test
  void aListOfRevokedCertificatesMayBeInDer() throws IOException {
    var bad = ca.issue("bad").write(folder, "bad");
    var base64 = ca.revoke(bad).replaceAll("-----.*-----", "");
    Files.write(folder.resolve("crl.der"), Base64.getMimeDecoder().decode(base64));
    var server = open("server", "crl.der", List.of(), List.of());
    assertThat(handshake(server, open("client"))).isEqualTo("CN=client,O=test");
    assertRejected(server, open("bad"));
  }

  @Test
  void revocationListsAreReloaded() throws SSLException {
    var later = ca.issue("later").write(folder, "later");
    TestCa.write(folder.resolve("crl.pem"), ca.revoke());
    var server = open("server", "crl.pem", List.of(), List.of());
    var client = open("later");
    assertThat(handshake(server, client)).isEqualTo("CN=later,O=test");
    TestCa.write(folder.resolve("crl.pem"), ca.revoke(later));
    await(() -> assertRejected(server, client));
  }

  @Test
  void onlyAllowedNamesAreAccepted() throws SSLException {
    assertThat(handshake(open("server", null, List.of("x", "client"), List.of()), open("client")))
        .isEqualTo("CN=client,O=test");
    assertRejected(open("server", null, List.of("x"), List.of()), open("client"));
    assertThat(handshake(open("server", null, List.of(), List.of("localhost")), open("client")))
        .isEqualTo("CN=client,O=test");
    assertRejected(open("server", null, List.of(), List.of("x.localhost")), open("client"));
  }

  @Test
  void certificatesAreReloaded() {
    var server = open("server");
    var client = open("client");
    ca.issue("renewed", "RSA", 2048, Duration.ofHours(3)).write(folder, "server");
    await(() -> {
      assertThat(serverOfHandshake(server, client)).isEqualTo("CN=renewed,O=test");
      assertThat(server.secondsToExpiry()).isCloseTo(3 * 3600, within(60.0));
    });
  }

  @Test
  void anExpiryIsLoggedOnceAtTheStartupOrWhenItHappens() {
    var logged = new ListAppender<ILoggingEvent>();
    logged.list = new CopyOnWriteArrayList<>();
    logged.start();
    var logger = (Logger) LoggerFactory.getLogger(LiveTls.class);
    logger.addAppender(logged);
    var own = ca.issue("brief", "EC", 256, Duration.ofHours(1)).write(folder, "brief");
    var files =
        new CertificateSource.Files(
            folder.resolve("brief.pem"), folder.resolve("brief-key.pem"), null, null, null, null);
    var settings = new TlsSettings(files, false, List.of(), List.of(), TlsProtocols.defaults());
    var now = new AtomicReference<>(Instant.now());
    Supplier<Long> lines =
        () ->
            logged.list.stream()
                .filter(
                    one -> one.getFormattedMessage().contains("brief.pem or its CA has expired"))
                .count();
    try {
      opened(LiveTls.open("client", settings, folder, List.of(), options(), now::get));
      assertThat(lines.get()).isZero();
      now.set(own.certificate().getNotAfter().toInstant().plusSeconds(1));
      await(() -> assertThat(lines.get()).isOne());
      opened(LiveTls.open("client", settings, folder, List.of(), options(), now::get));
      assertThat(lines.get()).isEqualTo(2);
    } finally {
      logger.detachAppender(logged);
    }
  }

  /// To replace a CA, both are trusted for some time, then only the new one.
  @Test
  void trustedCasAreReloaded() {
    var server = open("server");
    var client = open("client");
    var next = new TestCa("next");
    next.issue("newcomer").write(folder, "newcomer");
    TestCa.write(folder.resolve("ca.pem"), ca.pem() + next.pem());
    var newcomer = open("newcomer");
    await(() -> assertThat(handshake(server, newcomer)).isEqualTo("CN=newcomer,O=test"));
    await(() -> assertThat(handshake(server, client)).isEqualTo("CN=client,O=test"));
    next.issue("server").write(folder, "server");
    await(() -> assertThat(handshake(server, client)).isEqualTo("CN=client,O=test"));
    TestCa.write(folder.resolve("ca.pem"), next.pem());
    await(() -> assertRejected(server, client));
  }

  /// The new certificate is written before its key.
  @Test
  void incompleteReplacementsAreIgnored() {
    var server = open("server");
    var client = open("client");
    var renewed = ca.issue("renewed");
    TestCa.write(folder.resolve("server.pem"), renewed.certificatePem());
    TestCa.write(folder.resolve("ca.pem"), "");
    Awaitility.await()
        .during(Duration.ofMillis(100))
        .pollInterval(RELOAD_INTERVAL)
        .untilAsserted(
            () -> assertThat(serverOfHandshake(server, client)).isEqualTo("CN=server,O=test"));
    TestCa.write(folder.resolve("ca.pem"), ca.pem());
    renewed.write(folder, "server");
    await(() -> assertThat(serverOfHandshake(server, client)).isEqualTo("CN=renewed,O=test"));
  }

  @Test
  void aSelfSignedCertificateIsCreatedOnce() throws SSLException {
    var settings =
        new TlsSettings(
            new CertificateSource.SelfSigned(2),
            false,
            List.of(),
            List.of(),
            TlsProtocols.defaults());
    var fixtures = folder.resolve("fixtures").resolve("client");
    var hosts = List.of("127.0.0.1", "localhost", "::1");
    var first = opened(LiveTls.open("client", settings, fixtures, hosts, options()));
    var again = opened(LiveTls.open("client", settings, fixtures, hosts, options()));
    assertThat(first.secondsToExpiry()).isCloseTo(2 * 365 * 86_400.0, within(60.0));
    assertThat(again.secondsToExpiry()).isCloseTo(first.secondsToExpiry(), within(60.0));
    var client = again.clientEngine("127.0.0.1", 1);
    handshake(first.serverEngine(), client);
    assertThat(
            ((X509Certificate) client.getSession().getPeerCertificates()[0])
                .getIssuerX500Principal())
        .hasToString("O=sampo");
  }

  @Test
  void aSelfSignedCertificateThatExpiresIsRenewedWithoutARestart() {
    var settings =
        new TlsSettings(
            new CertificateSource.SelfSigned(1),
            false,
            List.of(),
            List.of(),
            TlsProtocols.defaults());
    var now = new AtomicReference<>(Instant.now().minus(Duration.ofDays(364)));
    var tls =
        opened(LiveTls.open("client", settings, folder, List.of("localhost"), options(), now::get));
    now.updateAndGet(created -> created.plus(Duration.ofDays(366)));
    await(() -> assertThat(tls.secondsToExpiry()).isGreaterThan(364 * 86_400));
  }

  /// A power cut may leave a file that was not synced empty, or with zeros.
  @ParameterizedTest
  @CsvSource({"cert.pem, 0", "key.pem, 0", "cert.pem, 500"})
  void aSelfSignedCertificateThatNeverReachedTheDiskIsCreatedAgain(String file, int zeros)
      throws IOException {
    var clock = InstantSource.system();
    var _ = SelfSigned.in(folder, List.of("localhost"), 1, clock);
    Files.write(folder.resolve(file), new byte[zeros]);
    var files = SelfSigned.in(folder, List.of("localhost"), 1, clock);
    var credentials =
        Contexts.FileContents.of(files.all().toList())
            .credentials(files.certificate(), files.key());
    assertThat(credentials.expiry()).isAfter(clock.instant());
  }

  /// As the self-signed issuer of cert-manager writes it for a certificate with only host names.
  @Test
  void aSelfSignedCertificateNeedsNoSubject() throws Exception {
    TestCa.write(folder.resolve("ca.pem"), nameless("server", Duration.ofHours(1)));
    var server = open("server");
    assertThat(handshake(server, open("server"))).isEmpty();
    assertThatThrownBy(() -> handshake(server.serverEngine(), server.clientEngine("other", 1)))
        .isInstanceOf(SSLException.class);
    var _ = nameless("client", Duration.ofHours(1));
    assertRejected(server, open("client"));

    TestCa.write(folder.resolve("ca.pem"), nameless("expired", Duration.ofSeconds(-10)));
    assertRejected(open("expired"), open("expired"));
  }

  /// Writes the files of a self-signed certificate with empty names, and returns it.
  private String nameless(String name, Duration validity) throws Exception {
    var issued = ca.issue(name, "EC", 256, validity).write(folder, name);
    var parts = ASN1Sequence.getInstance(issued.certificate().getEncoded()).toArray();
    var fields = ASN1Sequence.getInstance(parts[0]).toArray();
    fields[3] = new DERSequence();
    fields[5] = new DERSequence();
    parts[0] = new DERSequence(fields);
    var signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(issued.pair().getPrivate());
    signature.update(parts[0].toASN1Primitive().getEncoded());
    parts[2] = new DERBitString(signature.sign());
    var pem =
        "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
            .formatted(Base64.getMimeEncoder().encodeToString(new DERSequence(parts).getEncoded()));
    TestCa.write(folder.resolve(name + ".pem"), pem);
    return pem;
  }

  @Test
  void errorsNameTheFile() {
    var server = folder.resolve("server.pem");
    assertThatThrownBy(() -> open("nobody"))
        .isInstanceOf(InvalidTls.class)
        .hasMessage(folder.resolve("nobody.pem") + " does not exist");
    TestCa.write(folder.resolve("server-key.pem"), ca.issue("x").keyPem());
    assertThatThrownBy(() -> open("server"))
        .isInstanceOf(InvalidTls.class)
        .hasMessageContaining("is not that of the certificate in " + server);
    TestCa.write(server, "hello");
    assertThatThrownBy(() -> open("server")).hasMessage(server + " holds no certificate");
    TestCa.write(server, "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n");
    assertThatThrownBy(() -> open("server"))
        .isInstanceOf(InvalidTls.class)
        .hasMessageContaining(server.toString());
  }

  @Test
  void versionsAndCipherSuitesAreConfigurable() throws SSLException {
    var suite = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
    var old = TlsProtocols.parse("TLS1.2", "TLS1.2", List.of(suite));
    var server =
        opened(LiveTls.open("client", settings("server", old), folder, List.of(), options()));
    var client = open("client").clientEngine("localhost", 1);
    handshake(server.serverEngine(), client);
    assertThat(client.getSession().getProtocol()).isEqualTo("TLSv1.2");
    assertThat(client.getSession().getCipherSuite()).isEqualTo(suite);
  }

  private LiveTls open(String name) {
    return opened(
        LiveTls.open(
            "client", settings(name, TlsProtocols.defaults()), folder, List.of(), options()));
  }

  private TlsSettings settings(String name, TlsProtocols protocols) {
    return new TlsSettings(files(name, null), true, List.of(), List.of(), protocols);
  }

  private LiveTls open(String name, String crl, List<String> names, List<String> hosts) {
    var settings = new TlsSettings(files(name, crl), true, names, hosts, TlsProtocols.defaults());
    return opened(LiveTls.open("client", settings, folder, List.of(), options()));
  }

  private CertificateSource.Files files(String name, String crl) {
    return new CertificateSource.Files(
        folder.resolve(name + ".pem"),
        folder.resolve(name + "-key.pem"),
        null,
        null,
        folder.resolve("ca.pem"),
        crl == null ? null : folder.resolve(crl));
  }

  private LiveTls opened(LiveTls tls) {
    opened.add(tls);
    return tls;
  }

  private static LiveTls.Options options() {
    return new LiveTls.Options(RELOAD_INTERVAL, 1);
  }

  private static void await(org.awaitility.core.ThrowingRunnable assertion) {
    Awaitility.await().pollInterval(RELOAD_INTERVAL).ignoreExceptions().untilAsserted(assertion);
  }

  private static void assertRejected(LiveTls server, LiveTls client) {
    assertThatThrownBy(() -> handshake(server, client)).isInstanceOf(SSLException.class);
  }

  /// Runs a handshake.
  ///
  /// @return the subject of the client's certificate
  private static String handshake(LiveTls server, LiveTls client) throws SSLException {
    var accepting = server.serverEngine();
    handshake(accepting, client.clientEngine("localhost", 1));
    return subject(accepting);
  }

  /// Runs a handshake.
  ///
  /// @return the subject of the server's certificate
  private static String serverOfHandshake(LiveTls server, LiveTls client) throws SSLException {
    var dialing = client.clientEngine("localhost", 1);
    handshake(server.serverEngine(), dialing);
    return subject(dialing);
  }

  private static String subject(SSLEngine engine) throws SSLException {
    return ((X509Certificate) engine.getSession().getPeerCertificates()[0])
        .getSubjectX500Principal()
        .getName();
  }

  static void handshake(SSLEngine one, SSLEngine other) throws SSLException {
    var toOther = ByteBuffer.allocate(1 << 16).flip();
    var toOne = ByteBuffer.allocate(1 << 16).flip();
    one.beginHandshake();
    other.beginHandshake();
    for (int steps = 0; steps < 100; steps++) {
      step(one, toOne, toOther);
      step(other, toOther, toOne);
      if (isIdle(one) && isIdle(other) && !toOne.hasRemaining() && !toOther.hasRemaining()) {
        return;
      }
    }
    throw new SSLException("the handshake does not end");
  }

  private static boolean isIdle(SSLEngine engine) {
    return engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING;
  }

  private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
    var discarded = ByteBuffer.allocate(1 << 16);
    out.compact();
    switch (engine.getHandshakeStatus()) {
      case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
      case NEED_TASK -> engine.getDelegatedTask().run();
      case NEED_UNWRAP, NEED_UNWRAP_AGAIN, NOT_HANDSHAKING, FINISHED -> {
        if (in.hasRemaining()) {
          engine.unwrap(in, discarded);
        }
      }
    }
    out.flip();
  }
}
