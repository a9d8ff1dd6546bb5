package sampo.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The certificates with which a client has connected, and the time at which a member stops to
/// accept them. It keeps only those that lead to a trusted CA, because the client chooses the rest.
public final class ClientChain {

  private static final Comparator<X509Certificate> BY_END =
      Comparator.comparing(X509Certificate::getNotAfter);

  private final X509Certificate own;
  private final List<List<X509Certificate>> paths;
  private final Supplier<List<X509Certificate>> trusted;

  /// Verifies signatures, which takes about as long as in the handshake.
  ///
  /// @param shown the chain of a successful handshake
  /// @param trusted the CAs that the member trusts at the time of the call
  public ClientChain(List<X509Certificate> shown, Supplier<List<X509Certificate>> trusted) {
    this.own = shown.get(0);
    this.paths = PathSearch.paths(shown, trusted.get());
    this.trusted = trusted;
  }

  /// The common name, or else the subject, or else the first alternative name.
  public String name() {
    String subject = own.getSubjectX500Principal().getName();
    try {
      String common = CommonName.of(own);
      if (!common.isEmpty()) {
        return common;
      }
      var others = own.getSubjectAlternativeNames();
      return !subject.isEmpty() || others == null
          ? subject
          : others.stream()
              .map(entry -> entry.get(1))
              .filter(String.class::isInstance)
              .map(String.class::cast)
              .findFirst()
              .orElse("");
    } catch (CertificateException malformed) {
      return subject;
    }
  }

  /// Whether `sampo init` has issued the certificate, and so can renew it.
  public boolean isOfInit() {
    return own.getSubjectX500Principal().getName().endsWith(",O=Sampo");
  }

  /// The time for which the client's own certificate was issued.
  public Duration lifetime() {
    return Duration.between(own.getNotBefore().toInstant(), own.getNotAfter().toInstant());
  }

  /// The time from which no path to a CA is valid.
  public Instant expiry() {
    return firstToEnd().getNotAfter().toInstant();
  }

  /// The subject of the CA that ends before the client's own certificate; empty if none does.
  public String endingCa() {
    var first = firstToEnd();
    return BY_END.compare(first, own) < 0 ? first.getSubjectX500Principal().getName() : "";
  }

  private X509Certificate firstToEnd() {
    return paths.stream().map(this::firstToEnd).max(BY_END).orElse(own);
  }

  /// A CA that the member has got again with the same key counts with its new date.
  private X509Certificate firstToEnd(List<X509Certificate> path) {
    var seen = path.get(path.size() - 1);
    var ca =
        trusted.get().stream()
            .filter(one -> one.getSubjectX500Principal().equals(seen.getSubjectX500Principal()))
            .filter(one -> one.getPublicKey().equals(seen.getPublicKey()))
            .max(BY_END)
            .orElse(seen);
    return Stream.concat(path.subList(0, path.size() - 1).stream(), Stream.of(ca))
        .min(BY_END)
        .orElse(own);
  }
}
