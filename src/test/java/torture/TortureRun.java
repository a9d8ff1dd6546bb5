package torture;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.netty.NettyChannelBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import sampo.client.ClientSettings;
import sampo.tools.probe.CompactionsAndPermissions;
import sampo.tools.probe.Findings;
import sampo.tools.probe.FindingsReport;
import sampo.tools.probe.Login;
import sampo.tools.probe.Plan;
import sampo.tools.probe.Probe;
import sampo.tools.probe.RootUser;
import sampo.tools.probe.SideFindings;
import sampo.tools.verify.Violation;
import torture.ask.AskClients;
import torture.ask.AskFindings;

/// Starts a cluster, runs a workload on it while faults are injected, and judges the result.
///
/// @param folder the folder for data and logs
/// @param auth whether authentication is enabled, with users whose permissions change
record TortureRun(
    Path folder, Duration length, int members, long seed, Program program, boolean auth) {

  private static final String PREFIX = "torture/";
  private static final int CLIENTS = 8;
  private static final int KEYS = 10;
  private static final int CALLS_PER_SECOND = 40;
  private static final int MAX_VIOLATIONS = 20;
  private static final Plan.SideCounts SIDE_CLIENTS = new Plan.SideCounts(4, 3);
  private static final int HISTORY_READERS = 2;
  private static final int PERMISSION_CLIENTS = 3;
  private static final Duration LONGEST_COMPACTION_INTERVAL = Duration.ofSeconds(4);

  /// Longer than any pause of a member, so that its late responses are judged, too.
  private static final Duration DEADLINE = Duration.ofSeconds(6);

  /// @param args folder, milliseconds, number of members, seed, program, network, and whether
  ///   authentication is enabled
  public static void main(String[] args) throws InterruptedException {
    TortureRun run =
        new TortureRun(
            Path.of(args[0]),
            Duration.ofMillis(Long.parseLong(args[1])),
            Integer.parseInt(args[2]),
            Long.parseLong(args[3]),
            Program.valueOf(args[4]),
            Boolean.parseBoolean(args[6]));
    Network network =
        args[5].equals("NAMESPACES")
            ? new Namespaces(run.members)
            : new Loopback(
                List.of(
                    "skipped: partitions, loss and delay: no network namespaces, or no iproute2"));
    System.exit(run.run(network) ? 0 : 1);
  }

  private boolean run(Network network) throws InterruptedException {
    System.out.printf(
        "%d members (%s), seed %d%s%n", members, program, seed, auth ? ", with users" : "");
    List<ClientInterceptor> interceptors =
        auth ? List.of(new Login(RootUser.NAME, RootUser.NAME)) : List.of();
    network.limitations().forEach(System.out::println);
    try (MemberProcesses processes =
        new MemberProcesses(network, program, members, folder, interceptors)) {
      Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().unstarted(processes::close));
      processes.startMissing();
      if (!awaitAll(processes)) {
        System.out.println("the members do not come up");
        processes.members().forEach(m -> System.out.println(m + " said last: " + m.lastLogLines()));
        return false;
      }
      if (auth) {
        RootUser.enableAuth(processes.members().getFirst().channel());
      }
      Plan plan = plan(processes, interceptors);
      var extension =
          new CompactionsAndPermissions(
              HISTORY_READERS, auth ? PERMISSION_CLIENTS : 0, LONGEST_COMPACTION_INTERVAL);
      try (Probe probe = extension.start(plan);
          AskClients askClients = askClients(processes, plan, probe)) {
        return torture(network, processes, probe, extension, askClients, plan.prefixOfOthers());
      }
    }
  }

  private AskClients askClients(MemberProcesses processes, Plan plan, Probe probe) {
    return new AskClients(
        program == Program.SAMPO ? processes::peerAddresses : processes::endpoints,
        program != Program.SAMPO,
        auth ? new ClientSettings.User(RootUser.NAME, RootUser.NAME) : null,
        plan.prefixOfOthers(),
        probe.recorder()::now);
  }

  private boolean torture(
      Network network,
      MemberProcesses processes,
      Probe probe,
      CompactionsAndPermissions extension,
      AskClients askClients,
      String prefixOfOthers)
      throws InterruptedException {
    Set<Network.Ability> abilities = network.abilities();
    FaultPlan plan = new FaultPlan(seed, members, abilities, program.repairsItself());
    Nemesis nemesis = new Nemesis(processes, network, plan, probe);
    Supplier<List<Channel>> channels =
        () -> processes.members().stream().<Channel>map(MemberProcess::channel).toList();
    // In etcd an abandoned call can delete the key of another one.
    var lockCallers =
        program == Program.SAMPO ? new LockCallers(channels, prefixOfOthers + "calls", seed) : null;
    var heavy = new HeavyClient(channels, prefixOfOthers + "heavy/", seed);
    nemesis.run(length, System.out::println);
    network.heal();
    var errors = new ArrayList<>(nemesis.errors());
    if (!awaitAll(processes)) {
      errors.add("not all members serve in the end");
    }
    if (lockCallers != null) {
      errors.addAll(lockCallers.stop());
      System.out.println("lock service  " + lockCallers.counts());
    }
    errors.addAll(heavy.stop());
    System.out.println("heavy client  " + heavy.counts());
    askClients.stop();
    probe.stop();
    Findings findings = probe.judge();
    System.out.print(new FindingsReport(findings).text());
    errors.addAll(judge(askClients, probe));
    System.out.println("faults        " + nemesis.counts());
    System.out.println("snapshots     " + processes.snapshots() + " installed by followers");
    System.out.println("no writes     " + Gaps.of(findings.calls()));
    if (findings.sideFindings() instanceof SideFindings.Unread(var reason)) {
      errors.add("watches and leases were not judged: " + reason);
    }
    if (!findings.sideFindings().holds()) {
      Path transcript = folder.resolve("watches-and-leases.txt");
      extension.writeTranscript(transcript);
      System.out.println("everything that watchers received is in " + transcript);
    }
    errors.forEach(error -> System.out.println("NO: " + error));
    return findings.holds() && errors.isEmpty();
  }

  /// Judges the clients that use `SampoClient`, and prints their counts.
  ///
  /// @return the first broken guarantees; empty if the events are not known, which is an error of
  ///   the workload
  private static List<String> judge(AskClients askClients, Probe probe) {
    LongStream writes =
        probe.recorder().calls().stream()
            .filter(call -> call.succeeded() && call.kind().writes())
            .mapToLong(call -> call.operation().end());
    Optional<AskFindings> findings =
        probe.eventHistory().map(events -> askClients.judge(events, writes));
    findings.ifPresent(found -> System.out.println(found.text()));
    return findings.stream()
        .flatMap(found -> found.violations().stream())
        .limit(MAX_VIOLATIONS)
        .map(Violation::toString)
        .toList();
  }

  private Plan plan(MemberProcesses processes, List<ClientInterceptor> interceptors) {
    return new Plan(
        processes.endpoints(),
        endpoint ->
            NettyChannelBuilder.forTarget("dns:///" + endpoint)
                .usePlaintext()
                .intercept(interceptors),
        PREFIX,
        CLIENTS,
        KEYS,
        CALLS_PER_SECOND,
        DEADLINE,
        seed,
        Plan.Revisions.OURS,
        program == Program.ETCD,
        SIDE_CLIENTS);
  }

  /// Waits until all members follow one leader.
  ///
  /// @return false if a member has ended, or after [Nemesis#TIMEOUT]
  private static boolean awaitAll(MemberProcesses processes) throws InterruptedException {
    long end = System.nanoTime() + Nemesis.TIMEOUT.toNanos();
    while (System.nanoTime() < end) {
      if (processes.allFollowOne()) {
        return true;
      }
      if (!processes.members().stream().allMatch(MemberProcess::runs)) {
        return false;
      }
      var _ = new CountDownLatch(1).await(100, TimeUnit.MILLISECONDS);
    }
    return false;
  }
}
