package sampo.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Finds the paths of signatures from a certificate to trusted CAs. The other side chooses the rest
/// of its chain, so neither a certificate there nor its position proves anything.
final class PathSearch {

  /// Certificates that sign each other have more paths than a handshake has time for.
  private static final int MAX_SIGNATURES = 100;

  /// The position of a key usage (RFC 5280, section 4.2.1.3).
  private static final int KEY_CERT_SIGN = 5;

  private final List<X509Certificate> cas;
  private final List<X509Certificate> intermediates;
  private final List<List<X509Certificate>> found = new ArrayList<>();
  private int signatures;

  private PathSearch(List<X509Certificate> cas, List<X509Certificate> intermediates) {
    this.cas = cas;
    this.intermediates = intermediates;
  }

  /// Each path begins with the first certificate of the chain, and ends with one of the CAs. The
  /// certificates between them are valid now.
  static List<List<X509Certificate>> paths(List<X509Certificate> chain, List<X509Certificate> cas) {
    var first = chain.subList(0, 1);
    var search = new PathSearch(cas, chain.stream().skip(1).filter(PathSearch::isValid).toList());
    if (cas.contains(chain.get(0))) {
      search.found.add(first);
    }
    search.extend(first);
    return search.found;
  }

  static boolean isValid(X509Certificate certificate) {
    try {
      certificate.checkValidity();
      return true;
    } catch (CertificateException outdated) {
      return false;
    }
  }

  private void extend(List<X509Certificate> path) {
    for (X509Certificate ca : cas) {
      if ((ca.getVersion() < 3 || ca.getBasicConstraints() >= 0) && continues(path, ca)) {
        found.add(append(path, ca));
      }
    }
    for (X509Certificate next : intermediates) {
      if (next.getBasicConstraints() >= path.size() - 1 && continues(path, next)) {
        extend(append(path, next));
      }
    }
  }

  private boolean continues(List<X509Certificate> path, X509Certificate issuer) {
    X509Certificate last = path.get(path.size() - 1);
    boolean[] usages = issuer.getKeyUsage();
    if (!issuer.getSubjectX500Principal().equals(last.getIssuerX500Principal())
        || (usages != null && !usages[KEY_CERT_SIGN])
        || path.contains(issuer)
        || ++signatures > MAX_SIGNATURES) {
      return false;
    }
    try {
      last.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherKey) {
      return false;
    }
  }

  private static List<X509Certificate> append(List<X509Certificate> path, X509Certificate next) {
    return Stream.concat(path.stream(), Stream.of(next)).toList();
  }
}
