package torture;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.slf4j.LoggerFactory;
import process.fixture.Member;
import process.fixture.Program;
import torture.ask.Applications;

/// The runs of `ops/torture --clients`, one after the other on one cluster. Each has new
/// [Applications] and one fault, because a second one could hide a violation of liveness. The seeds
/// from 1 on have these in turn:
///
/// 1. a pause of the member that the clients with endpoints use, every second time a long one;
/// 2. a partition;
/// 3. slow links;
/// 4. a kill;
/// 5. a restore of all members from a backup, which every second time raises the revision.
///
/// A run fails if there are too many owners, if a write is lost or applied twice, or if the
/// applications and their caches have not recovered in time. Owners and writes are not checked for
/// calls that overlap a restore, which takes writes back.
final class ClientRuns implements Nemesis.Clients {

  private static final Duration FAULT = Duration.ofSeconds(3);

  /// Longer than the default timeout of a request.
  private static final Duration LONG_PAUSE = Duration.ofSeconds(12);

  private static final Duration OUTAGE = Duration.ofSeconds(1);
  private static final int KINDS = 5;

  private final Path folder;
  private final TortureOptions options;
  private final Network network;
  private final MemberProcesses processes;
  private final Nemesis nemesis;
  private final List<String> violations = new CopyOnWriteArrayList<>();
  private final Map<String, Long> calls = new ConcurrentSkipListMap<>();
  private final List<Duration> recoveries = new ArrayList<>();

  /// The numbers of the faults that the [Nemesis] does not have.
  private final Map<String, Integer> ownFaults = new TreeMap<>();

  ClientRuns(Path folder, TortureOptions options, Network network, Disks disks) {
    this.folder = folder;
    this.options = options;
    this.network = network;
    this.processes =
        new MemberProcesses(
            network,
            options.program(),
            options.members,
            folder,
            List.of(),
            disks::directory,
            _ -> options.memberFlags());
    var cuts = new PowerCuts(processes, disks, new Ledger(List.of(), "", options), options.seed);
    this.nemesis = new Nemesis(processes, network, new DiskFaults(processes, disks, cuts), this);
  }

  /// Each application must make progress, so a slow run does as much as a fast one.
  RunVerdict run() throws InterruptedException {
    network.limitations().forEach(System.out::println);
    // The durable state store warns of each fault.
    ((Logger) LoggerFactory.getLogger("sampo.pekko.state")).setLevel(Level.ERROR);
    int runs = 0;
    try (processes) {

      startMembers();
      for (; runs < options.clients && holds(); runs++) {
        run(options.seed + runs);
      }
    }
    ownFaults.putAll(nemesis.counts());
    System.out.printf("runs          %d, with %s%n", runs, ownFaults);
    System.out.println("calls         " + calls);
    Collections.sort(recoveries);
    if (!recoveries.isEmpty()) {
      System.out.printf(
          "recovery      checks ended %d ms after all members served (median), at most %d ms%n",
          recoveries.get(recoveries.size() / 2).toMillis(), recoveries.getLast().toMillis());
    }
    nemesis.errors().forEach(error -> System.out.println("NO: " + error));
    return RunVerdict.of(nemesis.errors()).needs(!ownFaults.isEmpty(), "a fault");
  }

  /// The run of `--coordination`, which has the same members and faults.
  RunVerdict runCoordination() throws InterruptedException, IOException {
    network.limitations().forEach(System.out::println);
    RunVerdict verdict;
    try (processes) {
      startMembers();
      verdict = CoordinationRun.run(this, folder, options, network);
    }
    nemesis.errors().stream().limit(20).forEach(error -> System.out.println("NO: " + error));
    return RunVerdict.of(nemesis.errors()).and(verdict);
  }

  List<Member> members() {
    return processes.members();
  }

  void apply(Fault fault) throws InterruptedException {
    nemesis.apply(fault, System.out::println);
  }

  /// Has no effect if the network cannot be cut.
  void cutOffLeader(boolean fromClientsToo, Duration lasts) throws InterruptedException {
    if (network instanceof Namespaces hosts && options.members > 1) {
      if (fromClientsToo) {
        unplug(hosts, new Fault.Target.TheLeader(), lasts);
      } else {
        apply(new Fault.Isolate(new Fault.Target.TheLeader(), lasts));
      }
    }
  }

  private boolean holds() {
    return nemesis.errors().isEmpty();
  }

  private void startMembers() throws InterruptedException {
    processes.startMissing();
    if (!processes.awaitAll()) {
      processes.members().forEach(m -> violations.add(m + " does not serve: " + m.lastLogLines()));
    }
  }

  private void run(long seed) throws InterruptedException {
    System.out.println("run with seed " + seed);
    var random = new SplittableRandom(seed);
    // A follower forwards the writes that it finds after a pause; a leader may drop them.
    int follower =
        processes.leader().orElse(0) + 1 + random.nextInt(Math.max(1, options.members - 1));
    var used = new Fault.Target.Number(follower % options.members);
    var endpoints = new ArrayList<>(processes.endpoints());
    Collections.rotate(endpoints, -used.index());
    boolean isSampo = options.program() == Program.SAMPO;
    var members =
        new Applications.Members(endpoints, isSampo ? processes.peerAddresses() : List.of());
    try (var applications =
        new Applications(members, seed, options.within(), calls, violations::add)) {
      var target = random.nextBoolean() ? used : new Fault.Target.TheLeader();
      boolean isSecond = Math.floorMod(seed - 1, 2 * KINDS) >= KINDS;
      switch (Math.floorMod(seed, KINDS)) {
        case 1 -> pause(applications, isSecond ? LONG_PAUSE : FAULT);
        case 2 -> partition(applications, target, random);
        case 3 -> slowLinks(applications, random);
        case 4 -> inject(applications, new Fault.Kill(target, OUTAGE));
        default -> {
          if (isSampo) {
            restore(applications, isSecond);
          } else {
            inject(applications, new Fault.KillAll(OUTAGE));
          }
        }
      }
    }
  }

  /// A client that was slow to reach its first endpoint has moved to another one.
  private void pause(Applications applications, Duration lasts) throws InterruptedException {
    applications.load().stop();
    long id = applications.memberInUse();
    var ids =
        processes.members().stream()
            .map(member ->
                member.tryStatus().map(status -> status.getHeader().getMemberId()).orElse(0L))
            .toList();
    inject(
        applications,
        new Fault.Pause(new Fault.Target.Number(Math.max(0, ids.indexOf(id))), lasts));
  }

  /// The links of the clients are slow too.
  private void slowLinks(Applications applications, RandomGenerator random)
      throws InterruptedException {
    if (network.abilities().contains(Network.Ability.DELAY)) {
      var roundTrip = Duration.ofMillis(random.nextInt(50, 600));
      var link = new Network.Link(roundTrip, random.nextInt(200, 2000), random.nextInt(5));
      inject(applications, new Fault.Slow(link, true, FAULT));
    }
  }

  private void partition(Applications applications, Fault.Target target, RandomGenerator random)
      throws InterruptedException {
    if (network instanceof Namespaces hosts && options.members > 1) {
      switch (random.nextInt(5)) {
        case 0 -> inject(applications, new Fault.Isolate(target, FAULT));
        case 1 -> inject(applications, new Fault.Mute(target, FAULT));
        case 2 -> inject(applications, new Fault.Deafen(target, FAULT));
        default -> underLoad(applications, () -> unplug(hosts, target, FAULT));
      }
    }
  }

  /// Cuts a member off from the clients too. TCP delivers their requests afterwards.
  private void unplug(Namespaces hosts, Fault.Target target, Duration lasts)
      throws InterruptedException {
    note("Unplug", "of " + target);
    hosts.isolate(processes.indexOf(target));
    Nemesis.waitFor(lasts);
    hosts.heal();
    startMembers();
  }

  private void note(String fault, String detail) {
    System.out.println("          " + fault + " " + detail);
    ownFaults.merge(fault, 1, Integer::sum);
  }

  private void inject(Applications applications, Fault fault) throws InterruptedException {
    underLoad(applications, () -> nemesis.apply(fault, System.out::println));
  }

  /// Begins a fault, ends it, and waits until all members follow one leader.
  private interface Injection {
    void run() throws InterruptedException;
  }

  private void underLoad(Applications applications, Injection fault) throws InterruptedException {
    var load = applications.load();
    fault.run();
    long ended = System.nanoTime();
    load.stop();
    load.checkSafety();
    checkLiveness(applications, ended);
  }

  /// The backup has the keys of locks that are released later, and lacks those of locks that are
  /// held during the restore.
  ///
  /// @param bumps whether the revision is raised, as by default. Only then does a load run during
  ///   the restore; otherwise watches and renewals alone must detect it.
  private void restore(Applications applications, boolean bumps) throws InterruptedException {
    note("Restore", bumps ? "with the defaults" : "that keeps the revision");
    var backup = new Backup(processes, folder.resolve("backup.db"));
    var load = applications.load();
    var released = applications.lockEach("released");
    backup.save();
    released.release();
    load.stop();
    load.checkSafety();
    var taken = applications.lockEach("taken");
    var during = bumps ? Optional.of(applications.load()) : Optional.<Applications.Load>empty();
    backup.restore(bumps);
    startMembers();
    long ended = System.nanoTime();
    taken.checkLost();
    if (during.isPresent()) {
      during.get().stop();
    }
    checkLiveness(applications, ended);
    var afterwards = applications.load();
    afterwards.stop();
    afterwards.checkSafety();
  }

  private void checkLiveness(Applications applications, long faultEndedNanos)
      throws InterruptedException {
    applications.checkLiveness();
    recoveries.add(Duration.ofNanos(System.nanoTime() - faultEndedNanos));
    System.out.printf("          checked %.1f s later%n", recoveries.getLast().toMillis() / 1e3);
  }

  /// The applications wait for the progress of each of their threads instead.
  @Override
  public BooleanSupplier nextWrite() {
    return () -> true;
  }

  @Override
  public List<String> violations() {
    return violations;
  }

  @Override
  public void check() {}
}
