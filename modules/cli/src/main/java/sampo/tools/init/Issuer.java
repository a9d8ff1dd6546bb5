package sampo.tools.init;

import java.io.IOException;
import java.nio.file.Files;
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
import sampo.tls.CertificateBundle;
import sampo.tls.CertifiedKey;
import sampo.tls.InvalidTls;

/// The CA of a cluster directory. Its key is read only to sign, so it may be kept elsewhere.
final class Issuer {

  /// The CAs with those above them, by which clients verify members.
  static final String CAS = "admin/ca.pem";

  /// The CAs alone, by which members verify clients: their siblings must not be able to name users.
  /// The first one signs.
  static final String CA = "admin/client-ca.pem";

  private static final String KEY = "admin/ca-key.pem";

  /// Exists from [CaStep#TRUST] to [CaStep#SWITCH]; its key only if this command has created it.
  private static final String NEXT = "admin/next-ca.pem";

  private static final String NEXT_KEY = "admin/next-ca-key.pem";
  private static final String FORMER_KEY = "admin/former-ca-key.pem";
  private static final Duration CA_VALIDITY = Duration.ofDays(3650);

  /// Apple's "Requirements for trusted certificates in iOS 13 and macOS 10.15".
  private static final Duration APPLES_LIMIT = Duration.ofDays(825);

  private final PlannedFiles files;
  private final InitRequest request;
  private final Instant now;
  private final Warnings warnings;
  private @Nullable CertifiedKey ca;
  private @Nullable CertifiedKey next;
  private Instant expiry = Instant.MAX;

  Issuer(PlannedFiles files, InitRequest request, Instant now, Warnings warnings) {
    this.files = files;
    this.request = request;
    this.now = now;
    this.warnings = warnings;
  }

  /// Plans the files of the CA: a new one, a given one, a renewed one, or a step of a change.
  ///
  /// @param token the name of the CA that this command creates for the cluster
  void prepare(String token, boolean isNew) throws IOException, GeneralSecurityException {
    if (isNew) {
      if (request.caStep() != null) {
        throw new InvalidSettings("--change-ca is for an existing cluster: give its --dir");
      }
      ca = givenOrNew(token, KEY);
      files.put(CAS, ca.certificates());
      files.put(CA, ca.certificate());
      return;
    }
    switch (request.caStep()) {
      case null -> renew(token);
      case TRUST -> trust(token);
      case SWITCH -> switchOver();
      case DROP -> drop();
    }
  }

  /// @param keyFile gets the key of a new CA
  private CertifiedKey givenOrNew(String name, String keyFile)
      throws IOException, GeneralSecurityException {
    Path certificate = request.caCertificate();
    Path key = request.caKey();
    if (certificate == null && key == null) {
      var created = CertifiedKey.root(name, null, now, now.plus(CA_VALIDITY));
      files.replace(keyFile, created.key());
      return created;
    }
    if (certificate == null || key == null) {
      throw new InvalidSettings("an existing CA needs both --ca-cert and --ca-key");
    }
    var given = CertifiedKey.read(certificate, key);
    warnings.add(
        "Each client certificate of this CA logs in the user of its common name, also root. If"
            + " others can get one, use an intermediate CA for this cluster alone.");
    if (!given.unrelated().isEmpty()) {
      warnings.add(
          "%s also has %s, whose clients the members will reject. To accept them, append that CA"
              + " to %s, and run sampo init.",
          certificate, given.unrelated().names(), files.path(CA));
    }
    return given;
  }

  private void renew(String token) throws IOException, GeneralSecurityException {
    if ((request.caCertificate() != null || request.caKey() != null)
        && files.certificates(CA).first().lacks(ca().path().first())) {
      throw otherCa();
    }
    if (request.renew()
        && (ca().isRoot(token) || ca().isRoot(stem(token)))
        && ca().expiry().isBefore(now.plus(request.validity()))) {
      ca = CertifiedKey.root(token, ca(), now, now.plus(CA_VALIDITY));
    } else if (request.caCertificate() == null) {
      return;
    }
    signWith(ca());
  }

  private InvalidSettings otherCa() {
    return new InvalidSettings(
        ("--ca-cert or --ca-key is not the CA of this cluster, %s, so its members would reject"
                + " the certificates. To change the CA, begin with --change-ca trust")
            .formatted(files.path(CA)));
  }

  /// Makes a CA the first of both files. The others stay trusted.
  private void signWith(CertifiedKey first) throws IOException {
    files.put(CAS, first.path().plus(files.certificates(CAS)).pem());
    files.put(CA, first.path().first().plus(files.certificates(CA)).pem());
  }

  private void trust(String token) throws IOException, GeneralSecurityException {
    if (files.has(NEXT) && request.caCertificate() != null) {
      throw new InvalidSettings(
          "%s is the new CA already. Go on with --change-ca switch, or delete it to begin again"
              .formatted(files.path(NEXT)));
    }
    if (!files.has(NEXT)) {
      // With another name, no client takes one CA for the other.
      next = givenOrNew(stem(token) + " " + Secrets.random(2), NEXT_KEY);
      if (!files.certificates(CA).first().lacks(next.path().first())) {
        throw new InvalidSettings("--ca-cert is the CA that signs already: give another one");
      }
      // A CA that cannot sign must show before everybody trusts it.
      var _ = sign(next, new CertifiedKey.Subject("admin", "root", List.of()), null);
      files.put(NEXT, next.certificates());
    }
    var added = files.certificates(NEXT);
    files.put(CAS, files.certificates(CAS).plus(added).pem());
    files.put(CA, files.certificates(CA).plus(added.first()).pem());
  }

  /// As much of the token as leaves room for a suffix: a common name has at most 64 characters.
  private static String stem(String token) {
    return token.substring(0, Math.min(token.length(), 59));
  }

  private void switchOver() throws IOException {
    if (!files.has(NEXT)) {
      throw new InvalidSettings(
          "there is no new CA to switch to: --change-ca trust comes before this step, and"
              + " --change-ca drop after it");
    }
    Path given = request.caKey();
    if (given == null && !files.has(NEXT_KEY)) {
      throw new InvalidSettings("give the key of %s as --ca-key".formatted(files.path(NEXT)));
    }
    ca = read(NEXT, Objects.requireNonNullElse(given, files.path(NEXT_KEY)));
    if (files.certificates(NEXT).first().lacks(ca.path().first())) {
      throw new InvalidSettings("--ca-key is not the key of " + files.path(NEXT));
    }
    signWith(ca);
    boolean hasOldKey =
        files.has(KEY)
            && !files.text(KEY).equals(ca.key())
            && (given == null || !Files.isSameFile(given, files.path(KEY)));
    if (hasOldKey) {
      files.replace(FORMER_KEY, files.text(KEY));
    }
    if (given == null) {
      files.replace(KEY, ca.key());
    } else if (hasOldKey) {
      files.delete(KEY);
    }
    files.delete(NEXT);
    files.delete(NEXT_KEY);
  }

  private void drop() throws IOException {
    if (files.has(NEXT)) {
      throw new InvalidSettings(
          ("the old CA still signs: run --change-ca switch first. To drop the new CA instead,"
                  + " delete %s")
              .formatted(files.path(NEXT)));
    }
    var trusted = files.certificates(CA);
    warnOfDropped(trusted.without(trusted.first()));
    files.put(CAS, trusted.first().plus(files.certificates(CAS)).path().pem());
    files.put(CA, trusted.first().pem());
  }

  /// Plans the CAs by which a machine verifies clients.
  void copyTo(Machine machine) throws IOException {
    String copy = machine.name() + "/client-ca.pem";
    if (files.has(copy)) {
      try {
        warnOfDropped(files.certificates(copy).without(files.certificates(CA)));
      } catch (InvalidTls damaged) {
        // The copy is replaced, and Verification reports a damaged original.
      }
    }
    files.put(copy, files.bytes(CA));
  }

  private void warnOfDropped(CertificateBundle dropped) {
    if (!dropped.isEmpty()) {
      warnings.add("With these files, the members reject all clients of %s.", dropped.names());
    }
  }

  private CertifiedKey read(String certificates, Path key) throws IOException {
    return CertifiedKey.read(files.path(certificates), files.bytes(certificates), key);
  }

  /// The key of the CA that signs; null if there is none. The flags of [CaStep#TRUST] name the new.
  private @Nullable Path caKey() {
    return request.caKey() != null && request.caStep() != CaStep.TRUST
        ? request.caKey()
        : files.has(KEY) ? files.path(KEY) : null;
  }

  private CertifiedKey ca() throws IOException {
    if (ca == null) {
      Path key = caKey();
      if (key == null) {
        throw new InvalidSettings(
            ("a certificate must be signed, and %s does not exist: give the key of the CA as"
                    + " --ca-key. If it is lost, begin a new CA with --change-ca trust")
                .formatted(files.path(KEY)));
      }
      Path given = request.caStep() == null ? request.caCertificate() : null;
      ca = given == null ? read(CAS, key) : CertifiedKey.read(given, key);
      if (request.caKey() != null && files.certificates(CA).lacks(ca.path().first())) {
        throw otherCa();
      }
    }
    return ca;
  }

  /// Without the key of the old CA, the new one signs the certificates that are missing.
  private CertifiedKey signer(boolean isMissing) throws IOException {
    if (ca != null || caKey() != null || !isMissing) {
      return ca();
    }
    if (next == null && files.has(NEXT) && files.has(NEXT_KEY)) {
      next = read(NEXT, files.path(NEXT_KEY));
    }
    return next == null ? ca() : next;
  }

  /// Plans `cert.pem` and `key.pem` in a directory, unless they are there and need no renewal.
  ///
  /// A renewal keeps the key, so that only one file changes, and no reload sees a key that does not
  /// match. If `key.pem` is moved aside, the next run makes a new one, which does not revoke the
  /// old key.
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
    var old = files.has(key) ? kept(certificate, key) : null;
    var current =
        old != null && !request.renew() && old.isFor(subject.hosts())
            ? old
            : sign(signer(old == null), subject, old);
    expiry = Collections.min(List.of(expiry, current.expiry()));
    if (current.equals(old)) {
      return Optional.empty();
    }
    // In this order, the next run completes one that was interrupted.
    files.put(certificate, current.certificates());
    if (old == null && files.has(key)) {
      files.replace(key, current.key());
    } else {
      files.putKey(key, current.key());
    }
    return Optional.of(current);
  }

  /// The files of a directory; null if [CaStep#SWITCH] replaces them.
  private @Nullable CertifiedKey kept(String certificate, String key) throws IOException {
    if (request.caStep() != CaStep.SWITCH) {
      return read(certificate, files.path(key));
    }
    try {
      var old = read(certificate, files.path(key));
      return ca().path().first().hasSigned(old.path().first()) ? old : null;
    } catch (InvalidTls interrupted) {
      return null;
    }
  }

  private CertifiedKey sign(
      CertifiedKey signer, CertifiedKey.Subject subject, @Nullable CertifiedKey old)
      throws IOException, GeneralSecurityException {
    Instant end = now.plus(request.validity());
    // Certificates have whole seconds.
    if (signer.expiry().plusSeconds(1).isBefore(end)) {
      warnings.add(
          "The certificates expire early, with their CA. Renew the CA with its key, and then run"
              + " sampo init --renew, for an existing CA with --ca-cert and --ca-key.");
    }
    if (signer.equals(next) && !subject.hosts().isEmpty()) {
      warnings.add(
          "%s already has a certificate of the new CA, because the key of the old one is missing."
              + " Install it only when all applications have the new ca.pem.",
          files.path(subject.unit()));
    }
    CertifiedKey signed;
    try {
      signed = signer.issue(subject, old, now, end);
    } catch (CertificateException rejected) {
      Path file = Objects.requireNonNullElse(request.caCertificate(), files.path(CAS));
      throw new InvalidSettings(
          "%s cannot sign for %s: %s".formatted(file, subject.unit(), rejected.getMessage()));
    }
    if (!subject.hosts().isEmpty() && signed.path().validity().compareTo(APPLES_LIMIT) > 0) {
      warnings.note(
          "Safari and other programs of macOS and iOS reject a member whose certificate is valid"
              + " for over 825 days. For them, run sampo init --renew --days 824.");
    }
    return signed;
  }

  /// When the first certificate expires that [#issue] has seen.
  Instant expiry() {
    return expiry;
  }
}
