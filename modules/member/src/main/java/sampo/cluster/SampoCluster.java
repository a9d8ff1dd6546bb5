package sampo.cluster;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.actor.ExtensionIdProvider;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.config.ApplicationConf;
import sampo.config.HostAddresses;
import sampo.config.InvalidSettings;
import sampo.config.flags.Flags;
import sampo.pekko.ClientSystem;
import sampo.pekko.node.NodeHealth;

/// The Pekko extension that runs this node's member of `sampo.cluster.members`, as long as the
/// application's actor system. On a node that is not named there, it starts nothing.
///
/// The members start by the rules of any member with `--initial-cluster-state=auto`. They know
/// nothing of the application's Pekko cluster: a node that leaves it or is downed stays a member.
///
/// When the whole cluster stops, the last node has no quorum. It may then need 10 s longer, and
/// cannot release its locks and leases, which expire after the next startup.
public final class SampoCluster implements Extension {

  private static final Logger LOGGER = LoggerFactory.getLogger(SampoCluster.class);

  /// The name of the extension in `pekko.library-extensions`.
  public static final class Id extends AbstractExtensionId<SampoCluster>
      implements ExtensionIdProvider {

    private static final Id INSTANCE = new Id();

    /// Called by Pekko through reflection.
    public Id() {}

    @Override
    public SampoCluster createExtension(ExtendedActorSystem application) {
      return new SampoCluster(application);
    }

    @Override
    public Id lookup() {
      return INSTANCE;
    }
  }

  private final @Nullable LocalMember member;

  private SampoCluster(ExtendedActorSystem application) {
    var config = application.settings().config();
    var cluster = ClusterSettings.of(config);
    warnOfShortMargin(config);
    var host = application.provider().getDefaultAddress().getHost();
    var name = cluster.ownMember(host, HostAddresses::of);
    if (name.isEmpty()) {
      LOGGER.info(
          "this node ({}) is only a client of the members {}",
          cluster.name().isEmpty() ? host.orElse("") : cluster.name(),
          cluster.members());
      this.member = null;
      return;
    }
    var flags = cluster.flagsOf(name.get(), application.name());
    var settings = Flags.parse(flags.toArray(String[]::new));
    warnOfUnseenSettings(config);
    var client = ClientSystem.get(application);
    // Only with this extension does SIGTERM terminate an actor system that is in no Pekko cluster.
    CoordinatedShutdown.get(application);
    this.member = LocalMember.start(settings);
    client.afterRelease(member::stop);
    NodeHealth.get(application).requires(member::serves);
  }

  /// Such a margin is safe only beside leases, which `sampo-cluster.conf` of 0.6.0 turned on.
  private static void warnOfShortMargin(Config application) {
    var cluster = application.getConfig("pekko.cluster");
    boolean isShort =
        !cluster.getString("down-removal-margin").equalsIgnoreCase("off")
            && cluster.getDuration("down-removal-margin").isPositive()
            && cluster.getDuration("down-removal-margin").toSeconds() < 1;
    if (isShort
        && Stream.of("singleton.use-lease", "sharding.use-lease")
            .anyMatch(lease -> cluster.hasPath(lease) && cluster.getString(lease).isEmpty())) {
      LOGGER.warn(
          "pekko.cluster.down-removal-margin is below a second, and singletons or shards have no"
              + " lease: after a partition they can run on both sides for a while. Remove that"
              + " setting, or set use-lease (docs/guides/pekko.md)");
    }
  }

  /// All members of a JVM have the settings of its default configuration.
  private static void warnOfUnseenSettings(Config application) {
    var seen = ApplicationConf.load();
    List<String> unseen =
        application
            .withOnlyPath("sampo")
            .withoutPath("sampo.client")
            .withoutPath("sampo.cluster")
            .withoutPath("sampo.pekko")
            .entrySet()
            .stream()
            .filter(one -> !"application.conf".equals(one.getValue().origin().resource()))
            .filter(one ->
                !seen.hasPath(one.getKey()) || !seen.getValue(one.getKey()).equals(one.getValue()))
            .map(Map.Entry::getKey)
            .sorted()
            .toList();
    if (!unseen.isEmpty()) {
      LOGGER.warn(
          "these settings of the actor system have no effect on its member: {}. Set them in"
              + " application.conf, in the file of -Dconfig.file, or as system properties",
          unseen);
    }
  }

  /// The extension of an actor system. The first call starts the member, unless
  /// `sampo-cluster.conf` has done so.
  ///
  /// @throws InvalidSettings if `sampo.cluster` is wrong
  public static SampoCluster get(ClassicActorSystemProvider application) {
    return Id.INSTANCE.get(application);
  }

  /// The member of this node; empty if the node is only a client.
  public Optional<LocalMember> member() {
    return Optional.ofNullable(member);
  }
}
