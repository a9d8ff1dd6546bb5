package sampo.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;

/// The common name in the subject of a certificate, which etcd uses as user name.
final class CommonName {

  private CommonName() {}

  /// The last one if there are several, as in Go; empty if there is none.
  ///
  /// @throws CertificateException if the subject cannot be parsed
  static String of(X509Certificate certificate) throws CertificateException {
    try {
      return new LdapName(certificate.getSubjectX500Principal().getName())
          .getRdns().stream()
              .filter(part -> part.getType().equalsIgnoreCase("CN"))
              .map(part -> String.valueOf(part.getValue()))
              .reduce("", (first, last) -> last);
    } catch (InvalidNameException malformed) {
      throw new CertificateException(malformed);
    }
  }
}
