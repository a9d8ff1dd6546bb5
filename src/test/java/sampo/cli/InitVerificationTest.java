package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import process.fixture.Program;
import sampo.backup.destination.Encryption;
import sampo.tls.ClientContext;

/// `sampo init` reports files that are valid alone, and do not work together.
///
/// This class finds files that are handed out although a member or a client rejects them.
@Tag("slow")
final class InitVerificationTest extends InitFixture {

  private static final String ONE = "m1=10.0.0.1 --backups /b --days 9";
  private static final String USAGE = " -addext keyUsage=keyCertSign";

  /// A handshake with `m1` in memory, by the default rules of Python 3.13.
  private static final String STRICT_CLIENT =
      """
      import ssl
      server = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
      server.load_cert_chain("m1/cert.pem", "m1/key.pem")
      client = ssl.create_default_context(cafile="admin/ca.pem")
      client.verify_flags |= ssl.VERIFY_X509_STRICT | ssl.VERIFY_X509_PARTIAL_CHAIN
      up, down = ssl.MemoryBIO(), ssl.MemoryBIO()
      caller = client.wrap_bio(down, up, server_hostname="10.0.0.1")
      for side in caller, server.wrap_bio(up, down, server_side=True):
          try:
              side.do_handshake()
          except ssl.SSLWantReadError:
              pass
      caller.do_handshake()
      """;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          m1/sampo.yml | client-transport-security: {cert-file: /etc/sampo/cert.pem, \
          key-file: /etc/sampo/key.pem} | switch off client-cert-auth, trusted-ca-file
          m1/sampo.yml | client-transport-security: {cert-file: /etc/sampo/ca.pem, \
          key-file: /etc/sampo/key.pem} | m1 will not start
          m1/sampo.yml | auto-compaction-retention: 1h | has no effect, because line
          m1/sampo.yml | initial-cluster-token: other | has its own initial-cluster-token
          m1/sampo.yml | advertise-client-urls: https://db.test:2379 | to m1 at db.test
          m1/sampo.yml | listen-client-urls: https://0.0.0.0:3379 | lack https://10.0.0.1:2379
          m1/sampo.yml | data-dir: /home/me/data | hides /home/me/data
          m1/sampo.yml | backup-recipient: RECIPIENT | is not the key of the backup-recipient
          m1/root-password | second line | only the password
          admin/cluster.yml | listen-client-urls: https://10.0.0.2:2379 | lack https://10.0.0.1:2379
          admin/cluster.yml | cipher-suites: TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 | with TLS1.2
          admin/cluster.yml | client-cert-allowed-hostname: other.test | cannot connect to m1
          admin/cluster.yml | snapshot-count: 5 | cluster.yml: --snapshot-count
          admin/variables | AWS_SESSION_TOKEN="${SECRET}" | nothing is expanded
          admin/variables | AWS_ACCESS_KEY_ID=id | need both
          admin/cluster.yml | listen-peer-urls: http://127.0.0.1:2380 | has only a loopback address
          admin/cluster.yml | data-dir: ~/data | nothing has expanded
          """)
  void anEditThatCannotWorkGetsAWarning(String file, String line, String warning) throws Exception {
    init(ONE);
    assertThat(init("--days 9")).doesNotContain("Warning");
    String recipient = Encryption.newKey().getPublic().toString();
    var path = directory.resolve(file);
    Files.writeString(path, Files.readString(path) + line.replace("RECIPIENT", recipient) + "\n");
    assertThat(init("--days 9")).contains("Warning", warning);
  }

  @Test
  void aCommentIsNoPartOfAUser() {
    init(ONE + " --client shop");
    sh("rm -r clients/shop");
    for (String user : List.of("shop#web", "${USER}", "\"shop\"")) {
      sh("echo 'shop=%s' >admin/clients".formatted(user));
      assertRejected("--renew --days 9", "write only its name");
    }
    sh("echo 'shop = shop # the web shop' >admin/clients");
    init("--renew --days 9");
    assertThat(ClientContext.commonName(directory.resolve("clients/shop/cert.pem")))
        .isEqualTo("shop");
  }

  @Test
  void emptiedOriginalsAreReportedWithTheWayBack() {
    init(ONE);
    String settings = sh("cat m1/sampo.yml; : >admin/cluster.yml");
    assertRejected("--days 9", "If the file was emptied, delete it");
    sh("printf 'initial-cluster-token:\\nbackup-dir: /var/etcd-cluster' >admin/cluster.yml");
    assertRejected("--days 9", "has no initial-cluster-token");
    sh("rm admin/cluster.yml");
    init("--days 9");
    assertThat(sh("cat m1/sampo.yml; : >admin/variables")).isEqualTo(settings);
    assertThat(init("--days 9")).contains("admin/variables is empty");
    sh("echo 'secret # of May' | tee admin/root-password >m1/root-password");
    assertThat(init("--days 9")).contains("root-password has a comment");
  }

  @Test
  void aReplacedCaIsRejectedUntilItHasSigned() {
    init(ONE + " --client shop");
    ca("own", "ed25519", CA + USAGE);
    sh("cp -a clients/shop ..; cd admin; cp ../../own.key ca-key.pem");
    sh("cp ../own.pem admin/ca.pem; cp ../own.pem admin/client-ca.pem");
    assertRejected("--days 9", "would lock all clients out");
    assertThat(init("--renew --days 9")).contains("reject all clients of CN=sampo-");
    sh("cp ../shop/* clients/shop");
    assertThat(init("--days 9")).contains("has signed", "clients/shop/cert.pem");
  }

  @Test
  void aReplacedCaIsNotRejectedIfTheMembersHaveOtherCertificates() {
    init(ONE);
    ca("own", "ed25519", CA + USAGE);
    sh("cp ../own.pem admin/ca.pem; cp ../own.pem admin/client-ca.pem");
    sh("sed -i 's,/etc/sampo/cert.pem,/etc/pki/cert.pem,' admin/cluster.yml");
    assertThat(init("--days 9")).contains("has signed", "admin/cert.pem");
  }

  @Test
  void anExpiredApplicationHidesNoOtherWarning() {
    init(ONE + " --client shop");
    sh(
        "openssl req -new -key clients/shop/key.pem -subj /CN=shop | openssl x509 -req -days 0"
            + " -CA admin/ca.pem -CAkey admin/ca-key.pem -out clients/shop/cert.pem");
    sh("echo 'client-cert-allowed-hostname: other.test' >>admin/cluster.yml");
    assertThat(init("--days 9")).contains("has expired", "cannot connect to m1");
  }

  @Test
  void secretsWithWhichNoMemberServesAreReported() {
    init(ONE);
    sh("printf %073d 0 >admin/root-password; rm m1/root-password");
    // Once authentication is on, a member serves with this file.
    assertThat(init("--days 9")).contains("Warning", "has 73 bytes");
    sh("printf '%072d\\n' 0 | tee */root-password; echo short | tee */peer-secret");
    assertThat(init("--days 9")).contains("m1 will not start").doesNotContain("bytes, and");
  }

  @Test
  void aSecondCaIsNamedAndStaysOnceItIsAdded() {
    ca("own", "ed25519", CA + USAGE);
    ca("former", "ed25519", CA + USAGE);
    sh("cat ../former.pem ../own.pem >../bundle.pem");
    String given = " --ca-cert %/bundle.pem --ca-key %/own.key";
    assertThat(init(ONE + given)).contains("also has CN=former");
    sh("cat ../former.pem >>admin/client-ca.pem");
    init("--renew" + given);
    sh("openssl verify -CAfile m1/client-ca.pem ../former.pem");
  }

  /// @param above the options of a root above the CA; null for none
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ed25519 | CA USAGE | | true |
          rsa:2048 | CA USAGE | CA USAGE | true |
          ed25519 | CA | | true | has no keyUsage
          ed25519 | CA USAGE | CA | true | CN=root has no keyUsage
          ed25519 | CA USAGE | CA USAGE | false | CN=root is missing
          ed25519 | CA USAGE | CA,pathlen:0 USAGE | true | so many CAs
          ed25519 | -addext basicConstraints=CA:TRUE USAGE | | true | no critical basicConstraints
          ed25519 | CA USAGE -addext subjectKeyIdentifier=none \
          -addext authorityKeyIdentifier=none | | true | no subjectKeyIdentifier
          rsa:1024 | CA USAGE | | true | fewer than 2048 bits
          """)
  void aCaGetsAWarningExactlyIfAStrictClientRejectsIt(
      String kind, String options, String above, boolean hasRoot, String flaw) throws IOException {
    assumeTrue(Program.onPath("python3"), "python3 is not installed");
    if (above != null) {
      ca("root", "ed25519", expanded(above));
    }
    ca(
        "own",
        kind,
        expanded(options) + (above == null ? "" : " -CA ../root.pem -CAkey ../root.key"));
    sh(above != null && hasRoot ? "cat ../root.pem >>../own.pem" : ":");
    String printed = init(ONE + " --ca-cert %/own.pem --ca-key %/own.key");
    Files.writeString(temporary.resolve("strict.py"), STRICT_CLIENT);
    String verdict =
        sh(
            "openssl verify -x509_strict -auth_level 2 -CAfile admin/ca.pem m1/cert.pem >&2"
                + " && python3 ../strict.py && echo accepted || echo rejected");
    assertThat(verdict).isEqualTo(flaw == null ? "accepted" : "rejected");
    if (flaw == null) {
      assertThat(printed).doesNotContain("Strict", "cannot connect");
    } else {
      assertThat(printed).contains(flaw);
    }
  }

  private static String expanded(String options) {
    return options.replaceFirst("^CA", CA).replace(" USAGE", USAGE);
  }
}
