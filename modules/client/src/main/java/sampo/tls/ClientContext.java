package sampo.tls;

import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/// TLS for a client, from files. A renewed certificate or CA applies to the next connection.
///
/// @param keys the client's certificate with its key; empty for none
/// @param trust the CAs of the servers
public record ClientContext(List<KeyManager> keys, TrustManager trust) {

  /// @param trusted file with the CAs of the servers; null for those of the JVM
  /// @param certificate file with the client's certificate; null for none
  /// @param key file with the private key of that certificate
  /// @param skipsVerification whether any server certificate is accepted
  /// @throws InvalidTls if the files cannot be used, or only one of certificate and key is given
  public static ClientContext of(
      @Nullable Path trusted,
      @Nullable Path certificate,
      @Nullable Path key,
      boolean skipsVerification) {
    if ((certificate == null) != (key == null)) {
      throw new InvalidTls("--cert and --key must both be given");
    }
    try {
      if (skipsVerification) {
        CertificateParser.useInHandshakes();
      }
      TrustManager trust = skipsVerification ? new InsecureTrust() : trust(trusted);
      List<KeyManager> keys =
          certificate == null || key == null ? List.of() : List.of(keys(certificate, key));
      return new ClientContext(keys, trust);
    } catch (GeneralSecurityException unusable) {
      throw new InvalidTls(String.valueOf(unusable.getMessage()));
    }
  }

  private static Trust trust(@Nullable Path file) throws GeneralSecurityException {
    var cas =
        new Reloaded<>(
            Stream.ofNullable(file).toList(),
            read -> TrustedCas.of(file == null ? null : certificates(file, read)));
    return new Trust(cas, List.of(), new AllowedNames(List.of(), List.of()));
  }

  private static List<X509Certificate> certificates(Path file, Contexts.FileContents read) {
    var certificates = read.pem(file).certificates();
    if (certificates.isEmpty()) {
      throw new InvalidTls(file + " holds no certificate");
    }
    return certificates;
  }

  private static KeyManager keys(Path certificate, Path key) throws GeneralSecurityException {
    return new ClientKeys(
        new Reloaded<>(
            List.of(certificate, key),
            read -> (X509ExtendedKeyManager) read.credentials(certificate, key).keyManagers()[0]));
  }

  /// A key manager that asks for the present one at each handshake.
  public static X509ExtendedKeyManager current(Supplier<X509ExtendedKeyManager> keys) {
    return new ClientKeys(keys);
  }

  /// The common name in a certificate; empty if it has none.
  ///
  /// @throws InvalidTls if the file cannot be used
  public static String commonName(Path certificate) {
    try {
      var read = Contexts.FileContents.of(List.of(certificate)).pem(certificate).certificates();
      return read.isEmpty() ? "" : CommonName.of(read.get(0));
    } catch (CertificateException malformed) {
      throw new InvalidTls("%s: %s".formatted(certificate, malformed.getMessage()));
    }
  }

  /// @throws InvalidTls if the JVM has no TLS
  public SSLContext context() {
    try {
      var context = SSLContext.getInstance("TLS");
      context.init(keys.toArray(KeyManager[]::new), new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException unusable) {
      throw new InvalidTls(String.valueOf(unusable.getMessage()));
    }
  }
}
