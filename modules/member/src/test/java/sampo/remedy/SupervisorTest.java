package sampo.remedy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Processes;
import sampo.config.Survivor;
import sampo.remedy.Supervisor.Kind;

/// The commands of remedies, as a real shell reads them.
@EnabledOnOs(OS.LINUX)
final class SupervisorTest {

  /// As with ssh, a second shell reads the words. It has none of the first one's variables.
  private static final String MACHINES =
      """
      ssh() {
        local host=${1#root@} && shift
        mkdir -p "$host" && cd "$host" &&
          sh -c "systemctl() { echo $host \\$* >>../calls; }; ${*//\\/etc\\/sampo\\//}"
        cd ..
      }
      """;

  @TempDir private Path directory;

  /// Each machine has its files in a directory of its name.
  private void paste(String before, Step... steps) throws Exception {
    String command = new Supervisor(Kind.SYSTEMD, ".").command(Remedy.of("", steps));
    var script = "cd '%s'\n%s%s\n%s".formatted(directory, MACHINES, before, command);
    var ran = Processes.run(Map.of(), "", List.of("bash", "-c", script));
    assertThat(ran.exitCode()).as("%s: %s", command, ran).isZero();
  }

  private List<String> lines(String file) throws Exception {
    return Files.readAllLines(directory.resolve(file));
  }

  @Test
  void allMembersOfASideStopBeforeOneStartsEmptyAndNoDataAreDeleted() throws Exception {
    var empty = Step.empty(List.of("a:2380", "[::2]:2380"), new Setting.AllMembers());
    paste("MEMBERS='a=http://a:2380,b=http://[::2]:2380'; mkdir -p a/member/first", empty);
    paste("MEMBERS=again; mkdir -p a/member/second", empty);

    assertThat(lines("calls").subList(0, 4))
        .containsExactly(
            "a stop sampo", "::2 stop sampo", "a stop sampo", "a start --no-block sampo");
    assertThat(directory.resolve("a/member")).doesNotExist();
    assertThat(directory.resolve("a/member.before/second")).exists();
    assertThat(directory.resolve("a/member.before.~1~/first")).exists();
    assertThat(lines("::2/recovery"))
        .startsWith(
            "SAMPO_INITIAL_CLUSTER_STATE=auto",
            "SAMPO_INITIAL_CLUSTER=a=http://a:2380,b=http://[::2]:2380");
  }

  @Test
  void aVoidValueBecomesUsableAndAnInterruptedContinuationStays() throws Exception {
    paste(
        "mkdir -p {a,b}/member; echo a@7 >a/member/continue-from; echo forcing 9"
            + " >b/member/continue-from",
        Step.restart(List.of("a:1", "b:1"), new Setting.ContinueFrom(new Survivor("a", 7))));

    assertThat(directory.resolve("a/member/continue-from")).doesNotExist();
    assertThat(directory.resolve("b/member/continue-from")).exists();
    assertThat(lines("b/recovery")).contains("SAMPO_CONTINUE_FROM=a@7");
  }

  @Test
  void aDeclarationHasTheTimeOfItsMachine() throws Exception {
    paste("", Step.restart(List.of("a:1"), new Setting.RestoreTimeline("09", "")));

    var lines = lines("a/recovery");
    assertThat(lines).contains("SAMPO_INITIAL_SNAPSHOT=", "SAMPO_INITIAL_SNAPSHOT_TIMELINE=09");
    assertThat(
            OffsetDateTime.parse(
                lines.getLast().replace("SAMPO_INITIAL_SNAPSHOT_DECLARED_AT=", "")))
        .isNotNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a b", "a'b", "a\"b", "$(id)", "`id`", "a;b", "a\nb", "-a", "a*", "a\\"})
  void aNameThatAShellWouldInterpretGivesNoCommand(String name) {
    var steps =
        List.of(
            new Step.Add(name, "http://a:1"),
            Step.restart(List.of("a:1"), new Setting.ContinueFrom(new Survivor(name, 7))));
    for (Kind kind : Kind.values()) {
      assertThat(steps)
          .allMatch(step -> new Supervisor(kind, "/data").command(Remedy.of("", step)).isEmpty());
    }
  }

  @Test
  void onlyACommandThatChoosesItsMachineMovesData() {
    var rejoin = Remedy.rejoin("sampo-1.sampo-headless.shop.svc:2380");
    assertThat(new Supervisor(Kind.OTHER, "/data").command(rejoin)).isEmpty();
    assertThat(new Supervisor(Kind.STATEFUL_SET, "/data").command(rejoin)).isEmpty();
    assertThat(new Supervisor(Kind.SYSTEMD, "/data").command(Remedy.rejoin("127.0.0.1:2380")))
        .isEmpty();
  }

  @Test
  void theRemedyThatGivesUpDataIsNeverOfferedInPlaceOfTheFirst() {
    var gone =
        Remedy.of(
            "If it is gone, to lose its data",
            Step.restart(List.of("a:1"), new Setting.Members("a=http://a:1")));
    var remedies = List.of(Remedy.start(List.of("c:1")), gone);
    for (Kind kind : Kind.values()) {
      var explained = new Supervisor(kind, "/data").explain("waits", remedies);
      assertThat(explained.command())
          .isEqualTo(kind == Kind.SYSTEMD ? "ssh root@c systemctl start --no-block sampo" : "");
      assertThat(explained.text())
          .containsSubsequence("waits. ", "start [c:1]", "to lose its data", "a=http://a:1");
    }
    var behindCondition =
        List.of(Remedy.byHand("If it is lost", "replace it"), remedies.getFirst());
    assertThat(new Supervisor(Kind.SYSTEMD, "/data").explain("", behindCondition).command())
        .isEmpty();
  }

  @Test
  void noCommandThatMayLoseAWriteOrNeedsAVariableIsOffered() {
    var unit = new Supervisor(Kind.SYSTEMD, "/data");
    var members = List.of("a:1");
    assertThat(
            List.of(
                new Setting.Members("a=http://a:1"),
                new Setting.AllMembers(),
                new Setting.AcceptLoss(),
                new Setting.RestoreNewest(),
                new Setting.RestoreTimeline("09", ""),
                new Setting.ContinueFrom(Survivor.parse("a@7:accept-loss")),
                new Setting.ContinueFrom(Survivor.parse("a@7:ignore-silent"))))
        .allMatch(each -> unit.offer(Remedy.of("", Step.restart(members, each))).isEmpty());
    assertThat(unit.offer(Remedy.rejoin("a:1"))).isEmpty();
    var plain =
        Remedy.of("", Step.restart(members, new Setting.ContinueFrom(new Survivor("a", 7))));
    assertThat(unit.offer(plain)).contains("SAMPO_CONTINUE_FROM=a@7");
    assertThat(new Supervisor(Kind.STATEFUL_SET, "/data").offer(plain)).isEmpty();
  }

  @Test
  void podsGetTheValuesOfTheChart() {
    var pods =
        List.of("sampo-0.sampo-headless.shop.svc:2380", "sampo-1.sampo-headless.shop.svc:2380");
    var holder = new Remedy.Holder("sampo-1", pods.getLast(), 7, 5, true);
    assertThat(
            new Supervisor(Kind.STATEFUL_SET, "/data")
                .command(Remedy.continuation(List.of(holder), pods)))
        .isEqualTo(
            "helm upgrade -n shop \"${RELEASE:?}\" \"${CHART:?}\" --reuse-values --set-string"
                + " recovery.continueFrom=sampo-1@7 && kubectl -n shop delete pod sampo-1 sampo-0");
  }
}
