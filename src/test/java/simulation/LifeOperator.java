package simulation;

import actors.RoleName;
import checkers.Property;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.config.InitialCluster;
import sampo.config.RestoreSettings;
import sampo.config.Settings.ClusterState;
import sampo.config.Survivor;
import sampo.raft.MemberId;
import sampo.startup.Decision;
import simulation.LifeExcuses.Position;

/// Follows the advice of the members of a [Life] until all serve again, which is
/// [Property#ADVICE_HELPS]. It acts only on a symptom that lasts: a [Decision.Cause], an exit, a
/// rejection by a peer, or the lack of a leader.
final class LifeOperator {

  private static final int MAX_ROUNDS = 80;

  /// The rounds in which each member has read its location again.
  private static final int ROUNDS_OF_BACKOFF = 12;

  /// The rounds after a remedy in which the members may settle.
  private static final int ROUNDS_OF_GRACE = 2;

  private final Installation cluster;
  private final Life life;
  private final Map<LifeHost, Decision.@Nullable Cause> lastCauses = new HashMap<>();
  private @Nullable Position probe;
  private long nextProbe;
  private int roundsSinceRemedy;

  LifeOperator(Installation cluster) {
    this.cluster = cluster;
    this.life = cluster.life;
  }

  void settle() {
    life.note("-- the network heals");
    cluster.cutOff.clear();
    probe = null;
    nextProbe = 0;
    roundsSinceRemedy = 0;
    for (int round = 0; !life.await(4, this::serves); round++) {
      if (round == MAX_ROUNDS) {
        throw Property.ADVICE_HELPS.violation(
            cluster.members().stream().map(LifeOperator::describe).toList().toString());
      }
      if (++roundsSinceRemedy >= ROUNDS_OF_GRACE) {
        act();
      }
      cluster
          .members()
          .forEach(each -> lastCauses.put(each, each.advice == null ? null : each.advice.cause()));
    }
    cluster.client.watcher.catchUp(probe);
    life.count("--", "episodes");
    cluster.checker.settled();
  }

  private static String describe(LifeHost host) {
    if (host.member != null) {
      return host + " " + host.member.status.role();
    }
    return host + " " + (host.advice == null ? host.failure : host.advice.cause());
  }

  /// Whether exactly the machines that exist are voters, and all have applied a new write.
  private boolean serves() {
    var all = cluster.members();
    if (!all.stream()
        .allMatch(
            each ->
                each.member != null
                    && each.member.isReady()
                    && each.member.status.voters().size() == all.size()
                    && each.directory.members.learners().isEmpty())) {
      probe = null;
      return false;
    }
    if (life.queue.now() >= nextProbe) {
      nextProbe = life.queue.now() + Life.SECOND;
      cluster.client.write(all.getFirst(), write -> probe = write);
    }
    return probe != null
        && all.stream().allMatch(each -> each.directory.last.contains(probe.write()));
  }

  private void remedy(Object subject, String what) {
    life.count(subject, "remedy " + what);
    roundsSinceRemedy = 0;
  }

  private void act() {
    if (!cluster.those(each -> each.member != null && each.member.seesOtherHistory()).isEmpty()
        || cluster
                .those(each -> each.member != null && each.member.status.role() == RoleName.LEADER)
                .size()
            > 1) {
      if (keepOneCluster()) {
        return;
      }
    }
    var hosts = new ArrayList<>(cluster.members());
    Collections.shuffle(hosts, life.random);
    for (LifeHost host : hosts) {
      var advice = host.advice;
      if (advice != null
          && (advice.cause() == lastCauses.get(host) || roundsSinceRemedy > ROUNDS_OF_BACKOFF)
          && follow(host, advice)) {
        remedy(host, advice.cause().name());
        return;
      }
      if (host.failure != null
          && (cluster.leader().isPresent()
              || roundsSinceRemedy > ROUNDS_OF_BACKOFF
              || host.directory == null
              || host.directory.isRemoved
              || host.directory.revision == 1)) {
        remedy(host, "for an exit");
        startEmpty(host);
        return;
      }
    }
    cluster.leader().ifPresentOrElse(this::repairMembers, this::repairQuorum);
  }

  private void repairMembers(LifeMember leader) {
    var members = leader.directory.members;
    for (MemberId id : members.members()) {
      LifeHost host = cluster.hosts.get(LifeDirectory.address(members.urlsOf(id).getFirst()));
      if (host.isGone) {
        remedy(host, "member remove");
        var _ = leader.remove(id);
        return;
      }
    }
    if (roundsSinceRemedy > ROUNDS_OF_GRACE) {
      for (LifeHost host :
          cluster.those(
              each ->
                  each.member != null
                      && (each.member.status.role() == RoleName.BOOTSTRAPPING
                          || each.member.seesOtherHistory()
                          || !members.contains(each.directory.member))
                      && !each.member.isReady())) {
        remedy(host, "for one lost member");
        startEmpty(host);
        return;
      }
    }
  }

  private void repairQuorum() {
    if (roundsSinceRemedy > ROUNDS_OF_GRACE
        && !cluster
            .those(
                each ->
                    each.member != null
                        && (each.directory.revision > 1
                            || each.member.status.term() > 0
                            || waiting().isEmpty()))
            .isEmpty()) {
      remedy("doctor", "for a lost quorum");
      continueFromNewest();
    }
  }

  /// @return false if the advice needs no action
  private boolean follow(LifeHost host, Decision.Wait advice) {
    var named = advice.members().stream().map(cluster.hosts::get).filter(Objects::nonNull).toList();
    return switch (advice.cause()) {
      case OTHERS -> false;
      case NOT_ADDED -> change(List.of(host), each -> each.state = ClusterState.AUTO);
      case INITIAL_CLUSTER -> change(waiting(), LifeOperator::nameAll);
      case SILENT -> replaceOrGiveUp(host, named.stream().filter(each -> each.isGone).toList());
      case NO_LEADER, SURVIVOR -> cluster.leader().isEmpty() && continueFromNewest();
      case OTHER_CLUSTER -> keepOneCluster() || change(named, LifeOperator::startEmpty);
      case LOCATION ->
          repairLocations() || (roundsSinceRemedy > ROUNDS_OF_BACKOFF && declareNewest());
      case OTHER_INSTALLATION, AMBIGUOUS -> declareNewest();
      case RECOVERY_FLAGS -> change(waiting(), this::allowRecovery);
      case LOSS -> life.oneIn(2) ? addSuffix(true, false) : restoreNewest();
    };
  }

  private List<LifeHost> waiting() {
    return cluster.those(each -> each.member == null);
  }

  /// Restarts the members that run, or whose flags or directories have changed.
  ///
  /// @return whether there are any
  private static boolean change(List<LifeHost> hosts, Consumer<LifeHost> change) {
    boolean hasChanged = false;
    for (LifeHost host : hosts) {
      var before = List.of(host.flags(), host.disk(), host.isGone);
      change.accept(host);
      if (host.member != null || !before.equals(List.of(host.flags(), host.disk(), host.isGone))) {
        host.restart();
        hasChanged = true;
      }
    }
    return hasChanged;
  }

  private static void nameAll(LifeHost host) {
    host.listed = host.cluster.listOfAll();
    host.state = ClusterState.AUTO;
  }

  private void allowRecovery(LifeHost host) {
    nameAll(host);
    host.restore = host.location == null ? Installation.NO_RESTORE : Installation.AUTO_RESTORE;
    if (host.directory != null && host.directory.isRemoved) {
      host.moveAside();
    }
  }

  static void startEmpty(LifeHost host) {
    host.restart();
    host.moveAside();
    nameAll(host);
  }

  private boolean repairLocations() {
    var broken = cluster.allLocations().filter(each -> !each.isWritable).toList();
    for (LifeLocation location : broken) {
      location.isReadable = true;
      location.isWritable = true;
    }
    return !broken.isEmpty();
  }

  private boolean replaceOrGiveUp(LifeHost host, List<LifeHost> gone) {
    if (gone.isEmpty()) {
      return cluster.leader().isPresent() && change(List.of(host), LifeOperator::nameAll);
    }
    if (life.oneIn(2)) {
      change(gone, each -> each.isGone = false);
      gone.forEach(LifeOperator::nameAll);
      return true;
    }
    if (addSuffix(false, true)) {
      return true;
    }
    change(waiting(), LifeOperator::nameAll);
    return !host.restore.isOn() || declareNewest();
  }

  private boolean addSuffix(boolean acceptsLoss, boolean ignoresSilent) {
    var hosts =
        cluster.those(
            each -> each.member == null && each.directory != null && each.survivor != null);
    return change(
        hosts,
        each -> {
          life.count(each, acceptsLoss ? "remedy :accept-loss" : "remedy :ignore-silent");
          var old = each.survivor;
          each.survivor =
              new Survivor(
                  old.name(),
                  old.clusterId(),
                  acceptsLoss || old.acceptsLoss(),
                  ignoresSilent || old.ignoresSilent());
        });
  }

  /// The member with the highest revision, among those that have a log if any has.
  private Optional<LifeHost> newestMember() {
    return cluster.those(each -> each.directory != null && !each.directory.isRemoved).stream()
        .max(
            Comparator.comparingLong((LifeHost each) -> each.directory.revision)
                .thenComparing(each -> each.directory.isComplete));
  }

  /// Stops the members of all other clusters and histories, and moves their data aside.
  private boolean keepOneCluster() {
    var right = newestMember().map(each -> each.directory).orElse(null);
    var wrong =
        cluster.those(
            each ->
                right != null
                    && each.directory != null
                    && (each.directory.clusterId != right.clusterId
                        || !right.last.contains(each.directory.last)));
    if (wrong.isEmpty()) {
      // The histories differ in entries that are no writes.
      wrong =
          cluster.those(each -> each.member != null && each.member.isDivergedFrom(right.member));
    }
    if (!wrong.isEmpty()) {
      remedy(wrong, "for two clusters");
    }
    return change(wrong, LifeOperator::startEmpty);
  }

  private boolean continueFromNewest() {
    if (keepOneCluster()) {
      return true;
    }
    var survivor =
        cluster
            .those(
                each ->
                    each.directory != null
                        && !each.directory.isRemoved
                        && each.directory.isComplete)
            .stream()
            .max(Comparator.comparingLong(each -> each.directory.revision));
    if (survivor.isEmpty()) {
      return restoreNewest();
    }
    var order = new Survivor(survivor.get().name, survivor.get().directory.clusterId);
    return change(
        cluster.those(each -> each.directory != null),
        each -> {
          if (each.directory.members.members().size() == 1) {
            nameAll(each);
          }
          each.state = ClusterState.AUTO;
          each.survivor = order;
          each.directory.voided = ""; // as by a startup without the flag
        });
  }

  /// The operator recognizes the backups of this cluster by their keys.
  private Optional<LifeLocation.Backup> newestOf(Stream<LifeLocation.Backup> backups) {
    return backups.max(
        Comparator.comparing(
                (LifeLocation.Backup each) ->
                    each.last().depth > 0
                        && each.last().sharesHistory(cluster.checker.newest().write()))
            .thenComparingLong(each -> each.end().revision()));
  }

  private Stream<LifeLocation.Backup> archived() {
    return cluster.allLocations().flatMap(each -> each.timelines.stream());
  }

  static RestoreSettings declaration(LifeLocation.Backup backup) {
    return new RestoreSettings(true, "", "", Long.toHexString(backup.end().timeline()), "");
  }

  private boolean declareNewest() {
    var declared =
        newestOf(archived()).map(LifeOperator::declaration).orElse(Installation.AUTO_RESTORE);
    if (cluster.allLocations().anyMatch(each -> each.hasUsed(declared))) {
      return restoreNewest();
    }
    return change(
        waiting(),
        each -> {
          allowRecovery(each);
          each.restore = declared;
        });
  }

  /// Restores the newest store or backup manually, above all revisions that are known.
  private boolean restoreNewest() {
    cluster.members().forEach(LifeHost::stop);
    var stores =
        cluster.those(each -> each.directory != null).stream()
            .flatMap(each -> LifeMember.read(each).backup().stream());
    var newest = newestOf(Stream.concat(stores, archived()));
    if (newest.isEmpty()) {
      return change(cluster.members(), LifeOperator::startEmpty);
    }
    long highest =
        cluster
            .allLocations()
            .mapToLong(each -> each.highestRevision(Long.MAX_VALUE))
            .reduce(newest.get().end().revision(), Math::max);
    restore(cluster, newest.get(), highest + LifeStartup.BUMP);
    return true;
  }

  /// Runs `snapshot restore` with one file on each machine.
  static void restore(Installation cluster, LifeLocation.Backup file, long revision) {
    cluster.life.count(file.last(), "manual restores");
    cluster.checker.overrules(cluster.checker.fromBackup(file.last(), revision));
    var members =
        new InitialCluster(
            cluster.listOfAll(), cluster.token, (file.end().hashCode() + revision) | 1);
    for (LifeHost host : cluster.members()) {
      host.restart();
      host.moveAside();
      host.directory = LifeDirectory.restored(file, revision, members, host.name);
    }
  }
}
