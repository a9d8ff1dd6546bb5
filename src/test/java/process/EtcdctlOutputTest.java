package process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import process.fixture.Cluster;
import process.fixture.EtcdCluster;
import process.fixture.Etcdctl;
import process.fixture.Processes;

/// Each command of etcdctl has the same output and exit code with Sampo as with etcd. [EtcdctlTest]
/// has the common commands.
///
/// Other classes test `check perf`, which takes minutes ([EtcdctlPerfTest]), and `make-mirror`,
/// which needs two clusters ([EtcdctlMirrorTest]). `downgrade` is missing, because it needs a later
/// etcdctl.
@Tag("process")
@Tag("long")
final class EtcdctlOutputTest {

  @RegisterExtension static final Cluster etcd = EtcdCluster.of(1);
  @RegisterExtension static final Cluster sampo = Cluster.of(1);

  @TempDir Path folder;

  @BeforeAll
  static void needsEtcdctl() {
    Etcdctl.assumeInstalled();
  }

  static Stream<EtcdctlScript> scripts() {
    return EtcdctlScript.all();
  }

  @ParameterizedTest
  @MethodSource("scripts")
  void printsTheSameAsWithEtcd(EtcdctlScript script) {
    assertThat(new Terminal(sampo, folder.resolve("sampo")).run(script))
        .containsExactlyElementsOf(new Terminal(etcd, folder.resolve("etcd")).run(script));
  }

  /// Runs the lines of a script on one cluster, and replaces everything in the output that differs
  /// between clusters by a placeholder.
  private static final class Terminal {

    private static final Pattern ID = Pattern.compile("\\b[0-9a-f]{12,16}\\b");
    private static final Pattern LEASE = Pattern.compile("lease ([0-9a-f]+) granted");
    private static final Pattern MEMBER = Pattern.compile("^([0-9a-f]+), started");
    private static final String CLUSTER_FIELDS =
        "ClusterID|MemberID|ID|Leader|RaftTerm|RaftIndex|RaftAppliedIndex|DBSize|Hash";
    private static final String LOG_POSITION = "((true|false)[ |,]+){2}\\d+[ |,]+\\d+[ |,]+\\d+";
    private static final String PROGRESS_BAR = "\r[^\n]*\n";
    private static final int NEW_REVISIONS = 50;

    private final Cluster cluster;
    private final Path file;
    private final long revision;
    private final List<String> ids = new ArrayList<>();
    private String lease = "";
    private String member = "";

    Terminal(Cluster cluster, Path file) {
      this.cluster = cluster;
      this.file = file;
      this.revision = cluster.member(0).status().getHeader().getRevision();
    }

    List<String> run(EtcdctlScript script) {
      return script.lines().stream().map(this::runLine).toList();
    }

    private String runLine(String line) {
      Processes.Result result = execute(filledIn(line));
      Matcher granted = LEASE.matcher(result.out());
      if (granted.find()) {
        lease = granted.group(1);
      }
      Matcher listed = MEMBER.matcher(result.out());
      if (listed.find()) {
        member = listed.group(1);
      }
      return "%s%n%d%n%s%s"
          .formatted(line, result.exitCode(), normalized(result.out()), normalized(result.err()));
    }

    private Processes.Result execute(String line) {
      boolean endless = line.startsWith("2> ");
      String[] parts = (endless ? line.substring(3) : line).split(" <<< ", 2);
      String input = parts.length < 2 ? "" : parts[1].replace(";", "\n") + "\n";
      String[] words = parts[0].split(" ");
      Etcdctl ctl = new Etcdctl(cluster.endpoints());
      return endless ? ctl.runUntil(2, input, words) : ctl.run(input, words);
    }

    private String filledIn(String line) {
      return line.replace("{lease}", lease)
          .replace("{member}", member)
          .replace("{file}", file.toString())
          .replace("{rev}", String.valueOf(revision))
          .replace("{rev+1}", String.valueOf(revision + 1))
          .replace("{rev+2}", String.valueOf(revision + 2))
          .replace("{rev+3}", String.valueOf(revision + 3));
    }

    private String normalized(String output) {
      String named =
          output
              .replace(file.toString(), "FILE")
              .replaceAll(PROGRESS_BAR, "")
              .replaceAll("\"level\":\"(info|warn)\".*\\R", "")
              .replaceAll("\"(cluster_id|member_id|ID|leader|id)\":\\d+", "\"$1\":0")
              .replaceAll("\"(raft_term|raftTerm|raftIndex|dbSize\\w*)\":\\d+", "\"$1\":0")
              .replaceAll("\"(" + CLUSTER_FIELDS + ")\" : \\d+", "\"$1\" : 0")
              .replaceAll("\"ttl\":\\d+", "\"ttl\":0")
              .replaceAll("127\\.0\\.0\\.1:\\d+", "HOST")
              .replaceAll("\\d+(\\.\\d+)?(ns|µs|Âµs|ms|s)\\b", "TIME")
              .replaceAll("-?\\d+(\\.\\d+)? [kM]?B\\b", "SIZE")
              .replaceAll("(?m)^HOST, \\d+$", "HOST, HASH")
              .replaceAll(LOG_POSITION, "STATUS")
              .replaceAll("\\b3\\.\\d+\\.\\d+", "VERSION")
              .replaceAll("-{2,}", "--")
              .replaceAll(" {2,}", " ");
      String withIds =
          ID.matcher(named)
              .replaceAll(id -> {
                if (!ids.contains(id.group())) {
                  ids.add(id.group());
                }
                return "ID" + ids.indexOf(id.group());
              });
      return Pattern.compile("\\b\\d+\\b")
          .matcher(withIds)
          .replaceAll(number -> relative(number.group()));
    }

    /// Replaces a revision of this script by its distance from the revision at the start.
    private String relative(String number) {
      if (number.length() > 18) {
        return number;
      }
      long later = Long.parseLong(number) - revision;
      return revision > NEW_REVISIONS && later >= 0 && later < NEW_REVISIONS
          ? "REV+" + later
          : number;
    }
  }
}
