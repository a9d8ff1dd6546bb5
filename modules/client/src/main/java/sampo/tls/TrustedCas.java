package sampo.tls;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// The CAs that one side trusts. The JDK verifies chains up to them, but takes only the name and
/// the key of such a CA. Its validity counts too, as in etcd, and the [NameRules] of all CAs of a
/// path replace those of the JDK.
///
/// @param cas empty for those of the JVM
record TrustedCas(X509ExtendedTrustManager jdk, List<X509Certificate> cas) {

  /// The extension with name constraints.
  static final String CONSTRAINTS = "2.5.29.30";

  static boolean hasConstraints(X509Certificate certificate) {
    return certificate.getExtensionValue(CONSTRAINTS) != null;
  }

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

  /// The verification of a chain by the JDK, for the role and the connection of a handshake.
  @FunctionalInterface
  interface JdkCheck {
    void run(X509ExtendedTrustManager jdk, X509Certificate[] chain) throws CertificateException;
  }

  /// Verifies a chain. One path must pass both the checks of the JDK and those that it leaves out.
  ///
  /// @param host the DNS name that the certificate must be for; null for none. The JDK may find it
  ///   in the common name, which would otherwise escape the constraints.
  /// @throws CertificateException if no CA that the chain leads to may vouch for it now
  void check(X509Certificate[] chain, @Nullable String host, JdkCheck byJdk)
      throws CertificateException {
    if (cas.stream().allMatch(PathSearch::isValid)
        && Stream.concat(cas.stream(), Stream.of(chain)).noneMatch(TrustedCas::hasConstraints)) {
      byJdk.run(jdk, chain);
      return;
    }
    CertificateException objection = null;
    var trusted = cas.isEmpty() ? List.of(jdk.getAcceptedIssuers()) : cas;
    for (var path : PathSearch.paths(List.of(chain), trusted)) {
      try {
        checkPath(path, host, byJdk);
        return;
      } catch (CertificateException rejected) {
        objection = rejected;
      }
    }
    if (objection != null) {
      throw objection;
    }
    // The failure of the JDK has a type that tells the reason.
    byJdk.run(jdk, chain);
    throw new CertificateException("no trusted CA has signed it");
  }

  private void checkPath(List<X509Certificate> path, @Nullable String host, JdkCheck byJdk)
      throws CertificateException {
    var constrained = path.stream().filter(TrustedCas::hasConstraints).findFirst();
    if (constrained.isPresent() && BouncyCastle.isMissing()) {
      throw new CertificateException(
          "its CA %s has name constraints, whose check %s"
              .formatted(constrained.get().getSubjectX500Principal(), BouncyCastle.NEEDED));
    }
    var shown = path.toArray(X509Certificate[]::new);
    for (int i = 1; constrained.isPresent() && i < shown.length - 1; i++) {
      shown[i] = AdaptedCertificate.hidingConstraints(shown[i]);
    }
    byJdk.run(jdk, shown);
    X509Certificate ca = path.get(path.size() - 1);
    if (!PathSearch.isValid(ca)) {
      throw new CertificateException(
          "its CA %s is valid only from %s to %s"
              .formatted(
                  ca.getSubjectX500Principal(),
                  ca.getNotBefore().toInstant(),
                  ca.getNotAfter().toInstant()));
    }
    for (int i = 0; constrained.isPresent() && i < path.size(); i++) {
      NameRules.check(path.get(i), path.subList(0, i), host);
    }
  }

  /// The time at which the last CA expires that a chain leads to. If it leads to none, the CAs are
  /// those of the other side, and all count.
  Instant expiry(List<X509Certificate> chain) {
    var signers =
        PathSearch.paths(chain, cas).stream().map(path -> path.get(path.size() - 1)).toList();
    return (signers.isEmpty() ? cas : signers)
        .stream()
            .map(ca -> ca.getNotAfter().toInstant())
            .max(Comparator.naturalOrder())
            .orElse(Instant.MAX);
  }
}
