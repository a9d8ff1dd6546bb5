package sampo.config.flags;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static sampo.config.flags.ConfigurationTest.inEnvironment;

import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.config.ApplicationConf;
import sampo.config.InvalidSettings;

/// A member without data does not start without the protection or the data that it is asked for.
final class UnmetRequestsTest {

  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --client-cert-auth                       | no client needs a certificate
          --auto-tls --trusted-ca-file=ca          | no client needs a certificate
          --cert-file=c --key-file=k               | give --listen-client-urls with https
          --cert-file=c --key-file=k --client-crl-file=l | without --trusted-ca-file
          --peer-auto-tls                          | give all peer URLs with https
          --peer-client-cert-auth                  | without --peer-cert-file
          --initial-snapshot=b                     | sampo snapshot restore
          """)
  void aFlagInVainStopsOnlyAMemberWithoutData(String flags, String advice) throws IOException {
    String[] words = ("--data-dir=" + directory + " " + flags).split(" ");
    assertThatThrownBy(() -> Flags.parse(words))
        .isInstanceOf(InvalidSettings.class)
        .hasMessageContaining(advice);
    Files.createFile(Files.createDirectory(directory.resolve("member")).resolve("manifest"));
    assertThat(Flags.parse(words).dataDir()).isEqualTo(directory);
  }

  @Test
  void aRequestBesideAFileIsUnmetUnlessTheFileHasItToo() throws IOException {
    Path file = Files.writeString(directory.resolve("a.yml"), "backup-dir: /b\n");
    var variables = Map.of("ETCD_AUTO_TLS", "true", "ETCD_BACKUP_DIR", "/c", "ETCD_NAME", "b");
    assertThat(inEnvironment(variables, "--config-file=" + file, "--initial-snapshot=s").unmet())
        .containsExactly(
            "ETCD_AUTO_TLS has no effect: set auto-tls in the file of --config-file",
            "--initial-snapshot has no effect: set initial-snapshot in the file of --config-file");
  }

  @Test
  void aCertificateInTheFileMeetsAutoTlsBesideIt() throws IOException {
    String text =
        """
        listen-metrics-urls: https://[::1]:1
        client-transport-security: {cert-file: c, key-file: k}
        """;
    Path file = Files.writeString(directory.resolve("a.yml"), text);
    var variables = Map.of("ETCD_AUTO_TLS", "true", "ETCD_PEER_AUTO_TLS", "true");
    assertThat(inEnvironment(variables, "--config-file=" + file).unmet())
        .singleElement()
        .asString()
        .startsWith("ETCD_PEER_AUTO_TLS");
  }

  @Test
  void aCaMeetsClientCertAuthOnlyForPeers() throws IOException {
    String text =
        """
        client-transport-security: &tls {cert-file: c, key-file: k, trusted-ca-file: ca}
        peer-transport-security: *tls
        """;
    Path file = Files.writeString(directory.resolve("a.yml"), text);
    var variables = Map.of("ETCD_CLIENT_CERT_AUTH", "true", "ETCD_PEER_CLIENT_CERT_AUTH", "true");
    assertThat(inEnvironment(variables, "--config-file=" + file).unmet())
        .filteredOn(line -> line.startsWith("ETCD_"))
        .singleElement()
        .asString()
        .startsWith("ETCD_CLIENT_CERT_AUTH");
  }

  @ParameterizedTest
  @CsvSource({"'', 1", "' ', 1", "'{}', 0", "'# name: a', 0"})
  void anEmptiedFileIsUnmet(String text, int lines) {
    assertThat(Configuration.parse(directory.resolve("a.yml"), text + "\n").unmet()).hasSize(lines);
  }

  @ParameterizedTest
  @CsvSource({
    "sampo.auth.root-pasword=hunter2",
    "sampo.root-password=hunter2",
    "sampo.auth.\"root-password:hunter2\"=\"\""
  })
  void aMisspelledPasswordIsUnmetAndNotShown(String setting) {
    var config = ConfigFactory.parseString(setting).withFallback(ApplicationConf.defaults());
    var given = Configuration.parse("--data-dir=" + directory);
    assertThat(new ClusterRequests(new Environment(Map.of()), config).apply(given).unmet())
        .singleElement()
        .asString()
        .contains("does not enable authentication")
        .doesNotContain("hunter2");
  }
}
