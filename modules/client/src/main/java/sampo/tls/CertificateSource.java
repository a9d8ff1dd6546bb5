package sampo.tls;

import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The source of a member's own certificate.
public sealed interface CertificateSource {

  /// There is no certificate, so no URL may be https.
  record None() implements CertificateSource {}

  /// A self-signed certificate that the member creates (`--auto-tls`). It encrypts connections but
  /// does not authenticate the member.
  ///
  /// @param years its validity
  record SelfSigned(int years) implements CertificateSource {

    /// @throws InvalidTls if the validity is less than a year
    public SelfSigned {
      if (years < 1) {
        throw new InvalidTls("--self-signed-cert-validity must be at least one year");
      }
    }
  }

  /// Keys that are derived from a secret, which all processes on both sides share
  /// (`--peer-secret-file`). They encrypt connections and authenticate both sides.
  record Secret(Path file) implements CertificateSource {}

  /// PEM files, which are reloaded when they change.
  ///
  /// @param certificate the certificate, followed by the intermediate certificates up to its CA
  /// @param key its private key: PKCS#8, PKCS#1 or SEC1, not encrypted
  /// @param clientCertificate the certificate for connections that this member opens; null for the
  ///   same one
  /// @param clientKey the private key of that certificate
  /// @param trusted the certificates of the trusted CAs, of which there may be several while one
  ///   replaces another; null for those of the JVM
  /// @param revoked lists of revoked certificates; null for none
  record Files(
      Path certificate,
      Path key,
      @Nullable Path clientCertificate,
      @Nullable Path clientKey,
      @Nullable Path trusted,
      @Nullable Path revoked)
      implements CertificateSource {

    /// @throws InvalidTls if only one of client certificate and client key is given
    public Files {
      if ((clientCertificate == null) != (clientKey == null)) {
        throw new InvalidTls("the certificate and the key for dialing must both be given");
      }
    }

    /// All files that are given.
    Stream<Path> all() {
      return Stream.of(certificate, key, clientCertificate, clientKey, trusted, revoked)
          .filter(Objects::nonNull);
    }
  }
}
