package manual;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Redirect;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.Folders;
import process.fixture.Ports;
import process.fixture.Processes;
import process.fixture.Program;

/// Pastes the blocks of the tutorial into one shell, in their order, and compares what they print
/// with the page. The shell is in a checkout of its own, which has its own ports and data, and no
/// sources that the scripts could build.
@Tag("process")
final class TutorialTest {

  private static final Path PAGE = Path.of("docs/start/tutorial.md");

  /// A block of commands, and the block of output that follows it directly, if there is one.
  private static final Pattern STEP =
      Pattern.compile("(?s)```sh\n(.*?)```\n(?:\n```text\n(.*?)```)?");

  private static final Pattern STATUS =
      Pattern.compile("(?m)^(\\S+), .* kB, (true|false), false, (\\d+), (\\d+), (\\d+),");

  /// `ops/cluster` takes three ports for each member, ten apart.
  private static final int PORTS = 23;

  private record Step(String commands, String shown) {}

  /// A line of `ops/cluster status`.
  private record Status(String endpoint, boolean leads, long term, long index, long applied) {}

  private final Deque<Step> steps = new ArrayDeque<>();
  private Path checkout;
  private Shell shell;

  @BeforeEach
  void readThePageAndOpenAShell() throws IOException {
    String page = Files.readString(PAGE);
    STEP.matcher(page)
        .results()
        .forEach(s -> steps.add(new Step(s.group(1), s.group(2) == null ? "" : s.group(2))));
    assertThat(STEP.matcher(page).replaceAll("")).as("the rest of the page").doesNotContain("```");
    checkout = Folders.create("TutorialTest-");
    installScriptsAndJar();
    var bash =
        List.of(
            "env",
            "-i",
            "PATH=" + System.getenv("PATH"),
            "JAVA_HOME=" + System.getProperty("java.home"),
            "TMPDIR=" + checkout,
            "SAMPO_CLIENT_PORT=" + firstOfFreePorts(),
            "SAMPO_HEAP=256m",
            // On a busy machine, the leader could otherwise change before the page kills it.
            "SAMPO_FLAGS=--election-timeout=2000",
            "SAMPO_HEALTHY_WITHIN=180",
            "SAMPO_JAVA_OPTS=-XX:TieredStopAtLevel=1",
            "ETCDCTL_DIAL_TIMEOUT=1m",
            "bash");
    shell = new Shell("reader", new Trace(checkout), Trace.COMMANDS, bash);
    shell.run("cd " + Shell.quoted(checkout.toString()));
  }

  /// After a failure, the checkout stays, with the commands and the logs of the members.
  @AfterEach
  void stopTheMembers() {
    shell.close();
    Path data = checkout.resolve("data/cluster");
    if (Files.exists(data)) {
      var down = List.of(checkout.resolve("ops/cluster").toString(), "down");
      Processes.run(Map.of("SAMPO_DATA", data.toString()), "", down);
    } else {
      Folders.delete(checkout);
    }
  }

  @Test
  void theReaderSeesWhatThePageShows() throws IOException, InterruptedException {
    Status firstLeader = leader(paste());
    anotherMemberIsElected(firstLeader);
    aCommitNeedsAQuorum();
    theFollowerCatchesUp(firstLeader);
    aBrowserGetsThePage(paste());
    paste();
    assertThat(checkout.resolve("data/cluster")).doesNotExist();
    assertThat(steps).as("blocks that this test does not run").isEmpty();
  }

  private void anotherMemberIsElected(Status old) {
    paste();
    pasteUntil(output -> {
      assertThat(statuses(output)).map(Status::endpoint).doesNotContain(old.endpoint());
      assertThat(leader(output).term()).isGreaterThan(old.term());
      assertThat(leader(output).index()).isGreaterThan(old.index());
    });
  }

  private void aCommitNeedsAQuorum() {
    pasteUntil(write -> assertThat(write).isEqualTo("OK"));
    pasteAndTimeOut();
    pasteAndTimeOut();
    pasteUntil(serializableRead -> assertThat(serializableRead).isEqualTo("two\nwritten by two"));
    assertThat(paste()).matches("member \\d serves at \\S+(\none\nwritten by one)?");
  }

  private void theFollowerCatchesUp(Status old) {
    String restart = paste();
    assertThat(restart).contains("serves at " + old.endpoint());
    long recovered = Long.parseLong(restart.replaceFirst("(?s).* up to (\\d+)/\\d+", "$1"));
    assertThat(recovered).isGreaterThanOrEqualTo(old.applied());
    pasteUntil(output -> {
      Status leader = leader(output);
      assertThat(leader.endpoint()).isNotEqualTo(old.endpoint());
      assertThat(leader.index()).isGreaterThan(recovered);
      assertThat(statuses(output))
          .hasSize(3)
          .flatMap(Status::index, Status::applied)
          .containsOnly(leader.index());
    });
    // With this option, bash prints the words of each command.
    shell.run("exec 4>words; BASH_XTRACEFD=4; set -x");
    pasteUntil(read -> assertThat(read).isEqualTo("two\nwritten by two"));
    shell.run("set +x");
    assertThat(checkout.resolve("words"))
        .content()
        .contains("get --endpoints=http://" + old.endpoint() + " two --consistency=s");
  }

  private static void aBrowserGetsThePage(String url) throws IOException, InterruptedException {
    try (var browser = HttpClient.newBuilder().followRedirects(Redirect.NORMAL).build()) {
      var request = HttpRequest.newBuilder(URI.create(url)).header("Accept", "text/html").build();
      assertThat(browser.send(request, BodyHandlers.ofString()).body()).contains("<title>Sampo");
    }
  }

  /// Runs the next block, which must succeed, and returns its output.
  private String paste() {
    Step step = steps.remove();
    return asShown(step, shell.run(step.commands()));
  }

  private void pasteAndTimeOut() {
    Step step = steps.remove();
    var result = shell.attempt(step.commands());
    assertThat(result.succeeded()).as("the success of %s", step.commands()).isFalse();
    assertThat(asShown(step, result.output())).contains("no answer in time");
  }

  /// Runs the next block again and again, until it succeeds and its output passes a check.
  private void pasteUntil(Consumer<String> check) {
    Step step = steps.remove();
    await(step.commands())
        .pollInSameThread()
        .untilAsserted(() -> check.accept(asShown(step, shell.run(step.commands()))));
  }

  /// Returns the output, if it has the lines that the page shows.
  private static String asShown(Step step, String output) {
    assertThat(shapes(output))
        .as("the output of %s", step.commands())
        .containsAll(shapes(step.shown()));
    return output;
  }

  /// The lines without what differs between runs: numbers, ids, and which member leads.
  private static List<String> shapes(String text) {
    return text.lines()
        .map(line -> line.strip().replaceAll("\\b\\p{XDigit}{12,16}\\b|\\d+", "0"))
        .map(line -> line.replace("kB, true", "kB, false"))
        .toList();
  }

  private static List<Status> statuses(String output) {
    return STATUS
        .matcher(output)
        .results()
        .map(line ->
            new Status(
                line.group(1),
                Boolean.parseBoolean(line.group(2)),
                Long.parseLong(line.group(3)),
                Long.parseLong(line.group(4)),
                Long.parseLong(line.group(5))))
        .toList();
  }

  private static Status leader(String output) {
    var leaders = statuses(output).stream().filter(Status::leads).toList();
    assertThat(leaders).as("the leaders in %s", output).hasSize(1);
    return leaders.getFirst();
  }

  /// The jar only names the class path that the members of other tests have.
  private void installScriptsAndJar() throws IOException {
    Path ops = Files.createDirectory(checkout.resolve("ops"));
    for (String script : List.of("cluster", "sampo", "lib.sh")) {
      Files.copy(Path.of("ops", script), ops.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
    }
    Files.createSymbolicLink(ops.resolve("jvm"), Path.of("ops/jvm").toAbsolutePath());
    List<String> member = Program.SAMPO_WITHOUT_AOT_CACHE.command(List.of());
    String urls =
        Stream.of(member.get(member.indexOf("-cp") + 1).split(File.pathSeparator))
            .map(entry -> Path.of(entry).toUri().toString())
            .collect(joining(" "));
    var manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, urls);
    Path jar = Files.createDirectory(checkout.resolve("target")).resolve("sampo.jar");
    new JarOutputStream(Files.newOutputStream(jar), manifest).close();
  }

  /// Reserves [#PORTS] consecutive ports.
  private static int firstOfFreePorts() {
    int first = Ports.free();
    int last = first;
    while (last - first + 1 < PORTS) {
      int next = Ports.free();
      first = next == last + 1 ? first : next;
      last = next;
    }
    return first;
  }
}
