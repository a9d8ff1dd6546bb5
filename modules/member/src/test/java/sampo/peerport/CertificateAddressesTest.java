package sampo.peerport;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.security.cert.CertificateException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.tls.TestCa;

final class CertificateAddressesTest {

  @ParameterizedTest
  @CsvSource({"10.0.0.1", "10.0.0.2", "2001:db8::1"})
  void aCertificateForTheAddressHasNoDifference(String address) throws CertificateException {
    var certificate = new TestCa("ca").issueFor("10.0.0.1", "10.0.0.2", "2001:db8::1");
    assertThat(CertificateAddresses.difference(certificate, InetAddress.ofLiteral(address)))
        .isNull();
  }

  @Test
  void aCertificateForOtherAddressesIsReportedInTheWordsOfGo() throws CertificateException {
    var certificate = new TestCa("ca").issueFor("10.0.0.1", "10.0.0.2");
    assertThat(CertificateAddresses.difference(certificate, InetAddress.ofLiteral("10.0.0.3")))
        .isEqualTo("x509: certificate is valid for 10.0.0.1, 10.0.0.2, not 10.0.0.3");
  }
}
