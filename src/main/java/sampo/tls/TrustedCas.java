package sampo.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.NameConstraintValidatorException;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PKIXNameConstraintValidator;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.jspecify.annotations.Nullable;

/// The CAs that one side trusts. The JDK verifies chains up to them, but takes only the name and
/// the key of such a CA. Its validity and its name constraints count too, as in etcd.
///
/// @param cas empty for those of the JVM
record TrustedCas(X509ExtendedTrustManager jdk, List<X509Certificate> cas) {

  /// @param cas null for those of the JVM
  static TrustedCas of(@Nullable List<X509Certificate> cas) throws GeneralSecurityException {
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(cas == null ? null : store(cas));
    var jdk =
        Arrays.stream(factory.getTrustManagers())
            .filter(X509ExtendedTrustManager.class::isInstance)
            .map(X509ExtendedTrustManager.class::cast)
            .findFirst()
            .orElseThrow(() -> new GeneralSecurityException("no PKIX on this platform"));
    return new TrustedCas(jdk, cas == null ? List.of() : cas);
  }

  private static KeyStore store(List<X509Certificate> cas) throws GeneralSecurityException {
    try {
      var store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      for (int i = 0; i < cas.size(); i++) {
        store.setCertificateEntry("ca" + i, cas.get(i));
      }
      return store;
    } catch (IOException inMemory) {
      throw new GeneralSecurityException(inMemory);
    }
  }

  /// Checks what the JDK leaves out, for a chain that it has accepted.
  ///
  /// @throws CertificateException if no CA that the chain leads to may vouch for it now
  void check(X509Certificate[] chain) throws CertificateException {
    if (cas.stream().allMatch(ca -> objection(ca, chain[0]) == null)) {
      return;
    }
    String why = "no trusted CA has signed it";
    for (X509Certificate ca : signersOf(List.of(chain))) {
      why = objection(ca, chain[0]);
      if (why == null) {
        return;
      }
    }
    throw new CertificateException(why);
  }

  /// The time at which the last CA expires that a chain leads to. If it leads to none, the CAs are
  /// those of the other side, and all count.
  Instant expiry(List<X509Certificate> chain) {
    var signers = signersOf(chain);
    return (signers.isEmpty() ? cas : signers)
        .stream()
            .map(ca -> ca.getNotAfter().toInstant())
            .max(Comparator.naturalOrder())
            .orElse(Instant.MAX);
  }

  /// The trusted CAs that signatures lead to from the first certificate. The other side chooses the
  /// rest of the chain, so a certificate there proves nothing by itself.
  private List<X509Certificate> signersOf(List<X509Certificate> chain) {
    var signers = new ArrayList<X509Certificate>();
    var unused = new ArrayList<>(chain.subList(1, chain.size()));
    unused.removeIf(
        link -> link.getBasicConstraints() < 0 || objection(link, chain.get(0)) != null);
    var open = new ArrayDeque<>(chain.subList(0, 1));
    while (!open.isEmpty()) {
      X509Certificate next = open.remove();
      cas.stream().filter(ca -> ca.equals(next) || hasSigned(ca, next)).forEach(signers::add);
      var issuers = unused.stream().filter(link -> hasSigned(link, next)).toList();
      unused.removeAll(issuers);
      open.addAll(issuers);
    }
    return signers;
  }

  private static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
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

  /// Why a CA cannot vouch for a certificate now; null if it can.
  private static @Nullable String objection(X509Certificate ca, X509Certificate certificate) {
    try {
      ca.checkValidity();
      checkNames(ca, certificate);
      return null;
    } catch (CertificateException outdated) {
      return "its CA %s is valid only from %s to %s"
          .formatted(
              ca.getSubjectX500Principal(),
              ca.getNotBefore().toInstant(),
              ca.getNotAfter().toInstant());
    } catch (NameConstraintValidatorException | IOException | IllegalArgumentException outside) {
      return "it has a name outside the constraints of its CA %s: %s"
          .formatted(ca.getSubjectX500Principal(), outside.getMessage());
    }
  }

  private static void checkNames(X509Certificate ca, X509Certificate certificate)
      throws NameConstraintValidatorException, IOException {
    byte[] limits = ca.getExtensionValue(Extension.nameConstraints.getId());
    byte[] names = certificate.getExtensionValue(Extension.subjectAlternativeName.getId());
    if (limits == null || names == null || ca.equals(certificate)) {
      return;
    }
    var constraints =
        NameConstraints.getInstance(JcaX509ExtensionUtils.parseExtensionValue(limits));
    var validator = new PKIXNameConstraintValidator();
    if (constraints.getPermittedSubtrees() != null) {
      validator.intersectPermittedSubtree(constraints.getPermittedSubtrees());
    }
    if (constraints.getExcludedSubtrees() != null) {
      for (GeneralSubtree excluded : constraints.getExcludedSubtrees()) {
        validator.addExcludedSubtree(excluded);
      }
    }
    for (GeneralName name :
        GeneralNames.getInstance(JcaX509ExtensionUtils.parseExtensionValue(names)).getNames()) {
      validator.checkPermitted(name);
      validator.checkExcluded(name);
    }
  }
}
