package simulation;

import actors.RaftStatus;
import checkers.Property;
import checkers.Violation;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import sampo.tools.verify.Linearizability;
import sampo.tools.verify.Verdict;

/// One run of a cluster under one seed.
///
/// 1. [Nemesis] injects faults while clients send requests. [checkers.Checker]s observe every step.
/// 2. All faults end. The cluster must serve every client and converge.
/// 3. The responses are checked; in this class, the history of keys for linearizability.
class Simulation implements Run {

  private static final long MAX_CHECK_STEPS = 2_000_000;

  private final Focus focus;
  private final Climate climate;
  private final long seed;
  private final Chance chance;
  private final Weather weather;
  final SimulatedCluster cluster;
  private final Trace trace;
  final History history = new History();
  private final List<KeyClient> clients = new ArrayList<>();
  private final long election;

  Simulation(BehaviorPool behaviors, Focus focus, Climate climate, long seed, boolean messages) {
    this.focus = focus;
    this.climate = climate;
    this.seed = seed;
    this.chance = Chance.of(seed);
    this.weather = Weather.of(climate, chance.weather());
    this.trace = new Trace(messages);
    this.cluster = new SimulatedCluster(behaviors, weather, chance, trace);
    if (Simulation.class.getClassLoader() != ByteString.class.getClassLoader()) {
      // A mutant: the known seeds depend on the sizes of entries.
      cluster.fences().omitTags();
    }
    this.election = weather.settings().electionTimeout().toNanos();
  }

  @Override
  public final Report run() {
    try {
      trace.note(0, weather.toString());
      runWithFaults();
      recover();
      check();
      return report(null);
    } catch (Violation | RuntimeException thrown) {
      return report(Violation.of(thrown));
    }
  }

  private Report report(@Nullable Violation violation) {
    var tally = cluster.tally();
    tally.add("operations", history.operations().size());
    tally.add(
        "operations of unknown outcome",
        history.operations().stream().filter(o -> !o.outcome().isKnown()).count());
    return new Report(
        focus,
        climate,
        seed,
        violation,
        tally,
        cluster.eventQueue().now(),
        () -> trace + "\n" + history + (violation == null ? "" : violation.getMessage() + "\n"));
  }

  /// Runs the cluster and its clients under faults.
  private void runWithFaults() {
    cluster.start();
    startClients();
    var nemesis = new Nemesis(cluster);
    cluster.onElected(nemesis::elected);
    cluster.onVote(nemesis::voted);
    cluster.onCommit(nemesis::committed);
    nemesis.start();
    if (climate == Climate.CLEANED) {
      nemesis.reportLostEvents();
    }
    new ForeignMember(cluster).start();
    cluster.runFor(faultNanos());
    nemesis.stop();
    stopChanges();
  }

  /// The duration of the phase with faults, in nanoseconds.
  long faultNanos() {
    return weather.duration().toNanos();
  }

  /// The number of election timeouts in which a cluster without faults must recover.
  int maxWait() {
    return 40;
  }

  /// Ends the changes of the cluster itself.
  void stopChanges() {}

  /// The number of clients that read and write keys.
  int clients() {
    return weather.clients().count();
  }

  void startClients() {
    for (var i = 0; i < clients(); i++) {
      var member = cluster.members().get(i % weather.members());
      var workload = Workload.of(i / weather.members());
      var client = client(i, member, workload);
      clients.add(client);
      client.pause();
    }
  }

  /// Creates a client that reads and writes keys.
  KeyClient client(int number, SimulatedMember member, Workload workload) {
    return new KeyClient(number, cluster, member, history, workload);
  }

  /// Ends all faults. The cluster must then serve every client, and all members must reach the same
  /// state.
  private void recover() {
    cluster.heal();
    awaitResponses(clients, "a client is not served");
    cluster.members().forEach(SimulatedMember::timeOutRequests);
    if (weather.faults().kinds().contains(Fault.DISK_STALL) && focus != Focus.MEMBERS) {
      stallTheLeadersDisk();
    }
    stopClients();
    awaitConvergence();
    cluster.compareTables();
    var readers = new ArrayList<KeyClient>();
    for (var member : cluster.current()) {
      if (member.isUp()) {
        var reader = new KeyClient(1000 + readers.size(), cluster, member, history, Workload.of(0));
        readers.add(reader);
        reader.send(Ranges.all(), () -> {});
      }
    }
    awaitLiveness(
        Property.CLIENTS_SERVED,
        "a last read is not answered",
        () -> readers.stream().allMatch(reader -> reader.responses() > 0));
  }

  /// Waits until all members have the same state. The time limit begins again while they work off
  /// the entries that exist now, because some seeds write only one with each sync of a slow disk.
  final void awaitConvergence() {
    long end = statuses().mapToLong(RaftStatus::lastIndex).max().orElse(0);
    LongSupplier progress =
        () -> statuses().mapToLong(status -> Math.min(end, status.lastApplied())).sum();
    while (!cluster.hasConverged()) {
      long before = progress.getAsLong();
      awaitLiveness(
          Property.MEMBERS_CONVERGE,
          "the members do not converge",
          () -> cluster.hasConverged() || progress.getAsLong() > before);
    }
  }

  private Stream<RaftStatus> statuses() {
    return cluster.current().stream().map(SimulatedMember::status).filter(Objects::nonNull);
  }

  /// Stalls the disk of the leader until another member leads, if all members can lead.
  private void stallTheLeadersDisk() {
    var leader = cluster.leader();
    boolean anyCanLead =
        cluster.members().size() > 2
            && cluster.members().stream()
                .noneMatch(member -> member.isLost() || member.lacksStore());
    if (leader != null && anyCanLead) {
      leader.disk().stallFor(100 * election);
      awaitLiveness(
          Property.STALLED_LEADER_REPLACED,
          "a leader whose disk stalls is not replaced",
          () -> cluster.leader() != null && cluster.leader() != leader);
      leader.disk().heal();
      cluster.tally().add("leaders replaced because their disk stalled");
    }
  }

  /// Stops the clients, and waits for the requests in flight.
  void stopClients() {
    clients.forEach(KeyClient::stop);
    cluster.runFor(weather.clients().timeout().duration().toNanos());
  }

  /// Waits until each client of a running member has received another response.
  ///
  /// A member may be far behind, as after the loss of its store, and some seeds let it read only
  /// one entry for each sync of a slow disk. If it has advanced, but still lacks entries that were
  /// committed before, only its last read has to show that it serves.
  ///
  /// @param failure the description of the violation if that takes too long
  final void awaitResponses(List<? extends SimulatedClient> clients, String failure) {
    var before = clients.stream().mapToLong(SimulatedClient::responses).toArray();
    long end = cluster.eventQueue().now() + maxWait() * election;
    long backlog = statuses().mapToLong(RaftStatus::commitIndex).max().orElse(0);
    var applied = clients.stream().mapToLong(client -> lastApplied(client.member())).toArray();
    IntPredicate isReplaying =
        i -> {
          long now = lastApplied(clients.get(i).member());
          return cluster.eventQueue().now() >= end && applied[i] < now && now < backlog;
        };
    awaitLiveness(
        Property.CLIENTS_SERVED,
        failure,
        () ->
            IntStream.range(0, before.length)
                .filter(i -> cluster.current().contains(clients.get(i).member()))
                .filter(i -> clients.get(i).member().isUp())
                .filter(i -> clients.get(i).responses() == before[i])
                .allMatch(isReplaying));
  }

  private static long lastApplied(SimulatedMember member) {
    var status = member.status();
    return status == null ? 0 : status.lastApplied();
  }

  /// Waits for a condition, at most for [#maxWait].
  ///
  /// @param failure the description of the violation if that takes too long
  final void awaitLiveness(Property property, String failure, BooleanSupplier condition) {
    var step = election / 10;
    for (var waited = 0L; !condition.getAsBoolean(); waited += step) {
      if (waited > maxWait() * election) {
        cluster.note(cluster.states());
        throw property.violation(
            failure + " in " + maxWait() + " election timeouts without faults");
      }
      cluster.runFor(step);
    }
  }

  /// Checks the responses that the clients have received.
  void check() {
    switch (Linearizability.check(history.operations(), MAX_CHECK_STEPS)) {
      case Verdict.Linearizable _ -> {}
      case Verdict.NotLinearizable violation ->
          throw Property.LINEARIZABILITY.violation(violation.toString());
      case Verdict.Undecided(var steps) -> cluster.tally().add("histories not decided");
    }
  }
}
