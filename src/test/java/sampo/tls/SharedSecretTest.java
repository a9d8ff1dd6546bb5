package sampo.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import actors.peers.PeerAddresses;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.peerport.PeerTls;

/// Members that know each other by a secret. Handshakes run in memory, without sockets.
///
/// This class finds keys that differ from those that a release derives from the same secret.
@Tag("slow")
final class SharedSecretTest {

  private static final String SECRET = "0123456789abcdef0123456789abcdef";
  private static final String OTHER = "0123456789abcdef0123456789abcdee";

  private final List<LiveTls> opened = new ArrayList<>();
  @TempDir private Path folder;

  @AfterEach
  void close() {
    opened.forEach(LiveTls::close);
  }

  private LiveTls open(String name, String... secrets) throws IOException {
    return opened(Files.writeString(folder.resolve(name), String.join("\n", secrets) + "\n"));
  }

  private LiveTls opened(Path file) {
    var settings =
        new TlsSettings(
            new CertificateSource.Secret(file),
            false,
            List.of(),
            List.of(),
            TlsProtocols.defaults());
    var options = new LiveTls.Options(Duration.ofMillis(10), 1);
    var tls = LiveTls.open("peer", settings, folder, List.of(), options);
    opened.add(tls);
    return tls;
  }

  private static void connect(LiveTls server, LiveTls client) throws SSLException {
    LiveTlsTest.handshake(server.serverEngine(), client.clientEngine("10.0.0.1", 1));
  }

  private static void assertRefused(LiveTls server, LiveTls client) {
    assertThatThrownBy(() -> connect(server, client)).isInstanceOf(SSLException.class);
  }

  @Test
  void theSameSecretConnectsAndAnotherDoesNot() throws IOException {
    var one = open("one", SECRET);
    connect(one, open("same", SECRET));
    var other = open("other", OTHER);
    assertRefused(one, other);
    assertRefused(other, one);
  }

  @ParameterizedTest
  @CsvSource({"UTF-8,''", "UTF-8,M", "UTF-16LE,M", "UTF-16BE,M"})
  void theSecretDoesNotDependOnHowItsFileWasSaved(Charset charset, String mark) throws IOException {
    var clean = open("clean", SECRET);
    for (String end : List.of("", "\n", "\r\n", "\r", " \t\n\n")) {
      String saved = mark.replace('M', '\uFEFF') + SECRET + end;
      connect(clean, opened(Files.write(folder.resolve("saved"), saved.getBytes(charset))));
    }
  }

  /// Release 0.1.0 takes all bytes of a line for the secret, and accepts no other keys.
  @ParameterizedTest
  @CsvSource({"UTF-8", "UTF-16LE", "UTF-16BE"})
  void aFileWithAByteOrderMarkKeepsItsReleasedKeys(Charset charset) throws IOException {
    byte[] content = ('\uFEFF' + SECRET).getBytes(charset);
    var member = opened(Files.write(folder.resolve("saved"), content));
    String read = new String(content, UTF_8);
    var hex = HexFormat.of();
    var released =
        open(
            "released",
            "application:%s:%s"
                .formatted(
                    hex.formatHex(SecretKeys.of(read, "sampo applications 1").seed()),
                    hex.formatHex(SecretKeys.of(read, "sampo peers 1").publicBytes())));
    connect(member, released);
    connect(released, member);
    assertRefused(member, open("other", '\uFEFF' + OTHER));
  }

  @Test
  void aFingerprintTellsLessThanTheHandshake() throws Exception {
    var member = open("member", SECRET, OTHER);
    var client = open("client", SECRET).clientEngine("10.0.0.1", 1);
    LiveTlsTest.handshake(member.serverEngine(), client);
    byte[] shown = client.getSession().getPeerCertificates()[0].getPublicKey().getEncoded();
    assertThat(member.secretFingerprints())
        .containsExactly(
            HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(shown), 0, 3),
            open("other", OTHER).secretFingerprints().getFirst())
        .doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @CsvSource({"UTF-8", "UTF-16LE", "UTF-16BE"})
  void fingerprintsDoNotDependOnTheEncoding(Charset charset) throws IOException {
    byte[] content = ('\uFEFF' + SECRET + "\r\n" + OTHER).getBytes(charset);
    assertThat(opened(Files.write(folder.resolve("saved"), content)).secretFingerprints())
        .isEqualTo(open("clean", SECRET, OTHER).secretFingerprints());
  }

  /// A certificate of one's own making shows no secret.
  @Test
  void aSelfSignedCertificateDoesNotConnect() throws IOException {
    var settings =
        new TlsSettings(
            new CertificateSource.SelfSigned(1),
            false,
            List.of(),
            List.of(),
            TlsProtocols.defaults());
    var stranger =
        LiveTls.open(
            "peer",
            settings,
            folder.resolve("own"),
            List.of("localhost"),
            new LiveTls.Options(Duration.ofSeconds(5), 1));
    opened.add(stranger);
    assertRefused(open("one", SECRET), stranger);
  }

  @Test
  void aSecretIsReplacedWhileMembersRun() throws IOException {
    var first = open("first", SECRET);
    var second = open("second", SECRET, OTHER);
    connect(first, second);
    connect(second, first);
    Files.writeString(folder.resolve("first"), OTHER + "\n" + SECRET + "\n");
    Awaitility.await().ignoreExceptions().untilAsserted(() -> connect(first, open("third", OTHER)));
    connect(second, first);
    connect(first, second);
  }

  @Test
  void anApplicationHasASecretOfItsOwn() throws IOException {
    var member = open("member", SECRET);
    var secret = SharedSecret.ofApplications(folder.resolve("member"));
    assertThat(secret).hasSize(1).noneMatch(line -> line.contains(SECRET));
    var application = open("application", secret.getFirst());
    connect(member, application);
    connect(application, member);
    assertRefused(application, open("another application", secret.getFirst()));
    assertRefused(open("other member", OTHER), application);
    assertThatThrownBy(() -> SharedSecret.ofApplications(folder.resolve("application")))
        .isInstanceOf(InvalidTls.class);
  }

  /// Members of different versions share a secret.
  @Test
  void theKeysOfASecretStay() {
    assertThat(HexFormat.of().formatHex(SecretKeys.of(SECRET, "sampo peers 1").publicBytes()))
        .isEqualTo("5ad9b44b953d34a09b92f1975a40f76d889f53f0c6c373c2d4a36d805ef42c74");
  }

  /// Java's calendars would take 50 ms of processor time at each start of a member.
  @Test
  void aCertificateNeedsNoCalendar() throws Exception {
    var java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var path = System.getProperty("java.class.path");
    var child =
        new ProcessBuilder(java, "-Xlog:class+load", "-cp", path, Certificate.class.getName())
            .redirectErrorStream(true)
            .start();
    var said = new String(child.getInputStream().readAllBytes(), UTF_8);
    assertThat(child.waitFor()).as(said).isZero();
    assertThat(said).contains(SecretKeys.class.getName()).doesNotContain("java.util.Calendar");
  }

  /// The program of the other JVM.
  static final class Certificate {

    public static void main(String[] args) throws Exception {
      System.out.println(made().getSerialNumber());
    }

    static X509Certificate made() throws Exception {
      return SecretKeys.certificate(SecretKeys.of(SECRET, "test").pair(), "peer");
    }
  }

  @Test
  void aCertificateHasNoEnd() throws Exception {
    assertThat(Certificate.made().getNotBefore()).isEqualTo(Instant.EPOCH);
    assertThat(Certificate.made().getNotAfter()).isEqualTo(SecretKeys.EXPIRY);
  }

  /// All processes with the secret know this key exchange, and a second one costs processor time at
  /// each start.
  @Test
  void aClientOffersOneKeyExchange() throws IOException {
    var one = open("one", SECRET);
    var remoting = new PeerTls(one, new PeerAddresses(0, Map.of()));
    var client = remoting.client("10.0.0.1", 1).engine();
    assertThat(client.getSSLParameters().getNamedGroups()).containsExactly("x25519");
    LiveTlsTest.handshake(one.serverEngine(), client);
  }

  @Test
  void aShortSecretIsRefused() {
    assertThatThrownBy(() -> open("short", "secret"))
        .isInstanceOf(InvalidTls.class)
        .hasMessageContaining("openssl rand");
    assertThatThrownBy(() -> open("empty")).isInstanceOf(InvalidTls.class);
    assertThatThrownBy(() -> open("cut", "application:0123456789abcdef0123456789abcdef"))
        .isInstanceOf(InvalidTls.class);
    assertThat(folder).isDirectory();
  }
}
