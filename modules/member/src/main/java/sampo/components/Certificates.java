package sampo.components;

import actors.peers.PeerAddresses;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.jspecify.annotations.Nullable;
import sampo.config.HttpUrl;
import sampo.config.Settings;
import sampo.config.ThreadCount;
import sampo.datadir.StoredSecrets;
import sampo.monitoring.metrics.Metrics;
import sampo.peerport.PeerTls;
import sampo.raft.MemberId;
import sampo.remoting.SealedConfig;
import sampo.tls.CertificateSource;
import sampo.tls.LiveTls;
import sampo.tls.TlsSettings;

/// The TLS certificates of a member: one for the client URLs, one for the peer URLs.
public final class Certificates implements AutoCloseable {

  private final @Nullable LiveTls clients;
  private final @Nullable LiveTls peers;
  private volatile @Nullable PeerTls peerPort;

  private Certificates(@Nullable LiveTls clients, @Nullable LiveTls peers) {
    this.clients = clients;
    this.peers = peers;
  }

  /// Loads the certificates that the URLs need, or generates them, and starts to watch their files
  /// for changes.
  ///
  /// @throws sampo.tls.InvalidTls if a file cannot be used
  public static Certificates open(Settings settings, NodeConfig config, Metrics metrics) {
    return open(settings, config, metrics, false);
  }

  /// @param isClaimed whether this process has locked the data directory
  static Certificates open(
      Settings settings, NodeConfig config, Metrics metrics, boolean isClaimed) {
    var clients = live("client", settings.security().clients(), settings.clientSockets(), config);
    var ofPeers = settings.security().peers();
    var peers =
        ofPeers.source() instanceof CertificateSource.Secret secret
            ? LiveTls.open(
                ofPeers, secret, StoredSecrets.of(config.memberDir(), isClaimed), options(config))
            : live("peer", ofPeers, settings.listenPeerUrls(), config);
    register(metrics, "client", clients);
    register(metrics, "peer", peers);
    return new Certificates(clients, peers);
  }

  private static @Nullable LiveTls live(
      String side, TlsSettings settings, List<HttpUrl> urls, NodeConfig config) {
    if (!settings.isOn() || urls.stream().noneMatch(HttpUrl::secure)) {
      return null;
    }
    Path folder = config.fixtures(side);
    var hosts = urls.stream().map(HttpUrl::host).distinct().toList();
    return LiveTls.open(side, settings, folder, hosts, options(config));
  }

  private static LiveTls.Options options(NodeConfig config) {
    var tls = config.file().getConfig("sampo.tls");
    return new LiveTls.Options(
        tls.getDuration("look-interval"), ThreadCount.HANDSHAKES.in(config.file()));
  }

  private static void register(Metrics metrics, String side, @Nullable LiveTls tls) {
    if (tls != null) {
      metrics.gauge(
          "sampo_%s_certificate_expiry_seconds".formatted(side),
          "Seconds until the certificate shown to %ss is good no more.".formatted(side),
          tls::secondsToExpiry);
    }
  }

  /// The certificate for a client URL; null if the URL is without TLS.
  public @Nullable LiveTls clients(HttpUrl url) {
    return url.secure() ? clients : null;
  }

  /// The user name in the certificate of a client's connection; null if there is none.
  public @Nullable String userOf(SSLSession session) {
    return clients == null ? null : clients.certificateUser(session);
  }

  /// The setup of the actor system, with TLS for its remoting if the settings ask for that.
  public ActorSystemSetup setup(NodeConfig config, PeerAddresses cluster) {
    var setup = ActorSystemSetup.create(SealedConfig.bootstrap(config.file()));
    if (!config.usesPeerTls()) {
      return setup;
    }
    var tls = new PeerTls(Objects.requireNonNull(peers, "peer certificate"), cluster);
    peerPort = tls;
    return setup.withSetup(tls);
  }

  /// Whether a member runs, but TLS has recently rejected a connection to it.
  public boolean hasFailedHandshake(MemberId member) {
    var tls = peerPort;
    return tls != null && tls.hasFailedHandshake(member);
  }

  /// The fingerprints of the peer secrets, first the presented one; empty without a secret.
  public List<String> secretFingerprints() {
    return peers == null ? List.of() : peers.secretFingerprints();
  }

  /// As [LiveTls#secretTextLines].
  public List<Integer> secretTextLines() {
    return peers == null ? List.of() : peers.secretTextLines();
  }

  /// Why the current files cannot be used, so that a restart would fail.
  public List<String> reloadFailures() {
    return Stream.of(clients, peers)
        .filter(Objects::nonNull)
        .map(LiveTls::reloadFailure)
        .filter(failure -> !failure.isEmpty())
        .distinct()
        .toList();
  }

  @Override
  public void close() {
    Stream.of(clients, peers).filter(Objects::nonNull).forEach(LiveTls::close);
  }
}
