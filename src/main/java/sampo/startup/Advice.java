package sampo.startup;

import actors.peers.RemovedFromCluster;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import sampo.config.Settings.ClusterState;
import sampo.config.Survivor;
import sampo.raft.MemberId;
import sampo.startup.Decision.Cause;
import sampo.startup.Decision.Reject;
import sampo.startup.Decision.Wait;
import sampo.startup.RecoveryRules.Holding;
import sampo.startup.Standing.Serving;

/// The texts with which a member says why it does not start. Each names the remedy of its [Cause].
/// No remedy deletes data, and one that gives writes up says so.
final class Advice {

  private static final String NO_BOOTSTRAP = "waits, and bootstraps no empty cluster: ";
  private static final String FLAGS =
      "In place of --to, --timeline and --identity, a member takes --initial-snapshot-to, -timeline"
          + " and -identity (Helm: recovery.restoreTo, recovery.timeline and"
          + " recovery.identitySecret)";

  /// Stands for a remedy that would split the cluster if a silent member is only starting.
  private static final String MANUAL = "see \"Why a member waits\" in startup.md";

  /// Beside a running member, those that wait are not at their peer ports, and so seem silent.
  private static final String START_SILENT =
      " Unless they wait too, first start %s, which may have data.";

  private Advice() {}

  private static Wait waits(Cause cause, Collection<String> members, String reason) {
    return new Wait(cause, List.copyOf(members), reason);
  }

  static Wait others(List<String> members) {
    return waits(Cause.OTHERS, members, "waits for the next step of " + members);
  }

  static Wait recoveredBy(StartupReport member, Disk disk) {
    String text =
        disk instanceof Disk.Inspected
            ? "keeps its data, and waits until %s has continued alone"
            : "has no data, and waits until %s has begun the cluster";
    return waits(Cause.OTHERS, List.of(member.address()), text.formatted(member.name()));
  }

  // -- joining and bootstrapping

  static Wait removed(StartupFlags flags) {
    return waits(
        Cause.REMOVED,
        List.of(flags.address()),
        "was removed from its cluster, keeps its data, and waits until it is stopped or added again"
            + " with \"sampo member add\"");
  }

  static Reject removedForGood(Disk.Removed disk) {
    return new Reject(Cause.REMOVED, RemovedFromCluster.explain(new MemberId(disk.memberId())));
  }

  static Wait looksFor(List<String> members) {
    return waits(
        Cause.OTHERS,
        members,
        "asks %s for some seconds before it bootstraps, because its backups record them"
            .formatted(members));
  }

  static Reject snapshotNeedsOneMember() {
    return new Reject(
        Cause.RECOVERY_FLAGS,
        "--initial-snapshot needs --initial-cluster-state=auto, and exactly one member in"
            + " --initial-cluster, which restores the backup; the others join it");
  }

  static Decision nobodyToAsk(Evidence evidence) {
    String reason = "knows no other member of its cluster: name a running one in --initial-cluster";
    return evidence.flags().state() == ClusterState.EXISTING
        ? new Reject(
            Cause.INITIAL_CLUSTER,
            "--initial-cluster-state=existing: this member has no data, and "
                + reason
                + ". If it was the only one, bring its data directory back or restore a backup")
        : waits(
            Cause.INITIAL_CLUSTER,
            List.of(evidence.flags().address()),
            "has no data that it can use, and " + reason);
  }

  static Reject notNew(Map<String, Serving> holders, StartupFlags flags) {
    return new Reject(
        Cause.NOT_ADDED,
        ("this member bootstraps no cluster %x beside members that have data: %s. To"
                + " join them, start it with --initial-cluster-state=auto. For a new cluster,"
                + " stop them and move their data aside. Start all members of a cluster with"
                + " the same --initial-cluster and --initial-cluster-token")
            .formatted(flags.cluster().clusterId(), clusters(holders)));
  }

  static Wait notAdded(Evidence evidence) {
    var flags = evidence.flags();
    boolean asks = flags.state().joinsByItself();
    String text =
        asks
            ? "waits until one of %s has added a member at %s"
            : "waits until one of %s lists a member at %s: if it was not added yet, do so with"
                + " \"sampo member add\", or start it with --initial-cluster-state=auto";
    return waits(
        asks ? Cause.OTHERS : Cause.NOT_ADDED,
        List.of(flags.address()),
        text.formatted(evidence.toAsk(), flags.cluster().urls(flags.name()))
            + (asks ? "" : unstarted(evidence)));
  }

  /// [AddedUrl] cannot match a name that has several addresses, or none.
  private static String unstarted(Evidence evidence) {
    var urls =
        evidence.peers(Standing.Serving.class).values().stream()
            .flatMap(peer -> peer.list().getMembersList().stream())
            .filter(member -> member.getName().isEmpty())
            .flatMap(member -> member.getPeerURLsList().stream())
            .distinct()
            .toList();
    return urls.isEmpty()
        ? ""
        : (". Added and not started: %s. If that is this member, spell the URL the same way in its"
                + " flags, or change it with \"sampo member update\"")
            .formatted(urls);
  }

  static Wait noCluster(Evidence evidence) {
    boolean isBegun = evidence.reports().stream().anyMatch(each -> each.powers().bootstraps());
    return isBegun
        ? others(List.copyOf(evidence.toAsk()))
        : waits(
            Cause.RECOVERY_FLAGS,
            evidence.members(),
            ("waits for its cluster, but none of %s has data. Start all with"
                    + " --initial-cluster-state=auto, the same --initial-cluster, and"
                    + " --auto-restore if there are backups")
                .formatted(evidence.members()));
  }

  static Wait silent(Evidence evidence, List<String> silent) {
    if (!evidence.powers().bootstraps() && !evidence.powers().restores()) {
      return waits(
          Cause.SILENT,
          silent,
          "%s. %s do not respond: start them, or name a running member in --initial-cluster"
              .formatted(notAdded(evidence).reason(), silent));
    }
    String gone = "remove them from --initial-cluster";
    if (!silent.stream().allMatch(evidence::isNamed) || evidence.ownRecord().isPresent()) {
      gone +=
          evidence
              .backups()
              .endOf(0)
              .filter(_ -> evidence.powers().restores())
              .map(
                  end ->
                      ", and give --initial-snapshot-timeline=%016x (Helm: recovery.timeline)"
                          .formatted(end.timeline()))
              .orElse(
                  ", and restore a backup, or give another --initial-cluster-token for an empty"
                      + " cluster");
    }
    return waits(
        Cause.SILENT,
        silent,
        ("has no data, and bootstraps no cluster while %s may have one.%s They must"
                + " run; if they are lost, start them without data. If they are gone for good,"
                + " %s")
            .formatted(
                silent,
                silent.stream().allMatch(evidence::isNamed) ? "" : " The backups record them.",
                evidence.isSilenceLong() ? gone : MANUAL));
  }

  static Wait noReplicas(String failure) {
    return waits(
        Cause.SILENT,
        List.of(),
        "waits until the API server of Kubernetes lists the pods that may have a cluster; the"
            + " service account must be allowed to get the StatefulSet: "
            + failure);
  }

  static Wait otherInitialCluster(List<String> members) {
    return waits(
        Cause.INITIAL_CLUSTER,
        members,
        ("has no data, and bootstraps no cluster while %s would begin another one."
                + " Start all with the same --initial-cluster and --initial-cluster-token")
            .formatted(members));
  }

  static Wait unaware(List<String> members) {
    return waits(
        Cause.INITIAL_CLUSTER,
        members,
        ("recovers the cluster once %s ask this member too. If that does not happen,"
                + " add it to their --initial-cluster")
            .formatted(members));
  }

  static Wait noLeader(Evidence evidence, Map<String, Serving> running) {
    if (running.values().stream().allMatch(Serving::isBlank)) {
      return waits(
          Cause.OTHER_CLUSTER,
          running.keySet(),
          ("waits while %s run without data and without a leader. If that lasts, stop"
                  + " them, move their data directories aside, and start them with"
                  + " --initial-cluster-state=auto")
              .formatted(running.keySet()));
    }
    Survivor order = evidence.flags().survivor();
    if (evidence.disk() instanceof Disk.Inspected && order != null) {
      return waits(
          Cause.SURVIVOR,
          running.keySet(),
          "%s (%s)".formatted(untilGivenWay(running.keySet(), order), clusters(running)));
    }
    var newest =
        Collections.max(
            running.entrySet(), Comparator.comparingLong(each -> each.getValue().revision()));
    String name =
        newest
            .getValue()
            .memberAt(newest.getKey())
            .map(each -> each.getName())
            .filter(each -> !each.isEmpty())
            .orElse("NAME");
    List<String> silent = evidence.silent();
    String first = silent.isEmpty() ? "" : START_SILENT.formatted(silent);
    return waits(
        Cause.NO_LEADER,
        running.keySet(),
        ("has no data, and waits until %s have a leader.%s If most members have lost"
                + " their data, restart those that have them with --initial-cluster-state=auto"
                + " and --continue-from=%s@%x (Helm: recovery.continueFrom; with a configuration"
                + " file: SAMPO_INITIAL_CLUSTER_STATE and SAMPO_CONTINUE_FROM): see \"Most"
                + " members are lost\" in disasters.md")
            .formatted(running.keySet(), first, name, newest.getValue().clusterId()));
  }

  static Wait severalClusters(Map<String, Serving> running) {
    return waits(
        Cause.OTHER_CLUSTER,
        running.keySet(),
        ("joins no cluster while several run: %s. Stop the members of the wrong one,"
                + " and move their data aside")
            .formatted(clusters(running)));
  }

  static Wait olderCluster(Map<String, Serving> running, DataState own) {
    return waits(
        Cause.OTHER_CLUSTER,
        running.keySet(),
        ("keeps its data up to revision %d, and joins no cluster that lacks them:"
                + " %s. Stop the members of the wrong side, and move their data aside")
            .formatted(own.revision(), clusters(running)));
  }

  private static String clusters(Map<String, Serving> running) {
    return running.entrySet().stream()
        .map(
            each ->
                "%s is in cluster %x%s"
                    .formatted(
                        each.getKey(),
                        each.getValue().clusterId(),
                        each.getValue().isOlderRelease()
                            ? ""
                            : " at revision " + each.getValue().revision()))
        .collect(Collectors.joining(", "));
  }

  // -- continuing

  static Reject survivorHasNoData(Survivor survivor) {
    return new Reject(
        Cause.SURVIVOR,
        ("--continue-from=%s names a member that has lost its data: name one that"
                + " has them. If none has, move the data directories aside, and restore a"
                + " backup")
            .formatted(survivor));
  }

  static Wait noSurvivor(Set<Survivor> named, List<Holding> having) {
    return waits(
        Cause.SURVIVOR,
        having.stream().map(each -> each.holder().address()).toList(),
        ("waits until the member of --continue-from=%s has continued alone. That"
                + " member must have data, and all members with data must start with the same"
                + " value. Data have: %s")
            .formatted(
                named.stream().map(Survivor::toString).sorted().collect(Collectors.joining(" or ")),
                having.stream().map(Advice::describe).toList()));
  }

  static Wait survivorUnknown(StartupFlags flags, String name) {
    return waits(
        Cause.SURVIVOR,
        List.of(flags.address()),
        ("waits until %s has continued alone, but knows no other member. Add that one to"
                + " --initial-cluster, or name this one in --continue-from")
            .formatted(name));
  }

  static Wait mayBeQuorum(Evidence evidence, Survivor order) {
    List<String> silent = evidence.silent();
    return waits(
        Cause.SILENT,
        silent,
        untilGivenWay(silent, order)
            + ". If they are gone for good, and cannot start again, "
            + (evidence.isSilenceLong() ? "append :ignore-silent to that value" : MANUAL));
  }

  private static String untilGivenWay(Collection<String> members, Survivor order) {
    return ("waits: %s continues alone once %s have started with --continue-from=%s, or"
            + " without data: until then they may be a quorum")
        .formatted(order.name(), members, order);
  }

  static Wait wouldLose(Holding lost, DataState kept, Survivor order) {
    return waits(
        Cause.LOSS,
        List.of(lost.holder().address()),
        ("waits, because the store or the backups of %s have writes that the"
                + " survivors lack. To keep them, restore that state: see \"All data are"
                + " lost\" in disasters.md. %s")
            .formatted(describe(lost), acceptLoss(lost.state(), kept, order)));
  }

  static String acceptLoss(DataState lost, DataState kept, Survivor order) {
    return ("To go on from revision %d of %s, and lose the writes up to revision %d,"
            + " give --continue-from=%s:accept-loss")
        .formatted(kept.revision(), order.name(), lost.revision(), order);
  }

  // -- restoring

  static Wait unreadable(StartupReport member, StartupFlags flags) {
    return waits(
        Cause.LOCATION,
        List.of(member.address()),
        NO_BOOTSTRAP
            + "at %s, %s may have backups, and cannot be read: %s%s"
                .formatted(
                    member.name(),
                    member.backups().location(),
                    member.backups().problem(),
                    flags.survivor() == null
                        ? despiteLocation(flags)
                        : ". To continue without the writes that only the backups have, append"
                            + " :accept-loss to --continue-from"));
  }

  private static String despiteLocation(StartupFlags flags) {
    return flags.restore().isDeclared() && !flags.restore().acceptsLoss()
        ? ". To restore the declared state without it, give --initial-snapshot-accept-loss, and no"
            + " older --initial-snapshot-declared-at than a day"
        : "";
  }

  static Wait failed(StartupFlags flags, Decision.Exclusive decision, String failure) {
    String remedy =
        switch (decision) {
          case Decision.Restore restore ->
              (FLAGS + despiteLocation(flags) + ". " + restore.otherwise()).strip();
          case Decision.Continue _, Decision.BootstrapAlone _ ->
              "To continue without that, append :accept-loss to --continue-from";
        };
    return waits(Cause.LOCATION, List.of(flags.address()), NO_BOOTSTRAP + failure + ". " + remedy);
  }

  static Wait ambiguous(StartupReport member, String problem) {
    return waits(Cause.AMBIGUOUS, List.of(member.address()), NO_BOOTSTRAP + problem + ". " + FLAGS);
  }

  static Wait conflict(Holding one, Holding other) {
    return ambiguous(
        one.holder(),
        ("the newest state is ambiguous between the backups of %s and of %s. Choose"
                + " one with --timeline ID")
            .formatted(describe(one), describe(other)));
  }

  static Wait declarationsDiffer(List<String> members) {
    return waits(
        Cause.RECOVERY_FLAGS,
        members,
        NO_BOOTSTRAP
            + "%s declare different states. Give them the same --initial-snapshot flags"
                .formatted(members));
  }

  static Wait newerElsewhere(Holding newest) {
    return waits(
        Cause.RECOVERY_FLAGS,
        List.of(newest.holder().address()),
        NO_BOOTSTRAP
            + ("the newest state is in the backups of %s, and any other would lose writes."
                    + " Start that member with an empty data directory,"
                    + " --initial-cluster-state=auto, --auto-restore and the --initial-snapshot"
                    + " flags of the others")
                .formatted(describe(newest)));
  }

  static Wait olderRelease(List<String> members) {
    return waits(
        Cause.RECOVERY_FLAGS,
        members,
        NO_BOOTSTRAP
            + ("%s run an older release, and restore or have backups. If the cluster does"
                    + " not come back, upgrade them")
                .formatted(members));
  }

  static Wait otherInstallation(Backups backups, Set<String> writers) {
    return waits(
        Cause.OTHER_INSTALLATION,
        writers,
        NO_BOOTSTRAP
            + ("the last files in %s are from %s, which have other addresses or another"
                    + " token than this cluster, and may still run. If they belong to this"
                    + " cluster, add them to --initial-cluster or to the replicas. If they are"
                    + " gone, give --initial-snapshot-timeline=%016x (Helm: recovery.timeline)."
                    + " If they are another cluster, give this one a location of its own")
                .formatted(
                    backups.location(),
                    writers,
                    backups.endOf(0).map(DataState::timeline).orElse(0L)));
  }

  private static String describe(Holding holding) {
    var state = holding.state();
    return "%s (cluster %x, timeline %016x, revision %d)"
        .formatted(holding.holder().name(), state.clusterId(), state.timeline(), state.revision());
  }
}
