package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonParser;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import process.fixture.Processes;
import sampo.cli.RunInJvm.Ran;
import sampo.fixture.LongTimeouts;
import sampo.junit.Sampo;

/// `sampo member` in the forms of etcdctl and in its own.
@ExtendWith(LongTimeouts.class)
@Sampo
@Timeout(120)
final class MemberCommandTest {

  private static final String ETCDCTL = System.getProperty("process.newest-etcdctl", "");

  private final String endpoint;

  MemberCommandTest(URI member) {
    endpoint = member.getAuthority();
  }

  private interface Program {
    Ran run(String line) throws Exception;
  }

  private Ran sampo(String line) throws Exception {
    return RunInJvm.run(endpoint, 0, List.of(line.split(" ", -1)));
  }

  private Ran etcdctl(String line) {
    var words = new ArrayList<>(List.of(ETCDCTL, "--endpoints=" + endpoint));
    words.addAll(List.of(line.split(" ")));
    var result = Processes.run(Map.of(), "", words);
    return new Ran(result.exitCode(), result.out(), result.err());
  }

  /// The ID of the first member with a status; empty if there is none.
  private String id(String status) throws Exception {
    var lines = sampo("member list").out().lines();
    return lines
        .filter(line -> line.contains(", " + status))
        .map(line -> line.substring(0, line.indexOf(',')))
        .findFirst()
        .orElse("");
  }

  /// A member serves before it has published its name.
  @BeforeEach
  void awaitTheNameOfTheMember() {
    Awaitility.await()
        .pollDelay(Duration.ZERO)
        .pollInSameThread()
        .until(() -> !id("started").isEmpty());
  }

  @AfterEach
  void removeTheNewMember() throws Exception {
    if (!id("unstarted").isEmpty()) {
      assertThat(sampo("member remove " + id("unstarted")).exit()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"-w=simple", "-w=json --hex"})
  @Tag("process")
  void printsWhatEtcdctlPrints(String format) throws Exception {
    assumeTrue(
        !ETCDCTL.isEmpty() && Files.isExecutable(Path.of(ETCDCTL)),
        "-Dprocess.newest-etcdctl names no program");
    var expected = run(this::etcdctl, format);
    var printed = run(this::sampo, format);
    for (int i = 0; i < expected.size(); i++) {
      assertThat(printed.get(i)).isEqualTo(expected.get(i));
    }
  }

  private List<String> run(Program program, String format) throws Exception {
    var script =
        """
        member add m2 --peer-urls=http://127.0.0.1:1
        member add m3 --peer-urls=http://127.0.0.1:1
        member update {new} --peer-urls http://127.0.0.1:2
        member list --consistency=s
        member remove {new}
        member add --learner m2 --peer-urls=http://127.0.0.1:1
        member promote {new}
        member list
        member remove 0{new}
        move-leader {old} -w simple
        member update 4711 --peer-urls=http://127.0.0.1:2
        member add m2 --peer-urls=here
        member add m2
        member add m2 http://127.0.0.1:1 --peer-urls=http://127.0.0.1:1
        member add
        member update {old}
        member remove
        member promote
        member list --consistency=x
        """;
    var printed = new ArrayList<String>();
    for (var line : script.lines().toList()) {
      var status = line.contains("{new}") ? "unstarted" : "started";
      var filled = line.contains("{") ? line.replaceAll("\\{\\w+}", id(status)) : line;
      var ran = program.run(format + " " + filled);
      var words = new StringBuilder("$ %s: %d%n".formatted(line, ran.exit()));
      // Sampo's own lines come before those of etcdctl.
      var own = "(now:|without|removed|a quorum) .*|.* leads";
      var lines = ran.out().lines().filter(one -> !one.matches(own));
      // The order of members follows their random IDs.
      lines
          .flatMap(one -> List.of(one.split("[,\\[\\]\"]")).stream())
          .map(
              word -> word.replaceAll("\\d{17,}", "DECIMAL").replaceAll(" *[0-9a-f]{10,16}", "HEX"))
          .sorted()
          .forEach(word -> words.append(word).append('|'));
      printed.add(words.toString());
    }
    return printed;
  }

  @ParameterizedTest
  @ValueSource(strings = {"--peer-urls=http://127.0.0.1:1", "http://127.0.0.1:1 --no-wait"})
  void printsTheVariablesOfTheNewMember(String url) throws Exception {
    assertThat(sampo("member add m2 " + url).out())
        .containsPattern("(?m)^Member +[0-9a-f]+ added to cluster +[0-9a-f]+\n\nETCD_NAME=\"m2\"$")
        .containsPattern("(?m)^ETCD_INITIAL_CLUSTER=\".*m2=http://127.0.0.1:1.*\"$")
        .endsWith("ETCD_INITIAL_CLUSTER_STATE=\"existing\"\n");
  }

  @Test
  void onlyTheResponseIsOnStandardOutputInOtherFormats() throws Exception {
    var added = sampo("member add m2 http://127.0.0.1:1 --no-wait -w json --hex");
    var member = JsonParser.parseString(added.out()).getAsJsonObject().getAsJsonObject("member");
    assertThat(member.get("ID").getAsString()).isEqualTo(id("unstarted"));
    assertThat(sampo("member remove -w fields --hex " + id("unstarted")).out().lines())
        .contains("\"ID\" : " + id("started"), "\"IsLearner\" : false")
        .allMatch(line -> line.isEmpty() || line.startsWith("\""));
  }

  @Test
  void theLinesOfReleasedVersionsRemain() throws Exception {
    assertThat(sampo("member add m2 http://127.0.0.1:1 --no-wait").out())
        .startsWith("now: 1 voters, 1 of them run, 1 are needed; 0 more may fail\nonce m2 votes");
    var id = id("unstarted");
    assertThat(sampo("member update " + id + " http://127.0.0.1:2").out())
        .startsWith("the others now expect " + id + " at http://127.0.0.1:2\n");
    assertThat(sampo("member remove " + id).out()).contains("\nremoved " + id + ", which stops");
  }

  @Test
  void anEmptyNameDoesNotRemoveTheMemberThatHasNoneYet() throws Exception {
    sampo("member add m2 --peer-urls=http://127.0.0.1:1");
    assertThat(sampo("member remove ").exit()).isEqualTo(128);
    assertThat(id("unstarted")).isNotEmpty();
  }

  @Test
  void aDryRunChangesNothing() throws Exception {
    assertThat(sampo("member add m2 --peer-urls=http://127.0.0.1:1 --dry-run").exit()).isZero();
    assertThat(id("unstarted")).isEmpty();
  }

  @Test
  void theShortStatusAsksAllMembers() throws Exception {
    assertThat(sampo("status --cluster").out()).startsWith(endpoint + ", " + id("started"));
  }
}
