package sampo.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import process.fixture.Processes;
import sampo.SampoNode;
import sampo.cli.RunInJvm.Ran;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.junit.Sampo;

/// The commands that [GeneratedCommandsTest] does not draw print what etcdctl 3.7 prints, and end
/// with its exit codes.
///
/// Both run each script against one member. A script leaves no users, roles or leases behind.
/// Revisions are compared by their distance from the one at the beginning, and lease ids by the
/// order in which they appear.
///
/// `-Dprocess.newest-etcdctl` names the etcdctl; `ops/test --all` builds it.
@Tag("process")
@Sampo
@Timeout(60)
final class SameAsEtcdctlTest {

  private static final String ETCDCTL = System.getProperty("process.newest-etcdctl", "");

  private static final Pattern REVISION =
      Pattern.compile("((?:[Rr]evision\"? ?[:= ] ?|authRevision\":|REVISION=|notify: ))(\\d+)");
  private static final Pattern LEASE =
      Pattern.compile("\\b[0-9a-f]{15,16}\\b|(?<=\"(?:ID|id|lease)\":)\\d{15,}|(?<=\" : )\\d{15,}");

  /// A program that runs the lines of a script.
  private interface Program {
    /// @param enough the number of lines after which a command is ended that does not end itself
    Ran run(int enough, List<String> words) throws Exception;
  }

  private final SampoNode node;
  private final String endpoint;

  SameAsEtcdctlTest(SampoNode node, URI member) {
    node.whenReady().toCompletableFuture().join(); // until then the member list lacks its URLs
    this.node = node;
    endpoint = member.getHost() + ":" + member.getPort();
  }

  @BeforeAll
  static void checkTheVersionOfEtcdctl() {
    if (!ETCDCTL.isEmpty()) {
      var version = Processes.run(Map.of(), "", List.of(ETCDCTL, "version"));
      assertThat(version.out()).contains("version: 3.7");
    }
  }

  private Ran etcdctl(int enough, List<String> words) {
    var all = new ArrayList<>(List.of(ETCDCTL, "--endpoints=" + endpoint));
    all.addAll(words);
    var result =
        enough > 0
            ? Processes.runUntil(enough, Map.of(), "", all)
            : Processes.run(Map.of(), "", all);
    return new Ran(
        result.exitCode(), new String(result.out().getBytes(ISO_8859_1), UTF_8), result.err());
  }

  private Ran sampo(int enough, List<String> words) throws Exception {
    return RunInJvm.run(endpoint, enough, words);
  }

  private List<String> run(Program program, String script) throws Exception {
    long revision = revision();
    var ids = new ArrayList<String>();
    var printed = new ArrayList<String>();
    String lease = "";
    for (String line : script.lines().filter(it -> !it.isBlank()).toList()) {
      var filled = line.replace("{lease}", lease);
      for (int later = 0; later < 9; later++) {
        filled = filled.replace("{rev+" + later + "}", Long.toString(revision + later));
      }
      int enough = 0;
      if (filled.matches("\\d+> .*")) {
        enough = Integer.parseInt(filled.substring(0, filled.indexOf('>')));
        filled = filled.substring(filled.indexOf(' ') + 1);
      }
      var ran =
          program.run(
              enough,
              Arrays.stream(filled.split(" ")).map(word -> word.equals("''") ? "" : word).toList());
      var granted = Pattern.compile("lease ([0-9a-f]+) granted").matcher(ran.out());
      lease = granted.find() ? granted.group(1) : lease;
      var exit = enough > 0 ? "ended" : Integer.toString(ran.exit());
      var errors = enough == 0 && ran.exit() == 1 ? comparable(ran.err(), revision, ids) : "";
      var out =
          enough == 0
              ? ran.out()
              : ran.out().lines().limit(enough).collect(Collectors.joining("\n", "", "\n"));
      printed.add("$ " + line + "\n" + exit + "\n" + comparable(out, revision, ids) + errors);
    }
    return printed;
  }

  private long revision() {
    var any = RangeRequest.newBuilder().setKey(com.google.protobuf.ByteString.copyFromUtf8("-"));
    return node.kv().range(any.build()).join().getHeader().getRevision();
  }

  private static String comparable(String output, long revision, List<String> ids) {
    var relative =
        REVISION
            .matcher(output.replaceAll("(?m)^\\{\"level\":.*\\R", ""))
            .replaceAll(found -> {
              long later = Long.parseLong(found.group(2)) - revision;
              return Matcher.quoteReplacement(
                  found.group(1) + (later >= 0 ? "REV+" + later : found.group(2)));
            });
    return LEASE
        .matcher(relative)
        .replaceAll(id -> {
          if (!ids.contains(id.group())) {
            ids.add(id.group());
          }
          return "ID" + ids.indexOf(id.group());
        })
        .replaceAll("\\d+(\\.\\d+)?(ns|µs|ms|s)\\b", "TIME")
        .replaceAll(
            "((raftIndex|raftAppliedIndex|hash|ttl|dbSize|authRevision)\":"
                + "|(Index|Hash|TTL|DBSize)\" : |AuthRevision: |:\\d+, )(REV\\+)?\\d+",
            "$1N")
        .replaceAll("(?m), N, \\d+$", ", N, REV");
  }

  /// The commands that both run, with each format.
  enum Script {
    WATCH(
        """
        put w/a 1
        put w/a 2
        del w/a
        put w/b x"é
        12> watch w/ --prefix --rev {rev+1}
        16> watch w/ w0 --rev {rev+1} --prev-kv
        1> -w json watch w/ --prefix --rev {rev+1} --prev-kv
        44> -w fields watch w/ --prefix --rev {rev+1} --prev-kv
        watch a b --prefix
        watch
        del w/b
        """),
    KEEP_ALIVE(
        """
        lease grant 100
        6> lease keep-alive {lease} -w fields
        lease revoke {lease}
        lease keep-alive {lease}
        """),
    MAINTENANCE(
        """
        alarm list
        alarm list -w json
        alarm disarm
        alarm disarm -w json
        alarm disarm -w fields
        defrag
        defrag --cluster -w json
        endpoint health
        endpoint health -w json
        endpoint health -w fields
        endpoint health --cluster
        endpoint --cluster health
        endpoint hashkv
        endpoint hashkv -w json
        endpoint hashkv -w fields
        endpoint hashkv --rev 1
        endpoint status -w fields
        endpoint status -w json
        member list -w table
        member list -w fields
        """),
    RARE(
        """
        put o/a x"é
        3> watch o/a --hex --rev {rev+1}
        endpoint status -w protobuf
        downgrade validate 3.6.0
        downgrade validate soon
        downgrade validate
        downgrade cancel
        make-mirror
        del o/a
        """);

    private final String lines;

    Script(String lines) {
      this.lines = lines;
    }
  }

  @ParameterizedTest
  @EnumSource
  void printsTheSameAsEtcdctl(Script script) throws Exception {
    org.junit.jupiter.api.Assumptions.assumeTrue(
        !ETCDCTL.isEmpty() && Files.isExecutable(Path.of(ETCDCTL)),
        "-Dprocess.newest-etcdctl names no program");
    var expected = run(this::etcdctl, script.lines);
    var printed = run(this::sampo, script.lines);
    SoftAssertions.assertSoftly(all -> {
      for (int i = 0; i < expected.size(); i++) {
        all.assertThat(printed.get(i)).isEqualTo(expected.get(i));
      }
    });
  }
}
