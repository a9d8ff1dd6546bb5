package sampo.node;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.backup.archive.Archive;
import sampo.config.HttpUrl;
import sampo.config.Identity;
import sampo.config.InitialCluster;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.config.Settings.ClusterState;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.node.datadir.DataDirectory;
import sampo.raft.MemberId;
import sampo.raft.Membership;

/// Finds the cluster of a member without data (`--initial-cluster-state=existing` or `auto`).
///
/// 1. It asks ([PeerSurvey]) the members that `--initial-cluster` names, and with
///    `--leave-on-scale-in` all pods of its StatefulSet, until one of them lists the peer URL of
///    this member. `--initial-cluster` may have another order, and members that were removed.
/// 2. As long as none does, this member has not been added yet, or the names of the others are not
///    in the DNS yet. It says what it waits for. A member that joins automatically asks one that
///    responds to add it.
/// 3. An initial member (`auto`) bootstraps the cluster only if **all** others have said in one
///    round that they have no data, and none of them would bootstrap another cluster. Silence
///    proves nothing: the silent one may have the data.
///
/// With `--auto-restore`, a member joins only a cluster that has a leader. Otherwise members that
/// lose their data one after the other would each learn the ids from the one before, and elect a
/// leader without data. So the first member begins a new cluster alone.
public final class Discovery implements DataDirectory.Joining {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private sealed interface Outcome {}

  private record Listed(Identity identity) implements Outcome {}

  private record NobodyHasData() implements Outcome {}

  /// @return null if no cluster exists, and this member bootstraps that of its flags
  /// @throws InvalidSettings if the thread is interrupted, because the process shall end
  @Override
  public @Nullable Identity find(Settings settings) {
    return switch (survey(settings)) {
      case Listed(var identity) -> identity;
      case NobodyHasData() -> restoresAutomatically(settings) ? alone(settings) : null;
    };
  }

  /// Waits until a cluster lists this member, or all others have said that they have no data.
  ///
  /// @return whether the cluster exists
  public static boolean findsCluster(Settings settings) {
    return survey(settings) instanceof Listed;
  }

  /// The names of this member and of those that it asks.
  public static Set<String> names(Settings settings) {
    var names = new HashSet<>(settings.initialCluster().members().keySet());
    if (settings.service().membership().leaveOnScaleIn()) {
      PeerSurvey.othersOf(settings, true).forEach(pod -> names.add(pod.host().split("\\.", 2)[0]));
    }
    return names;
  }

  private static Outcome survey(Settings settings) {
    boolean mayBegin = settings.initialClusterState() == ClusterState.AUTO;
    if (mayBegin && PeerSurvey.othersOf(settings, true).isEmpty()) {
      return new NobodyHasData();
    }
    return new PeerSurvey(settings, own(settings), () -> PeerSurvey.othersOf(settings, mayBegin))
        .until(round -> decide(settings, round));
  }

  private static Standing.Waiting own(Settings settings) {
    if (settings.initialClusterState() != ClusterState.AUTO) {
      return seesBackups(settings) ? Standing.Joins.WITH_BACKUPS : Standing.Joins.WITHOUT_BACKUPS;
    }
    return restoresAutomatically(settings)
        ? new Standing.Restores()
        : new Standing.Bootstraps(settings.initialCluster().clusterId());
  }

  private static boolean restoresAutomatically(Settings settings) {
    return settings.service().membership().restore().automatic();
  }

  /// Whether a directory may have backups to restore. A bucket is the same for all members.
  private static boolean seesBackups(Settings settings) {
    var backups = settings.service().backups();
    if (!restoresAutomatically(settings) || backups.folder() == null) {
      return false;
    }
    try (var directory = backups.open()) {
      return !Archive.owners(directory).isEmpty();
    } catch (IOException unreadable) {
      return true;
    }
  }

  private static Optional<Outcome> decide(Settings settings, PeerSurvey.Round round) {
    var own = settings.initialAdvertisePeerUrls().stream().map(HttpUrl::text).toList();
    var state = settings.initialClusterState();
    var running = round.serving();
    running.values().removeIf(each -> restoresAutomatically(settings) && !each.hasLeader());
    for (Standing.Serving member : running.values()) {
      var self = find(member.list(), own);
      if (self != null) {
        var id = new MemberId(self.getID());
        return Optional.of(
            new Listed(new Identity(member.clusterId(), id, membership(member.list()))));
      }
    }
    var unknown = round.except(each -> permitsBootstrap(each, settings));
    if (state == ClusterState.AUTO && unknown.isEmpty()) {
      LOGGER.info(
          restoresAutomatically(settings)
              ? "none of {} has data"
              : "none of {} has data: this member bootstraps the cluster",
          round.others().keySet());
      return Optional.of(new NobodyHasData());
    }
    if (state.joinsByItself()) {
      running.keySet().stream().limit(1).forEach(round.join());
    }
    if (round.isLogged()) {
      explain(settings, round, running.isEmpty(), unknown, own);
    }
    return Optional.empty();
  }

  private static boolean permitsBootstrap(Standing other, Settings settings) {
    return switch (other) {
      case Standing.Joins.WITHOUT_BACKUPS -> true;
      case Standing.Joins.WITH_BACKUPS ->
          seesBackups(settings) || settings.service().membership().restore().isDeclared();
      case Standing.Bootstraps(long cluster) -> cluster == settings.initialCluster().clusterId();
      case Standing.Restores _, Standing.GivesWay _, Standing.Serving _, Standing.Silent _ -> false;
    };
  }

  private static void explain(
      Settings settings,
      PeerSurvey.Round round,
      boolean hasNoCluster,
      List<String> unknown,
      List<String> own) {
    var state = settings.initialClusterState();
    var withBackups = round.except(each -> each != Standing.Joins.WITH_BACKUPS);
    if (hasNoCluster && !round.serving().isEmpty()) {
      LOGGER.warn(
          "has no data, and waits until {} have a leader. If most members have lost their data,"
              + " start all with --continue-from=NAME@{} (Helm: recovery.continueFrom), where NAME"
              + " is one that has them: see \"Most members are lost\" in disasters.md",
          round.serving().keySet(),
          Long.toHexString(round.serving().values().iterator().next().clusterId()));
    } else if (state == ClusterState.AUTO && hasNoCluster && withBackups.containsAll(unknown)) {
      LOGGER.warn(
          "bootstraps no empty cluster while {} have backups. Copy their files into the"
              + " --backup-dir of this member, which restores them",
          withBackups);
    } else if (state == ClusterState.AUTO && hasNoCluster) {
      LOGGER.info(
          "has no data, and bootstraps no cluster while {} may have one. They must run, with the"
              + " same --initial-cluster; if they are lost, {}",
          unknown,
          restoresAutomatically(settings)
              ? "start them without data"
              : "use --initial-cluster-state=new");
    } else {
      LOGGER.info(
          state.joinsByItself()
              ? "waits until one of {} has added a member at {}"
              : "waits until one of {} lists a member at {}: if it was not added yet, do so with"
                  + " \"sampo member add\"",
          round.others().keySet(),
          own);
    }
  }

  /// The ids of a new cluster whose only member is this one.
  private static Identity alone(Settings settings) {
    var self = Map.of(settings.name(), settings.initialAdvertisePeerUrls());
    var cluster = new InitialCluster(self, settings.initialCluster().token());
    return new Identity(cluster.clusterId(), settings.memberId(), cluster.membership());
  }

  private static @Nullable Member find(MemberListResponse list, List<String> own) {
    return list.getMembersList().stream()
        .filter(member -> member.getPeerURLsList().stream().anyMatch(own::contains))
        .findFirst()
        .orElse(null);
  }

  private static Membership membership(MemberListResponse list) {
    var voters = new ArrayList<MemberId>();
    var learners = new ArrayList<MemberId>();
    var urls = new TreeMap<MemberId, List<String>>();
    for (Member member : list.getMembersList()) {
      var id = new MemberId(member.getID());
      (member.getIsLearner() ? learners : voters).add(id);
      urls.put(id, List.copyOf(member.getPeerURLsList()));
    }
    return new Membership(voters, learners, Set.of(), urls);
  }
}
