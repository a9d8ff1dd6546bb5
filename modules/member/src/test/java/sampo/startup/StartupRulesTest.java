package sampo.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import sampo.api.ask.AskProtocol.NotStarted.Intent;
import sampo.config.Identity;
import sampo.config.flags.Configuration;
import sampo.etcd.etcdserverpb.Member;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.remedy.Remedy;
import sampo.remedy.Supervisor;
import sampo.startup.Decision.Cause;

/// The rules of the package `sampo.startup`, and the cases that the simulator's lives lack: older
/// releases and StatefulSets.
final class StartupRulesTest {

  private static final long BUMP = 1_000_000_000;
  private static final String AUTO_RESTORE = "--auto-restore";
  private static final String CONTINUE = "--continue-from=c@7";

  private final Map<String, Evidence> waiting = new HashMap<>();
  private final Map<String, Standing> others = new HashMap<>();
  private String cluster = "a=http://a:1,b=http://b:1,c=http://c:1";
  private String state = "auto";
  private Set<String> replicas = Set.of();
  private boolean isSilenceLong = true;

  private void start(String name, Disk disk, BackupDirContents backups, String... more) {
    var words =
        Stream.concat(
            Stream.of(more),
            Stream.of(
                "--name=" + name,
                "--initial-advertise-peer-urls=http://" + name + ":1",
                "--initial-cluster=" + cluster,
                "--initial-cluster-token=t",
                "--initial-cluster-state=" + state,
                "--backup-dir=/backups"));
    var flags = StartupFlags.of(Configuration.parse(words.toArray(String[]::new)).settings());
    waiting.put(name + ":1", Evidence.of(flags, replicas, disk, backups, Map.of(), true));
  }

  private void empty(String names, BackupDirContents backups, String... more) {
    names
        .chars()
        .forEach(name -> start(Character.toString(name), Disk.Vacant.EMPTY, backups, more));
  }

  /// Lets all processes ask each other until nothing changes.
  private Decision of(String name) {
    for (int round = 0; round < 4; round++) {
      var standings = new HashMap<>(others);
      waiting.forEach((address, each) -> standings.put(address, each.standing(false)));
      waiting.replaceAll((_, each) -> {
        var responses = new HashMap<String, Standing>();
        each.toAsk()
            .forEach(to -> responses.put(to, standings.getOrDefault(to, new Standing.Silent())));
        return Evidence.of(
            each.flags(), each.replicas(), each.disk(), each.backups(), responses, isSilenceLong);
      });
    }
    return StartupRules.decide(waiting.get(name + ":1"));
  }

  private void waits(String name, Cause cause, String text) {
    assertThat(of(name))
        .isInstanceOfSatisfying(
            Decision.Wait.class,
            wait -> {
              assertThat(wait.cause()).as(wait.reason()).isEqualTo(cause);
              var remedies = new Remedies(waiting.get(name + ":1")).of(cause, wait.members());
              assertThat(Supervisor.inProse(wait.reason(), remedies)).contains(text);
            });
  }

  private void restores(String name, long firstRevision) {
    assertThat(of(name))
        .isInstanceOfSatisfying(
            Decision.Restore.class,
            restore -> {
              assertThat(restore.location()).isEqualTo("/backups");
              assertThat(restore.firstRevision()).isEqualTo(firstRevision);
            });
  }

  private void runs(String name, long leader, long revision) {
    var list = MemberListResponse.newBuilder();
    list.getHeaderBuilder()
        .setClusterId(7)
        .setRaftTerm(2)
        .setMemberId(name.charAt(0))
        .setLeaderId(leader)
        .setRevision(revision);
    for (String each : List.of("a", "b", "c")) {
      list.addMembers(
          Member.newBuilder()
              .setID(each.charAt(0))
              .setName(each)
              .addPeerURLs("http://" + each + ":1"));
    }
    others.put(name + ":1", new Standing.Serving(list.build()));
  }

  private static DataState at(long revision) {
    return new DataState(7, 9, 9, 2, revision, revision, 100, 200);
  }

  private static Disk log(long revision) {
    return new Disk.Inspected(at(revision), true, Set.of());
  }

  private static BackupDirContents backups(long revision) {
    return backups(revision, "t", revision, false);
  }

  private static BackupDirContents backups(
      long revision, String token, long reserved, boolean isUsed) {
    var members =
        new MemberRecord(
            7, MemberRecord.hash(token), Set.of("a:1", "b:1", "c:1"), Set.of(), reserved, 100);
    return new BackupDirContents(
        BackupDirContents.Status.READ,
        "/backups",
        false,
        "",
        List.of(at(revision)),
        9,
        List.of(members),
        Set.of("a"),
        isUsed);
  }

  @Test
  void aMemberWithDataAsksNobody() {
    start("a", new Disk.Used(8, ""), BackupDirContents.UNREAD, AUTO_RESTORE, CONTINUE);
    assertThat(of("a")).isEqualTo(new Decision.Resume());
  }

  @Test
  void aNewClusterWithOtherFlagsOnlyLooksForTheRecordedMembers() {
    state = "new";
    isSilenceLong = false;
    empty("a", BackupDirContents.NONE);
    assertThat(of("a")).isInstanceOf(Decision.Bootstrap.class);
    cluster = "a=http://a:1";
    empty("a", backups(5));
    waits("a", Cause.OTHERS, "[b:1, c:1]");
    isSilenceLong = true;
    assertThat(of("a")).isInstanceOf(Decision.Bootstrap.class);
    runs("c", 0, 5);
    waits("a", Cause.NO_LEADER, "c:1");
    runs("c", 'c', 5);
    assertThat(of("a")).isInstanceOf(Decision.Join.class);
    var list = ((Standing.Serving) others.get("c:1")).list().toBuilder().removeMembers(0);
    others.put("c:1", new Standing.Serving(list.build()));
    assertThat(of("a")).as("beside a cluster without it").isInstanceOf(Decision.Bootstrap.class);
  }

  /// The location of `a` records the cluster of its flags, with `a`, `b` and `c`.
  private BackupDirContents recordOfFlags(String... unstarted) {
    empty("a", BackupDirContents.NONE);
    long id = waiting.get("a:1").flags().cluster().clusterId();
    var record =
        new MemberRecord(
            id, MemberRecord.hash("t"), Set.of("a:1", "b:1", "c:1"), Set.of(unstarted), 5, 200);
    return with(backups(5), at(5), record);
  }

  @Test
  void theStateNewWaitsForASilentMemberOfItsClusterThatHasRun() {
    state = "new";
    cluster = "a=http://a:1";
    empty("a", recordOfFlags("b:1"));
    waits("a", Cause.SILENT, "while [c:1] may have one. The backups record them");
    others.put("c:1", new Standing.Waiting(Intent.JOINS, 0, "", null));
    assertThat(of("a")).as("nobody has data").isInstanceOf(Decision.Bootstrap.class);
  }

  @Test
  void aWipedQuorumOfTheStateNewWaitsForItsSurvivorButALateMemberDoesNot() {
    state = "new";
    empty("ab", recordOfFlags());
    waits("a", Cause.SILENT, "[c:1]");
    waits("b", Cause.SILENT, "[c:1]");
    empty("a", recordOfFlags("a:1"));
    assertThat(of("a")).isInstanceOf(Decision.Bootstrap.class);
  }

  @Test
  void theStateNewMissesTheMembersOfItsFlagsAlsoIfTheirClusterHasAnotherId() {
    state = "new";
    empty("ab", backups(5));
    waits("a", Cause.SILENT, "[c:1]");
    empty("ab", backups(5, "another token", 5, false));
    assertThat(of("a")).isInstanceOf(Decision.Bootstrap.class);
  }

  @Test
  void noEmptyClusterBeginsInThePlaceOfASurvivor() {
    empty("abc", BackupDirContents.NONE, CONTINUE);
    waits("a", Cause.NO_DATA, "restart [a:1, b:1, c:1] with --initial-cluster-state=auto and no");
    empty("ab", BackupDirContents.NONE);
    waits("a", Cause.NO_DATA, "[c:1] have --continue-from");
    empty("abc", BackupDirContents.NONE, CONTINUE, AUTO_RESTORE);
    waits("a", Cause.NO_DATA, "mount the volumes");
    empty("abc", backups(5), CONTINUE, AUTO_RESTORE);
    assertThat(of("a")).isInstanceOf(Decision.Restore.class);
  }

  @Test
  void aSurvivorWithoutDataCompletesNoQuorumOfAnEmptyCluster() {
    empty("ab", BackupDirContents.NONE);
    others.put("c:1", new Standing.Serving(firstMembers().build()));
    assertThat(of("a")).isInstanceOf(Decision.Join.class);
    empty("b", BackupDirContents.NONE, CONTINUE);
    waits("a", Cause.NO_DATA, "[b:1] have --continue-from");
    waits("b", Cause.NO_DATA, "[b:1] have --continue-from");
  }

  @Test
  void aSurvivorDoesNotPassALaterTimelineWithItsClusterId() {
    start("c", log(5), BackupDirContents.NONE, CONTINUE);
    empty("ab", with(backups(4), new DataState(7, 11, 11, 2, 2, 2, 10, 50)));
    assertThat(of("c")).as("an earlier one").isInstanceOf(Decision.Continue.class);
    empty("ab", with(backups(4), new DataState(7, 11, 11, 2, 2, 2, 300, 400)));
    waits("c", Cause.LOSS, "timeline 000000000000000b");
  }

  @Test
  void aMemberThatHasNeverRunCompletesTheQuorumOfTheStateNew() {
    state = "new";
    empty("a", recordOfFlags());
    var list = firstMembers();
    list.getHeaderBuilder().setRevision(5).setRaftTerm(2);
    list.getMembersBuilderList().stream()
        .filter(each -> !each.getPeerURLs(0).contains("a:1"))
        .forEach(each -> each.setName("started"));
    others.put("c:1", new Standing.Serving(list.build()));
    assertThat(of("a")).isInstanceOf(Decision.Bootstrap.class);
  }

  @Test
  void aRemovedMemberAsksNobodyToAddItUnlessItHasLeftItself() {
    start("a", new Disk.Removed(7, 'a', Set.of()), BackupDirContents.NONE);
    waits("a", Cause.REMOVED, "was removed");
    runs("c", 'c', 5);
    waits("a", Cause.REMOVED, "was removed");

    var list = ((Standing.Serving) others.get("c:1")).list().toBuilder().removeMembers(0);
    others.put("c:1", new Standing.Serving(list.build()));
    waits("a", Cause.REMOVED, "was removed");
    // The cluster has been recovered since.
    start("a", new Disk.Removed(6, 'a', Set.of("b:1")), BackupDirContents.NONE);
    waits("a", Cause.REMOVED, "was removed");
    start("a", Disk.Vacant.LEFT, BackupDirContents.NONE);
    assertThat(of("a")).isInstanceOf(Decision.RequestJoin.class);

    start("a", new Disk.Removed(7, 'a', Set.of()), BackupDirContents.NONE);
    list.addMembersBuilder().setID('A').addPeerURLs("http://a:1");
    others.put("c:1", new Standing.Serving(list.build()));
    assertThat(of("a")).isInstanceOf(Decision.Join.class);
  }

  @Test
  void aDeclaredFileIsRestoredWithoutTheLocationOnlyIfTheLossIsAccepted() {
    var down =
        new BackupDirContents(
            BackupDirContents.Status.UNREADABLE,
            "s3://b",
            true,
            "down",
            List.of(),
            0,
            List.of(),
            Set.of(),
            false);
    String accept = "--initial-snapshot-accept-loss";
    empty("abc", down, AUTO_RESTORE, accept);
    waits("a", Cause.LOCATION, "down");
    empty("a", down, AUTO_RESTORE, "--initial-snapshot=/backups");
    waits("a", Cause.LOCATION, accept);
    empty("a", down, AUTO_RESTORE, "--initial-snapshot=/backups", accept);
    restores("a", BUMP);

    empty(
        "a",
        down,
        AUTO_RESTORE,
        "--initial-snapshot=/backups",
        accept,
        "--initial-snapshot-declared-at=2030-01-01T00:00:00Z");
    var flags = waiting.get("a:1").flags();
    assertThat(flags.at(Instant.parse("2030-01-01T23:59:00Z")).restore().acceptsLoss()).isTrue();
    assertThat(flags.at(Instant.parse("2030-01-02T00:01:00Z")).restore().acceptsLoss()).isFalse();
  }

  /// The list of a member of the flags' cluster before its first entry.
  private MemberListResponse.Builder firstMembers() {
    var flags = waiting.get("a:1").flags().cluster();
    var list = MemberListResponse.newBuilder();
    flags
        .namesById()
        .forEach((id, name) ->
            list.addMembersBuilder().setID(id.value()).addPeerURLs("http://" + name + ":1"));
    list.getHeaderBuilder().setRevision(1).setClusterId(flags.clusterId());
    return list;
  }

  @Test
  void theStateExistingNeverBootstraps() {
    state = "existing";
    empty("abc", BackupDirContents.NONE);
    assertThat(of("a")).isInstanceOf(Decision.Wait.class);
    cluster = "a=http://a:1";
    empty("a", BackupDirContents.NONE);
    assertThat(of("a")).isInstanceOf(Decision.Reject.class);
  }

  @Test
  void anEmptiedMemberJoinsOnlyUnderALeaderAndKnowsOfItsLoss() {
    empty("ab", BackupDirContents.NONE);
    runs("c", 0, 5);
    waits("a", Cause.NO_LEADER, CONTINUE);
    runs("c", 'c', 5);
    assertThat(((Decision.Join) of("a")).identity().basis()).isEqualTo(Identity.Basis.REJOINS);
  }

  @Test
  void aStoppedMemberIsAdvisedBeforeARecovery() {
    empty("a", BackupDirContents.NONE);
    runs("c", 0, 5);
    waits("a", Cause.NO_LEADER, "wait too, first start [b:1], which may have data. If too few");
  }

  @Test
  void nobodyJoinsThroughAMemberThatHasNotCaughtUp() {
    empty("ab", BackupDirContents.NONE);
    runs("c", 'b', 1);
    var list = ((Standing.Serving) others.get("c:1")).list().toBuilder();
    list.getMembersBuilderList().forEach(Member.Builder::clearName);
    others.put("c:1", new Standing.Serving(list.build()));
    waits("a", Cause.NO_LEADER, "c:1");
  }

  @Test
  void aMemberOfRelease020IsJoinedAlthoughItNamesNoLeader() {
    empty("a", BackupDirContents.NONE);
    runs("c", 0, 0);
    assertThat(of("a")).isInstanceOf(Decision.Join.class);
  }

  @Test
  void aFounderAsksTheMembersOfItsBackupsAndOfItsStatefulSet() {
    cluster = "a=http://a:1";
    empty("a", backups(5), AUTO_RESTORE);
    waits("a", Cause.SILENT, "[b:1, c:1]");
    replicas = Set.of("a:1", "d:1");
    empty("a", BackupDirContents.NONE);
    waits("a", Cause.SILENT, "[d:1]");
  }

  @Test
  void theMemberWithTheNewestBackupsRestoresAboveAllReservedRevisions() {
    empty("abc", backups(5), AUTO_RESTORE);
    restores("a", BUMP + 5);
    empty("b", backups(6), AUTO_RESTORE);
    empty("c", backups(4, "t", BUMP + 4, false), AUTO_RESTORE);
    waits("a", Cause.OTHERS, "until b has begun");
    restores("b", 2 * BUMP + 4);
  }

  @Test
  void aProcessOfRelease040ThatRestoresHasNoRival() {
    empty("bc", backups(5), AUTO_RESTORE);
    others.put("a:1", new Standing.Waiting(Intent.RESTORES, 0, "", null));
    waits("b", Cause.RECOVERY_FLAGS, "older release");
    assertThat(waiting.get("b:1").standing(false).intent()).isEqualTo(Intent.JOINS_WITH_BACKUPS);
  }

  @Test
  void anotherInstallationRestoresOnlyADeclaredTimelineWhoseMembersAreSilent() {
    cluster = "d=http://d:1";
    empty("d", backups(5), AUTO_RESTORE);
    waits("d", Cause.OTHER_INSTALLATION, "0000000000000009");
    empty("d", backups(5), AUTO_RESTORE, "--initial-snapshot-timeline=9");
    restores("d", BUMP + 5);
    runs("c", 'c', 5);
    waits("d", Cause.OTHER_INSTALLATION, "c:1");
  }

  private static BackupDirContents with(
      BackupDirContents own, DataState timeline, MemberRecord... records) {
    return new BackupDirContents(
        own.status(),
        own.location(),
        false,
        "",
        List.of(own.timelines().getFirst(), timeline),
        own.newest(),
        Stream.concat(own.records().stream(), Stream.of(records)).toList(),
        Set.of(),
        false);
  }

  @Test
  void backupsThatMayHaveForkedFromTheLogDoNotReplaceIt() {
    empty("ab", with(backups(4), new DataState(7, 11, 9, 2, 8, 8, 100, 150)));
    start("c", log(5), BackupDirContents.NONE, CONTINUE);
    waits("a", Cause.LOSS, ":accept-loss");
  }

  /// Two restores of one file have one cluster id. The survivor has applied no entry since.
  @Test
  void aSurvivorThatFitsTwoTimelinesTakesNeither() {
    empty("a", backups(8));
    empty("b", with(backups(4), new DataState(7, 11, 11, 2, 6, 6, 300, 400)));
    var restored = new DataState(7, 0, 0, 1, 2, 2, 0, 0);
    start("c", new Disk.Inspected(restored, true, Set.of()), BackupDirContents.NONE, CONTINUE);
    waits("a", Cause.LOSS, ":accept-loss");
  }

  @Test
  void aSurvivorThatHasCrashedAfterItMovedItsDataAsideGoesOnWithTheRestore() {
    empty("ab", backups(5));
    empty("c", backups(5), CONTINUE);
    waits("a", Cause.OTHERS, "until c has begun");
    restores("c", BUMP + 5);
  }

  @Test
  void theGrowingBackupsOfAnotherInstallationDoNotChangeADecision() {
    var record = new MemberRecord(8, MemberRecord.hash("u"), Set.of("x:1"), Set.of(), 20, 100);
    var growing = new DataState(8, 11, 11, 2, 50, 50, 100, 300);
    empty("abc", with(backups(5), growing, record), AUTO_RESTORE, "--initial-snapshot-timeline=9");
    restores("a", BUMP + 20);
  }

  @Test
  void aMemberWithoutDataIsJoinedOnlyInABootstrap() {
    empty("ab", BackupDirContents.NONE);
    var list = firstMembers();
    others.put("c:1", new Standing.Serving(list.build()));
    assertThat(of("a")).isInstanceOf(Decision.Join.class);
    list.getHeaderBuilder().setClusterId(7);
    others.put("c:1", new Standing.Serving(list.build()));
    waits("a", Cause.OTHER_CLUSTER, "without data");
  }

  @Test
  void aSeedThatAnyMemberKnowsAsUsedDoesNotReturn() {
    empty("ab", backups(5), AUTO_RESTORE, "--initial-snapshot=seed.db");
    empty("c", backups(5, "t", 5, true), AUTO_RESTORE, "--initial-snapshot=seed.db");
    restores("a", BUMP + 5);
  }

  @Test
  void aContinuationTakesTheNewestStateUnlessTheLossIsAccepted() {
    empty("a", backups(6));
    start("b", log(7), BackupDirContents.NONE, CONTINUE);
    start("c", log(5), BackupDirContents.NONE, CONTINUE);
    waits("c", Cause.OTHERS, "until b has continued");
    assertThat(of("b")).isEqualTo(new Decision.Continue(BUMP + 7));
    empty("a", backups(8));
    restores("a", BUMP + 8);
    state = "existing";
    empty("a", backups(8));
    waits("c", Cause.LOSS, "revision 8");
    state = "auto";
    start("c", log(5), BackupDirContents.NONE, CONTINUE + ":accept-loss");
    assertThat(of("c")).isEqualTo(new Decision.Continue(BUMP + 8));
  }

  @Test
  void aSurvivorWaitsForSilentMembersUnlessTheyAreDeclaredGone() {
    start("c", log(5), BackupDirContents.NONE, CONTINUE);
    waits("c", Cause.SILENT, ":ignore-silent");
    start("c", log(5), BackupDirContents.NONE, CONTINUE + ":ignore-silent");
    assertThat(of("c")).isEqualTo(new Decision.Continue(BUMP + 5));
    runs("a", 'a', 5);
    assertThat(of("c")).isEqualTo(new Decision.Resume());
  }

  @Test
  void aSurvivorWithoutDataIsRejected() {
    start("c", new Disk.Inspected(null, false, Set.of()), BackupDirContents.NONE, CONTINUE);
    assertThat(((Decision.Reject) of("c")).reason()).contains("has lost its data");
  }

  /// No life loses the journals of all members.
  @Test
  void withoutAnyJournalTheRemedyRestoresTheNewestStoreOrBackup() {
    start("a", new Disk.Inspected(at(5), false, Set.of()), BackupDirContents.NONE, CONTINUE);
    start("b", new Disk.Inspected(at(6), false, Set.of()), BackupDirContents.NONE, CONTINUE);
    empty("c", backups(4));
    assertThat(remedyOf("a").purpose()).isEqualTo("To keep the store of b");
    empty("c", backups(6));
    assertThat(remedyOf("a").purpose()).isEqualTo("To restore the newest backups");
  }

  @Test
  void noRemedyEmptiesAMemberWhoseRevisionIsUnknown() {
    empty("a", BackupDirContents.NONE);
    runs("b", 'b', 0);
    runs("c", 'c', 1);
    var list = ((Standing.Serving) others.get("c:1")).list().toBuilder();
    list.getHeaderBuilder().setClusterId(8);
    others.put("c:1", new Standing.Serving(list.build()));
    waits("a", Cause.OTHER_CLUSTER, "several run");
    assertThat(new Remedies(waiting.get("a:1")).of(Cause.OTHER_CLUSTER, List.of()))
        .containsExactly(Remedy.CHOOSE_SIDE);
  }

  private Remedy remedyOf(String name) {
    var wait = (Decision.Wait) of(name);
    return new Remedies(waiting.get(name + ":1")).of(wait.cause(), wait.members()).getFirst();
  }
}
