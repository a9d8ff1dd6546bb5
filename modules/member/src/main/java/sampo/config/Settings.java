package sampo.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import sampo.raft.MemberId;
import sampo.tls.TlsSettings;

/// The settings of one member, from etcd's flags
/// (https://etcd.io/docs/latest/op-guide/configuration/). The constructor checks them.
///
/// Settings that have no flag in etcd are in `application.conf`.
///
/// @param name the member's name, unique in its cluster
/// @param dataDir the folder of all data of the member
/// @param listenClientUrls URLs at which the member listens for clients
/// @param advertiseClientUrls URLs at which clients can reach this member; shown in the member list
/// @param listenPeerUrls URLs at which the member may listen for peers; it listens at the first
///   one, which has the port of `initialAdvertisePeerUrls` if any of them has
/// @param initialAdvertisePeerUrls URLs at which peers can reach this member
/// @param initialCluster the initial members of the cluster, including this one
/// @param initialClusterState whether the cluster is new or exists already
/// @param heartbeatInterval time between two heartbeats of the leader
/// @param electionTimeout time without heartbeats after which a follower starts an election
/// @param security TLS and users
/// @param service limits and options of the services
/// @param log level, format and outputs of the log
/// @param given the `--initial-` flags before the data have replaced any of them
public record Settings(
    String name,
    Path dataDir,
    List<HttpUrl> listenClientUrls,
    List<HttpUrl> advertiseClientUrls,
    List<HttpUrl> listenPeerUrls,
    List<HttpUrl> initialAdvertisePeerUrls,
    InitialCluster initialCluster,
    ClusterState initialClusterState,
    Duration heartbeatInterval,
    Duration electionTimeout,
    SecuritySettings security,
    ServiceSettings service,
    LogSettings log,
    GivenFlags given) {

  private static final Duration LONGEST_ELECTION_TIMEOUT = Duration.ofSeconds(50);
  private static final int HEARTBEATS_PER_ELECTION = 5;

  /// The way by which a member without data becomes part of its cluster
  /// (`--initial-cluster-state`).
  public enum ClusterState {
    /// `new`: it begins the cluster, with the others that `--initial-cluster` names.
    NEW,
    /// `existing`: it joins the cluster once an operator has added it.
    EXISTING,
    /// `auto`, for a member that `--initial-cluster` names: it joins the cluster if that runs, and
    /// begins it otherwise.
    AUTO,
    /// `auto`, for any other member: it joins the cluster as soon as that runs.
    JOINING,
    /// For a member of a test, whose data end with its cluster: it begins the cluster without a
    /// wait, because no earlier one can exist. No flag says so.
    TRANSIENT;

    /// Whether the member asks the others to add it. One that an operator has removed does not.
    public boolean joinsByItself() {
      return this == AUTO || this == JOINING;
    }

    /// This state for a member that must not bootstrap a cluster.
    public ClusterState withoutBootstrap() {
      return joinsByItself() ? JOINING : EXISTING;
    }
  }

  /// @throws InvalidSettings if the settings contradict each other or break a rule of etcd
  public Settings {
    dataDir = dataDir.toAbsolutePath().normalize();
    listenClientUrls = some("--listen-client-urls", listenClientUrls);
    listenPeerUrls = some("--listen-peer-urls", listenPeerUrls);
    Urls.bindable("--listen-client-urls", listenClientUrls);
    Urls.bindable("--listen-peer-urls", listenPeerUrls);
    advertiseClientUrls = some("--advertise-client-urls", advertiseClientUrls);
    initialAdvertisePeerUrls = some("--initial-advertise-peer-urls", initialAdvertisePeerUrls);
    if (initialAdvertisePeerUrls.stream().anyMatch(url -> url.port() == 0)) {
      throw new InvalidSettings("--initial-advertise-peer-urls: other members need a port, not 0");
    }
    if (name.isBlank()) {
      throw new InvalidSettings("--name is empty");
    }
    listenPeerUrls =
        ListenPeerUrls.chosenFirst(listenPeerUrls, initialAdvertisePeerUrls.getFirst());
    requireOwnSockets(listenClientUrls, listenPeerUrls, service);
    requireAdvertisedAsListed(initialCluster.urls(name), initialAdvertisePeerUrls);
    requireOnePeerUrl(initialCluster);
    requireOneScheme(initialCluster, listenPeerUrls);
    requireCertificate("--peer-cert-file and --peer-key-file", listenPeerUrls, security.peers());
    for (var urls : List.of(listenClientUrls, service.http().httpUrls())) {
      requireCertificate("--cert-file and --key-file", urls, security.clients());
    }
    for (HttpUrl url : service.http().metricsUrls()) {
      if (url.secure() && !security.clients().isOn()) {
        throw new InvalidSettings(
            "client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url "
                + url);
      }
    }
    requireTimes(heartbeatInterval, electionTimeout);
    service.backups().requireOutside(dataDir);
    requireRecoverable(service, initialClusterState);
  }

  private static void requireRecoverable(ServiceSettings service, ClusterState state) {
    boolean restores = service.membership().restore().automatic();
    if (restores && service.backups().location() == null) {
      throw new InvalidSettings("--auto-restore needs --backup-dir");
    }
    if ((restores || service.membership().survivor() != null) && !state.joinsByItself()) {
      throw new InvalidSettings(
          "--auto-restore and --continue-from need --initial-cluster-state=auto, with which a"
              + " member asks the others whether they have data");
    }
  }

  /// These settings for a cluster that began with a snapshot ([InitialCluster#origin]).
  public Settings beganWith(long origin) {
    return with(new InitialCluster(initialCluster.members(), initialCluster.token(), origin));
  }

  /// These settings for a member whose ids are known.
  public Settings identifiedAs(Identity identity) {
    return with(
        new InitialCluster(
            initialCluster.members(), initialCluster.token(), initialCluster.origin(), identity));
  }

  /// These settings with another state of the cluster.
  public Settings in(ClusterState state) {
    return with(initialCluster, state, service);
  }

  /// These settings for a member whose data name its cluster. If the flags have another URL for it,
  /// those of the others are outdated too, and are dropped. No cluster is bootstrapped from a list
  /// that was dropped or left out.
  ///
  /// @param hasPeers whether the data name other members
  public Settings resumingAt(HttpUrl peerUrl, boolean hasPeers) {
    var own = List.of(peerUrl.withSchemeOf(listenPeerUrls.getFirst()));
    var state = initialClusterState;
    if (own.equals(initialAdvertisePeerUrls)) {
      boolean isLeftOut =
          hasPeers && state == ClusterState.NEW && initialCluster.members().size() == 1;
      return with(
          initialCluster,
          isLeftOut ? state.withoutBootstrap() : state,
          service,
          given.resolved(),
          security);
    }
    var alone =
        new InitialCluster(
            Map.of(name, own),
            initialCluster.token(),
            initialCluster.origin(),
            initialCluster.identity());
    return with(alone, state.withoutBootstrap(), service, given.resolved(), security);
  }

  /// These settings with other peer URLs of this member.
  public Settings advertising(List<HttpUrl> peerUrls) {
    var members = new LinkedHashMap<>(initialCluster.members());
    members.put(name, peerUrls);
    return with(
        new InitialCluster(
            members, initialCluster.token(), initialCluster.origin(), initialCluster.identity()));
  }

  /// These settings with `--initial-snapshot`, and with the state `auto` that it needs.
  public Settings restoring(String snapshot) {
    return with(
        initialCluster, ClusterState.AUTO, service.with(service.membership().restoring(snapshot)));
  }

  /// These settings with an [AuthSettings#ifDisabled].
  public Settings requiringAuthentication(String error) {
    var required =
        new SecuritySettings(security.clients(), security.peers(), security.auth().required(error));
    return with(initialCluster, initialClusterState, service, given, required);
  }

  /// These settings with a [GivenFlags#ifEmpty].
  public Settings requiringData(String error) {
    var required = new GivenFlags(given.peerUrl(), given.error(), given.isResolved(), error);
    return with(initialCluster, initialClusterState, service, required, security);
  }

  /// These settings with `--force-new-cluster`.
  public Settings forced() {
    return with(initialCluster, initialClusterState, service.forced(true));
  }

  /// These settings without `--force-new-cluster`.
  public Settings unforced() {
    return with(initialCluster, initialClusterState, service.forced(false));
  }

  /// These settings for a member that listens at any free port, where no peer finds it.
  public Settings withoutPeerPort() {
    var url = HttpUrl.parse(listenPeerUrls.getFirst().text().replaceFirst("\\d+$", "0"));
    return at(dataDir, List.of(url));
  }

  /// These settings with another data directory.
  public Settings storedIn(Path directory) {
    return at(directory, listenPeerUrls);
  }

  private Settings at(Path directory, List<HttpUrl> peerUrls) {
    return new Settings(
        name,
        directory,
        listenClientUrls,
        advertiseClientUrls,
        peerUrls,
        initialAdvertisePeerUrls,
        initialCluster,
        initialClusterState,
        heartbeatInterval,
        electionTimeout,
        security,
        service,
        log,
        given);
  }

  private Settings with(InitialCluster cluster) {
    return with(cluster, initialClusterState, service);
  }

  private Settings with(InitialCluster cluster, ClusterState state, ServiceSettings service) {
    return with(cluster, state, service, given, security);
  }

  private Settings with(
      InitialCluster cluster,
      ClusterState state,
      ServiceSettings service,
      GivenFlags given,
      SecuritySettings security) {
    return new Settings(
        name,
        dataDir,
        listenClientUrls,
        advertiseClientUrls,
        listenPeerUrls,
        cluster.urls(name),
        cluster,
        state,
        heartbeatInterval,
        electionTimeout,
        security,
        service,
        log,
        given);
  }

  /// The id of this member.
  public MemberId memberId() {
    var identity = initialCluster.identity();
    return identity == null ? initialCluster.memberId(name) : identity.member();
  }

  private static void requireOwnSockets(
      List<HttpUrl> clients, List<HttpUrl> peers, ServiceSettings service) {
    List<HttpUrl> all = new ArrayList<>(clients);
    for (var others : List.of(peers, service.http().metricsUrls(), service.http().httpUrls())) {
      for (HttpUrl url : others) {
        if (url.port() != 0
            && all.stream().anyMatch(c -> c.port() == url.port() && c.host().equals(url.host()))) {
          throw new InvalidSettings("clients, peers and metrics cannot share " + url);
        }
      }
      all.addAll(others);
    }
  }

  private static List<HttpUrl> some(String flag, List<HttpUrl> urls) {
    if (urls.isEmpty()) {
      throw new InvalidSettings(flag + ": a URL is missing");
    }
    return Urls.distinct(urls);
  }

  /// One line for each setting that has no effect in combination with the others.
  public List<String> notes() {
    var certificates =
        Stream.of(
            note("clients", clientSockets(), security.clients()),
            note("peers", listenPeerUrls, security.peers()));
    var unheard =
        listenPeerUrls.stream()
            .skip(1)
            .map(
                ("--listen-peer-urls: this member does not listen at %s, because the others know it"
                        + " by one address")
                    ::formatted);
    var unixSockets =
        listenPeerUrls.stream()
            .filter(HttpUrl::isLoopbackForUnix)
            .map(url ->
                "%s: members cannot use Unix sockets, so this one listens at 127.0.0.1:%d"
                    .formatted(url, url.port()));
    return Stream.of(
            certificates.flatMap(Optional::stream),
            unheard,
            unixSockets,
            service.integrity().notes().stream(),
            service.membership().notes().stream())
        .flatMap(notes -> notes)
        .toList();
  }

  private static Optional<String> note(String side, List<HttpUrl> urls, TlsSettings tls) {
    return tls.isOn() && !tls.isForAllUrls() && urls.stream().noneMatch(HttpUrl::secure)
        ? Optional.of("certificates for %s have no effect: no URL is https".formatted(side))
        : Optional.empty();
  }

  /// All URLs at which the member listens for clients, over gRPC or HTTP/1.1.
  public List<HttpUrl> clientSockets() {
    return Stream.of(listenClientUrls, service.http().metricsUrls(), service.http().httpUrls())
        .flatMap(List::stream)
        .toList();
  }

  private static void requireCertificate(String flag, List<HttpUrl> urls, TlsSettings tls) {
    for (HttpUrl url : urls) {
      if (url.secure() && !tls.isOn()) {
        throw new InvalidSettings("%s must both be given for %s".formatted(flag, url));
      }
    }
  }

  /// Pekko remoting uses TLS for all peers or for none.
  private static void requireOneScheme(InitialCluster cluster, List<HttpUrl> listenPeerUrls) {
    boolean secure = listenPeerUrls.getFirst().secure();
    for (List<HttpUrl> urls : cluster.members().values()) {
      for (HttpUrl url : urls) {
        if (url.secure() != secure) {
          throw new InvalidSettings(
              "peers are all at http or all at https: %s and %s"
                  .formatted(listenPeerUrls.getFirst(), url));
        }
      }
    }
  }

  private static void requireAdvertisedAsListed(List<HttpUrl> listed, List<HttpUrl> advertised) {
    for (HttpUrl url : listed) {
      if (!advertised.contains(url)) {
        throw new InvalidSettings(
            "--initial-cluster has %s but missing from --initial-advertise-peer-urls=%s"
                .formatted(url, join(advertised)));
      }
    }
    for (HttpUrl url : advertised) {
      if (!listed.contains(url)) {
        throw new InvalidSettings(
            "--initial-advertise-peer-urls has %s but missing from --initial-cluster=%s"
                .formatted(url, join(listed)));
      }
    }
  }

  private static String join(List<HttpUrl> urls) {
    return String.join(",", urls.stream().map(HttpUrl::text).toList());
  }

  /// Pekko remoting knows each member by one address.
  private static void requireOnePeerUrl(InitialCluster cluster) {
    cluster
        .members()
        .forEach((name, urls) -> {
          if (urls.size() > 1) {
            throw new InvalidSettings(
                "--initial-cluster: members know each other by one URL, and %s has %s"
                    .formatted(name, join(urls)));
          }
        });
  }

  private static void requireTimes(Duration heartbeatInterval, Duration electionTimeout) {
    long heartbeat = heartbeatInterval.toMillis();
    long election = electionTimeout.toMillis();
    if (heartbeat < 1) {
      throw new InvalidSettings(
          "--heartbeat-interval must be >0 (set to %dms)".formatted(heartbeat));
    }
    if (election < 1) {
      throw new InvalidSettings("--election-timeout must be >0 (set to %dms)".formatted(election));
    }
    if (election < HEARTBEATS_PER_ELECTION * heartbeat) {
      throw new InvalidSettings(
          "--election-timeout[%dms] should be at least as 5 times as --heartbeat-interval[%dms]"
              .formatted(election, heartbeat));
    }
    if (electionTimeout.compareTo(LONGEST_ELECTION_TIMEOUT) > 0) {
      throw new InvalidSettings(
          "--election-timeout[%dms] is too long, and should be set less than %dms"
              .formatted(election, LONGEST_ELECTION_TIMEOUT.toMillis()));
    }
  }
}
