package simulation;

import checkers.Property;
import java.util.List;
import java.util.stream.Stream;

/// The bugs in startups and recoveries.
final class LifeMutations {

  private static final String STARTUP = "sampo.startup.";
  private static final String RULES = STARTUP + "StartupRules";
  private static final String RECOVERY = STARTUP + "RecoveryRules";
  private static final String EVIDENCE = STARTUP + "Evidence";

  private LifeMutations() {}

  static List<Mutation> all() {
    return Stream.of(ofSecondClusters(), ofLostWrites(), ofRevisionsAndWaits(), ofReadsAndWatches())
        .flatMap(List::stream)
        .toList();
  }

  private static Mutation of(
      String fault, Property violates, String type, String text, String replacement) {
    return Mutation.of("lives: " + fault, violates, type, text, replacement).in(Focus.LIVES);
  }

  private static List<Mutation> ofSecondClusters() {
    return List.of(
        of(
            "members of different histories exchange entries",
            Property.ONE_HISTORY,
            "sampo.raft.HistoryFence",
            "= contradicts(claim);",
            "= false;"),
        of(
            "the state existing bootstraps a cluster",
            Property.NEWEST_STATE,
            RULES,
            "case EXISTING, AUTO, JOINING ->",
            "case EXISTING -> bootstrap(Basis.ASSUMED); case AUTO, JOINING ->"),
        of(
            "the state new ignores the record of its cluster",
            Property.LINEARIZABILITY,
            RULES,
            "evidence.ownRecord().map(",
            "evidence.ownRecord().filter(_ -> false).map("),
        of(
            "the state new takes a silent member of its record for absent",
            Property.LINEARIZABILITY,
            RULES,
            "missed.isEmpty() ||",
            "true ||"),
        of(
            "a silent member has no data",
            Property.NEWEST_STATE,
            EVIDENCE,
            "recorded.contains(each) || isNamed(each)",
            "false"),
        of(
            "the first member restores beside its grown cluster",
            Property.LINEARIZABILITY,
            EVIDENCE,
            "members.addAll(each.addresses())",
            "{}"),
        of(
            "a survivor asks only the members of its flags",
            Property.NEWEST_STATE,
            EVIDENCE,
            "data.members().stream().filter(this::canRun).forEach(named::add);",
            ""),
        of(
            "a removed member asks to be added",
            Property.REMOVAL_HOLDS,
            RULES,
            "-> !isOtherCluster;",
            "-> false;"),
        of(
            "a second installation restores the first one",
            Property.OWN_BACKUPS,
            RECOVERY,
            "unaskedWriters(best.state)",
            "Set.of()"));
  }

  private static List<Mutation> ofLostWrites() {
    return List.of(
        of(
            "a survivor ignores newer backups",
            Property.NEWEST_STATE,
            RECOVERY,
            "archived.stream().filter(isAhead)",
            "archived.stream().filter(_ -> false)"),
        of(
            "a survivor ignores a later timeline with its cluster id",
            Property.NEWEST_STATE,
            RECOVERY,
            "!each.state.sharesHistory(chosen)",
            "each.state.clusterId() != chosen.clusterId()"),
        of(
            "a survivor ignores a newer log",
            Property.NEWEST_STATE,
            RECOVERY,
            ".filter(each -> each.state.sharesHistory(named.state))",
            ".filter(named::equals)"),
        of(
            "the backups of the first member win over newer ones",
            Property.NEWEST_STATE,
            RECOVERY,
            "newest(each -> each.powers().restores())",
            "Comparator.comparing(Holding::holder, PREFERRED)"),
        of(
            "a seed wins over the backups that have followed it",
            Property.NEWEST_STATE,
            RECOVERY,
            "each.backups().isDeclarationUsed()",
            "false"));
  }

  private static List<Mutation> ofRevisionsAndWaits() {
    return List.of(
        of(
            "a survivor uses revisions again",
            Property.FRESH_REVISIONS,
            "sampo.state.mvcc.RevisionBump",
            "Math.max(head.revision(), firstRevision)",
            "head.revision()"),
        of(
            "a second restore uses the revisions of the first",
            Property.FRESH_REVISIONS,
            STARTUP + "BackupDirContents",
            "MemberRecord::revision",
            "_ -> 0"),
        of(
            "members that join a bootstrap do not hear each other",
            Property.ADVICE_HELPS,
            STARTUP + "Standing",
            "isPeerPort || !member.isBlank()",
            "true"),
        of(
            "a member forgets a peer whose removal is not committed",
            Property.ADVICE_HELPS,
            "actors.peers.Handshake",
            "member.hasLeader().getAsBoolean()",
            "true"));
  }

  private static List<Mutation> ofReadsAndWatches() {
    return List.of(
        of(
            "a leader that is cut off answers reads",
            Property.LINEARIZABILITY,
            "actors.LeaderReads",
            "confirm(state.self(), rounds.round(), peers); }",
            "confirm(state.self(), rounds.round(), peers);"
                + " List.copyOf(peers).forEach(p -> confirm(p, rounds.round(), peers)); }"),
        of(
            "a member answers reads before it has caught up",
            Property.LINEARIZABILITY,
            "actors.Applier",
            "if (read.index() <= lastApplied) {",
            "if (true) {"),
        of(
            "a watcher from before a recovery continues after it",
            Property.WATCHER_KEEPS_HISTORY,
            "sampo.state.watch.WatchStream",
            "if (start != 0 && start < view.compactRevision()) {",
            "start = Math.max(start, view.compactRevision() + 1); if (false) {"),
        of(
            "a watcher that resumes skips the events in between",
            Property.WATCH_GUARANTEES,
            "sampo.state.watch.WatchStream",
            "long first = start == 0 ? view.revision() + 1 : start;",
            "long first = Math.max(start, view.revision() + 1);"),
        of(
            "a watcher from before a recovery is not told of the compaction",
            Property.WATCHERS_CATCH_UP,
            "sampo.state.watch.WatchStream",
            "watchers.addCompacted(id, view.compactRevision());",
            ""));
  }
}
