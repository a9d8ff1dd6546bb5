package sampo.config.flags;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import sampo.config.InvalidSettings;
import sampo.tls.CertificateSource;
import sampo.tls.InvalidTls;
import sampo.tls.TlsProtocols;
import sampo.tls.TlsSettings;

/// The flags of TLS, for clients and for peers.
final class TlsFlags {

  @Option(
      names = "--cert-file",
      paramLabel = "PEM",
      description = "Server certificate for clients, followed by its intermediate certificates.")
  private @Nullable Path cert;

  @Option(names = "--key-file", paramLabel = "PEM", description = "Private key of --cert-file.")
  private @Nullable Path key;

  @Option(
      names = "--trusted-ca-file",
      paramLabel = "PEM",
      description = "CA bundle that verifies clients; a client certificate is then required.")
  private @Nullable Path trusted;

  @Option(
      names = "--client-cert-auth",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      description = "Require client certificates (default: false).")
  private boolean certAuth;

  @Option(
      names = "--client-crl-file",
      paramLabel = "PEM",
      description = "Revocation list for client certificates.")
  private @Nullable Path revoked;

  @Option(
      names = "--client-cert-allowed-hostname",
      paramLabel = "HOST[,HOST]",
      split = ",",
      description = "Host names allowed in client certificates.")
  private @Nullable List<String> allowedHosts;

  @Option(
      names = "--auto-tls",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      description = "Without --cert-file: generate a self-signed certificate.")
  private boolean auto;

  @Option(
      names = "--peer-cert-file",
      paramLabel = "PEM",
      description = "Certificate for peers, followed by its intermediate certificates.")
  private @Nullable Path peerCert;

  @Option(
      names = "--peer-key-file",
      paramLabel = "PEM",
      description = "Private key of --peer-cert-file.")
  private @Nullable Path peerKey;

  @Option(
      names = "--peer-client-cert-file",
      paramLabel = "PEM",
      description = "Certificate for outgoing peer connections (default: --peer-cert-file).")
  private @Nullable Path peerDialCert;

  @Option(
      names = "--peer-client-key-file",
      paramLabel = "PEM",
      description = "Private key of --peer-client-cert-file.")
  private @Nullable Path peerDialKey;

  @Option(
      names = "--peer-trusted-ca-file",
      paramLabel = "PEM",
      description = "CA bundle that verifies peers.")
  private @Nullable Path peerTrusted;

  @Option(
      names = "--peer-client-cert-auth",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      description = "Require certificates of connecting peers (default: false).")
  private boolean peerCertAuth;

  @Option(
      names = "--peer-crl-file",
      paramLabel = "PEM",
      description = "Revocation list for peer certificates.")
  private @Nullable Path peerRevoked;

  @Option(
      names = "--peer-cert-allowed-cn",
      paramLabel = "NAME[,NAME]",
      split = ",",
      description = "Common names allowed in peer certificates.")
  private @Nullable List<String> peerAllowedNames;

  @Option(
      names = "--peer-cert-allowed-hostname",
      paramLabel = "HOST[,HOST]",
      split = ",",
      description = "Host names allowed in peer certificates.")
  private @Nullable List<String> peerAllowedHosts;

  @Option(
      names = "--peer-auto-tls",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      description = "Without --peer-cert-file: generate a self-signed certificate.")
  private boolean peerAuto;

  @Option(
      names = "--peer-secret-file",
      paramLabel = "FILE",
      description =
          "A long random secret that all members share. It encrypts and authenticates the"
              + " connections between them, without certificates (etcd has no such flag).")
  private @Nullable Path peerSecret;

  @Option(
      names = "--self-signed-cert-validity",
      paramLabel = "YEARS",
      defaultValue = "1",
      description = "Validity of self-signed certificates in years (default: 1).")
  private int validity;

  @Option(
      names = "--cipher-suites",
      paramLabel = "NAME[,NAME]",
      split = ",",
      description = "Cipher suites for TLS 1.2 (default: the JDK's).")
  private @Nullable List<String> cipherSuites;

  @Option(
      names = "--tls-min-version",
      paramLabel = "TLS1.2|TLS1.3",
      defaultValue = "TLS1.2",
      description = "Minimum TLS version (default: TLS1.2).")
  private String minVersion = "";

  @Option(
      names = "--tls-max-version",
      paramLabel = "TLS1.2|TLS1.3",
      defaultValue = "",
      description = "Maximum TLS version (default: the latest supported).")
  private String maxVersion = "";

  /// @throws InvalidSettings if the flags contradict one another
  TlsSettings clients() {
    return checked(() ->
        new TlsSettings(
            source(files("", cert, key, null, null, trusted, revoked), auto),
            certAuth,
            List.of(),
            list(allowedHosts),
            protocols()));
  }

  /// @throws InvalidSettings if the flags contradict one another
  TlsSettings peers() {
    if (peerSecret != null) {
      return secret(peerSecret);
    }
    return checked(() ->
        new TlsSettings(
            source(
                files(
                    "peer-",
                    peerCert,
                    peerKey,
                    peerDialCert,
                    peerDialKey,
                    peerTrusted,
                    peerRevoked),
                peerAuto),
            peerCertAuth,
            list(peerAllowedNames),
            list(peerAllowedHosts),
            protocols()));
  }

  private TlsSettings secret(Path file) {
    boolean others =
        Stream.of(peerCert, peerKey, peerDialCert, peerDialKey, peerTrusted, peerRevoked)
            .anyMatch(Objects::nonNull);
    if (others
        || peerAuto
        || peerCertAuth
        || !list(peerAllowedNames).isEmpty()
        || !list(peerAllowedHosts).isEmpty()) {
      throw new InvalidSettings(
          "--peer-secret-file takes the place of certificates: give either it or the flags"
              + " --peer-cert-file, --peer-auto-tls and the like");
    }
    return checked(() ->
        new TlsSettings(
            new CertificateSource.Secret(file), false, List.of(), List.of(), protocols()));
  }

  private TlsProtocols protocols() {
    return TlsProtocols.parse(minVersion, maxVersion, list(cipherSuites));
  }

  private static TlsSettings checked(Supplier<TlsSettings> settings) {
    try {
      return settings.get();
    } catch (InvalidTls wrong) {
      throw new InvalidSettings(String.valueOf(wrong.getMessage()));
    }
  }

  private static List<String> list(@Nullable List<String> given) {
    return given == null ? List.of() : given.stream().filter(name -> !name.isBlank()).toList();
  }

  private CertificateSource source(CertificateSource.@Nullable Files files, boolean auto) {
    if (files != null) {
      return files;
    }
    return auto ? new CertificateSource.SelfSigned(validity) : new CertificateSource.None();
  }

  private static CertificateSource.@Nullable Files files(
      String prefix,
      @Nullable Path cert,
      @Nullable Path key,
      @Nullable Path dialCert,
      @Nullable Path dialKey,
      @Nullable Path trusted,
      @Nullable Path revoked) {
    if (cert == null && key == null) {
      return null;
    }
    if (cert == null || key == null) {
      throw new InvalidSettings(
          "--%scert-file and --%skey-file must both be given".formatted(prefix, prefix));
    }
    return new CertificateSource.Files(cert, key, dialCert, dialKey, trusted, revoked);
  }
}
