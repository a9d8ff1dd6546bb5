package torture;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.DoublePredicate;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import process.fixture.Bytes;
import process.fixture.Member;
import process.fixture.Program;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.AlarmType;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.PutRequest;

/// Drives real members into each [Situation], and compares what `sampo doctor`, the page and the
/// alerts say with its row. Runs in a [Sandbox]. For each row:
///
/// 1. The state before it is undone, until there are no findings, and m1 is made the leader.
/// 2. The state is caused.
/// 3. A client writes, until findings and alerts are the expected ones.
final class DiagnosisMatrix {

  private static final int MEMBERS = 3;
  private static final int M3 = 2;
  private static final int MEGABYTE = 1 << 20;
  private static final String LOST_QUORUM = "Most members are lost";

  private final Path directory;
  private final Disks disks;
  private final Network network;
  private final MemberProcesses processes;
  private final AlertRules rules;
  private final Operator operator = new Operator();
  private final Deque<ThrowingRunnable> undo = new ArrayDeque<>();
  private final List<Member> learners = new ArrayList<>();
  private Map<String, Double> healthy = Map.of();

  private DiagnosisMatrix(Path directory) throws IOException {
    this.directory = directory;
    disks = new Disks(directory, new TortureOptions(), true);
    network = new Namespaces(MEMBERS);
    rules = new AlertRules(directory);
    processes =
        new MemberProcesses(
            network,
            Program.SAMPO,
            MEMBERS,
            directory,
            List.of(),
            disks::directory,
            host -> List.of("--backup-dir=" + backups(host), "--backup-continuous"));
  }

  /// @param arguments a directory for data and logs, and the names of the rows
  public static void main(String[] arguments) {
    try {
      var matrix = new DiagnosisMatrix(Path.of(arguments[0]));
      for (var name : List.of(arguments).subList(1, arguments.length)) {
        matrix.run(Situation.valueOf(name));
      }
    } catch (Throwable failure) {
      failure.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
    Runtime.getRuntime().halt(0);
  }

  private Path backups(int host) {
    return directory.resolve("backups" + (host + 1));
  }

  private Member member(int index) {
    return processes.members().get(index);
  }

  private static void await(Object what, ThrowingRunnable assertion) {
    Awaitility.await(what.toString())
        .atMost(Nemesis.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .pollInSameThread()
        .untilAsserted(assertion);
  }

  private void run(Situation row) throws Throwable {
    long began = System.nanoTime();
    if (row.run != Situation.Run.CONTINUES) {
      heal();
    }
    if (!isPossible(row)) {
      System.out.println(row + ": skipped on this machine");
      return;
    }
    cause(row);
    var texts = new String[1];
    await(row, () -> texts[0] = check(row));
    if (!row.hasLostQuorum()) {
      assertThat(texts[0]).doesNotContain(LOST_QUORUM);
    }
    if (row == Situation.FIRST_START) {
      checkRulesForRareStates();
    }
    System.out.printf("%s, %d s: %s%n", row, (System.nanoTime() - began) / 1_000_000_000, texts[0]);
  }

  private boolean isPossible(Situation row) {
    return switch (row) {
      case FULL_DISK, ALMOST_FULL_DISK, IO_ERRORS -> disks.abilities().contains(Disks.Ability.FAIL);
      case HUNG_SYNCS, SLOW_SYNCS -> disks.abilities().contains(Disks.Ability.DELAY_SYNCS);
      case PACKET_LOSS -> network.abilities().contains(Network.Ability.LOSE);
      case PACKET_DELAY -> network.abilities().contains(Network.Ability.DELAY);
      default -> true;
    };
  }

  private void heal() throws Throwable {
    while (!undo.isEmpty()) {
      undo.pop().run();
    }
    processes.startMissing();
    assertThat(processes.awaitAll()).as("all members follow one leader").isTrue();
    await(
        "a healthy cluster that m1 leads",
        () -> {
          int leader = processes.leader().orElse(-1);
          if (leader > 0) {
            var _ = operator.run(member(leader), "move-leader " + id(member(0)));
          }
          assertThat(leader).isZero();
          assertThat(put(1)).isTrue();
          operator.expectPage(member(0), List.of());
          healthy = scrape(Situation.FIRST_START);
          expectHealthy("sampo_withdrawn", value -> value == 0);
          expectHealthy("sampo_disk_stalled", value -> value == 0);
          expectHealthy("etcd_server_has_leader", value -> value == 1);
          // A member that has just started may find a gap after the page was read.
          expectHealthy("sampo_archive_lag_seconds", seconds -> seconds <= 30);
        });
  }

  /// The healthy scrape stands for minutes, so a brief state in it would fire an alert.
  private void expectHealthy(String metric, DoublePredicate isHealthy) {
    assertThat(healthy.keySet())
        .filteredOn(series -> series.startsWith(metric + "{"))
        .allMatch(series -> isHealthy.test(healthy.get(series)));
  }

  private static String id(Member member) {
    return Long.toHexString(
        member.tryStatus().map(one -> one.getHeader().getMemberId()).orElse(0L));
  }

  private void cause(Situation row) throws Throwable {
    var m3 = member(M3);
    switch (row) {
      case FIRST_START, TUNNEL, TUNNEL_TO_ISOLATED, POD_PENDING, ALL_PODS_PENDING -> {}
      case PAUSED -> {
        m3.pause();
        undo.push(() -> m3.resume());
      }
      case FULL_DISK -> fillDisk(100);
      case ALMOST_FULL_DISK -> fillDisk(320);
      case HUNG_SYNCS -> delaySyncs(Duration.ofMinutes(30));
      case SLOW_SYNCS -> delaySyncs(Duration.ofMillis(300));
      case IO_ERRORS -> failWrites();
      case NO_SPACE_ALARM -> alarm(AlarmType.NOSPACE);
      case CORRUPT_ALARM -> alarm(AlarmType.CORRUPT);
      case FOLLOWERS_PARTED -> cut(1, M3, M3, 1);
      case PARTED_FROM_LEADER, ISOLATED -> cut(0, M3, M3, 0);
      case MUTE -> cut(M3, 0, M3, 1);
      case DEAF -> cut(0, M3, 1, M3);
      case PACKET_LOSS -> disturb(() -> network.lose(2));
      case PACKET_DELAY ->
          disturb(() -> network.slow(new Network.Link(Duration.ofMillis(40), 0, 0), false));
      case KILLED -> m3.kill();
      case TWO_KILLED -> member(1).kill();
      case DATA_LOST -> {
        DataFaults.delete(m3.flags().dataDir());
        m3.start();
      }
      case DATA_AND_BACKUPS_LOST -> whileDown(() -> DataFaults.delete(backups(M3)));
      case CORRUPT_FILE_REPAIRED -> whileDown(() -> DataFaults.damage(m3.flags().dataDir(), 1));
      case BURST_MISSED_BY_ONE -> whileDown(this::burst);
      case UPGRADE_UNDER_WAY -> {
        m3.kill();
        m3.runNext(Program.SAMPO_0_3_0);
        m3.start();
        m3.runNext(Program.SAMPO);
        undo.push(m3::kill);
      }
      case BACKUPS_FAIL -> blockBackups();
      case ALL_KILLED -> processes.members().forEach(Member::kill);
      case COLD_START -> processes.startMissing();
      case LEARNER_ADDED -> addLearner();
      case LEARNER_JOINED -> learners.getFirst().start();
      case EMPTY_BESIDE_BACKUPS -> loseAllData();
      case REPLACED -> replace();
    }
  }

  private void fillDisk(long megabytesLeft) {
    var filler = disks.directory(M3).resolve("filler");
    long bytes = disks.directory(M3).toFile().getUsableSpace() - megabytesLeft * MEGABYTE;
    Shell.run("fallocate -l %d %s".formatted(bytes, filler));
    undo.push(() -> Files.delete(filler));
  }

  private void delaySyncs(Duration by) throws IOException {
    var tracer = DiskFaults.delaySyncs(member(M3), by, directory.resolve("syncs.txt"));
    undo.push(() -> {
      tracer.destroy();
      tracer.waitFor();
    });
  }

  private void failWrites() {
    var disk = disks.of(M3);
    disk.fail();
    await("the end of m3", () -> assertThat(put(MEGABYTE) && !member(M3).isRunning()).isTrue());
    undo.push(() -> {
      disk.repair();
      disk.remount();
    });
  }

  private void alarm(AlarmType type) {
    var request = AlarmRequest.newBuilder().setAlarm(type);
    var maintenance = MaintenanceGrpc.newBlockingStub(member(0).channel());
    var _ = maintenance.alarm(request.setAction(AlarmRequest.AlarmAction.ACTIVATE).build());
    undo.push(
        () -> maintenance.alarm(request.setAction(AlarmRequest.AlarmAction.DEACTIVATE).build()));
  }

  private void cut(int from, int to, int alsoFrom, int alsoTo) {
    disturb(() -> network.cut(from, to));
    network.cut(alsoFrom, alsoTo);
  }

  private void disturb(Runnable fault) {
    fault.run();
    undo.push(network::heal);
  }

  private void whileDown(Runnable meanwhile) {
    member(M3).kill();
    meanwhile.run();
    member(M3).start();
  }

  /// Writes more than the share of the quota from which on there is a forecast.
  private void burst() {
    for (int written = 0; written < 120; ) {
      written += put(MEGABYTE) ? 1 : 0;
    }
  }

  private void blockBackups() throws IOException {
    var aside = directory.resolve("backups-aside");
    Files.move(backups(M3), aside);
    Files.createFile(backups(M3));
    undo.push(() -> {
      Files.delete(backups(M3));
      Files.move(aside, backups(M3));
    });
  }

  private void loseAllData() {
    for (var member : processes.members()) {
      succeed(member, "put of-" + member + " value");
      succeed(member, "snapshot now");
    }
    wipe();
    processes.startMissing();
    undo.push(() -> {
      wipe();
      IntStream.range(0, MEMBERS).mapToObj(this::backups).forEach(DataFaults::delete);
    });
  }

  private void succeed(Member at, String line) {
    await(
        line, () -> assertThat(operator.run(at, line + " --command-timeout=60s").exit()).isZero());
  }

  private void wipe() {
    processes.members().forEach(Member::kill);
    processes.members().forEach(member -> DataFaults.delete(member.flags().dataDir()));
  }

  private void addLearner() {
    var learner = processes.joining(M3);
    var add =
        "member add %s --learner --peer-urls=%s".formatted(learner, learner.flags().peerUrl());
    succeed(member(0), add);
    learners.add(learner);
    undo.push(() -> {
      succeed(member(0), "member remove " + id(learner));
      learners.removeFirst().close();
    });
  }

  private void replace() throws Exception {
    var by = processes.joining(M3);
    var replacement = new Replacement(processes.members(), member(M3), by);
    replacement.join();
    replacement.removeOld();
    processes.replace(M3, by);
  }

  /// @return whether the write has succeeded
  private boolean put(int bytes) {
    var put = PutRequest.newBuilder().setKey(Bytes.of("key"));
    try {
      return KVGrpc.newBlockingStub(member(0).channel())
          .withDeadlineAfter(2, TimeUnit.SECONDS)
          .put(put.setValue(ByteString.copyFrom(new byte[bytes])).build())
          .hasHeader();
    } catch (StatusRuntimeException failed) {
      return false;
    }
  }

  /// @return the texts of the findings
  private String check(Situation row) throws Exception {
    var earlier = scrape(row);
    var _ = put(1);
    var at =
        switch (row) {
          case TUNNEL_TO_ISOLATED -> member(M3);
          case LEARNER_JOINED -> learners.getFirst();
          default -> member(0);
        };
    boolean isTunnel = row == Situation.TUNNEL || row == Situation.TUNNEL_TO_ISOLATED;
    var hidden = processes.members().stream().filter(other -> isTunnel && other != at).toList();
    String texts;
    hidden.forEach(other -> route("add", other));
    try {
      texts = operator.expectDoctor(at, row.findings());
    } finally {
      hidden.forEach(other -> route("del", other));
    }
    if (row.hasLostQuorum()) {
      // The findings have their final ids before the last member has given up its leader.
      assertThat(texts).contains(LOST_QUORUM);
    }
    if (at.isRunning()) {
      operator.expectPage(at, row.findings());
    }
    if (row == Situation.FULL_DISK) {
      assertThat(operator.get(member(M3), "/health")).isEmpty();
      assertThat(operator.get(member(M3), "/health?exclude=NOSPACE")).isNotEmpty();
    }
    rules.expect(row.alerts(), healthy, earlier, scrape(row));
    return texts;
  }

  /// Hides a member from this process, but not from the other members.
  private void route(String change, Member member) {
    var host = network.host(processes.members().indexOf(member));
    Shell.run("ip route %s unreachable %s".formatted(change, host));
  }

  private Map<String, Double> scrape(Situation row) throws InterruptedException {
    var targets = new ArrayList<>(processes.members());
    learners.stream().filter(Member::isRunning).forEach(targets::add);
    if (row == Situation.POD_PENDING || row == Situation.ALL_PODS_PENDING) {
      targets.removeIf(member -> !member.isRunning());
    }
    var series = new HashMap<String, Double>();
    for (var target : targets) {
      series.putAll(rules.series(target.toString(), operator.get(target, "/metrics")));
    }
    return series;
  }

  /// These states need a bug, a second cluster or a long overload, and the tests of their
  /// components show that the metric rises. Here a real scrape gets that value.
  private void checkRulesForRareStates() {
    await("the dashboard", () -> rules.expectDashboard(scrape(Situation.FIRST_START)));
    Map.of(
            "sampo_refused_entries_total",
            "SampoEntryRejected",
            "sampo_client_memory_bytes",
            "SampoClientMemoryLow",
            "sampo_client_connections",
            "SampoManyConnections",
            "sampo_remoting_clients",
            "SampoManyRemotingClients",
            "sampo_watch_fullest_stream_ratio",
            "SampoWatchStreamAlmostFull",
            "etcd_server_proposals_committed_total",
            "SampoMemberBehind",
            "sampo_backup_deletion_failing",
            "SampoBackupDeletionFails",
            "sampo_diverged_peers",
            "SampoClusterSplit",
            "sampo_backup_second_writer",
            "SampoSecondBackupWriter",
            "sampo_backup_stranded_keys",
            "SampoClusterEmptied")
        .forEach((metric, alert) -> await(alert, () -> expectWith(metric, 1e10, alert)));
    await("a gap", () -> expectWith("sampo_backup_restorable", 0, "SampoBackupNotRestorable"));
  }

  private void expectWith(String metric, double value, String alert) throws Exception {
    var before = scrape(Situation.FIRST_START);
    var now = new HashMap<>(before);
    now.replaceAll((series, real) -> series.startsWith(metric + "{") ? value : real);
    rules.expect(List.of(alert), before, now, now);
  }
}
