package sampo.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x509.Extension;

/// The certificates of a PEM file, in its order: the CAs that one side trusts, or a certificate
/// with its issuers. A renewed certificate counts as the same one, because it keeps name and key.
public record CertificateBundle(List<X509Certificate> certificates) {

  private static final int MIN_RSA_BITS = 2048;

  /// @param name of the file, for error messages
  /// @throws InvalidTls if the file is malformed, or has no certificate
  public static CertificateBundle parse(String name, byte[] bytes) {
    var certificates = Pem.parse(name, bytes).certificates();
    if (certificates.isEmpty()) {
      throw new InvalidTls(name + " holds no certificate");
    }
    return new CertificateBundle(certificates);
  }

  public CertificateBundle first() {
    return new CertificateBundle(certificates.subList(0, 1));
  }

  /// These certificates, followed by the others that they lack.
  public CertificateBundle plus(CertificateBundle others) {
    return new CertificateBundle(
        Stream.concat(certificates.stream(), others.without(this).certificates.stream()).toList());
  }

  public CertificateBundle without(CertificateBundle others) {
    return new CertificateBundle(certificates.stream().filter(one -> !others.has(one)).toList());
  }

  /// Whether any of the others is not among these.
  public boolean lacks(CertificateBundle others) {
    return !others.without(this).isEmpty();
  }

  private boolean has(X509Certificate wanted) {
    return certificates.stream()
        .anyMatch(one ->
            one.getPublicKey().equals(wanted.getPublicKey())
                && one.getSubjectX500Principal().equals(wanted.getSubjectX500Principal()));
  }

  public boolean isEmpty() {
    return certificates.isEmpty();
  }

  /// The first certificate and its issuers, as far as the bundle has them.
  public CertificateBundle path() {
    var path = new CertificateBundle(new ArrayList<>());
    for (var next = Optional.of(certificates.get(0)); next.isPresent(); ) {
      var last = next.get();
      path.certificates.add(last);
      next = certificates.stream().filter(one -> !path.has(one) && signed(one, last)).findFirst();
    }
    return path;
  }

  /// Whether the signatures of a chain lead to one of these certificates, whatever their dates are.
  public boolean hasSigned(CertificateBundle chain) {
    return chain.path().certificates.stream()
        .anyMatch(one -> has(one) || certificates.stream().anyMatch(ca -> signed(ca, one)));
  }

  private static boolean signed(X509Certificate issuer, X509Certificate certificate) {
    if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException otherKey) {
      return false;
    }
  }

  /// Why strict clients reject a server whose [#path] this is, although Go and Java accept it. The
  /// rules are those of `openssl verify -x509_strict -auth_level 2`.
  public List<String> strictObjections() {
    var objections = new ArrayList<String>();
    for (int i = 1; i < certificates.size(); i++) {
      var ca = certificates.get(i);
      String name = "the CA " + ca.getSubjectX500Principal() + " ";
      flaws(ca, i - 1).forEach(flaw -> objections.add(name + flaw));
    }
    var top = certificates.get(certificates.size() - 1);
    if (!isRoot(top)) {
      objections.add("the CA %s is missing".formatted(top.getIssuerX500Principal()));
    }
    return objections;
  }

  private static boolean isRoot(X509Certificate ca) {
    return ca.getSubjectX500Principal().equals(ca.getIssuerX500Principal());
  }

  /// @param below the number of CAs between this one and the server
  private static List<String> flaws(X509Certificate ca, int below) {
    var flaws = new ArrayList<String>();
    var critical = ca.getCriticalExtensionOIDs();
    if (ca.getKeyUsage() == null) {
      flaws.add("has no keyUsage");
    }
    if (critical == null || !critical.contains(Extension.basicConstraints.getId())) {
      flaws.add("has no critical basicConstraints");
    } else if (ca.getBasicConstraints() < below) {
      flaws.add("may not have so many CAs below it");
    }
    if (ca.getExtensionValue(Extension.subjectKeyIdentifier.getId()) == null) {
      flaws.add("has no subjectKeyIdentifier");
    }
    if (!isRoot(ca) && ca.getExtensionValue(Extension.authorityKeyIdentifier.getId()) == null) {
      flaws.add("has no authorityKeyIdentifier");
    }
    if (!isRoot(ca) && ca.getSigAlgName().matches("(?i)(SHA1|MD\\d)with.*")) {
      flaws.add("is signed with " + ca.getSigAlgName());
    }
    if (ca.getPublicKey() instanceof RSAPublicKey key
        && key.getModulus().bitLength() < MIN_RSA_BITS) {
      flaws.add("has a key of fewer than %d bits".formatted(MIN_RSA_BITS));
    }
    return flaws;
  }

  /// When the first of these certificates expires.
  public Instant expiry() {
    return certificates.stream()
        .map(one -> one.getNotAfter().toInstant())
        .min(Instant::compareTo)
        .orElse(Instant.MAX);
  }

  /// The time from the beginning of the first certificate to its end.
  public Duration validity() {
    var first = certificates.get(0);
    return Duration.between(first.getNotBefore().toInstant(), first.getNotAfter().toInstant());
  }

  /// The names and addresses that the first certificate is for.
  public List<String> hosts() throws CertificateException {
    return AllowedNames.alternativeNames(certificates.get(0));
  }

  /// The subjects, for messages.
  public String names() {
    return String.join(
        " and ", certificates.stream().map(one -> one.getSubjectX500Principal() + "").toList());
  }

  public String pem() throws IOException {
    return Certificates.pem(certificates);
  }
}
