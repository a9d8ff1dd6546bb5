package sampo.tools.init;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import sampo.config.InvalidSettings;
import sampo.tls.CertifiedKey;

/// The CA of a cluster directory. Its key is read only to sign, so it may be kept elsewhere.
final class Issuer {

  /// The CA and those above it, by which clients verify members.
  static final String CAS = "admin/ca.pem";

  /// The CA alone, by which members verify clients: its siblings must not be able to name users.
  static final String CA = "admin/client-ca.pem";

  private static final String KEY = "admin/ca-key.pem";
  private static final Duration CA_VALIDITY = Duration.ofDays(3650);

  private final PlannedFiles files;
  private final InitRequest request;
  private final Instant now;
  private @Nullable CertifiedKey ca;
  private Instant expiry = Instant.MAX;
  private boolean isLimitedByCa;

  Issuer(PlannedFiles files, InitRequest request, Instant now) {
    this.files = files;
    this.request = request;
    this.now = now;
  }

  /// Plans the files of the CA: a new one, a given one, or a renewed one.
  ///
  /// @param token the name of the CA that this command creates for the cluster
  void prepare(String token, boolean isNew) throws IOException, GeneralSecurityException {
    if (isNew && (request.caCertificate() == null) != (request.caKey() == null)) {
      throw new InvalidSettings("an existing CA needs both --ca-cert and --ca-key");
    }
    if (!isNew
        && (request.caCertificate() != null || request.caKey() != null)
        && !ca().renews(files.path(CA))) {
      throw new InvalidSettings(
          ("--ca-cert or --ca-key is not the CA of this cluster, %s, so its members would"
                  + " reject the certificates")
              .formatted(files.path(CA)));
    }
    if (isNew && request.caCertificate() == null) {
      ca = CertifiedKey.root(token, null, now, now.plus(CA_VALIDITY));
      files.putKey(KEY, ca.key());
    } else if (request.renew()
        && ca().isRoot(token)
        && ca().expiry().isBefore(now.plus(request.validity()))) {
      ca = CertifiedKey.root(token, ca(), now, now.plus(CA_VALIDITY));
    } else if (request.caCertificate() == null) {
      return;
    }
    files.put(CAS, ca().certificates());
    files.put(CA, ca().certificate());
  }

  private CertifiedKey ca() {
    if (ca == null) {
      if (request.caKey() == null && !files.has(KEY)) {
        throw new InvalidSettings(
            ("a certificate must be signed, and %s does not exist: give the key of the CA"
                    + " as --ca-key")
                .formatted(files.path(KEY)));
      }
      ca =
          CertifiedKey.read(caFile(), Objects.requireNonNullElse(request.caKey(), files.path(KEY)));
    }
    return ca;
  }

  private Path caFile() {
    return Objects.requireNonNullElse(request.caCertificate(), files.path(CAS));
  }

  /// Plans `cert.pem` and `key.pem` in a directory, unless they are there and need no renewal.
  ///
  /// @return the certificate if it is new
  Optional<CertifiedKey> issue(String directory, CertifiedKey.Subject subject)
      throws IOException, GeneralSecurityException {
    String certificate = directory + "/cert.pem";
    String key = directory + "/key.pem";
    if (files.has(key) && !files.has(certificate)) {
      throw new InvalidSettings(
          "%s is missing: bring it back, or move key.pem aside to get a new key"
              .formatted(files.path(certificate)));
    }
    var old = files.has(key) ? CertifiedKey.read(files.path(certificate), files.path(key)) : null;
    var current =
        old != null && !request.renew() && old.isFor(subject.hosts()) ? old : sign(subject, old);
    expiry = Collections.min(List.of(expiry, current.expiry()));
    if (current.equals(old)) {
      return Optional.empty();
    }
    // In this order, the next run completes one that was interrupted.
    files.put(certificate, current.certificates());
    files.putKey(key, current.key());
    return Optional.of(current);
  }

  private CertifiedKey sign(CertifiedKey.Subject subject, @Nullable CertifiedKey old)
      throws IOException, GeneralSecurityException {
    Instant end = now.plus(request.validity());
    // Certificates have whole seconds.
    isLimitedByCa = ca().expiry().plusSeconds(1).isBefore(end);
    try {
      return ca().issue(subject, old, now, end);
    } catch (CertificateException rejected) {
      throw new InvalidSettings(
          "%s cannot sign for %s: %s".formatted(caFile(), subject.unit(), rejected.getMessage()));
    }
  }

  /// Whether a certificate of this run is valid for a shorter time than the request asks.
  boolean isLimitedByCa() {
    return isLimitedByCa;
  }

  /// When the first certificate expires that [#issue] has seen.
  Instant expiry() {
    return expiry;
  }
}
