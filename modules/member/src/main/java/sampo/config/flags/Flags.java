package sampo.config.flags;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import sampo.config.GivenFlags;
import sampo.config.HttpUrl;
import sampo.config.InitialCluster;
import sampo.config.InvalidSettings;
import sampo.config.Libraries;
import sampo.config.SecuritySettings;
import sampo.config.Settings;
import sampo.config.Urls;

/// The command-line flags of a member. Names and defaults are those of etcd.
@Command(name = "server", preprocessor = FlagNames.class)
public final class Flags {

  private static final String CLIENT_URL = "http://localhost:2379";

  /// The default of both flags for peer URLs.
  public static final String PEER_URL = "http://localhost:2380";

  @Option(
      names = "--name",
      paramLabel = "NAME",
      defaultValue = "default",
      description = "Name of this member (default: default).")
  private String name = "";

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "Data directory of the member (default: NAME.etcd).")
  private @Nullable Path dataDir;

  @Option(
      names = "--listen-client-urls",
      paramLabel = "URL[,URL]",
      description = "URLs to listen on for clients (default: " + CLIENT_URL + ").")
  private @Nullable String listenClientUrls;

  @Option(
      names = "--advertise-client-urls",
      paramLabel = "URL[,URL]",
      description = "Client URLs to advertise; required with --listen-client-urls.")
  private @Nullable String advertiseClientUrls;

  @Option(
      names = "--listen-peer-urls",
      paramLabel = "URL",
      defaultValue = PEER_URL,
      description = "URL to listen on for peers (default: " + PEER_URL + ").")
  private String listenPeerUrls = "";

  @Option(
      names = "--initial-advertise-peer-urls",
      paramLabel = "URL",
      description =
          "Peer URL to advertise to other members (default: the one in the member's data, or "
              + PEER_URL
              + ").")
  private @Nullable String initialAdvertisePeerUrls;

  @Option(
      names = "--initial-cluster",
      paramLabel = "NAME=URL[,NAME=URL]",
      description = "Initial members of the cluster (default: only this one).")
  private @Nullable String initialCluster;

  @Option(
      names = "--initial-cluster-state",
      paramLabel = "new|existing|auto",
      defaultValue = "new",
      description =
          "What a member without data does. new: bootstrap the cluster with the others; existing:"
              + " join a running cluster that it was added to; auto: add itself to a running"
              + " cluster, or bootstrap one if there is none (default: new).")
  private String initialClusterState = "";

  @Option(
      names = "--initial-cluster-token",
      paramLabel = "TOKEN",
      defaultValue = "etcd-cluster",
      description = "Token that distinguishes clusters with the same URLs (default: etcd-cluster).")
  private String initialClusterToken = "";

  @Option(
      names = "--heartbeat-interval",
      paramLabel = "MS",
      defaultValue = "100",
      description = "Heartbeat interval in milliseconds (default: 100).")
  private int heartbeatIntervalMs;

  @Option(
      names = "--election-timeout",
      paramLabel = "MS",
      defaultValue = "1000",
      description = "Election timeout in milliseconds (default: 1000).")
  private int electionTimeoutMs;

  @Option(
      names = "--config-file",
      paramLabel = "YAML",
      description = "Configuration file; other flags and environment variables are then ignored.")
  private @Nullable Path configFile;

  @Mixin private final TlsFlags tls = new TlsFlags();
  @Mixin private final ServiceFlags service = new ServiceFlags();
  @Mixin private final LogFlags log = new LogFlags();

  /// The configuration file; null if there is none.
  @Nullable Path configFile() {
    return configFile == null || configFile.toString().isEmpty() ? null : configFile;
  }

  /// The value of a flag, or its default if it is empty: scripts leave a flag empty if they have no
  /// value for it.
  private static String orElse(@Nullable String value, String otherwise) {
    return value == null || value.isEmpty() ? otherwise : value;
  }

  /// The data folder. The first release took an empty flag for the current folder, and may have
  /// left data there.
  private Path folder() {
    Path usual = Path.of(name + ".etcd");
    if (dataDir == null || (dataDir.toString().isEmpty() && !Files.exists(Path.of("member")))) {
      return usual;
    }
    return dataDir;
  }

  /// Parses command-line flags, written as `--name=a` or `--name a`. Environment variables are
  /// ignored. Flags that have no effect are logged.
  ///
  /// @throws InvalidSettings if a flag is unknown or a value is wrong, if a library is too old, or
  ///   if a member without data would lack the protection or the data that a flag asks for
  public static Settings parse(String... flags) {
    Libraries.requireUsable();
    var configuration = Configuration.parse(flags);
    Settings settings = configuration.settings();
    RecoveryFlags.requireNoneForEmbedded(settings.service().membership());
    if (settings.service().membership().restore().isOn()) {
      configuration =
          configuration.withUnmet(
              "--initial-snapshot has no effect in an application: restore the data directory"
                  + " with \"sampo snapshot restore\" first");
    }
    configuration.requireMet();
    configuration.notes().forEach(LoggerFactory.getLogger("sampo.node")::warn);
    return settings;
  }

  /// Nobody outside a container reaches the address at which etcd listens by default.
  ///
  /// @param host empty to keep that default
  void defaultToContainer(String host) {
    if (!host.isEmpty() && orElse(listenClientUrls, "").isEmpty()) {
      listenClientUrls = "http://0.0.0.0:2379";
      advertiseClientUrls = orElse(advertiseClientUrls, "http://" + host + ":2379");
    }
  }

  /// @throws InvalidSettings if a value is wrong, or if values contradict each other
  Settings settings() {
    if (!orElse(listenClientUrls, "").isEmpty() && orElse(advertiseClientUrls, "").isEmpty()) {
      throw new InvalidSettings(
          "--advertise-client-urls is required when --listen-client-urls is set explicitly");
    }
    var peerUrls =
        Urls.parseForPeers(
            "--initial-advertise-peer-urls", orElse(initialAdvertisePeerUrls, PEER_URL));
    try {
      var first = firstMembers(peerUrls);
      var state = state(first);
      var members = state.joinsByItself() ? first.including(name, peerUrls) : first;
      return settings(peerUrls, members, state, null);
    } catch (InvalidSettings wrong) {
      if (peerUrls.isEmpty() || peerListeners().isEmpty() || !mayHaveData(folder())) {
        throw wrong;
      }
      // An error of any other flag occurs again.
      var own = List.of(peerUrls.getFirst().withSchemeOf(peerListeners().getFirst()));
      var alone = new InitialCluster(Map.of(name, own), initialClusterToken);
      var state = state(alone).withoutBootstrap();
      var recovery = service.settings().membership();
      boolean recovers = recovery.restore().automatic() || recovery.survivor() != null;
      return settings(
          own, alone, recovers ? Settings.ClusterState.JOINING : state, wrong.getMessage());
    }
  }

  /// Whether a member or a restore has written the directory. The startup then finds out whether
  /// the data name the members ([GivenFlags#requireConsistent]).
  static boolean mayHaveData(Path dataDir) {
    return Stream.of("member/manifest", "member/wal", "member.taking-over")
        .map(dataDir::resolve)
        .anyMatch(Files::exists);
  }

  private List<HttpUrl> peerListeners() {
    return Urls.parseForPeers("--listen-peer-urls", orElse(listenPeerUrls, PEER_URL));
  }

  private Settings settings(
      List<HttpUrl> peerUrls,
      InitialCluster members,
      Settings.ClusterState state,
      @Nullable String error) {
    boolean hasUrl = !orElse(initialAdvertisePeerUrls, "").isEmpty() && !peerUrls.isEmpty();
    return new Settings(
        name,
        folder(),
        Urls.parseForClients("--listen-client-urls", orElse(listenClientUrls, CLIENT_URL)),
        Urls.parseForClients("--advertise-client-urls", orElse(advertiseClientUrls, CLIENT_URL)),
        peerListeners(),
        peerUrls,
        members,
        state,
        Duration.ofMillis(heartbeatIntervalMs),
        Duration.ofMillis(electionTimeoutMs),
        new SecuritySettings(tls.clients(), tls.peers(), service.auth()),
        service.settings(),
        log.settings(),
        new GivenFlags(hasUrl ? peerUrls.getFirst() : null, error, false));
  }

  private InitialCluster firstMembers(List<HttpUrl> peerUrls) {
    return initialCluster == null
        ? new InitialCluster(Map.of(name, peerUrls), initialClusterToken)
        : InitialCluster.parse(initialCluster, initialClusterToken);
  }

  private Settings.ClusterState state(InitialCluster firstMembers) {
    return switch (initialClusterState.toLowerCase(Locale.ROOT)) {
      case "new" -> Settings.ClusterState.NEW;
      case "existing" -> Settings.ClusterState.EXISTING;
      case "auto" ->
          firstMembers.members().containsKey(name)
              ? Settings.ClusterState.AUTO
              : Settings.ClusterState.JOINING;
      default ->
          throw new InvalidSettings(
              "--initial-cluster-state is new, existing or auto, not \"%s\""
                  .formatted(initialClusterState));
    };
  }
}
