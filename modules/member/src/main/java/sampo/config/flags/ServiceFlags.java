package sampo.config.flags;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import sampo.config.AuthSettings;
import sampo.config.AutoCompaction;
import sampo.config.ConnectionSettings;
import sampo.config.LeaderPriorities;
import sampo.config.MembershipSettings;
import sampo.config.RequestSettings;
import sampo.config.RoleSettings;
import sampo.config.ServiceSettings;
import sampo.config.SpaceSettings;
import sampo.config.WatchSettings;

/// The flags of the services of a member.
final class ServiceFlags {

  @Option(
      names = "--max-request-bytes",
      paramLabel = "BYTES",
      defaultValue = "1572864",
      description = "Maximum size of a request, up to 67108864 (default: ${DEFAULT-VALUE}).")
  private int maxRequestBytes;

  @Option(
      names = "--max-txn-ops",
      paramLabel = "N",
      defaultValue = "128",
      description =
          "Maximum operations in each level of a transaction (default: ${DEFAULT-VALUE}).")
  private int maxTxnOps;

  @Option(
      names = "--max-concurrent-streams",
      paramLabel = "N",
      defaultValue = "4294967295",
      description = "Maximum concurrent streams on a connection (default: ${DEFAULT-VALUE}).")
  private long maxConcurrentStreams;

  @Option(
      names = "--grpc-keepalive-min-time",
      paramLabel = "TIME",
      defaultValue = "5s",
      converter = GoTime.class,
      description =
          "Minimum interval between pings of a client, except at a port that serves HTTPS too"
              + " (default: ${DEFAULT-VALUE}).")
  private Duration minPingInterval = Duration.ZERO;

  @Option(
      names = "--grpc-keepalive-interval",
      paramLabel = "TIME",
      defaultValue = "2h",
      converter = GoTime.class,
      description = "Idle time before a client is pinged; 0 disables it (default: 2h).")
  private Duration pingAfter = Duration.ZERO;

  @Option(
      names = "--grpc-keepalive-timeout",
      paramLabel = "TIME",
      defaultValue = "20s",
      converter = GoTime.class,
      description = "Timeout of the response to a ping (default: ${DEFAULT-VALUE}).")
  private Duration pingTimeout = Duration.ZERO;

  @Option(
      names = "--quota-backend-bytes",
      paramLabel = "BYTES",
      defaultValue = "0",
      description = "Store size at which writes are rejected; 0: 2 GiB, negative: no quota.")
  private long quota;

  @Option(
      names = "--protect-quota",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      description = "Compact before the store is full, and reject new keys of a runaway prefix.")
  private boolean protectsQuota;

  @Option(
      names = "--prefix-quota",
      paramLabel = "PREFIX=SIZE,...",
      defaultValue = "",
      description = "Size beyond which a prefix gets no new keys, such as /a/=100MB,/b/=1GiB.")
  private String prefixQuotas = "";

  @Option(
      names = "--reserved-prefixes",
      paramLabel = "PREFIX,...",
      defaultValue = "",
      description =
          "Prefixes whose small keys, and leases, still fit into a full store. Needs"
              + " --protect-quota.")
  private String reservedPrefixes = "";

  @Option(
      names = "--auto-compaction-mode",
      paramLabel = "periodic|revision",
      defaultValue = "periodic",
      description = "Unit of --auto-compaction-retention (default: ${DEFAULT-VALUE}).")
  private String compactionMode = "";

  @Option(
      names = "--auto-compaction-retention",
      paramLabel = "HOURS|TIME|REVISIONS",
      defaultValue = "0",
      description = "History that automatic compaction keeps; 0 disables it (default: 0).")
  private String compactionRetention = "";

  @Option(
      names = "--auth-token",
      paramLabel = "simple|jwt,...",
      defaultValue = "simple",
      description =
          "Token type: simple, or jwt,pub-key=PEM,priv-key=PEM,sign-method=NAME,ttl=TIME.")
  private String authToken = "";

  @Option(
      names = "--bcrypt-cost",
      paramLabel = "N",
      defaultValue = "10",
      description = "Cost factor of bcrypt for passwords, 4 to 31 (default: ${DEFAULT-VALUE}).")
  private int bcryptCost;

  @Option(
      names = "--auth-token-ttl",
      paramLabel = "SECONDS",
      defaultValue = "300",
      description =
          "Idle time in seconds until a simple token expires (default: ${DEFAULT-VALUE}).")
  private int authTokenTtl;

  @Option(
      names = "--auth-root-password-file",
      paramLabel = "FILE",
      description =
          "If authentication is off at startup, enable it with this password for root"
              + " (etcd has no such flag).")
  private @Nullable Path rootPasswordFile;

  @Option(
      names = "--strict-reconfig-check",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "true",
      description = "Reject membership changes that would lose the quorum (default: true).")
  private boolean strictReconfigCheck;

  @Option(
      names = "--max-learners",
      paramLabel = "N",
      defaultValue = "1",
      description = "Maximum number of learners (default: ${DEFAULT-VALUE}).")
  private int maxLearners;

  @Option(
      names = "--serve-as-learner",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      description = "Serve watches, linearizable reads and writes also as a learner.")
  private boolean servesAsLearner;

  @Option(
      names = "--leader-priority",
      paramLabel = "N|NAME=N,...",
      defaultValue = "1",
      description = "The healthy voter with the highest priority leads; 0 hands on (default: 1).")
  private String leaderPriority = "";

  @Option(
      names = "--withdraw-when-impaired",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "true",
      description = "Send clients away when cut off or stalled; hand over if slow (default: true).")
  private boolean withdraws;

  @Option(
      names = "--force-new-cluster",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      description = "Remove all other members, and continue as a cluster of one.")
  private boolean forceNewCluster;

  @Option(
      names = "--force-new-cluster-bump-amount",
      paramLabel = "N",
      defaultValue = "0",
      description = "Revisions that --force-new-cluster skips, so that none is used again.")
  private long bumpAmount;

  @Option(
      names = "--leave-on-scale-in",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      description = "Leave the cluster at shutdown if the Kubernetes StatefulSet was scaled in.")
  private boolean leaveOnScaleIn;

  @Option(
      names = "--initial-election-tick-advance",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "true",
      description = "Shorten the first election timeout after startup (default: true).")
  private boolean electionTickAdvance;

  @Option(
      names = "--watch-progress-notify-interval",
      paramLabel = "TIME",
      defaultValue = "10m",
      converter = GoTime.class,
      description =
          "Interval of progress notifications to idle watchers (default: ${DEFAULT-VALUE}).")
  private Duration progressNotifyInterval = Duration.ZERO;

  @Option(
      names = "--warning-apply-duration",
      paramLabel = "TIME",
      defaultValue = "100ms",
      converter = GoTime.class,
      description = "Log a warning if applying a request takes longer (default: 100ms).")
  private Duration slowApply = Duration.ZERO;

  @Option(
      names = "--warning-unary-request-duration",
      paramLabel = "TIME",
      defaultValue = "300ms",
      converter = GoTime.class,
      description = "Log a warning if a unary request takes longer (default: 300ms).")
  private Duration slowUnary = Duration.ZERO;

  @Mixin private final HttpFlags http = new HttpFlags();
  @Mixin private final IntegrityFlags integrity = new IntegrityFlags();
  @Mixin private final BackupFlags backups = new BackupFlags();
  @Mixin private final RecoveryFlags recovery = new RecoveryFlags();

  /// @throws InvalidSettings if a value is wrong
  ServiceSettings settings() {
    return new ServiceSettings(
        new RequestSettings(maxRequestBytes, maxTxnOps),
        new ConnectionSettings(maxConcurrentStreams, minPingInterval, pingAfter, pingTimeout),
        http.settings(),
        SpaceSettings.of(
            quota,
            AutoCompaction.parse(compactionMode, compactionRetention),
            protectsQuota,
            prefixQuotas,
            reservedPrefixes),
        new WatchSettings(progressNotifyInterval, slowApply, slowUnary),
        integrity.settings(),
        new MembershipSettings(
            strictReconfigCheck,
            maxLearners,
            electionTickAdvance,
            forceNewCluster,
            bumpAmount,
            leaveOnScaleIn,
            new RoleSettings(withdraws, LeaderPriorities.parse(leaderPriority), servesAsLearner),
            recovery.restore(),
            recovery.survivor()),
        backups.settings());
  }

  /// @throws InvalidSettings if a value is wrong
  AuthSettings auth() {
    return new AuthSettings(
        AuthSettings.parseToken(authToken),
        bcryptCost,
        Duration.ofSeconds(authTokenTtl),
        rootPasswordFile,
        "");
  }
}
