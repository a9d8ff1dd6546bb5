package sampo.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/// Restricts the names in the certificates of the other side (etcd: `--peer-cert-allowed-cn`,
/// `--peer-cert-allowed-hostname` and the like).
///
/// @param commonNames allowed common names of the subject; empty for any
/// @param hosts allowed host names; empty for any
record AllowedNames(List<String> commonNames, List<String> hosts) {

  /// The types of subject alternative names that are hosts: DNS names and IP addresses (RFC 5280,
  /// section 4.2.1.6).
  private static final Set<Integer> DNS_OR_IP = Set.of(2, 7);

  /// @throws CertificateException if the certificate has none of the allowed names
  void check(X509Certificate certificate) throws CertificateException {
    if (!commonNames.isEmpty() && !commonNames.contains(CommonName.of(certificate))) {
      throw new CertificateException(
          "the common name \"%s\" is not allowed".formatted(CommonName.of(certificate)));
    }
    if (!hosts.isEmpty()) {
      var names = alternativeNames(certificate);
      if (hosts.stream().noneMatch(host -> names.stream().anyMatch(name -> covers(name, host)))) {
        throw new CertificateException("it is for %s, none of which is allowed".formatted(names));
      }
    }
  }

  static List<String> alternativeNames(X509Certificate certificate) throws CertificateException {
    var names = certificate.getSubjectAlternativeNames();
    return names == null ? List.of() : names.stream().flatMap(AllowedNames::host).toList();
  }

  private static Stream<String> host(Collection<?> kindAndName) {
    var parts = List.copyOf(kindAndName);
    return parts.get(0) instanceof Integer kind && DNS_OR_IP.contains(kind)
        ? Stream.of(String.valueOf(parts.get(parts.size() - 1)).toLowerCase(Locale.ROOT))
        : Stream.of();
  }

  /// A wildcard matches exactly one label: `*.b.c` matches `a.b.c`.
  private static boolean covers(String name, String host) {
    var wanted = host.toLowerCase(Locale.ROOT);
    int dot = wanted.indexOf('.');
    return name.equals(wanted)
        || (name.startsWith("*.") && dot > 0 && name.substring(1).equals(wanted.substring(dot)));
  }
}
