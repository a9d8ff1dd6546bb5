package sampo.tls;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import sampo.util.text.Verbatim;

/// The TLS contexts that were built from one state of the files.
///
/// @param server for connections that others open to this member
/// @param client for connections that this member opens
/// @param expiry when the server's certificate or its trusted CA expires
/// @param fingerprints those of the secrets in the order of their lines; empty for certificates
/// @param textLines as [LiveTls#secretTextLines]
/// @param cas the trusted ones; empty for those of the JVM, and without verification
record Contexts(
    SSLContext server,
    SSLContext client,
    Instant expiry,
    List<String> fingerprints,
    List<Integer> textLines,
    List<X509Certificate> cas) {

  /// The contents of the files at one moment.
  record FileContents(Map<Path, byte[]> bytes) {

    /// @throws InvalidTls if a file cannot be read
    static FileContents of(List<Path> files) {
      Map<Path, byte[]> bytes = new LinkedHashMap<>();
      for (Path file : files) {
        try {
          bytes.put(file, Files.readAllBytes(file));
        } catch (NoSuchFileException missing) {
          throw new InvalidTls(
              file
                  + " does not exist"
                  + Verbatim.doubtOfNew(file).map(why -> ": its path " + why).orElse(""));
        } catch (AccessDeniedException denied) {
          throw new InvalidTls(
              "cannot read %s: permission denied; let this user read it".formatted(file));
        } catch (IOException unreadable) {
          throw new InvalidTls("cannot read %s: %s".formatted(file, unreadable.getMessage()));
        }
      }
      return new FileContents(bytes);
    }

    boolean sameAs(FileContents other) {
      return bytes.keySet().equals(other.bytes.keySet())
          && bytes.keySet().stream()
              .allMatch(file -> Arrays.equals(bytes.get(file), other.bytes.get(file)));
    }

    byte[] of(Path file) {
      byte[] content = bytes.get(file);
      if (content == null) {
        throw new IllegalArgumentException(file + " was not read");
      }
      return content;
    }

    Pem pem(Path file) {
      return Pem.parse(file.toString(), of(file));
    }

    Credentials credentials(Path certificate, Path key) {
      return Credentials.of(certificate.toString(), pem(certificate), key.toString(), pem(key));
    }
  }

  /// @param skipsVerification whether any certificate of the other side is accepted
  /// @throws InvalidTls if the files cannot be used
  static Contexts of(
      CertificateSource.Files files,
      FileContents read,
      AllowedNames names,
      boolean skipsVerification) {
    var ofServer = read.credentials(files.certificate(), files.key());
    var ofClient = ofServer;
    if (files.clientCertificate() != null && files.clientKey() != null) {
      ofClient = read.credentials(files.clientCertificate(), files.clientKey());
    }
    try {
      var cas = skipsVerification ? null : cas(files.trusted(), read);
      TrustManager trust =
          cas == null
              ? new InsecureTrust()
              : new Trust(() -> cas, crls(files.revoked(), read), names);
      Instant ofCas = cas == null ? Instant.MAX : cas.expiry(ofServer.chain());
      Instant expiry = ofCas.isBefore(ofServer.expiry()) ? ofCas : ofServer.expiry();
      return new Contexts(
          context(ofServer, trust),
          context(ofClient, trust),
          expiry,
          List.of(),
          List.of(),
          cas == null ? List.of() : cas.cas());
    } catch (GeneralSecurityException unusable) {
      throw new InvalidTls("%s: %s".formatted(files.certificate(), unusable.getMessage()));
    }
  }

  private static TrustedCas cas(@Nullable Path trusted, FileContents read)
      throws GeneralSecurityException {
    var cas = trusted == null ? null : read.pem(trusted).certificates();
    if (cas != null && cas.isEmpty()) {
      throw new InvalidTls(trusted + " holds no certificate");
    }
    return TrustedCas.of(cas);
  }

  private static List<X509CRL> crls(@Nullable Path revoked, FileContents read) {
    var crls = revoked == null ? null : read.pem(revoked).crls();
    if (crls != null && crls.isEmpty()) {
      throw new InvalidTls(revoked + " holds no list of revoked certificates");
    }
    return crls == null ? List.of() : crls;
  }

  private static SSLContext context(Credentials credentials, TrustManager trust)
      throws GeneralSecurityException {
    var context = SSLContext.getInstance("TLS");
    context.init(credentials.keyManagers(), new TrustManager[] {trust}, null);
    return context;
  }
}
