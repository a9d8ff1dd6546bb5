package sampo.tls;

import java.util.List;

/// The TLS settings of a member for its clients or for its peers.
///
/// @param source the source of the member's certificate
/// @param clientCertAuth whether clients must present a certificate signed by the CA
/// @param allowedNames allowed common names in the certificates of the other side; empty for any
/// @param allowedHosts allowed host names in the certificates of the other side; empty for any
/// @param protocols TLS versions and cipher suites
public record TlsSettings(
    CertificateSource source,
    boolean clientCertAuth,
    List<String> allowedNames,
    List<String> allowedHosts,
    TlsProtocols protocols) {

  /// No TLS.
  public static final TlsSettings OFF =
      new TlsSettings(
          new CertificateSource.None(), false, List.of(), List.of(), TlsProtocols.defaults());

  /// @throws InvalidTls if both names and hosts are restricted, as in etcd
  public TlsSettings {
    allowedNames = List.copyOf(allowedNames);
    allowedHosts = List.copyOf(allowedHosts);
    if (!allowedNames.isEmpty() && !allowedHosts.isEmpty()) {
      throw new InvalidTls("allowed-cn and allowed-hostname are mutually exclusive");
    }
  }

  /// Whether the member has a certificate.
  public boolean isOn() {
    return !(source instanceof CertificateSource.None);
  }

  /// Whether connections use TLS even if their URLs are not https.
  public boolean isForAllUrls() {
    return source instanceof CertificateSource.Secret;
  }

  /// Whether a client must present a certificate: always if there is a CA to verify it (etcd:
  /// "Transport security model").
  public boolean requiresClientCertificate() {
    return source instanceof CertificateSource.Secret
        || (source instanceof CertificateSource.Files files
            && (clientCertAuth || files.trusted() != null));
  }
}
