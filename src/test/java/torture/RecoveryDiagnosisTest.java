package torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import process.fixture.Browser;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Program;
import sampo.SampoNode;
import sampo.cli.RunInJvm;
import sampo.cli.transfer.SnapshotCommand;
import sampo.config.flags.Configuration;
import sampo.fixture.Nodes;
import sampo.node.MemberStartup;

/// `sampo doctor`, the page and the alerts show splits, waiting members and recoveries. This class
/// finds that real members lack the facts for that.
@Tag("process")
@Tag("slow")
final class RecoveryDiagnosisTest {

  private static final String AUTO = "--initial-cluster-state=auto";
  private static final String TIME = "2\\d{3}-\\S+Z";

  @RegisterExtension static final Browser browser = new Browser();

  private record Started(Thread thread, FutureTask<SampoNode> node) {}

  private final Map<MemberFlags, Started> started = new HashMap<>();
  @TempDir private Path directory;

  @BeforeAll
  static void needsPromtool() {
    assumeTrue(Program.onPath("promtool"), "promtool is not installed");
  }

  @AfterEach
  void stopAll() throws InterruptedException {
    browser.open("about:blank");
    for (var member : List.copyOf(started.keySet())) {
      stop(member);
    }
  }

  @Test
  void endpointsOfTwoClustersAreFoundAlsoIfOneRejectsTheUser() throws Exception {
    var one = MemberFlags.alone(directory, "m1");
    var other = MemberFlags.alone(directory, "m2");
    start(one);
    start(other);
    awaitReady();
    var split = "(?s)CRITICAL[^\n]*\\(clusters-differ\\).*";
    assertThat(run("doctor", one, other).out()).matches(split);
    expectAlert("SampoClusterSplit", one, other);
    var absent = run("doctor", one, MemberFlags.alone(directory, "m3"));
    assertThat(absent.out()).containsPattern("WARNING.*endpoint-unknown");
    run("user add root:pw", other);
    assertThat(run("auth enable", other).exit()).isZero();
    for (var line : List.of("doctor", "doctor --user=root:pw", "doctor --user=root:wrong")) {
      assertThat(run(line, one, other).out()).as(line).matches(split);
      assertThat(run(line, other, one).out()).as(line).matches(split);
    }
  }

  @Test
  void aSurvivorBesideAnEmptyClusterWithItsIdIsAnotherHistory() throws Exception {
    var all = threeWithOneSurvivor();
    all.subList(1, 3).forEach(this::start);
    awaitReady();
    start(all.getFirst());
    for (var member : all.subList(0, 2)) {
      awaitDoctor("^CRITICAL.*the data of m1.*histories-differ", member, all.getFirst());
      browser.open(member.clientUrl());
      browser.awaitMatch("[role=alert]", "different histories");
      Awaitility.await()
          .until(() -> metrics(member).matches("(?s).*\nsampo_diverged_peers [12].*"));
    }
  }

  @Test
  void waitingMembersSayWhyAndTheirRemedyIsVisibleAfterwards() throws Exception {
    var all = threeWithOneSurvivor();
    var survivor = all.getFirst();
    var emptied = all.getLast();
    all.subList(1, 3).forEach(each -> start(each, AUTO));
    awaitDoctor("^CRITICAL.*bootstraps no cluster while.*member-waits", survivor, emptied);
    browser.open(emptied.clientUrl());
    browser.awaitText("This member has not started. It has no data");
    start(survivor, AUTO);
    var advice =
        awaitDoctor("m2: It runs.*--continue-from.*\n.*m3: It runs.*member-waits", survivor);
    assertThat(advice).doesNotContain("Start it", "member list");
    browser.open(survivor.clientUrl());
    browser.awaitMatch("[role=alert]", "m2, m3: It runs.*--continue-from=m1@");
    assertThat(browser.text()).contains("of cluster ").doesNotContain("Start m2", "has not voted");
    browser.open(emptied.clientUrl());
    browser.awaitMatch("[role=alert]", "--continue-from=m1@");
    stop(survivor);
    start(survivor, AUTO, advice.replaceFirst("(?s).*(--continue-from=m1@\\w+).*", "$1"));
    awaitReady();
    var continued =
        "continued from one member at %1$s, with the state of %1$s \\(revision 2\\)"
            .formatted(TIME);
    awaitDoctor("INFO  the cluster.*" + continued, emptied);
    stop(emptied);
    start(emptied, AUTO);
    awaitReady();
    browser.open(emptied.clientUrl());
    browser.awaitMatch("main", continued);
  }

  @Test
  void eachRecoveryOfASingleMemberIsVisible() throws Exception {
    var member = MemberFlags.alone(directory, "m1");
    var backups =
        new String[] {
          AUTO,
          "--auto-restore",
          "--backup-continuous",
          "--backup-dir=" + directory.resolve("backups")
        };
    start(member);
    awaitReady();
    run("put k v", member);
    assertThat(run("doctor", member).out()).doesNotContain("recovered");
    var file = directory.resolve("saved.db");
    run("snapshot save " + file, member);
    stop(member);
    start(member, "--force-new-cluster");
    awaitDoctor("INFO.*continued from one member at " + TIME, member);
    lose(member);
    assertThat(
            program(
                List.of("snapshot", "restore", file.toString(), "--data-dir=" + member.dataDir())))
        .isZero();
    start(member, backups);
    awaitDoctor(
        "INFO.*restored at %1$s to the state of %1$s \\(revision 2\\)".formatted(TIME), member);
    Awaitility.await().until(() -> metrics(member).contains("\nsampo_backup_restorable 1"));
    expectAlert("SampoClusterRecovered", member);
    lose(member);
    start(member, backups);
    awaitDoctor(
        "INFO.*restored automatically at %1$s to the state of %1$s".formatted(TIME), member);
    browser.open(member.clientUrl());
    browser.awaitMatch("[aria-label='Restorable until']", "ago");
  }

  /// Stopped members, of which only the first has its data.
  private List<MemberFlags> threeWithOneSurvivor() throws Exception {
    var all =
        MemberFlags.together(
            Stream.of("m1", "m2", "m3").map(name -> MemberFlags.alone(directory, name)).toList());
    all.forEach(this::start);
    awaitReady();
    assertThat(run("put k v", all.getFirst()).exit()).isZero();
    assertThat(run("doctor", all.toArray(MemberFlags[]::new)).out())
        .contains("Members asked")
        .doesNotContain("histories-differ", "endpoint-unknown");
    stop(all.getFirst());
    lose(all.get(1));
    lose(all.get(2));
    return all;
  }

  private void start(MemberFlags member, String... more) {
    var settings = Configuration.parse(member.with(more).words().toArray(String[]::new)).settings();
    var node =
        new FutureTask<>(() ->
            SampoNode.start(
                MemberStartup.runWithRecovery(settings, RecoveryDiagnosisTest::program)));
    started.put(member, new Started(Thread.ofPlatform().start(node), node));
  }

  private static int program(List<String> words) {
    return new CommandLine(SnapshotCommand.class)
        .execute(words.stream().skip(1).toArray(String[]::new));
  }

  private void awaitReady() throws Exception {
    for (var member : started.values()) {
      Nodes.awaitReady(member.node.get(Member.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }
  }

  private void stop(MemberFlags flags) throws InterruptedException {
    var member = started.remove(flags);
    member.thread.interrupt();
    member.thread.join();
    if (member.node.state() == FutureTask.State.SUCCESS) {
      member.node.resultNow().close();
    }
  }

  private void lose(MemberFlags member) throws Exception {
    stop(member);
    Files.move(member.dataDir(), Files.createTempDirectory(directory, "lost").resolve("data"));
  }

  private static RunInJvm.Ran run(String line, MemberFlags... at) throws Exception {
    var endpoints = Stream.of(at).map(MemberFlags::endpoint).collect(Collectors.joining(","));
    return RunInJvm.run(endpoints, 0, List.of(line.split(" ")));
  }

  private static String awaitDoctor(String pattern, MemberFlags... at) {
    return Awaitility.await()
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> run("doctor", at).out(), Pattern.compile(pattern).asPredicate());
  }

  private static String metrics(MemberFlags member) throws Exception {
    try (var http = HttpClient.newHttpClient()) {
      var request = HttpRequest.newBuilder(URI.create(member.clientUrl() + "/metrics")).build();
      return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }

  private void expectAlert(String alert, MemberFlags... members) throws Exception {
    var rules = new AlertRules(directory);
    var now = new HashMap<String, Double>();
    for (var member : members) {
      now.putAll(rules.series(member.name(), metrics(member)));
    }
    rules.expect(List.of(alert), now, now, now);
  }
}
