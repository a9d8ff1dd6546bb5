package process.availability;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import process.fixture.Folders;
import process.fixture.Processes;
import process.fixture.Program;
import sampo.cli.Main;
import torture.Namespaces;

/// One setup through one series, under calls. Runs in a [torture.Sandbox], whose end is the end of
/// all nodes. After each step there must be one cluster, in which each remembered entity runs, and
/// each counter responds through each node. Each ledger must respond, and have its events.
public final class Trial {

  /// @param ends the nodes that ended by themselves, as after they were downed
  record Result(int ends, double secondsWithoutService, List<String> violations) {

    static Result read(Path trial) throws IOException {
      var lines = Files.readAllLines(trial.resolve("result"));
      return new Result(
          Integer.parseInt(lines.get(0)),
          Double.parseDouble(lines.get(1)),
          lines.subList(2, lines.size()));
    }

    void write(Path trial) throws IOException {
      var lines = new ArrayList<>(List.of("" + ends, "" + secondsWithoutService));
      lines.addAll(violations);
      Files.write(trial.resolve("result"), lines);
    }
  }

  private static final Duration RECOVERY = Duration.ofMinutes(3);
  private static final Duration BRIEF_PAUSE = Duration.ofSeconds(2);
  private static final List<Integer> PORTS_OF_STORES = List.of(2380, 12379, 12380);

  private final Namespaces network = new Namespaces(Host.COUNT);
  private final long begun = System.nanoTime();
  private final Path directory;
  private final Series series;
  private final Hosts hosts;
  private final Callers callers;

  private Trial(Path directory, Build build, Series series, Setup setup) {
    this.directory = directory;
    this.series = series;
    var all =
        IntStream.range(0, Host.COUNT)
            .mapToObj(i -> new Host(i, network, directory, build, series, setup))
            .toList();
    this.hosts = new Hosts(all, this::log);
    this.callers = new Callers(hosts, setup != Setup.RELEASED);
  }

  /// @param arguments an empty directory, that of the [Build], a [Series] and a [Setup]
  public static void main(String[] arguments) throws IOException {
    var directory = Path.of(arguments[0]);
    var setup = Setup.valueOf(arguments[3]);
    var build = new Build(Path.of(arguments[1]));
    var trial = new Trial(directory, build, Series.named(arguments[2]), setup);
    var violations = new ArrayList<String>();
    double atFirst = 0;
    try {
      build.rehearse(setup);
      trial.start(setup);
      atFirst = trial.callers.secondsWithoutService();
      for (var step : trial.series.steps()) {
        trial.log(step.toString());
        trial.take(step);
        trial.awaitService();
      }
    } catch (IOException | InterruptedException | RuntimeException | AssertionError failure) {
      violations.add(failure.toString().replace('\n', ' '));
    }
    violations.addAll(trial.callers.counts.violations());
    violations.addAll(trial.callers.ledgers.violations());
    new Result(trial.hosts.ends(), trial.callers.secondsWithoutService() - atFirst, violations)
        .write(directory);
    Runtime.getRuntime().halt(0);
  }

  private void log(String what) {
    System.out.printf("%4d s  %s%n", (System.nanoTime() - begun) / 1_000_000_000, what);
  }

  private void start(Setup setup) throws IOException {
    Build.writeSecret(directory);
    if (setup.usesEtcd()) {
      startEtcd();
    }
    hosts.all.subList(0, Host.COUNT - 1).forEach(Host::start);
    hosts.supervise();
    await("one cluster", hosts::areOneCluster);
    callers.start();
    awaitService();
  }

  private void startEtcd() throws IOException {
    String peers =
        IntStream.range(0, Setup.MEMBERS)
            .mapToObj(i -> "e%d=http://%s:12380".formatted(i, network.host(i)))
            .collect(joining(","));
    for (int i = 0; i < Setup.MEMBERS; i++) {
      String url = "http://" + network.host(i);
      var flags =
          List.of(
              "--name=e" + i,
              "--initial-cluster=" + peers,
              "--listen-peer-urls=%s:12380".formatted(url),
              "--initial-advertise-peer-urls=%s:12380".formatted(url),
              "--listen-client-urls=%s:12379".formatted(url),
              "--advertise-client-urls=%s:12379".formatted(url));
      new ProcessBuilder(network.on(i, Program.NEWEST_ETCD.command(flags)))
          .directory(directory.toFile())
          .redirectErrorStream(true)
          .redirectOutput(directory.resolve("etcd-%d.log".formatted(i)).toFile())
          .start();
    }
  }

  private void take(Step step) {
    switch (step) {
      case Step.Crash(int node, boolean isBrief) ->
          crash(List.of(node), isBrief ? Duration.ZERO : series.fault());
      case Step.CrashOfTheOldest() -> crash(List.of(hosts.oldest().index), series.fault());
      case Step.CrashesAtOnce(int one, int other) -> crash(List.of(one, other), series.fault());
      case Step.CrashesInARow(int second) -> {
        var leader = hosts.all.getFirst();
        leader.end("KILL");
        await("the removal of the leader", hosts::areOneCluster);
        leader.start();
        await("its return", hosts::areOneCluster);
        crash(List.of(second), series.fault());
      }
      case Step.Pause(int node, boolean isBrief) -> {
        hosts.all.get(node).signal("STOP");
        callers.callFor(isBrief ? BRIEF_PAUSE : series.fault());
        hosts.all.get(node).signal("CONT");
      }
      case Step.Partition(var side) -> partition(side);
      case Step.Outage(var crashes) -> {
        network.block(PORTS_OF_STORES);
        crash(crashes, series.fault());
        network.heal();
      }
      case Step.Scale() -> scale(hosts.all.getLast());
      case Step.Restore() -> restore();
      case Step.RollingRestart() -> restartInTurn(true);
      case Step.Change(var setup) -> {
        hosts.all.forEach(host -> host.change(setup));
        // The first startup of the members waits for all three.
        restartInTurn(setup != Setup.ADOPTED);
      }
    }
  }

  private void crash(List<Integer> nodes, Duration duration) {
    var crashed = nodes.stream().map(hosts.all::get).toList();
    crashed.forEach(host -> host.end("KILL"));
    await("the kill", () -> crashed.stream().noneMatch(Host::isAlive));
    callers.callFor(duration);
    crashed.forEach(Host::start);
  }

  /// The archive lags by at most 10 s.
  private void restore() {
    callers.callFor(Duration.ofSeconds(5));
    var moment = Instant.now().truncatedTo(ChronoUnit.SECONDS);
    callers.callFor(Duration.ofSeconds(15));
    var crashed = hosts.running();
    crashed.forEach(host -> host.end("KILL"));
    await("the kill", () -> crashed.stream().noneMatch(Host::isAlive));
    callers.callFor(Duration.ofSeconds(3));
    callers.counts.forget();
    callers.ledgers.restoredTo(moment);
    hosts.all.subList(0, Setup.MEMBERS).forEach(host -> Folders.delete(dataOf(host)));
    var first = hosts.all.getFirst();
    var peer = "http://%s:2380".formatted(first.address());
    var words = new ArrayList<>(Program.SAMPO.application(Main.class));
    words.addAll(
        List.of("snapshot", "restore", "" + first.directory.resolve("backups"), "--to=" + moment));
    words.addAll(List.of("--name=m1", "--data-dir=" + dataOf(first)));
    words.addAll(List.of("--initial-cluster=m1=" + peer, "--initial-advertise-peer-urls=" + peer));
    var restored = Processes.run(Map.of(), "", words);
    assertThat(restored.exitCode()).as("%s", restored).isZero();
    log(restored.out().strip());
    crashed.forEach(Host::start);
  }

  private static Path dataOf(Host host) {
    return host.directory.resolve("data");
  }

  private void partition(List<Integer> side) {
    for (int one : side) {
      for (int other = 0; other < Host.COUNT; other++) {
        if (!side.contains(other)) {
          network.cut(one, other);
          network.cut(other, one);
        }
      }
    }
    callers.callFor(series.fault());
    network.heal();
  }

  private void scale(Host fifth) {
    if (fifth.shallRun()) {
      stop(fifth);
    } else {
      fifth.start();
    }
  }

  private void stop(Host host) {
    host.end("TERM");
    await("the end of node " + host.index, () -> !host.isAlive());
  }

  private void restartInTurn(boolean awaitsMembers) {
    for (var host : hosts.running()) {
      stop(host);
      host.start();
      await(
          "the restart of node " + host.index,
          () -> hosts.areOneCluster() && (!awaitsMembers || hosts.haveMembersStarted()));
    }
  }

  private void awaitService() {
    await("one cluster", () -> hosts.areOneCluster() && hosts.haveMembersStarted());
    long since = callers.now();
    try {
      await(
          "service",
          () ->
              hosts.areOneCluster()
                  && hosts.runRememberedEntities()
                  && callers.unservedSince(since).isEmpty());
    } catch (AssertionError failed) {
      throw new AssertionError(failed.getMessage() + callers.unservedSince(since), failed);
    }
    await("the ledgers", callers::checkLedgers);
    log(
        "all serve; so far %d ends, %.1f s without service"
            .formatted(hosts.ends(), callers.secondsWithoutService()));
  }

  private void await(String what, Callable<Boolean> condition) {
    try {
      Awaitility.await().pollInSameThread().atMost(RECOVERY).until(condition);
    } catch (ConditionTimeoutException late) {
      throw new AssertionError("waited in vain for %s: %s".formatted(what, hosts), late);
    }
  }
}
