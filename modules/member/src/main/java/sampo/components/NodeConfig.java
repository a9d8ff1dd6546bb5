package sampo.components;

import actors.LessorState;
import actors.RaftSettings;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.ApplicationConf;
import sampo.config.HttpUrl;
import sampo.config.IntegritySettings.FeatureGate;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.config.SpaceSettings;
import sampo.datadir.DataDirectory;
import sampo.memory.ClientMemory;
import sampo.memory.MemoryPlan;
import sampo.peerport.MemberRefProvider;
import sampo.peerport.PeerPortSettings;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.raft.journal.JournalSettings;
import sampo.remoting.HostNameDns;
import sampo.service.request.Quota;
import sampo.service.request.RequestLimits;
import sampo.state.lease.LeaseTimes;
import sampo.state.mvcc.IndexCheckpoint;
import sampo.state.mvcc.StoreLimits;
import sampo.state.watch.WatchLimits;
import sampo.util.text.HostNames;
import sampo.util.time.Time;

/// The configuration of one member: its flags combined with `application.conf`. Flags win.
public final class NodeConfig {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// The name of the actor system, which is part of every member's Pekko address.
  public static final String SYSTEM = "sampo";

  /// The Pekko cluster role of every member. A second role has the member's name appended. Roles of
  /// Raft are not among them: they change, and those of a Pekko node cannot.
  private static final String ROLE = "sampo";

  /// Bytes that a message between members may take in addition to its largest entry.
  private static final long MESSAGE_OVERHEAD = 768 << 10;

  /// An application that embeds a member may have Cluster Sharding on its class path. Its check
  /// would keep the member from joining those without that library.
  private static final Map<String, Object> NO_SHARDING_CHECK =
      Map.of("pekko.cluster.configuration-compatibility-check.checkers.pekko-cluster-sharding", "");

  private final Settings settings;
  private final Config file;
  private final MemoryPlan memory;

  public NodeConfig(Settings settings) {
    this(settings, Map.of());
  }

  NodeConfig(Settings settings, Map<String, Object> more) {
    this.settings = settings;
    Config defaults = ApplicationConf.load();
    var whole =
        ConfigFactory.parseMap(more)
            .withFallback(ConfigFactory.parseMap(overrides(settings)))
            .withFallback(ConfigFactory.parseMap(NO_SHARDING_CHECK))
            .withFallback(ConfigFactory.parseMap(journal(settings)))
            .withFallback(ConfigFactory.parseMap(remoting(settings, defaults)))
            .withFallback(defaults);
    this.memory = memoryPlan(whole);
    this.file = memory.config();
  }

  private static MemoryPlan memoryPlan(Config config) {
    try {
      return MemoryPlan.of(config);
    } catch (IllegalArgumentException unusable) {
      throw new InvalidSettings(String.valueOf(unusable.getMessage()));
    }
  }

  /// This configuration, with LevelDB in Java for the journal and the store.
  public NodeConfig withLevelDbInJava() {
    return new NodeConfig(
        settings,
        Map.of("sampo.store.native", false, "pekko.persistence.journal.leveldb.native", false));
  }

  /// The frames of remoting hold the largest request of an application, and the messages of Raft.
  private static Map<String, Object> remoting(Settings settings, Config defaults) {
    long largest =
        LongStream.of(
                settings.service().requests().maxBytes(),
                defaults.getBytes("sampo.raft.max-append-bytes"),
                defaults.getBytes("sampo.raft.max-forward-bytes"))
            .max()
            .orElseThrow();
    return PeerPortSettings.of(defaults, largest + MESSAGE_OVERHEAD, settings.electionTimeout());
  }

  /// Whether the peer URLs have TLS, or the members share a secret.
  public boolean usesPeerTls() {
    return settings.security().peers().isForAllUrls()
        || settings.listenPeerUrls().getFirst().secure();
  }

  /// Addresses and roles of this member. Pekko's shutdown hooks are off because they would stop
  /// actors and remoting as soon as the JVM gets a signal, while calls are still in flight. The
  /// seed nodes in a `reference.conf` of an application are not those of its member.
  private static Map<String, Object> overrides(Settings settings) {
    HttpUrl advertised = settings.initialAdvertisePeerUrls().getFirst();
    HttpUrl bound = settings.listenPeerUrls().getFirst();
    return Map.of(
        "pekko.actor.provider", MemberRefProvider.class.getName(),
        "pekko.remote.artery.canonical.hostname", HostNames.inPekko(advertised.host()),
        "pekko.remote.artery.canonical.port", advertised.port(),
        "pekko.remote.artery.bind.hostname", bound.host(),
        "pekko.remote.artery.bind.port", bound.port(),
        "pekko.remote.artery.advanced.tcp.outbound-client-hostname", localAddress(settings),
        "pekko.cluster.roles", List.of(ROLE, ROLE + "-" + settings.name()),
        "pekko.cluster.seed-nodes", List.of(),
        "pekko.io.dns.inet-address.provider-object", HostNameDns.class.getName(),
        "pekko.jvm-shutdown-hooks", false);
  }

  /// The address from which this member connects to others; empty if the system chooses one. With
  /// the feature gate, it is the first advertised peer address that other machines can reach, as in
  /// etcd.
  private static String localAddress(Settings settings) {
    return settings.service().integrity().isOn(FeatureGate.SetMemberLocalAddr)
        ? settings.initialAdvertisePeerUrls().stream()
            .map(HttpUrl::host)
            .filter(NodeConfig::isReachable)
            .findFirst()
            .orElse("")
        : "";
  }

  private static boolean isReachable(String host) {
    try {
      var address = InetAddress.ofLiteral(host);
      return !address.isLoopbackAddress() && !address.isAnyLocalAddress();
    } catch (IllegalArgumentException name) {
      return false;
    }
  }

  private static Map<String, Object> journal(Settings settings) {
    Path member = memberDir(settings);
    return Map.of(
        "pekko.persistence.journal.leveldb.dir", DataDirectory.journal(member).toString(),
        "pekko.persistence.journal.leveldb.fsync", settings.service().integrity().syncsLog(),
        "pekko.persistence.snapshot-store.local.dir",
            DataDirectory.journalIndex(member).toString());
  }

  private static Path memberDir(Settings settings) {
    return DataDirectory.of(settings.dataDir());
  }

  public Settings settings() {
    return settings;
  }

  /// The whole `application.conf`: the sections of Sampo, with sizes in bytes, and those of Pekko.
  public Config file() {
    return file;
  }

  // -- folders and addresses

  /// The folder of all data of the member.
  public Path memberDir() {
    return memberDir(settings);
  }

  public Path storeDir() {
    return DataDirectory.store(memberDir());
  }

  /// The folder of a generated certificate, the same as in etcd.
  ///
  /// @param side `client` or `peer`
  Path fixtures(String side) {
    return settings.dataDir().resolve("fixtures").resolve(side);
  }

  /// The Pekko address of each member, such as `pekko://sampo@10.0.0.1:2380`. A member without a
  /// URL that remoting can use has none.
  static Map<MemberId, String> addresses(Membership members) {
    Map<MemberId, String> addresses = new LinkedHashMap<>();
    members
        .peerUrls()
        .forEach((id, urls) -> {
          String address = firstAddress(id, urls);
          if (address != null) {
            addresses.put(id, address);
          }
        });
    return addresses;
  }

  private static @Nullable String firstAddress(MemberId member, List<String> urls) {
    InvalidSettings reason = null;
    for (String url : urls) {
      try {
        return address(HttpUrl.parse(url));
      } catch (InvalidSettings unusable) {
        reason = unusable;
      }
    }
    if (reason != null) {
      LOGGER.warn("member {} cannot be reached: {}", member, reason.getMessage());
    }
    return null;
  }

  public static String address(HttpUrl url) {
    String host =
        url.host().indexOf(':') >= 0 ? "[" + url.host() + "]" : HostNames.inPekko(url.host());
    return "pekko://" + SYSTEM + "@" + host + ":" + url.port();
  }

  /// The [HttpUrl#address] in a result of [#address].
  public static String hostAndPort(String address) {
    int port = address.lastIndexOf(':');
    return HostNames.ofPekko(address.substring(address.indexOf('@') + 1, port))
        + address.substring(port);
  }

  // -- Raft and the store

  public RaftSettings raft() {
    return RaftSettings.of(
        file,
        settings.heartbeatInterval(),
        settings.electionTimeout(),
        firstElection(),
        settings.service().requests().maxBytes());
  }

  private RaftSettings.FirstElection firstElection() {
    if (settings.initialClusterState() == Settings.ClusterState.TRANSIENT) {
      return RaftSettings.FirstElection.AT_ONCE;
    }
    return settings.service().membership().electionTickAdvance()
        ? RaftSettings.FirstElection.EARLY
        : RaftSettings.FirstElection.LATE;
  }

  public JournalSettings journal() {
    return JournalSettings.of(file);
  }

  StoreLimits store() {
    return StoreLimits.of(memory);
  }

  IndexCheckpoint indexCheckpoint() {
    return new IndexCheckpoint(
        DataDirectory.storeIndex(memberDir()).resolve("checkpoint"),
        file.getLong("sampo.store.checkpoint-revisions"));
  }

  // -- services

  public RequestLimits limits() {
    var requests = settings.service().requests();
    return RequestLimits.of(
        file,
        requests.maxBytes(),
        requests.maxTxnOps(),
        settings.electionTimeout(),
        raft().leaderTimeout());
  }

  public WatchLimits watch() {
    return WatchLimits.of(file, limits().maxMessageBytes());
  }

  public LessorState.Limits leases() {
    var lease = file.getConfig("sampo.lease");
    return new LessorState.Limits(
        new LeaseTimes(
            settings.electionTimeout(), checkpointInterval(), lease.getInt("max-expiring")),
        limits().requestTimeout(),
        lease.getDuration("retry-interval"),
        lease.getInt("max-waiting"));
  }

  private Duration checkpointInterval() {
    return settings.service().integrity().isOn(FeatureGate.LeaseCheckpoint)
        ? file.getDuration("sampo.lease.checkpoint-interval")
        : Duration.ZERO;
  }

  public MemoryPlan memory() {
    return memory;
  }

  /// The memory that clients can make the member hold.
  ///
  /// @param index the current bytes of the index of keys
  /// @param members the current number of members
  ClientMemory clientMemory(LongSupplier index, IntSupplier members, Time time) {
    return memory.clients(
        index,
        members,
        limits().maxMessageBytes(),
        file.getDuration("sampo.limits.request-patience"),
        time);
  }

  /// Bytes of live data that the store may hold; negative without a quota.
  public long quota() {
    long bytes = settings.service().space().quotaBytes();
    return bytes == SpaceSettings.NO_QUOTA ? -1 : bytes;
  }

  Quota.Bounds quotaBounds() {
    double fraction = file.getDouble("sampo.store.quota-low-water");
    if (fraction <= 0 || fraction > 1) {
      throw new InvalidSettings("sampo.store.quota-low-water must be above 0 and at most 1");
    }
    long quota = quota();
    long lowWater = quota < 0 ? Long.MAX_VALUE : (long) (quota * fraction);
    return new Quota.Bounds(quota, lowWater, file.getDuration("sampo.store.quota-alarm-hold"));
  }
}
