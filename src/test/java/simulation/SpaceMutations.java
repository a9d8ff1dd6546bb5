package simulation;

import checkers.Property;
import java.util.List;
import java.util.stream.Stream;
import simulation.Mutation.Edit;

/// Bugs of the automatic compaction, of the limits of prefixes and of a full leader, which
/// [SpaceSimulation] must find.
final class SpaceMutations {

  private static final String RULE = "sampo.service.space.CompactionRule";
  private static final String PROPOSALS = "actors.LeaderProposals";

  private static final Edit ONLY_AT_THE_ALARM =
      new Edit(
          RULE,
          "Need need = need(evidence, use);",
          "Need need = evidence.isAlarmed ? need(evidence, use) : Need.NONE;");

  private SpaceMutations() {}

  static List<Mutation> all() {
    return Stream.of(ofHistory(), ofRoom(), ofWrites())
        .flatMap(List::stream)
        .map(one -> one.in(Focus.SPACE))
        .toList();
  }

  private static List<Mutation> ofHistory() {
    return List.of(
        Mutation.of(
            "a store at 75 % loses history within the retention",
            Property.RETENTION_KEPT,
            RULE,
            "Math.min(revisions.restorable, revisions.expired)",
            "revisions.restorable"),
        Mutation.of(
            "segments without a backup count as archived history",
            Property.ARCHIVED_FIRST,
            "sampo.autobackup.BackupHealth",
            "long restorableRevision() { var progress = extension();",
            "long restorableRevision() { var progress = archiver.progress();"),
        Mutation.of(
            "a member never compacts before the alarm, and then removes all history",
            Property.LEAST_HISTORY_TAKEN,
            ONLY_AT_THE_ALARM,
            new Edit(
                RULE, "evidence.history.revisionThatFrees(use.limit, share)", "revisions.newest")),
        Mutation.of(
            "history is old if a wall clock says so",
            Property.AGE_IGNORES_WALL_CLOCK,
            "sampo.service.space.Compactor",
            "retention.due(), retention.expired(),",
            """
            view.times().marks(1, 1000).stream()
                .filter(mark -> member.time().millis() - mark.lastMillis() > 3_600_000)
                .mapToLong(mark -> Math.min(mark.last(), view.revision()))
                .reduce(retention.due(), Math::max),
            retention.expired(),\
            """),
        Mutation.of(
            "recorded times count although there is room",
            Property.AGE_IGNORES_WALL_CLOCK,
            RULE,
            "use.fill.leavesAtMost(LAST_MARGIN)",
            "true"),
        Mutation.of(
            "a member's own compaction waits for no watcher",
            Property.WATCHERS_SPARED,
            "sampo.state.mvcc.Store",
            "events.firstSpared() - 1",
            "Long.MAX_VALUE"));
  }

  private static List<Mutation> ofRoom() {
    return List.of(
        Mutation.of(
            "NOSPACE never ends under Kubernetes",
            Property.WRITES_RESUME,
            RULE,
            "case KUBERNETES -> need == Need.FULL",
            "case KUBERNETES -> false"),
        Mutation.of(
            "a protected store is not compacted before the alarm",
            Property.MODEST_WRITES_FIT,
            ONLY_AT_THE_ALARM),
        Mutation.of(
            "a full disk is no reason to compact",
            Property.DISK_IS_A_LIMIT,
            RULE,
            "Need need = need(evidence, use);",
            "Need need = use.limit == Limit.DISK ? Need.NONE : need(evidence, use);"),
        Mutation.of(
            "a retention without ages begins at zero",
            Property.EXPIRED_HISTORY_YIELDS,
            "sampo.service.space.CompactionRetention",
            "Math.max(expired, recorded)",
            "expired"));
  }

  private static List<Mutation> ofWrites() {
    return List.of(
        Mutation.of(
            "a runaway costs other prefixes their new keys",
            Property.ONLY_RUNAWAYS_LIMITED,
            "sampo.service.space.GrownPrefixes",
            "hasEvidence &= hasGrown(start, size, sizes);",
            ""),
        Mutation.of(
            "a member that reserves room raises the alarm at the quota",
            Property.RESERVED_WRITES_FIT,
            "sampo.service.request.Quota",
            "(used.getAsLong() - bounds.bytes) / queues",
            "used.getAsLong() / bounds.bytes"),
        Mutation.of(
            "a full leader drops forwarded proposals",
            Property.NO_FORWARD_DROPPED,
            PROPOSALS,
            "if (!rejected.isEmpty()) {",
            "if (false) {"),
        Mutation.of(
            "a full leader forgets which messages it has rejected",
            Property.REJECTION_IS_FINAL,
            PROPOSALS,
            "taken.isFirst(forward.from(), forward.forwardId())",
            "(isFull || taken.isFirst(forward.from(), forward.forwardId()))"),
        Mutation.of(
            "a full leader keeps no room for the end of an alarm",
            Property.ROOM_TO_END_ALARM,
            PROPOSALS,
            "!reserve.admits(request, index, state.commitIndex())",
            "true"));
  }
}
