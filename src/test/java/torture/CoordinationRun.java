package torture;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import torture.ask.Services;

/// The run of `ops/torture --coordination`: [Services] live through rounds of these faults, and
/// must recover from each of them before the next.
///
/// 1. The keys of the leader and of holders are deleted.
/// 2. The leader is suspended with the lock, until others have both.
/// 3. The member that leads is cut off from the others, and in every second round from the clients.
/// 4. A holder is suspended while all members are killed, and the store is compacted.
/// 5. The leader is killed with the lock.
///
/// The run fails if a former owner's write passes the fencing, if an owner is not told of its loss,
/// if a cache differs from the store at its revision, or if a key or a thread stays after
/// `close()`.
final class CoordinationRun {

  private static final Duration PARTITION = Duration.ofSeconds(4);
  private static final Network.Link SLOW = new Network.Link(Duration.ofMillis(40), 4000, 1);

  /// A run without one of these events is inconclusive.
  private static final List<String> NEEDED =
      List.of(
          "handover of job",
          "handover of leader",
          "lost",
          "rejected write",
          "lock",
          "tryLock",
          "timeout",
          "lockInterruptibly",
          "interrupt",
          "stale view",
          "list");

  private final ClientRuns cluster;
  private final TortureOptions options;
  private final Network network;
  private final Services services;
  private final long started = System.nanoTime();

  private CoordinationRun(
      ClientRuns cluster, TortureOptions options, Network network, Services services) {
    this.cluster = cluster;
    this.options = options;
    this.network = network;
    this.services = services;
  }

  /// @param cluster whose members serve
  static RunVerdict run(ClientRuns cluster, Path folder, TortureOptions options, Network network)
      throws InterruptedException, IOException {
    try (var services =
        new Services(folder, cluster.members(), options.within(), cluster.violations())) {
      return verdictOn(new CoordinationRun(cluster, options, network, services).rounds());
    } catch (Services.Violated listed) {
      return RunVerdict.of(cluster.violations());
    }
  }

  static RunVerdict verdictOn(Map<String, Long> counts) {
    System.out.println("events        " + counts);
    var missing = NEEDED.stream().filter(event -> !counts.containsKey(event)).toList();
    return RunVerdict.PASS.needs(missing.isEmpty(), "the events " + missing);
  }

  private Map<String, Long> rounds() throws InterruptedException {
    step("Start", () -> {});
    for (long round = options.seed; round < options.seed + options.coordination; round++) {
      boolean isOdd = round % 2 != 0;
      step("DeleteKeys", services::deleteKeys);
      step("SuspendLeader", services::suspendLeader);
      step("Partition", () -> cluster.cutOffLeader(isOdd, PARTITION));
      step("SuspendHolder", () -> services.suspendHolder(isOdd, this::killAllAndCompact));
      step("KillLeader", services::killLeader);
    }
    return services.finish();
  }

  /// The kill ends the connection of the suspended application, in which it would otherwise find
  /// all events.
  private void killAllAndCompact() throws InterruptedException {
    cluster.apply(new Fault.KillAll(Duration.ZERO));
    services.awaitWrites();
    services.compact();
  }

  private void step(String name, Services.Meanwhile fault) throws InterruptedException {
    System.out.printf("%6.1f s  %s%n", (System.nanoTime() - started) / 1e9, name);
    fault.run();
    // The end of a partition has healed the links.
    if (options.slow && network.abilities().contains(Network.Ability.DELAY)) {
      network.slow(SLOW, true);
    }
    services.settle();
  }
}
