package sampo.tls;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.util.threads.Threads;
import sampo.util.threads.Worker;
import sampo.util.time.Time;

/// TLS for one side of a member: its clients or its peers. Certificate, key, CAs and revocation
/// lists are reloaded when their files change, and apply to every connection that is opened after
/// that.
///
/// If the new files cannot be used, for example because only one of two has been replaced yet, the
/// old ones stay in use and a warning is logged once. A TLS session can be resumed only while the
/// files are unchanged.
public final class LiveTls implements AutoCloseable {

  /// The common name in the certificates of applications, which connect to the peer port of members
  /// but are none.
  public static final String APPLICATION = "sampo-application";

  private static final Logger LOGGER = LoggerFactory.getLogger(LiveTls.class);
  private static final InstantSource CLOCK = InstantSource.system();

  private final String side;
  private final TlsSettings settings;
  private final Material material;
  private final InstantSource clock;
  private final Worker reloader;
  private final ExecutorService handshakes;
  private Contexts.FileContents lastRead;
  private volatile String lastError = "";
  private volatile Contexts contexts;

  /// The files whose expiry has been logged.
  private volatile @Nullable Contexts expired;

  private LiveTls(
      String side, TlsSettings settings, Material material, Options options, InstantSource clock) {
    this.side = side;
    this.settings = settings;
    this.material = material;
    this.clock = clock;
    this.lastRead = Contexts.FileContents.of(material.paths());
    this.contexts = material.load().apply(lastRead);
    this.reloader = Worker.start("tls-" + side, Time.SYSTEM);
    this.handshakes = Threads.pool("tls-handshakes-" + side, options.handshakeThreads());
  }

  /// The files of the certificates or of the secret, and how they become TLS contexts.
  private record Material(List<Path> paths, Function<Contexts.FileContents, Contexts> load) {

    static Material of(TlsSettings settings, CertificateSource.Files files) {
      var names = new AllowedNames(settings.allowedNames(), settings.allowedHosts());
      boolean skips = settings.source() instanceof CertificateSource.SelfSigned;
      return new Material(
          files.all().distinct().toList(), read -> Contexts.of(files, read, names, skips));
    }

    static Material of(CertificateSource.Secret secret, SecretsInUse inUse) {
      if (BouncyCastle.isMissing()) {
        throw new InvalidTls("the secret in %s %s".formatted(secret.file(), BouncyCastle.NEEDED));
      }
      return new Material(
          List.of(secret.file()),
          read -> SharedSecret.contexts(secret.file(), read.of(secret.file()), inUse));
    }
  }

  /// Settings that do not depend on the certificates.
  ///
  /// @param reloadInterval time between two checks of the files for changes
  /// @param handshakeThreads number of threads for the cryptographic operations of handshakes
  public record Options(Duration reloadInterval, int handshakeThreads) {}

  /// Loads or creates the certificates and starts to watch the files.
  ///
  /// @param side `client` or `peer`, for threads and log lines
  /// @param folder where a self-signed certificate is stored
  /// @param hosts the host names and addresses in a self-signed certificate
  /// @throws InvalidTls if the files cannot be used
  public static LiveTls open(
      String side, TlsSettings settings, Path folder, List<String> hosts, Options options) {
    return open(side, settings, folder, hosts, options, CLOCK);
  }

  /// Loads the peer secret of a member and starts to watch its file.
  ///
  /// @throws InvalidTls if the file cannot be used
  public static LiveTls open(
      TlsSettings settings, CertificateSource.Secret secret, SecretsInUse inUse, Options options) {
    var tls = new LiveTls("peer", settings, Material.of(secret, inUse), options, CLOCK);
    tls.watchFiles(options.reloadInterval());
    return tls;
  }

  static LiveTls open(
      String side,
      TlsSettings settings,
      Path folder,
      List<String> hosts,
      Options options,
      InstantSource clock) {
    var material = material(settings, folder, hosts, clock);
    var tls = new LiveTls(side, settings, material, options, clock);
    tls.watchFiles(options.reloadInterval());
    if (settings.source() instanceof CertificateSource.SelfSigned self) {
      // Not before the expiry, because clients may trust this very certificate.
      var unusedTimer =
          tls.reloader.every(
              "the renewal of the " + side + " certificate",
              options.reloadInterval(),
              () -> {
                if (tls.contexts.expiry().isBefore(clock.instant())) {
                  var unused = SelfSigned.in(folder, hosts, self.years(), clock);
                }
              });
    }
    return tls;
  }

  private static Material material(
      TlsSettings settings, Path folder, List<String> hosts, InstantSource clock) {
    var source = settings.source();
    if (source instanceof CertificateSource.Files given) {
      return Material.of(settings, given);
    } else if (source instanceof CertificateSource.Secret secret) {
      return Material.of(secret, SecretsInUse.none());
    } else if (source instanceof CertificateSource.SelfSigned self) {
      return Material.of(settings, SelfSigned.in(folder, hosts, self.years(), clock));
    }
    throw new InvalidTls("https needs a certificate and a key");
  }

  private void watchFiles(Duration interval) {
    logSecrets();
    logExpiry();
    var unused =
        reloader.every("the reload of " + side + " certificates", interval, this::reloadIfChanged);
  }

  private void reloadIfChanged() {
    try {
      var read = Contexts.FileContents.of(material.paths());
      if (!read.sameAs(lastRead)) {
        contexts = material.load().apply(read);
        lastRead = read;
        LOGGER.info("{} certificates read again, valid until {}", side, contexts.expiry());
        logSecrets();
      }
      lastError = "";
    } catch (InvalidTls unusable) {
      var error = String.valueOf(unusable.getMessage());
      if (!error.equals(lastError)) {
        LOGGER.warn("cannot reload the {} certificates, the old ones stay in use: {}", side, error);
      }
      lastError = error;
    }
    logExpiry();
  }

  /// Says it once for each state of the files. The member renews a self-signed certificate itself.
  private void logExpiry() {
    var current = contexts;
    if (settings.source() instanceof CertificateSource.Files files
        && !current.equals(expired)
        && current.expiry().isBefore(clock.instant())) {
      expired = current;
      LOGGER.error(
          "the {} certificate {} or its CA has expired at {}, so new connections fail. Renew it;"
              + " no restart is needed",
          side,
          files.certificate(),
          current.expiry());
    }
  }

  private void logSecrets() {
    var all = secretFingerprints();
    if (!all.isEmpty()) {
      LOGGER.info("{} secret: presents {}, accepts {}", side, all.get(0), String.join(" ", all));
    }
    if (!secretTextLines().isEmpty()) {
      LOGGER.warn(
          "{}: the lines {} look like text, but are in use as secrets. Rotate the secret: see"
              + " docs/guides/security.md, \"Text in the secret file\"",
          material.paths().get(0),
          secretTextLines());
    }
  }

  /// The numbers of the lines that are in use as secrets although they look like text.
  public List<Integer> secretTextLines() {
    return contexts.textLines();
  }

  /// The fingerprints of the accepted secrets, first the presented one; empty for certificates.
  public List<String> secretFingerprints() {
    return contexts.fingerprints();
  }

  /// Why the current files cannot be used, so that a restart would fail; empty if they can.
  public String reloadFailure() {
    return lastError;
  }

  /// Creates the engine for a connection that was opened to this member.
  ///
  /// @param protocols the ALPN protocols to offer (RFC 7301), the preferred one first
  public SSLEngine serverEngine(String... protocols) {
    var engine = contexts.server().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setSSLParameters(ofServer(engine.getSSLParameters(), protocols));
    return engine;
  }

  /// Does the handshake of a connection that was opened to this process, on the calling thread.
  ///
  /// @param accepted is closed with the returned socket
  /// @param protocols the ALPN protocols to offer (RFC 7301), the preferred one first
  /// @throws IOException if the handshake fails
  public SSLSocket serverSocket(Socket accepted, String... protocols) throws IOException {
    var factory = contexts.server().getSocketFactory();
    var socket = (SSLSocket) factory.createSocket(accepted, null, true);
    socket.setSSLParameters(ofServer(socket.getSSLParameters(), protocols));
    socket.startHandshake();
    return socket;
  }

  private SSLParameters ofServer(SSLParameters parameters, String... protocols) {
    settings.protocols().apply(parameters);
    parameters.setApplicationProtocols(protocols);
    parameters.setNeedClientAuth(settings.requiresClientCertificate());
    return parameters;
  }

  /// The user name in a client's certificate: its common name, if clients are authenticated by
  /// certificates (`--client-cert-auth`). With only a trusted CA, certificates allow a client to
  /// connect but do not make it a user.
  ///
  /// @param session the session of a completed handshake
  /// @return null if the client is not a user by its certificate, for example because that has no
  ///   common name
  public @Nullable String certificateUser(SSLSession session) {
    var name = settings.clientCertAuth() ? commonName(session) : null;
    return name == null || name.isEmpty() ? null : name;
  }

  /// The end of a chain that a client has shown, by the CAs that are trusted when it is asked.
  public ClientChain clientChain(List<X509Certificate> shown) {
    return new ClientChain(shown, () -> contexts.cas());
  }

  /// Whether the certificate of the other side names an application instead of a member.
  ///
  /// @param session the session of a completed handshake
  public static boolean isApplication(SSLSession session) {
    return APPLICATION.equals(commonName(session));
  }

  /// The common name in the certificate of the other side; null if it has shown none.
  private static @Nullable String commonName(SSLSession session) {
    try {
      return session.getPeerCertificates()[0] instanceof X509Certificate certificate
          ? CommonName.of(certificate)
          : null;
    } catch (SSLPeerUnverifiedException | CertificateException nobody) {
      return null;
    }
  }

  /// Creates the engine for a connection that this member opens. The certificate of the other side
  /// must be valid for the host, if it comes from a CA.
  public SSLEngine clientEngine(String host, int port) {
    var engine = contexts.client().createSSLEngine(host, port);
    engine.setUseClientMode(true);
    var parameters = engine.getSSLParameters();
    settings.protocols().apply(parameters);
    if (comparesHosts()) {
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    engine.setSSLParameters(parameters);
    return engine;
  }

  /// Whether certificates come from a CA, so that the hosts in them are those of their owners.
  public boolean comparesHosts() {
    return settings.source() instanceof CertificateSource.Files;
  }

  /// Whether both sides know each other by a secret, so that all of them are processes of Sampo.
  public boolean hasSecret() {
    return settings.source() instanceof CertificateSource.Secret;
  }

  /// Time until the server's certificate or its CA expires; negative after that.
  public double secondsToExpiry() {
    return Duration.between(clock.instant(), contexts.expiry()).toMillis() / 1e3;
  }

  /// Runs the cryptographic operations of handshakes. They take a few milliseconds each, and would
  /// delay other connections on an event loop.
  public Executor handshakes() {
    return handshakes;
  }

  @Override
  public void close() {
    reloader.close();
    handshakes.shutdown();
  }
}
