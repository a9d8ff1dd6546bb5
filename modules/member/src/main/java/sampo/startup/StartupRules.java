package sampo.startup;

import actors.peers.RemovedFromCluster;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import sampo.config.Identity;
import sampo.config.Identity.Basis;
import sampo.config.Settings.ClusterState;
import sampo.config.Survivor;
import sampo.etcd.etcdserverpb.Member;
import sampo.raft.MemberId;
import sampo.startup.Decision.Cause;
import sampo.startup.Decision.Reject;
import sampo.startup.Decision.Wait;
import sampo.startup.Standing.Serving;

/// Decides how a member starts. The first rule that applies counts:
///
/// 1. A member with data resumes, unless `--continue-from` names its cluster. One that an operator
///    has removed joins again only if it is added.
/// 2. With the state `new`, a member bootstraps, as in etcd, unless a peer shows that it belongs to
///    a cluster with data, or its backup location records that cluster and a silent member that has
///    run.
/// 3. If a known member has a leader, this one joins its cluster.
/// 4. If one runs without a leader, this one waits. Members without data would otherwise learn the
///    ids from each other, and elect a leader without data.
/// 5. If one is silent, this one waits: the silent one may have the data.
/// 6. Otherwise no member runs. The cluster is recovered ([RecoveryRules]), or bootstrapped unless
///    a member has `--continue-from`.
public final class StartupRules {

  private final Evidence evidence;
  private final StartupFlags flags;

  private StartupRules(Evidence evidence) {
    this.evidence = evidence;
    this.flags = evidence.flags();
  }

  static Decision decide(Evidence evidence) {
    var rules = new StartupRules(evidence);
    Decision decision = rules.byDisk();
    return decision instanceof Decision.Bootstrap || decision instanceof Decision.BootstrapAlone
        ? rules.unlessSurvivor(decision)
        : decision;
  }

  /// @param beginsEmpty makes this member a voter of a new, empty cluster
  private Decision unlessSurvivor(Decision beginsEmpty) {
    var asking = evidence.those(StartupReport::hasSurvivor);
    String reason = Wait.NO_BOOTSTRAP + "%s have --continue-from, and no data";
    return asking.isEmpty()
        ? beginsEmpty
        : new Wait(Cause.NO_DATA, asking, reason.formatted(asking));
  }

  private Decision byDisk() {
    var restore = flags.restore();
    if (restore.isOn()
        && !restore.automatic()
        && flags.state() != ClusterState.JOINING
        && (flags.state() != ClusterState.AUTO || flags.cluster().members().size() > 1)
        && !(evidence.disk() instanceof Disk.Used)) {
      return new Reject(
          Cause.RECOVERY_FLAGS,
          "--initial-snapshot needs --initial-cluster-state=auto, and exactly one member in"
              + " --initial-cluster, which restores the backup; the others join it");
    }
    return switch (evidence.disk()) {
      case Disk.Continuing(long firstRevision) -> new Decision.Continue(firstRevision);
      case Disk.Used used -> isGivenUp(used) ? Decision.Read.DISK : new Decision.Resume();
      // Opening the directory fails, with the advice.
      case Disk.Vacant.LEFT -> flags.state().joinsByItself() ? byPeers() : new Decision.Resume();
      case Disk.Removed removed ->
          flags.state().joinsByItself()
              ? afterRemoval(removed)
              : new Reject(
                  Cause.REMOVED, RemovedFromCluster.explain(new MemberId(removed.memberId())));
      case Disk.Vacant.EMPTY -> byState();
      case Disk.Vacant.REJECTED -> flags.state() == ClusterState.NEW ? afterRejection() : byPeers();
      case Disk.Inspected _ -> byPeers();
    };
  }

  private boolean isGivenUp(Disk.Used used) {
    Survivor survivor = flags.survivor();
    return survivor != null
        && survivor.clusterId() == used.clusterId()
        && !used.voided().equals(survivor.toString());
  }

  private Decision byState() {
    return switch (flags.state()) {
      case TRANSIENT -> bootstrap(Basis.ASSUMED);
      case NEW -> {
        if (evidence.backups().status() == BackupDirContents.Status.UNREAD) {
          yield Decision.Read.BACKUPS;
        }
        yield evidence.ownRecord().map(this::unlessExpected).orElse(bootstrap(Basis.ASSUMED));
      }
      case EXISTING, AUTO, JOINING -> byPeers();
    };
  }

  /// The operator may have given the member the flags of another cluster, which has not removed it.
  /// A recovery changes the id of a cluster, but not all its addresses.
  private Decision afterRemoval(Disk.Removed removed) {
    Decision decision = byPeers();
    boolean isOtherCluster =
        serving(each ->
                each.clusterId() == removed.clusterId()
                    || !Collections.disjoint(each.addresses(), removed.members()))
            .isEmpty();
    boolean holds =
        switch (decision) {
          case Decision.Wait _ -> true;
          case Decision.RequestJoin _ -> !isOtherCluster;
          // A peer that has not applied the removal yet.
          case Decision.Join(var listed) ->
              listed.basis() == Basis.REJOINS && listed.member().value() == removed.memberId();
          case Decision.Step _, Decision.Read _, Decision.Exclusive _ -> false;
        };
    String reason =
        "was removed from its cluster, keeps its data, and waits until it is stopped or added"
            + " again";
    return holds ? new Wait(Cause.REMOVED, List.of(flags.address()), reason) : decision;
  }

  /// A backup location must not keep a new cluster from starting, nor a member that has never run,
  /// which its cluster may need for a quorum. For these, a recorded member counts only if it
  /// responds.
  private Decision unlessExpected(MemberRecord record) {
    var running = serving(each -> !each.isBlank());
    if (running.entrySet().stream().anyMatch(each -> expectsJoin(each.getKey(), each.getValue()))
        || RecoveryRules.isWanted(evidence)) {
      return byPeers();
    }
    if (hasUnasked()) {
      return new Decision.Ask();
    }
    var missed = evidence.silent().stream().filter(record::hasRun).toList();
    boolean isLate =
        record.unstarted().contains(flags.address())
            || running.values().stream().anyMatch(this::awaitsThis);
    // A cluster that was recovered, restored or moved from etcd has another id than its flags give.
    boolean isRecorded =
        record.addresses().equals(flags.addresses())
            || evidence.records().anyMatch(each -> each.clusterId() == flags.cluster().clusterId());
    return missed.isEmpty() || isLate || !isRecorded
        ? afterLongSilence(bootstrap(Basis.ASSUMED))
        : silent(missed);
  }

  /// Whether a peer has no leader, and has never seen this member of their common flags.
  private boolean awaitsThis(Serving peer) {
    return peer.clusterId() == flags.cluster().clusterId()
        && !peer.hasLeader()
        && peer.memberAt(flags.address())
            .filter(each -> each.getID() == flags.cluster().memberId(flags.name()).value())
            .filter(each -> each.getName().isEmpty())
            .isPresent();
  }

  private boolean expectsJoin(String address, Serving peer) {
    return !awaitsThis(peer) && (listsThis(peer) || flags.addresses().contains(address));
  }

  private Decision afterLongSilence(Decision decision) {
    return evidence.silent().isEmpty() || evidence.isSilenceLong()
        ? decision
        : Wait.forOthers(evidence.silent(), "respond, for which they get a few seconds");
  }

  private Decision bootstrap(Basis basis) {
    var cluster = flags.cluster();
    return new Decision.Bootstrap(
        new Identity(cluster.clusterId(), cluster.memberId(flags.name()), null, basis));
  }

  /// The peer may belong to the cluster of these flags, which has another id since a recovery. Or
  /// it has wrong settings, and must not keep the others from their bootstrap.
  private Decision afterRejection() {
    if (hasUnasked()) {
      return new Decision.Ask();
    }
    var holders = serving(each -> !each.isBlank() && (hasToken(each) || sharesMember(each)));
    if (holders.isEmpty()) {
      return afterLongSilence(bootstrap(Basis.CONFIRMED));
    }
    String reason = "this member bootstraps no cluster %x beside members that have data: %s";
    return holders.values().stream().anyMatch(each -> hasToken(each) && listsThis(each))
        ? byPeers()
        : new Reject(
            Cause.NOT_ADDED, reason.formatted(flags.cluster().clusterId(), clusters(holders)));
  }

  /// The ids of a cluster and of its initial members are hashes of the token.
  private boolean hasToken(Serving peer) {
    return peer.clusterId() == flags.cluster().clusterId()
        || flags.cluster().namesById().keySet().stream().anyMatch(peer.membership()::contains);
  }

  private boolean sharesMember(Serving peer) {
    return flags.cluster().members().entrySet().stream()
        .anyMatch(flagged ->
            peer.memberAt(flagged.getValue().getFirst().address())
                .filter(each -> each.getName().equals(flagged.getKey()))
                .isPresent());
  }

  private boolean listsThis(Serving peer) {
    return peer.memberAt(flags.address()).isPresent();
  }

  private boolean hasUnasked() {
    return !evidence.responses().keySet().containsAll(evidence.toAsk());
  }

  private Map<String, Serving> serving(Predicate<Serving> wanted) {
    var serving = evidence.peers(Serving.class);
    serving.values().removeIf(wanted.negate());
    return serving;
  }

  private Decision byPeers() {
    var led = serving(Serving::hasLeader);
    if (!led.isEmpty()) {
      return joinLed(led);
    }
    if (hasUnasked()) {
      return new Decision.Ask();
    }
    if (evidence.backups().status() == BackupDirContents.Status.UNREAD) {
      return Decision.Read.BACKUPS;
    }
    Survivor named = flags.survivor();
    if (evidence.disk() instanceof Disk.Inspected data
        && !data.isComplete()
        && named != null
        && named.name().equals(flags.name())) {
      // The remedy needs the reports of the others.
      String reason = "--continue-from=%s names a member that has lost its data".formatted(named);
      return afterLongSilence(new Reject(Cause.SURVIVOR, reason));
    }
    var running = serving(_ -> true);
    if (!running.isEmpty()) {
      return withoutLeader(running);
    }
    return RecoveryRules.isWanted(evidence) ? RecoveryRules.decide(evidence) : bootstrapIfAgreed();
  }

  private Decision joinLed(Map<String, Serving> led) {
    Survivor named = flags.survivor();
    if (evidence.disk() instanceof Disk.Inspected(var state, _, _) && named != null) {
      if (led.values().stream().anyMatch(each -> each.clusterId() == named.clusterId())) {
        return new Decision.Resume();
      }
      // A cluster that has recovered has higher revisions than all that it replaces.
      if (state != null
          && led.values().stream()
              .noneMatch(each -> each.isOlderRelease() || each.revision() >= state.revision())) {
        return Cause.OTHER_CLUSTER.waits(
            led.keySet(),
            "keeps its data up to revision %d, and joins no cluster that lacks them: %s",
            state.revision(),
            clusters(led));
      }
    }
    var listing = serving(each -> each.hasLeader() && listsThis(each));
    var candidates = listing.isEmpty() ? led : listing;
    if (candidates.values().stream().map(Serving::clusterId).distinct().count() > 1) {
      return Cause.OTHER_CLUSTER.waits(
          candidates.keySet(), "joins no cluster while several run: %s", clusters(candidates));
    }
    if (!listing.isEmpty()) {
      return join(listing.values());
    }
    return flags.state().joinsByItself()
        ? new Decision.RequestJoin(led.keySet().iterator().next(), notAdded())
        : notAdded();
  }

  private Wait notAdded() {
    boolean asks = flags.state().joinsByItself();
    return (asks ? Cause.OTHERS : Cause.NOT_ADDED)
        .waits(
            List.of(flags.address()),
            "waits until one of %s %s a member at %s",
            evidence.toAsk(),
            asks ? "has added" : "lists",
            flags.cluster().urls(flags.name()));
  }

  private Wait silent(List<String> members) {
    return evidence.powers().bootstraps() || evidence.powers().restores()
        ? evidence.waitFor(members)
        : Cause.SILENT.waits(members, "%s. %s do not respond", notAdded().reason(), members);
  }

  private static String clusters(Map<String, Serving> running) {
    return running.entrySet().stream()
        .map(each -> each.getKey() + " is in " + each.getValue().describe())
        .collect(Collectors.joining(", "));
  }

  /// A member that has published its name has had data, so its earlier votes must not count.
  private Decision join(Collection<Serving> listing) {
    Serving peer =
        Collections.max(
            listing,
            Comparator.comparing((Serving each) ->
                each.list().getHeader().getMemberId() == each.list().getHeader().getLeaderId()));
    Member self = peer.memberAt(flags.address()).orElseThrow();
    return new Decision.Join(
        new Identity(
            peer.clusterId(),
            new MemberId(self.getID()),
            peer.membership(),
            self.getName().isEmpty() ? Basis.CONFIRMED : Basis.REJOINS));
  }

  private Decision withoutLeader(Map<String, Serving> running) {
    if (!RecoveryRules.isWanted(evidence)) {
      // The oldest releases never name their leader.
      var older = serving(each -> each.isOlderRelease() && !each.isBlank() && listsThis(each));
      if (!older.isEmpty()) {
        return join(older.values());
      }
      if (running.values().stream().allMatch(each -> each.isBootstrapping() && listsThis(each))) {
        return evidence.silent().isEmpty()
            ? unlessSurvivor(join(running.values()))
            : silent(evidence.silent());
      }
      if (flags.state().joinsByItself()
          && running.values().stream().allMatch(Serving::isOlderRelease)) {
        return new Decision.RequestJoin(running.keySet().iterator().next(), notAdded());
      }
    }
    var members = running.keySet();
    if (running.values().stream().allMatch(Serving::isBlank)) {
      return Cause.OTHER_CLUSTER.waits(
          members, "waits while %s run without data and without a leader", members);
    }
    return evidence.disk() instanceof Disk.Inspected
        ? Cause.SURVIVOR.waits(
            members,
            "waits: %s continues alone once no member runs without that --continue-from (%s)",
            Objects.requireNonNull(flags.survivor()).name(),
            clusters(running))
        : Cause.NO_LEADER.waits(members, "has no data, and waits until %s have a leader", members);
  }

  private Decision bootstrapIfAgreed() {
    if (evidence.toAsk().isEmpty() && !evidence.powers().bootstraps()) {
      String reason = "has no data, and knows no other member of its cluster";
      return flags.state() == ClusterState.EXISTING
          ? new Reject(
              Cause.INITIAL_CLUSTER, "--initial-cluster-state=existing: this member " + reason)
          : new Wait(Cause.INITIAL_CLUSTER, List.of(flags.address()), reason);
    }
    if (!evidence.silent().isEmpty()) {
      return silent(evidence.silent());
    }
    if (!evidence.powers().bootstraps()) {
      return RecoveryRules.noCluster(evidence);
    }
    var others = evidence.peers(Standing.Waiting.class);
    others
        .values()
        .removeIf(each ->
            switch (each.intent()) {
              case JOINS -> true;
              case BOOTSTRAPS -> each.clusterId() == flags.cluster().clusterId();
              case JOINS_WITH_BACKUPS, RESTORES, GIVES_WAY -> false;
            });
    return others.isEmpty()
        ? bootstrap(Basis.CONFIRMED)
        : Cause.INITIAL_CLUSTER.waits(
            others.keySet(),
            "has no data, and bootstraps no cluster while %s would begin another one",
            others.keySet());
  }
}
