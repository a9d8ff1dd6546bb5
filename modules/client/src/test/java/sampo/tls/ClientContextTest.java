package sampo.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509TrustManager;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The rules for trusted CAs that the JDK lacks, and renewed files.
final class ClientContextTest {

  private final TestCa ca = new TestCa("ca");
  private final TestCa other = new TestCa("other");
  private final String expired = ca.reissued(Duration.ofSeconds(-10), null).pem();
  @TempDir private Path folder;

  @Test
  void anExpiredCaCountsOnlyBesideItsRenewal() throws Exception {
    var trust = trusting(expired + other.pem());
    // A certificate of the valid CA in the chain proves nothing.
    var chain =
        chain(ca.issue("a").certificatePem(), other.issue("b").certificatePem(), other.pem());
    assertThatThrownBy(() -> trust.checkClientTrusted(chain, "EC"))
        .isInstanceOf(CertificateException.class)
        .hasMessageContaining("its CA CN=ca is valid only");
    trust.checkClientTrusted(chain(other.issue("b").certificatePem()), "EC");

    TestCa.write(folder.resolve("ca.pem"), expired + ca.pem());

    trust.checkClientTrusted(chain(ca.issue("a").certificatePem()), "EC");
  }

  @Test
  void aCaVouchesOnlyForNamesWithinItsConstraints() throws Exception {
    var names = new NameConstraints(below("ours.test"), below("secret.ours.test"));
    var trust = trusting(ca.reissued(Duration.ofDays(1), names).pem());
    trust.checkClientTrusted(chain(ca.issueForHost("m.ours.test").certificatePem()), "EC");
    for (String host : List.of("other.test", "yours.test", "m.secret.ours.test")) {
      assertThatThrownBy(
              () -> trust.checkClientTrusted(chain(ca.issueForHost(host).certificatePem()), "EC"))
          .hasMessageContaining("outside the constraints of its CA");
    }
  }

  @Test
  void theExpiryIsThatOfTheLastCaThatHasSignedTheCertificate() throws Exception {
    var own = List.of(chain(ca.issue("a").certificatePem()));
    assertThat(TrustedCas.of(List.of(chain(expired, other.pem()))).expiry(own))
        .isBefore(Instant.now());
    assertThat(TrustedCas.of(List.of(chain(expired, ca.pem()))).expiry(own)).isAfter(Instant.now());
  }

  @Test
  void aRenewedCertificateIsPresentedOnceItsKeyIsThere() {
    ca.issue("old").write(folder, "me");
    var context =
        ClientContext.of(null, folder.resolve("me.pem"), folder.resolve("me-key.pem"), true);
    var keys = (X509ExtendedKeyManager) context.keys().get(0);
    var renewed = ca.issue("new");

    TestCa.write(folder.resolve("me.pem"), renewed.certificatePem());
    assertThat(presentedBy(keys)).startsWith("CN=old");

    renewed.write(folder, "me");
    assertThat(presentedBy(keys)).startsWith("CN=new");
  }

  private static String presentedBy(X509ExtendedKeyManager keys) {
    String alias = keys.chooseEngineClientAlias(new String[] {"EC"}, null, null);
    return keys.getCertificateChain(alias)[0].getSubjectX500Principal().getName();
  }

  private X509TrustManager trusting(String pem) {
    TestCa.write(folder.resolve("ca.pem"), pem);
    return (X509TrustManager) ClientContext.of(folder.resolve("ca.pem"), null, null, false).trust();
  }

  private static GeneralSubtree[] below(String domain) {
    return new GeneralSubtree[] {new GeneralSubtree(new GeneralName(GeneralName.dNSName, domain))};
  }

  private static X509Certificate[] chain(String... pems) {
    return Stream.of(pems)
        .flatMap(pem -> Pem.parse("", pem.getBytes(StandardCharsets.UTF_8)).certificates().stream())
        .toArray(X509Certificate[]::new);
  }
}
