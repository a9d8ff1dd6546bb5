package sampo.monitoring.insight;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.monitoring.insight.ClusterDiagnosis.Answer;
import sampo.monitoring.insight.Finding.Severity;
import sampo.raft.impairment.Impairment;

/// A member, and all members together, say what is wrong or will be.
final class DiagnosisTest {

  private static final Room NO_ROOM = new Room(0, List.of(), _ -> 0, _ -> 0);

  private final Diagnosis found = new Diagnosis("m1");

  @ParameterizedTest
  @CsvSource({"1, with 1 request in", "2, with 2 requests in"})
  void aDelayedClientIsNamedWithItsQueue(int requests, String text) {
    found.delays(List.of(new Load.Delay("10.0.0.1:5", "", "log", "the log", requests, 2_000_000)));
    assertThat(found.findings().getFirst().text())
        .startsWith("10.0.0.1:5 has waited 2,000 ms for the log")
        .contains(text);
  }

  @Test
  void thePageCallsAMemberSaturatedFromTheSameDelay() throws IOException {
    assertThat(
            Files.readString(Path.of("modules/member/src/main/resources/dashboard/load.js"))
                .replace("_", ""))
        .contains("const LONGDELAYMICROS = " + Diagnosis.LONG_DELAY.toNanos() / 1000 + ";");
  }

  @Test
  void aWrongMtuNeedsAction() {
    found.withdrawn(Impairment.NO_ENTRIES);
    assertThat(found.findings().getFirst().severity()).isEqualTo(Severity.warning);
  }

  @Test
  void aWaitAtWhichClientsTimeOutNeedsAction() {
    found.delays(List.of(new Load.Delay("10.0.0.1:5", "", "log", "the log", 1, 14_000_000)));
    assertThat(found.findings().getFirst().severity()).isEqualTo(Severity.warning);
  }

  @Test
  void aHealthyMemberHasNoFindings() {
    found.leader(true, List.of());
    found.lag(10);
    found.disk(Duration.ofMillis(4), Duration.ofMillis(300), true, "");
    found.space(1 << 20, 2L << 30, 100, () -> NO_ROOM);
    found.index(1 << 20, 160 << 20, 100, Long::toString, () -> NO_ROOM);
    found.freeDisk(10L << 30, 256 << 20);
    found.memory(100, 1000, 2000);
    found.files(100, 65_536);
    new FileDiagnosis(found).certificate("client", Duration.ofDays(200));
    found.watcher("", 3);
    found.backups(_ -> -1, null);
    backups(
        Map.of("sampo_backup_age_seconds", 7L * 3600, "sampo_backup_interval_seconds", 6L * 3600));
    backups(Map.of("sampo_backup_restorable", 0L, "sampo_backup_restorable_age_seconds", 60L));
    found.clients(List.of(client(1000)));
    assertThat(found.findings()).isEmpty();
  }

  private void backups(Map<String, Long> metrics) {
    found.backups(name -> metrics.getOrDefault(name, -1L), null);
  }

  @Test
  void aCertificateThatEndsTomorrowIsCritical() {
    new FileDiagnosis(found).certificate("peer", Duration.ofHours(20));
    assertThat(found.findings()).first().extracting(Finding::severity).isEqualTo(Severity.critical);
    assertThat(found.findings().getFirst().text()).contains("for peers ends in 20 hours");
  }

  @Test
  void aFullStoreNamesItsLargestPrefixes() {
    var sample =
        Stream.of("a/1", "b/1", "b/2", "b/3", "c/1", "d/1", "d/2")
            .map(ByteString::copyFromUtf8)
            .toList();
    found.alarm("NOSPACE", () -> new Room(0, sample, _ -> 5000, _ -> 2));
    assertThat(found.findings().getFirst().text())
        .containsSubsequence("\"b/\" (2 keys, 5,000 bytes)", "\"d/\"", "\"a/\"")
        .doesNotContain("c/", "sampo compaction");
  }

  @Test
  void eachGrowingPrefixHasOneFinding() {
    found.growth(ByteString.copyFromUtf8("user:"), 0, 5000, 2);
    found.growth(ByteString.copyFromUtf8("user:"), 1, 5001, 2);
    found.growth(ByteString.copyFromUtf8("job:"), 0, 5000, 2);
    assertThat(Causes.among(found.findings())).hasSize(2);
  }

  /// A stopped member may have the newest data, and needs only a start.
  @ParameterizedTest
  @CsvSource({"WAITS, SAMPO_CONTINUE_FROM=m1@c", "NOT_RUNNING, ssh root@m3 systemctl start"})
  void aContinuationIsTheCommandOnlyIfAllOthersWait(Silence.Kind third, String command) {
    var json =
        new Gson()
            .toJsonTree(member(1, "0.7.0", null, null, List.of("2", "3")).health())
            .getAsJsonObject();
    var unit =
        new MemberSite(
            MemberSite.Kind.SYSTEMD, "m1", "sampo", "", 1, "/etc/sampo/sampo.yml", true, "/d");
    json.add("machine", new Gson().toJsonTree(unit));
    json.add(
        "peerUrls",
        new Gson().toJsonTree(Map.of("1", "http://m1:1", "2", "http://m2:1", "3", "http://m3:1")));
    var silent =
        Map.of("m2", new Silence("2", Silence.Kind.WAITS, ""), "m3", new Silence("3", third, ""));
    assertThat(findings(List.of(new Answer(new Gson().fromJson(json, Health.class), 0)), silent))
        .map(Finding::command)
        .filteredOn(each -> !each.isEmpty())
        .singleElement()
        .asString()
        .contains(command);
  }

  @Test
  void aFenceIsNoCorruption() {
    var alarm = AlarmMember.newBuilder().setAlarm(AlarmType.CORRUPT);
    found.alarm(Diagnosis.nameOf(alarm.build()), () -> NO_ROOM);
    found.alarm(Diagnosis.nameOf(alarm.setMemberID(Diagnosis.FENCE_MEMBER).build()), () -> NO_ROOM);
    assertThat(ids()).containsExactly("corrupt", "fenced");
  }

  @Test
  void aSlowDiskMattersMostAtTheLeader() {
    found.disk(Duration.ofMillis(300), Duration.ofMillis(300), true, "");
    assertThat(ids()).containsExactly("slow-disk");
    assertThat(found.findings().getFirst().text()).contains("300 ms", "every write of the cluster");
  }

  @Test
  void oneStallOfADiskIsRememberedForAMinute() {
    found.disk(Duration.ofMillis(4), Duration.ofMillis(3200), false, "");
    assertThat(found.findings().getFirst().text()).contains("has stalled", "took 3,200 ms");
  }

  @Test
  void theGrowthTellsWhenTheStoreIsFull() {
    found.space(1L << 30, 2L << 30, 100_000, () -> NO_ROOM);
    assertThat(found.findings().getFirst().text()).contains("is full in 2 hours");
  }

  @Test
  void theFirstLoadOfANewClusterIsNoWarning() {
    found.space(11 << 20, 2L << 30, 200_000, () -> NO_ROOM);
    assertThat(ids()).isEmpty();
  }

  @Test
  void theIndexIsNamedIfItIsFullBeforeTheStore() {
    found.space(12 << 20, 2L << 30, 10_000, () -> NO_ROOM);
    found.index(20 << 20, 160 << 20, 10_000, bytes -> "it needs " + (bytes >> 20), () -> NO_ROOM);
    assertThat(ids()).containsExactly("index-memory");
    assertThat(found.findings().getFirst().text()).contains("full in 4 hours", "it needs 320");
  }

  @Test
  void aClientThatMovesMostIsNamed() {
    found.clients(List.of(client(900_000_000), client(1_000_000)));
    assertThat(ids()).containsExactly("greedy-client");
    assertThat(found.findings().getFirst().text()).startsWith("10.0.0.7:5 (shop)");
  }

  @Test
  void findingsThatNeedActionComeFirst() {
    found.watcher("10.0.0.9:1", 5000);
    found.leader(false, List.of("m2 has not voted"));
    assertThat(ids()).containsExactly("no-leader", "slow-watcher");
  }

  private List<String> ids() {
    return found.findings().stream().map(Finding::id).toList();
  }

  private static Load.Client client(long bytes) {
    return new Load.Client("10.0.0.7:5", "shop", 1, bytes, 0, 0);
  }

  @Test
  void keysThatOnlyBecomeMoreAreAGrowth() {
    var growth = new Growth();
    var jobs = ByteString.copyFromUtf8("jobs/");
    var queue = ByteString.copyFromUtf8("queue/");
    for (int step = 0; step < 10; step++) {
      int now = step;
      growth.count(
          List.of(jobs, queue), prefix -> prefix.equals(jobs) ? 500L * now : 5000L * (now % 2));
    }
    assertThat(growth.growing()).containsExactly(new Growth.Growing(jobs, 0, 4500, 9));
  }

  @Test
  void membersThatAgreeHaveNoFindings() {
    assertThat(findings(List.of(member(1), member(2), member(3)), Map.of())).isEmpty();
  }

  @Test
  void aBurstOfKeysIsNoGrowth() {
    var growth = new Growth();
    for (long keys : new long[] {0, 9000, 9000, 9000, 9000, 9000, 9000, 9001}) {
      growth.count(List.of(ByteString.copyFromUtf8("jobs/")), _ -> keys);
    }
    assertThat(growth.growing()).isEmpty();
  }

  /// Tries all combinations of what the members may report of each other.
  @Test
  void noRecoveryIsAdvisedWhileAMemberMayHaveALeader() {
    int advised = 0;
    for (var second : Silence.Kind.values()) {
      for (var third : Silence.Kind.values()) {
        for (var unheard : List.of(List.<String>of(), List.of("2"), List.of("2", "3"))) {
          for (var leader : new String[] {null, "2"}) {
            var silent =
                Map.of("m2", new Silence("2", second, ""), "m3", new Silence("3", third, ""));
            var first = member(1, "0.4.0", null, leader, unheard);
            if (findings(List.of(first), silent).toString().contains("Most members are lost")) {
              advised++;
              assertThat(leader).isNull();
              assertThat(List.of(second, third)).contains(Silence.Kind.NOT_RUNNING);
            }
          }
        }
      }
    }
    assertThat(advised).isPositive();
  }

  @ParameterizedTest
  @CsvSource({"3, 0", "60, 1"})
  void linksTakeSomeSecondsAfterAStart(long uptime, int expected) {
    var json = new Gson().toJsonTree(member(2, "0.3.0", null, "1", List.of("3")).health());
    var state = new Gson().toJsonTree(new Health.State(uptime, false, false));
    json.getAsJsonObject().add("state", state);
    var second = new Answer(new Gson().fromJson(json, Health.class), 0);
    assertThat(findings(List.of(member(1, "0.3.0"), second, member(3)), Map.of()))
        .hasSize(expected);
  }

  @Test
  void theEffectOnTheQuorumIsNotBlamedOnADiskThatIsOnlySlow() {
    var json = new Gson().toJsonTree(member(3, "0.3.0", null, null, List.of("1", "2")).health());
    var slow = new Finding("slow-disk", Severity.warning, "m3", "", "");
    json.getAsJsonObject().add("findings", new Gson().toJsonTree(List.of(slow)));
    var third = new Answer(new Gson().fromJson(json, Health.class), 0);
    assertThat(findings(List.of(member(1), member(2), third), Map.of()))
        .filteredOn(one -> one.text().contains("One more loss"))
        .extracting(Finding::id)
        .containsExactly("member-locked-out");
  }

  @Test
  void aMemberThatOthersHearIsNotCalledDown() {
    var silent = Map.of("m3", new Silence("3", Silence.Kind.NO_RESPONSE, "timeout"));
    assertThat(findings(List.of(member(1), member(2)), silent))
        .singleElement()
        .satisfies(one -> assertThat(one.text()).startsWith("Its state is unknown"));
  }

  @Test
  void differencesAmongMembersAreFound() {
    var other =
        new Answer(
            new Health(
                "m3",
                "3",
                "c",
                "3.7",
                "0.3.0",
                0,
                2,
                "3",
                9,
                9,
                Map.of("1", "m1"),
                VOTERS,
                List.of("1"),
                Map.of("quota-backend-bytes", "7"),
                List.of(),
                null,
                null,
                null,
                null,
                null,
                null),
            5000);
    assertThat(findings(List.of(member(1), member(2), other), Map.of()))
        .extracting(Finding::id)
        .containsExactlyInAnyOrder(
            "members-differ", "leaders-differ", "link-down", "clocks-differ", "settings-differ");
  }

  /// The first letter of each member is the secret that it presents.
  @ParameterizedTest
  @CsvSource({
    "a a a, ''",
    "ab a a, peer-secret-rotation",
    "ba ab ab, peer-secret-rotation",
    "b ba ba, peer-secret-rotation",
    "ba ab a, peer-secrets-differ",
    "b ba ab, peer-secrets-differ",
    "b b a, peer-secrets-differ"
  })
  void onlyARotationThatWouldLockAMemberOutIsCritical(String files, String expected) {
    var members =
        Stream.of(files.split(" ", -1))
            .map(file -> List.of(file.split("", file.length())))
            .map(
                secrets -> new Health.Setup(true, true, true, true, true, secrets, List.of(), null))
            .toList();
    var answers = IntStream.range(0, 3).mapToObj(i -> member(i + 1, "0.3.0", members.get(i)));
    assertThat(ClusterDiagnosis.result(answers.toList(), Map.of(), true).findings())
        .extracting(Finding::id)
        .isEqualTo(expected.isEmpty() ? List.of() : List.of(expected));
  }

  @Test
  void productionNamesTheMembersThatLackSomething() {
    var all = new Health.Setup(true, true, true, true, true, List.of(), List.of(), null);
    var few = new Health.Setup(true, true, false, true, false, List.of(), List.of(), null);
    var members = List.of(member(1, "0.3.0", all), member(2, "0.3.0", few), member(3));
    assertThat(ClusterDiagnosis.result(members, Map.of(), true).findings())
        .satisfiesExactly(
            peers -> assertThat(peers.text()).contains("the peer port of m2 can pose"),
            old -> assertThat(old.id() + " " + old.member()).isEqualTo("setup-unknown m3"));
  }

  @Test
  void anOlderMemberThatFindsNoBackupMayOnlyBeUnableToRead() {
    var json = new Gson().toJsonTree(member(1).health());
    var old = new Finding("backup-missing", Severity.warning, "m1", "", "sampo snapshot now");
    json.getAsJsonObject().add("findings", new Gson().toJsonTree(List.of(old)));
    var first = new Answer(new Gson().fromJson(json, Health.class), 0);
    assertThat(findings(List.of(first, member(2), member(3)), Map.of()))
        .extracting(Finding::command)
        .containsExactly("");
  }

  @Test
  void noFindingSpeaksForAMemberThatHasNotReported() {
    var setup = new Health.Setup(true, true, true, true, false, List.of("a", "b"), List.of(), null);
    var silent = Map.of("m3", new Silence("3", Silence.Kind.NO_RESPONSE, "timeout"));
    var members = List.of(member(1, "0.3.0", setup), member(2, "0.3.0", setup));
    assertThat(ClusterDiagnosis.result(members, silent, true).findings().toString())
        .contains("No member that reports its settings saves", "settings is locked out");
  }

  @Test
  void aMemberThatRejectsTheRequestIsNotToBeReplaced() {
    var silent = Map.of("m3", new Silence("3", Silence.Kind.REJECTS, "permission denied"));
    assertThat(findings(List.of(member(1), member(2)), silent))
        .anyMatch(one -> one.text().startsWith("It runs, but rejects"))
        .noneMatch(one -> one.text().contains("replace"));
  }

  @ParameterizedTest
  @CsvSource({"1000, 0", "9000, 0", "400, -600", "9700, 700"})
  void aSlowResponseIsNoWrongClock(long reported, long offset) {
    assertThat(ClusterDiagnosis.clockMillis(reported, 1000, 9000)).isEqualTo(offset);
  }

  private static final List<String> VOTERS = List.of("1", "2", "3");

  @Test
  void anUnfinishedUpgradeIsFound() {
    var mixed = List.of(member(1, "0.3.0"), member(2, "0.3.1"), member(3, null));
    assertThat(findings(mixed, Map.of()))
        .singleElement()
        .extracting(Finding::text)
        .isEqualTo(
            "The members run different releases: m1: 0.3.0, m2: 0.3.1, m3: 0.2.0. Finish the"
                + " upgrade.");
    var first = Map.of("m3", new Silence("3", Silence.Kind.NO_REPORTS, ""));
    assertThat(findings(List.of(member(1), member(2)), first))
        .extracting(Finding::id)
        .containsExactly("versions-differ");
  }

  @Test
  void theOrderOfTheResponsesChangesNoFinding() {
    var shuffled = List.of(member(3, null), member(1, "0.3.0"), member(2, null));
    assertThat(findings(shuffled, Map.of()))
        .singleElement()
        .extracting(Finding::text)
        .asString()
        .contains("m1: 0.3.0, m2 and m3: 0.2.0");
  }

  private static List<Finding> findings(List<Answer> answers, Map<String, Silence> silent) {
    return ClusterDiagnosis.result(answers, silent, false).findings();
  }

  private static Answer member(int number) {
    return member(number, "0.3.0");
  }

  private static Answer member(int number, @Nullable String sampoVersion) {
    return member(number, sampoVersion, null);
  }

  private static Answer member(
      int number, @Nullable String sampoVersion, Health.@Nullable Setup setup) {
    return member(number, sampoVersion, setup, "1", List.of());
  }

  private static Answer member(
      int number,
      @Nullable String sampoVersion,
      Health.@Nullable Setup setup,
      @Nullable String leader,
      List<String> unheard) {
    var health =
        new Health(
            "m" + number,
            Integer.toString(number),
            "c",
            "3.7",
            sampoVersion,
            0,
            1,
            leader,
            9,
            9,
            Map.of("1", "m1", "2", "m2", "3", "m3"),
            VOTERS,
            unheard,
            Map.of("quota-backend-bytes", "2147483648"),
            List.of(),
            setup,
            null,
            null,
            null,
            MemberSite.UNKNOWN,
            null);
    return new Answer(health, number);
  }
}
