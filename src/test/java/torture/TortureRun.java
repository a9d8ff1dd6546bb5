package torture;

import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import picocli.CommandLine;
import process.fixture.Member;
import process.fixture.Program;
import sampo.client.ClientSettings;
import sampo.tools.client.Login;
import sampo.tools.probe.CompactionsAndPermissions;
import sampo.tools.probe.Findings;
import sampo.tools.probe.FindingsReport;
import sampo.tools.probe.Plan;
import sampo.tools.probe.Probe;
import sampo.tools.probe.RootUser;
import sampo.tools.probe.SideFindings;
import sampo.tools.verify.Violation;
import torture.ask.AskClients;
import torture.ask.AskFindings;

/// Starts a cluster, runs a workload on it while faults are injected, and judges the result.
///
/// @param folder the directory for logs, and for data or disks
record TortureRun(Path folder, TortureOptions options, Network network, Disks disks) {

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

  /// @param args the directory, the network, and the flags of `ops/torture`
  public static void main(String[] args) throws InterruptedException, IOException {
    Path folder = Path.of(args[0]);
    boolean isInSandbox = args[1].equals("NAMESPACES");
    var options = new TortureOptions();
    var _ = new CommandLine(options).parseArgs(Arrays.copyOfRange(args, 2, args.length));
    System.out.println(options);
    // The disks come first, so that the hosts of the network inherit their mounts.
    Disks disks =
        new Disks(folder, options, isInSandbox && options.clients + options.coordination == 0);
    Network network =
        isInSandbox
            ? new Namespaces(options.members)
            : new Loopback(
                List.of(
                    "skipped: partitions, loss and delay: no network namespaces, or no iproute2"));
    if (options.clients > 0) {
      new Result(new ClientRuns(folder, options, network, disks).run()).exit(folder);
    }
    if (options.coordination > 0) {
      new Result(new ClientRuns(folder, options, network, disks).runCoordination()).exit(folder);
    }
    disks.limitations().forEach(System.out::println);
    Result result = null;
    try {
      result =
          options.cuts > 0
              ? new Result(new PowerCutRun(folder, options, network, disks).run())
              : new TortureRun(folder, options, network, disks).run();
    } finally {
      disks.unmount(result == null || !result.holds());
    }
    result.exit(folder);
  }

  /// @param holds whether the exit code is 0. An inconclusive run has 1 if it has not shown
  ///   linearizability, and 0 if it only lacks some kind of work, as short runs do.
  private record Result(RunVerdict verdict, boolean holds) {
    Result(RunVerdict verdict) {
      this(verdict, verdict.kind() != RunVerdict.Kind.VIOLATION);
    }

    void exit(Path directory) throws IOException {
      verdict.write(directory);
      System.exit(holds ? 0 : 1);
    }
  }

  private Result run() throws InterruptedException {
    boolean auth = options.auth;
    List<ClientInterceptor> interceptors =
        auth ? List.of(new Login(RootUser.NAME, RootUser.NAME)) : List.of();
    network.limitations().forEach(System.out::println);
    network.nameHosts();
    try (MemberProcesses processes =
        new MemberProcesses(
            network,
            options.program(),
            options.members,
            folder,
            interceptors,
            disks::directory,
            _ -> options.memberFlags())) {

      processes.startMissing();
      if (!processes.awaitAll()) {
        System.out.println("the members do not come up");
        processes.members().forEach(m -> System.out.println(m + " said last: " + m.lastLogLines()));
        return new Result(RunVerdict.violation("the members do not come up"));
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
        return torture(processes, probe, extension, askClients, plan.prefixOfOthers());
      }
    }
  }

  private AskClients askClients(MemberProcesses processes, Plan plan, Probe probe) {
    Program program = options.program();
    return new AskClients(
        program == Program.SAMPO ? processes::peerAddresses : processes::endpoints,
        program != Program.SAMPO,
        options.auth ? new ClientSettings.User(RootUser.NAME, RootUser.NAME) : null,
        plan.prefixOfOthers(),
        probe.recorder()::now);
  }

  private Result torture(
      MemberProcesses processes,
      Probe probe,
      CompactionsAndPermissions extension,
      AskClients askClients,
      String prefixOfOthers)
      throws InterruptedException {
    long seed = options.seed;
    Supplier<List<Channel>> channels =
        () -> processes.members().stream().<Channel>map(Member::channel).toList();
    // In etcd an abandoned call can delete the key of another one.
    var lockCallers =
        options.program() == Program.SAMPO
            ? new LockCallers(channels, prefixOfOthers + "calls", seed)
            : null;
    var heavy = new HeavyClient(channels, prefixOfOthers + "heavy/", seed);
    // The probe explains each revision by an event below its prefix.
    var ledger = new Ledger(processes.members(), prefixOfOthers + "ledger/", options);
    var diskFaults =
        new DiskFaults(processes, disks, new PowerCuts(processes, disks, ledger, seed));
    var nemesis = new Nemesis(processes, network, diskFaults, new Clients(probe, ledger));
    var errors = injectFaults(processes, nemesis, ledger);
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
    diskFaults.summary().forEach(System.out::println);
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
    RunVerdict verdict =
        RunVerdict.of(errors)
            .and(verdict(findings))
            .needs(askClients.areAllServed(), "a put, a lock or an event of the Java client")
            .needs(lockCallers == null || lockCallers.hasHadTurn(), "a turn at the lock service")
            .needs(
                options.program() != Program.SAMPO || diskFaults.reopenings().areReached(),
                Reopenings.WORK)
            .needs(heavy.hasListed(), "a list of the heavy client")
            .needs(extension.hasCompactedAndRead(), "a compaction with reads on both sides of it");
    return new Result(verdict, findings.holds() && errors.isEmpty());
  }

  /// A short run may kill members only while no watcher is connected to them, so a watcher that
  /// resumes after a compaction counts too.
  private static RunVerdict verdict(Findings findings) {
    RunVerdict verdict = RunVerdict.of(findings, Set.of());
    if (!(findings.sideFindings() instanceof SideFindings.Judged(var watches, var leases, _, _))) {
      return verdict.needs(false, "watchers");
    }
    return verdict
        .needs(watches.broken() + watches.compacted() > 0, "a watcher that resumed")
        .needs(leases.renewals() > 0 && leases.revoked() > 0, "a granted or a revoked lease")
        .needs(leases.keys() > 0 && leases.others() > 0, "a put with or without a lease");
  }

  /// @return the errors so far
  private List<String> injectFaults(MemberProcesses processes, Nemesis nemesis, Ledger ledger)
      throws InterruptedException {
    var plan =
        new FaultPlan(
            options.seed,
            options.members,
            network.abilities(),
            disks.abilities(),
            options.program() == Program.SAMPO,
            options.length());
    if (options.large) {
      ledger.fill();
    }
    var withdrawals = new Withdrawals(processes);
    while (nemesis.goesOn(options.length())
        || (plan.isAtBeginning() && nemesis.errors().isEmpty())) {
      Nemesis.waitFor(plan.pause());
      Fault fault = plan.next();
      nemesis.apply(fault, System.out::println);
      withdrawals.checkAfter(fault);
    }
    network.heal();
    boolean allServe = processes.awaitAll();
    if (options.large) {
      ledger.stop(allServe).forEach(System.out::println);
    }
    var errors = new ArrayList<>(nemesis.errors());
    System.out.println("withdrawals   " + withdrawals);
    // The short run shares its machine with all other tests.
    if (options.length().toMinutes() > 2) {
      errors.addAll(withdrawals.unexplained());
    } else {
      withdrawals.unexplained().forEach(System.out::println);
    }
    if (!allServe) {
      errors.add("not all members serve in the end");
    }
    return errors;
  }

  /// The violations of the probe are known only at the end.
  private record Clients(Probe probe, Ledger ledger) implements Nemesis.Clients {
    @Override
    public BooleanSupplier nextWrite() {
      long now = probe.recorder().now();
      return () -> probe.recorder().lastWrite() >= now;
    }

    @Override
    public void replaceEndpoint(String old, String by) {
      probe.replaceEndpoint(old, by);
    }

    @Override
    public List<String> violations() {
      return ledger.violations();
    }

    @Override
    public void check() throws InterruptedException {
      ledger.check();
    }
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
        options.seed,
        Plan.Revisions.OURS,
        options.program() == Program.ETCD,
        SIDE_CLIENTS);
  }
}
