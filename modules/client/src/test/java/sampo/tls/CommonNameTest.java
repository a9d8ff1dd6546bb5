package sampo.tls;

import static org.assertj.core.api.Assertions.assertThat;

import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.junit.jupiter.api.Test;

/// The common name of a certificate.
final class CommonNameTest {

  private static String of(String names) throws Exception {
    var issued = new TestCa("ca").issue(names);
    return CommonName.of(new JcaX509CertificateConverter().getCertificate(issued.certificate()));
  }

  @Test
  void theCommonNameIsRead() throws Exception {
    assertThat(of("a member")).isEqualTo("a member");
  }

  @Test
  void theLastOfSeveralIsUsedAsInGo() throws Exception {
    assertThat(of("first,CN=last")).isEqualTo("last");
  }
}
