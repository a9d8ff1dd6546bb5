package sampo.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import sampo.monitoring.insight.ClientLimits;
import sampo.monitoring.insight.ClusterDiagnosis;
import sampo.monitoring.insight.Contact;
import sampo.monitoring.insight.Diagnosis;
import sampo.monitoring.insight.ExpiringClients;
import sampo.monitoring.insight.FileDiagnosis;
import sampo.monitoring.insight.Finding;
import sampo.monitoring.insight.Health;
import sampo.monitoring.insight.LimitedPrefix;
import sampo.monitoring.insight.Load;
import sampo.monitoring.insight.MemberSite;
import sampo.monitoring.insight.Room;
import sampo.monitoring.insight.Silence;
import sampo.raft.impairment.Impairment;

/// A finding has a command only if that ends it. Each command, also one in a text, can be pasted:
/// bash reads it, and the parser of `sampo` accepts its words.
@EnabledOnOs(OS.LINUX)
final class FindingCommandsTest {

  private static final Path FILE = Path.of("/etc/it's a file");
  private static final Duration DAYS = Duration.ofDays(2);
  private static final ByteString PREFIX = ByteString.copyFromUtf8("-a'$(b)\u001b\n/");

  /// The sources of the rules. Those about availability, splits and backups have their own tests.
  private static final List<String> RULES =
      List.of(
          "Diagnosis",
          "FileDiagnosis",
          "ClusterDiagnosis",
          "SetupDiagnosis",
          "ClientLimits",
          "LimitedPrefix");

  private static final Pattern ID =
      Pattern.compile(
          "(?:add\\w*\\(|lack\\(|new (?:Finding|Limit)\\(|Setup::\\w+,|String"
              + " (?:TEXT|SECOND_SECRET) =)\\s*\"([a-z-]+)\"");

  private static final Pattern IN_TEXT = Pattern.compile("run `([^`]+)`");

  private static List<Finding> ofMember(MemberSite machine) {
    var found = new Diagnosis("m1", machine);
    var room = new Room(7, List.of(), _ -> 0, _ -> 0);
    found.leader(false, List.of());
    found.withdrawn(Impairment.NO_ENTRIES);
    found.lostData();
    found.rejectedEntries(1);
    Stream.of("FENCE", "NOSPACE", "CORRUPT", "OTHER")
        .forEach(name -> found.alarm(name, () -> room));
    found.lag(1_000_000);
    found.diskStalls();
    found.diskFails("");
    found.disk(DAYS, DAYS, true, "m2");
    found.disk(DAYS, DAYS, true, "");
    found.space(9, 9, 0, () -> room);
    found.storeFull();
    found.index(9, 9, 0, _ -> "", () -> room);
    found.growth(PREFIX, 0, 1, 1);
    found.freeDisk(0, 1);
    found.memory(9, 9, 9);
    found.files(9, 9);
    found.watcher("", 1_000_000);
    found.clients(List.of(new Load.Client("", "", 1, Integer.MAX_VALUE, 0, 0)));
    found.delays(List.of(new Load.Delay("", "", "", "", 1, Integer.MAX_VALUE)));
    found.audit(1);
    ClientLimits.addTo(found, _ -> 1);
    new LimitedPrefix(PREFIX, 1, 1, 1, true, null, true).addTo(found);
    new LimitedPrefix(PREFIX, 1, 1, 1, false, null, true).addTo(found);
    var files = new FileDiagnosis(found);
    files.certificate("client", DAYS);

    var client = new ExpiringClients.Client("", "", Instant.EPOCH, "", machine.isOfInit(), false);
    files.clients(List.of(client), Instant.EPOCH);
    files.unusable("");
    files.secrets(List.of(1), 2, DAYS);
    files.secrets(List.of(), 2, DAYS);
    files.rootPassword(FILE);
    files.recoverySettings(FILE);
    files.lostRecord("");
    files.deleted(DAYS, true);
    return found.findings();
  }

  private static List<Finding> ofInit(MemberSite machine) {
    return ofMember(machine).stream().filter(one -> one.toString().contains("sampo init")).toList();
  }

  /// Members that differ in everything.
  private static ClusterDiagnosis.Answer member(int number, MemberSite machine, String setup) {
    var json =
        """
        {member: m%1$d, id: '%1$d', cluster: c, term: %1$d, leader: '%1$d', sampoVersion: '%1$d',
         members: {'1': m1, '2': m2, '3': m3, '9%1$d': m9}, voters: ['%1$d'], silent: [],
         settings: {a: '%1$d'}, commitIndex: %1$d00000, appliedIndex: %1$d00000,
         machine: %2$s, setup: %3$s, findings: %4$s}
        """
            .formatted(
                number, new Gson().toJson(machine), setup, new Gson().toJson(ofInit(machine)));
    return new ClusterDiagnosis.Answer(new Gson().fromJson(json, Health.class), 9000L * number);
  }

  private static List<Finding> ofCluster(MemberSite machine) {
    var first = member(1, machine, "{secrets: [a, b], failedHandshakes: []}");
    var second = member(2, machine, "{secrets: [c], failedHandshakes: []}");
    Contact unknown = new Contact.Silent("[::1]:1", "", new Silence("", Silence.Kind.REJECTS, ""));
    return Stream.of(List.of(first), List.of(first, second, member(3, machine, "null")))
        .map(members -> ClusterDiagnosis.result(members, Map.of(), List.of(unknown), true))
        .flatMap(result -> result.findings().stream())
        .toList();
  }

  private static List<Finding> all(MemberSite.Kind kind, boolean isOfInit) {
    var file = isOfInit ? FILE.toString() : "";
    var machine = new MemberSite(kind, "10.0.0.1", "sampo", "", 42, file, isOfInit, "/data");
    return Stream.concat(ofMember(machine).stream(), ofCluster(machine).stream()).toList();
  }

  @Test
  void thisClassKnowsEveryFinding() throws IOException {
    var ids = new TreeSet<String>();
    for (var name : RULES) {
      var source = Path.of("modules/member/src/main/java/sampo/monitoring/insight", name + ".java");
      ID.matcher(Files.readString(source)).results().forEach(id -> ids.add(id.group(1)));
    }
    assertThat(ids).hasSizeGreaterThan(45);
    assertThat(all(MemberSite.Kind.PROCESS, false)).extracting(Finding::id).containsAll(ids);
    assertThat(Files.readString(Path.of("docs/reference/findings.md")))
        .contains(ids.stream().map(id -> "`" + id + "`").toList());
  }

  @ParameterizedTest
  @EnumSource
  void onlyACommandThatEndsItsFindingAndGivesNothingUpStandsAlone(MemberSite.Kind kind) {
    assertThat(Stream.concat(all(kind, true).stream(), all(kind, false).stream()))
        .filteredOn(one -> !one.command().isEmpty())
        .map(Finding::id)
        .isSubsetOf("certificate", "open-files", "recovery-settings");
  }

  @ParameterizedTest
  @EnumSource
  void eachCommandCanBePasted(MemberSite.Kind kind) throws Exception {
    var commands = new TreeSet<String>();
    for (var one : Stream.concat(all(kind, true).stream(), all(kind, false).stream()).toList()) {
      commands.add(one.command());
      IN_TEXT.matcher(one.text()).results().forEach(found -> commands.add(found.group(1)));
    }
    assertThat(commands)
        .allMatch(one -> one.matches("[ -~]*"))
        .noneMatch(Pattern.compile("[ =][A-Z-]{3,}\\d?( |$)").asPredicate());
    // The script installs a service.
    assertThat(commands.stream().anyMatch(one -> one.matches(".*--renew && scp .* m3/install")))
        .isEqualTo(kind == MemberSite.Kind.SYSTEMD);
    var calls = calls(String.join("\n", commands).replaceAll("<\\S+/root-password", ""));
    assertThat(calls)
        .filteredOn(words -> words.getFirst().equals("init"))
        .isNotEmpty()
        .allMatch(words -> words.subList(1, 3).equals(List.of("--dir", "/a b/staging")));
    assertThat(calls).contains(List.of("compaction", "7"), List.of("move-leader", "m2"));

    for (var words : calls) {
      var line = words.toArray(String[]::new);
      Main.commandLine(Map.of(), line).parseArgs(line);
    }
  }

  @Test
  void aCommandThatGivesSomethingUpSaysSo() {
    assertThat(all(MemberSite.Kind.SYSTEMD, true))
        .filteredOn(one -> one.text().contains("sampo compaction"))
        .hasSize(3)
        .allMatch(one -> one.text().contains("delete the history before revision 7"));
    assertThat(all(MemberSite.Kind.SYSTEMD, true))
        .filteredOn(one -> one.text().contains("user passwd"))
        .isNotEmpty()
        .allMatch(one -> one.text().contains("the present one can no longer log in"));
  }

  /// A plain process may be in a container that does not show, where its id is not that of the
  /// host.
  @ParameterizedTest
  @EnumSource
  void onlyTheProcessOfAUnitIsChangedByItsId(MemberSite.Kind kind) {
    assertThat(ofMember(new MemberSite(kind, "host", "sampo", "", 1, "", false, "")))
        .filteredOn(one -> (one.command() + one.text()).matches(".*(prlimit|command raises).*"))
        .hasSize(kind == MemberSite.Kind.SYSTEMD ? 1 : 0);
  }

  /// The words of each call of `sampo`. No program runs: bash finds none, and only reads the
  /// commands for other machines.
  private static List<List<String>> calls(String commands) throws Exception {
    var script =
        """
        set -e; PATH=/nonexistent; ETCDCTL_CERT='/a b/staging/admin/cert.pem'
        sampo() { printf '%s\\1' "$@"; printf '\\2'; }
        ssh() { [[ $# == 2 ]] && "$BASH" -nc "$2"; }
        kubectl() { "$BASH" -nc "${!#}"; }
        docker() { kubectl "$@"; }
        openssl() { :; }
        scp() { [[ $2 == '/a b/staging/m'? && $3 == root@10.0.0.1: ]]; }
        """;
    var bash =
        new ProcessBuilder("bash", "-c", script + commands).redirectErrorStream(true).start();
    var output = new String(bash.getInputStream().readAllBytes(), UTF_8);
    assertThat(bash.waitFor()).as(output).isZero();
    var calls = new ArrayList<List<String>>();
    Pattern.compile("\2")
        .splitAsStream(output)
        .forEach(call -> calls.add(Pattern.compile("\1").splitAsStream(call).toList()));
    return calls;
  }
}
