package sampo.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import process.fixture.AgeKey;
import process.fixture.Bytes;
import process.fixture.Member;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import sampo.SampoNode;
import sampo.autobackup.MemberRecords;
import sampo.backup.archive.Archive;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.cli.RunInJvm;
import sampo.cli.transfer.SnapshotCommand;
import sampo.config.flags.Configuration;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;

/// Members that keep one set of flags come back after each kind of loss, or wait and say why. This
/// class finds a recovery that restores stale data, or bootstraps an empty cluster.
@Tag("process")
@Tag("slow")
final class RecoveryTest {

  private static final String WAITS = "bootstraps no empty cluster";

  /// A member from the beginning of its startup.
  private record Started(Thread thread, FutureTask<SampoNode> node) {}

  private final Map<String, MemberFlags> flags = new HashMap<>();
  private final Map<String, Started> started = new HashMap<>();
  private final Queue<String> log = new ConcurrentLinkedQueue<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger("sampo.node");
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          log.add(event.getFormattedMessage());
        }
      };

  @TempDir private Path directory;
  private List<String> common = List.of();

  @BeforeEach
  void readLog() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void stopAll() throws InterruptedException {
    logger.detachAppender(appender);
    stop(started.keySet().toArray(String[]::new));
  }

  private void cluster(String... names) {
    for (String name : names) {
      var data = directory.resolve(name);
      flags.put(
          name,
          new MemberFlags(
              name, data, Ports.free(), Ports.free(), "", List.of("--initial-cluster-state=auto")));
    }
    String all =
        flags.values().stream()
            .map(each -> each.name() + "=" + each.peerUrl())
            .collect(Collectors.joining(","));
    flags.replaceAll((_, each) -> each.inCluster(all));
  }

  private Path backups() {
    return directory.resolve("backups");
  }

  private void restoreAutomatically(String... more) {
    common = new ArrayList<>(List.of(more));
    common.addAll(List.of("--backup-dir=" + backups(), "--backup-continuous", "--auto-restore"));
  }

  private void start(String... names) {
    log.clear();
    for (String name : names) {
      var words = flags.get(name).with(common.toArray(String[]::new)).words();
      var settings = Configuration.parse(words.toArray(String[]::new)).settings();
      var node =
          new FutureTask<>(() -> Server.start(settings, SampoNode::start, RecoveryTest::run));
      started.put(name, new Started(Thread.ofPlatform().start(node), node));
    }
  }

  private static int run(List<String> words) {
    return new CommandLine(SnapshotCommand.class)
        .execute(words.stream().skip(1).toArray(String[]::new));
  }

  private void stop(String... names) throws InterruptedException {
    for (String name : names) {
      var member = started.remove(name);
      member.thread().interrupt();
      member.thread().join();
      if (member.node().state() == FutureTask.State.SUCCESS) {
        member.node().resultNow().close();
      }
    }
  }

  private void lose(String... names) throws IOException, InterruptedException {
    stop(names);
    for (String name : names) {
      Files.move(
          directory.resolve(name), Files.createTempDirectory(directory, "lost").resolve("d"));
    }
  }

  private SampoNode node(String name) throws Exception {
    return started.get(name).node().get(Member.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private static <T> T eventually(Callable<T> call) {
    return Awaitility.await().ignoreExceptions().until(call, _ -> true);
  }

  private static void await(String what, Callable<Boolean> condition) {
    Awaitility.await(what).ignoreExceptions().until(condition);
  }

  private void awaitLine(String text) {
    await(text, () -> log.stream().anyMatch(line -> line.contains(text)));
  }

  /// Returns the revision.
  private long put(String name, String value) {
    var put = PutRequest.newBuilder().setKey(Bytes.of("k")).setValue(Bytes.of(value)).build();
    return eventually(() -> node(name).kv().put(put).get().getHeader().getRevision());
  }

  /// Waits until all members vote, and returns their one cluster id.
  private long allHave(String value) throws Exception {
    var ids = new ArrayList<Long>();
    for (String name : flags.keySet()) {
      var node = node(name);
      await(name + " knows all voters", () -> node.status().voters().size() == flags.size());
      var get = RangeRequest.newBuilder().setKey(Bytes.of("k")).build();
      RangeResponse found = eventually(() -> node.kv().range(get).get());
      assertThat(found.getKvsList().stream().map(each -> each.getValue().toStringUtf8()))
          .as(name)
          .containsExactly(value);
      ids.add(found.getHeader().getClusterId());
    }
    assertThat(ids).containsOnly(ids.getFirst());
    return ids.getFirst();
  }

  /// Writes a value, and waits for the first backup. A member archives the rest when it stops.
  private long archive(String value) throws Exception {
    long revision = put("a", value);
    String prefix = "a-%016x-".formatted(allHave(value));
    await(
        "a backup",
        () -> {
          try (var files = Files.list(backups())) {
            return files.anyMatch(f -> f.toString().matches(".*/" + prefix + ".*\\.db(\\.age)?"));
          }
        });
    return revision;
  }

  /// As [#archive], for several members. The write is not left to their last segments, for which a
  /// member that stops waits only briefly.
  ///
  /// @return the cluster id
  private long archiveBeforeStop(String value) throws Exception {
    long revision = archive(value);
    long cluster = allHave(value);
    awaitArchived(cluster, revision);
    return cluster;
  }

  private void awaitArchived(long cluster, long revision) {
    await(
        "revision " + revision + " in the archive",
        () -> {
          try (var files = new Location.Directory(backups()).open(Encryption.NONE)) {
            return Archive.open(files, cluster, 0, directory).newestRevision() >= revision;
          }
        });
  }

  private void sampo(String line) {
    await(
        line,
        () -> RunInJvm.run(flags.get("a").clientUrl(), 0, List.of(line.split(" "))).exit() == 0);
  }

  private static int status(String url) throws IOException {
    return ((HttpURLConnection) URI.create(url).toURL().openConnection()).getResponseCode();
  }

  @Test
  void aClusterComesBackAfterEachLossOfAllDataAndOnlyThen() throws Exception {
    cluster("a", "b");
    restoreAutomatically();
    start("a", "b");
    long first = archiveBeforeStop("first");

    lose("a");
    stop("b");
    start("a");
    awaitLine("bootstraps no cluster while");
    start("b");
    awaitLine("--continue-from=b@%x".formatted(first));
    assertThat(started.get("a").node()).isNotDone();

    lose("b");
    start("b");
    long second = allHave("first");
    archiveBeforeStop("second");

    lose("a", "b");
    start("a", "b");
    assertThat(List.of(first, second, allHave("second"))).doesNotHaveDuplicates();
  }

  @Test
  void aRemovalHoldsUntilTheMemberIsAddedUnlessItHasLeftItself() throws Exception {
    cluster("a", "b");
    start("a", "b");
    put("a", "kept");
    allHave("kept");
    node("b").leave();
    stop("b");
    start("b");
    allHave("kept");

    sampo("member remove b");
    node("b").awaitEnd();
    stop("b");
    start("b");
    awaitLine("sampo member add b --peer-urls=" + flags.get("b").peerUrl());
    assertThat(node("a").status().voters()).hasSize(1);

    sampo("member add b --peer-urls=" + flags.get("b").peerUrl());
    allHave("kept");
  }

  @Test
  void aFileIsRestoredWhileTheLocationIsDown() throws Exception {
    cluster("a");
    restoreAutomatically();
    start("a");
    archive("in the file");
    lose("a");
    Path away = Files.move(backups(), directory.resolve("away"));
    Files.createFile(backups());
    restoreAutomatically("--initial-snapshot=" + away);
    start("a");
    awaitLine("auto and --initial-snapshot-accept-loss");
    stop("a");
    restoreAutomatically("--initial-snapshot=" + away, "--initial-snapshot-accept-loss");
    start("a");
    allHave("in the file");
  }

  @Test
  void aMemberWhoseVariablesAskForDataStopsIfItFindsNoBackup() {
    cluster("a");
    restoreAutomatically();
    var words = flags.get("a").with(common.toArray(String[]::new)).words();
    var settings = Configuration.parse(words.toArray(String[]::new)).settings();
    var asking = settings.requiringData("no backup");
    assertThatThrownBy(() -> Server.start(asking, SampoNode::start, RecoveryTest::run).close())
        .hasMessage("no backup");
  }

  /// These are the steps of the command for members that have all lost their journals.
  @Test
  void aStoreThatWasMovedAsideIsRestoredAsADeclaredState() throws Exception {
    cluster("a");
    restoreAutomatically();
    start("a");
    archive("in the store");
    stop("a");
    Path aside = Files.move(directory.resolve("a/member"), directory.resolve("a/member.before"));
    Files.move(aside.resolve("journal"), directory.resolve("lost-journal"));
    Files.move(backups(), directory.resolve("lost-backups"));
    restoreAutomatically(
        "--initial-snapshot=" + aside,
        "--initial-snapshot-declared-at=" + OffsetDateTime.now(ZoneOffset.UTC));
    start("a");
    allHave("in the store");
  }

  @Test
  @Tag("long")
  void aDeclaredStateIsRestoredOnce() throws Exception {
    cluster("a");
    restoreAutomatically();
    start("a");
    archive("early");
    long wanted = put("a", "wanted");
    put("a", "wrong");
    lose("a");
    start("a");
    allHave("wrong");
    long last = archive("on a rival timeline");

    restoreAutomatically("--initial-snapshot-to=" + wanted);
    lose("a");
    start("a");
    allHave("wanted");
    assertThat(archive("later")).as("no revision occurs twice").isGreaterThan(last);
    lose("a");
    start("a");
    allHave("later");
  }

  @Test
  @Tag("long")
  void aMemberIsLiveWhileItWaitsForTheLocationAndTheKey() throws Exception {
    var key = AgeKey.generate(directory.resolve("kept-elsewhere"));
    Path identity = directory.resolve("identity");
    String probes = "http://127.0.0.1:" + Ports.free();
    cluster("a");
    restoreAutomatically(
        "--backup-recipient=" + key.recipient(),
        "--initial-snapshot-identity=" + identity,
        "--listen-metrics-urls=" + probes);
    start("a");
    archive("secret");
    lose("a");

    Path away = Files.move(backups(), directory.resolve("away"));
    Files.createFile(backups());
    start("a");
    awaitLine("cannot be read");
    Files.delete(backups());
    Files.move(away, backups());
    awaitLine(identity + " does not exist");
    assertThat(status(probes + "/livez")).isEqualTo(200);
    assertThat(status(probes + "/readyz")).isEqualTo(503);
    Files.copy(key.file(), identity);
    allHave("secret");
  }

  @Test
  void theBackupsOfAMemberThatWasNotAskedAreNeitherRestoredNorIgnored() throws Exception {
    cluster("a");
    restoreAutomatically();
    start("a");
    archive("running");
    flags.clear();
    cluster("stranger");
    start("stranger");
    awaitLine(WAITS + ": the last files in " + backups() + " are from [");
  }

  @Test
  @Tag("long")
  void theMemberWithTheNewestBackupsRestoresAlthoughItIsNotTheFirst() throws Exception {
    cluster("a");
    restoreAutomatically();
    start("a");
    archive("kept");
    lose("a");
    cluster("0");
    start("a");
    common = List.of("--backup-dir=" + directory.resolve("empty"), "--auto-restore");
    start("0");
    allHave("kept");
  }

  /// The line is the last step of a startup, after which nothing notices an interrupt.
  @Test
  void aStartupThatIsInterruptedAtItsEndLeavesNoMember() throws Exception {
    var isAtEnd = new AtomicBoolean();
    appender.addFilter(
        new Filter<>() {
          @Override
          public FilterReply decide(ILoggingEvent event) {
            if (event.getFormattedMessage().contains("runs Sampo") && !isAtEnd.getAndSet(true)) {
              while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
              }
            }
            return FilterReply.NEUTRAL;
          }
        });
    cluster("a");
    start("a");
    await("the end of the startup", isAtEnd::get);
    stop("a");
    start("a");
    assertThat(node("a").status().self()).isNotNull();
  }

  /// @param step a class that the startup runs when it is interrupted
  @ParameterizedTest
  @ValueSource(
      strings = {"DataDirectory", "ArteryTcpTransport", "Cluster", "Frontend", "ClientPorts"})
  void anInterruptedStartupLeavesNothingOpen(String step) throws Exception {
    cluster("a");
    start("a");
    while (!isRunByAStartup(step) && !started.get("a").node().isDone()) {
      Thread.yield();
    }
    stop("a");
    start("a");
    assertThat(node("a").status().self()).isNotNull();
  }

  private static boolean isRunByAStartup(String step) {
    return Thread.getAllStackTraces().entrySet().stream()
        .filter(thread -> thread.getKey().getName().equals("member-start"))
        .flatMap(thread -> Stream.of(thread.getValue()))
        .anyMatch(frame -> frame.getClassName().endsWith("." + step));
  }

  @Test
  void anInterruptedThreadClosesAMemberCompletely() throws Exception {
    cluster("a");
    start("a");
    put("a", "kept");
    var node = node("a");
    Thread.currentThread().interrupt();
    node.close();
    assertThat(Thread.interrupted()).isTrue();
    start("a");
    allHave("kept");
  }

  @Test
  void aClusterContinuesFromItsSurvivorOnce() throws Exception {
    cluster("a", "b", "c");
    start("a", "b", "c");
    put("c", "kept");
    long lost = allHave("kept");
    lose("a", "b");
    stop("c");
    start("a", "c");
    String advised = "--continue-from=c@%x".formatted(lost);
    awaitLine(advised);

    stop("c");
    common = List.of("--continue-from=c@%x".formatted(lost ^ 1));
    start("c");
    awaitLine("cluster is %x. If the cluster has continued, remove".formatted(lost));
    assertThat(node("c").status().voters()).as("it starts unchanged").hasSize(3);

    stop("c");
    common = List.of(advised);
    start("c");
    awaitLine("continues alone once");
    start("b");
    long continued = allHave("kept");
    assertThat(continued).isNotEqualTo(lost);
    assertThat(put("c", "kept")).isGreaterThan(1_000_000_000);

    stop("a", "b", "c");
    start("a", "b", "c");
    assertThat(allHave("kept")).isEqualTo(continued);
  }

  @Test
  void aSurvivorThatLagsGivesWayToANewerLogAndToTheArchive() throws Exception {
    cluster("a", "b", "c");
    restoreAutomatically();
    start("a", "b", "c");
    long cluster = archiveBeforeStop("old");
    stop("c");
    long used = put("a", "in the log of a");
    lose("b");
    stop("a");
    restoreAutomatically("--continue-from=c@%x".formatted(cluster));
    start("a", "b", "c");
    allHave("in the log of a");
    assertThat(directory.resolve("c/member.before-%x".formatted(cluster))).isDirectory();
    assertThat(archive("second")).isGreaterThan(used);

    cluster = allHave("second");
    stop("c");
    used = put("a", "only in the archive");
    awaitArchived(cluster, used);
    lose("a", "b");
    restoreAutomatically("--continue-from=c@%x".formatted(cluster));
    start("a", "b", "c");
    allHave("only in the archive");
    assertThat(put("c", "third")).isGreaterThan(used);
  }

  @Test
  void aFounderWhoseFlagsNameOnlyItselfFindsItsClusterThroughItsBackups() throws Exception {
    cluster("a");
    var founder = flags.get("a");
    cluster("b", "c");
    flags.put("a", founder);
    restoreAutomatically();
    start("a", "b", "c");
    long cluster = archiveBeforeStop("kept");
    lose("a");
    start("a");
    assertThat(allHave("kept")).isEqualTo(cluster);
  }

  @Test
  void theStateNewWaitsForTheRecordedMembersThatHaveRunAndForNoOthers() throws Exception {
    cluster("a", "b", "c");
    common = List.of("--initial-cluster-state=new", "--backup-dir=" + backups());
    start("a", "b");
    put("a", "kept");
    var location = new Location.Directory(backups()).open(Encryption.NONE);
    await(
        "the record",
        () -> MemberRecords.list(location).newest().getLast().unstarted().size() == 1);
    lose("a");
    stop("b");
    start("a");
    awaitLine(
        "bootstraps no cluster while [%s] may"
            .formatted(URI.create(flags.get("b").peerUrl()).getAuthority()));
    start("c");
    var _ = node("c");
    start("b");
    allHave("kept");
  }

  @Test
  @Tag("long")
  void aSurvivorThatIsNamedWhileTheClusterHasALeaderStaysWithoutEffect() throws Exception {
    cluster("a", "b", "c");
    start("a", "b", "c");
    put("c", "kept");
    long cluster = allHave("kept");
    common = List.of("--continue-from=c@%x".formatted(cluster));
    stop("c");
    start("c");
    awaitLine("is void");
    assertThat(allHave("kept")).isEqualTo(cluster);
    await("the note", () -> Files.exists(directory.resolve("c/member/continue-from")));
    stop("a", "c");
    start("c");
    node("c");
    start("a");
    assertThat(allHave("kept")).isEqualTo(cluster);
  }
}
