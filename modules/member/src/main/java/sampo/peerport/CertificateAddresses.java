package sampo.peerport;

import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The IP addresses for which a certificate is valid.
final class CertificateAddresses {

  /// The types of names in a certificate (RFC 5280, section 4.2.1.6).
  private static final Integer DNS_NAME = 2;

  private static final Integer IP_ADDRESS = 7;

  private CertificateAddresses() {}

  /// Compares the address of a process with its certificate, as etcd does. A certificate with names
  /// is good for all addresses here, because to look up names would hold up other connections.
  ///
  /// @return the words of Go about the difference; null if there is none
  static @Nullable String difference(X509Certificate certificate, InetAddress address)
      throws CertificateParsingException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    if (names == null || names.stream().anyMatch(name -> DNS_NAME.equals(name.getFirst()))) {
      return null;
    }
    List<InetAddress> valid =
        names.stream()
            .filter(name -> IP_ADDRESS.equals(name.getFirst()))
            .map(name -> InetAddress.ofLiteral((String) name.get(1)))
            .toList();
    return valid.isEmpty() || valid.contains(address)
        ? null
        : "x509: certificate is valid for %s, not %s"
            .formatted(
                String.join(", ", valid.stream().map(InetAddress::getHostAddress).toList()),
                address.getHostAddress());
  }
}
