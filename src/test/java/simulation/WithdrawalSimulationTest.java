package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.raft.MemberId;

/// [sampo.raft.impairment.Withdrawal] beside the real Raft roles, with its reports on the simulated
/// network. Whatever elections a fault causes, only the member that is cut off withdraws, and it
/// does so in time.
final class WithdrawalSimulationTest {

  private static final int SEEDS = Integer.getInteger("withdrawal.seeds", 4);

  /// The faults of a member. Only the last ones impair it.
  private enum Event {
    CRASH,
    CRASH_OF_ALL_OTHERS,
    PAUSE,
    SLOW,
    SLOW_EVERYWHERE,
    CUT_FROM_LEADER,
    ISOLATION
  }

  private final BehaviorPool behaviors = new BehaviorPool();

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void onlyTheImpairedMemberWithdraws(int members) {
    for (long seed = 0; seed < SEEDS; seed++) {
      var weather = Weather.calm(members, 1 << 20);
      var run =
          new Run(new SimulatedCluster(behaviors, weather, Chance.of(seed), new Trace(false)));
      var random = new SplittableRandom(seed);
      for (Event event : Event.values()) {
        run.check(event, run.cluster.members().get(random.nextInt(members)), "seed " + seed);
      }
    }
  }

  private static final class Run {
    final SimulatedCluster cluster;
    final Map<MemberId, SimulatedMonitor> monitors = new HashMap<>();
    final Set<MemberId> withdrawn = new HashSet<>();

    Run(SimulatedCluster cluster) {
      this.cluster = cluster;
      cluster.start();
      during(6);
    }

    void check(Event event, SimulatedMember victim, String seed) {
      var leader = Objects.requireNonNull(cluster.leader());
      var others = cluster.members().stream().filter(other -> other != victim).toList();
      switch (event) {
        case CRASH -> victim.crash(false);
        case CRASH_OF_ALL_OTHERS -> others.forEach(other -> other.crash(false));
        case PAUSE -> victim.pause();
        case SLOW -> victim.setSlowness(100);
        case SLOW_EVERYWHERE -> cluster.members().forEach(member -> member.setSlowness(100));
        case CUT_FROM_LEADER -> cut(victim, victim == leader ? List.of() : List.of(leader));
        case ISOLATION -> cut(victim, others);
      }
      boolean isImpaired =
          event == Event.ISOLATION || (event == Event.CUT_FROM_LEADER && victim != leader);
      Set<MemberId> expected = isImpaired ? Set.of(victim.id()) : Set.of();
      during(5);
      assertThat(withdrawn).as("%s: 5 s of %s at %s", seed, event, victim).isEqualTo(expected);
      during(3);
      cluster.heal();
      during(10);
      assertThat(withdrawn).as("%s: %s at %s", seed, event, victim).isEqualTo(expected);
      assertThat(monitors.values()).noneMatch(SimulatedMonitor::isWithdrawn);
      withdrawn.clear();
    }

    private void cut(SimulatedMember one, List<SimulatedMember> others) {
      for (var other : others) {
        cluster.network().cut(one.id(), other.id());
        cluster.network().cut(other.id(), one.id());
      }
    }

    private long now() {
      return cluster.eventQueue().now();
    }

    private void during(int seconds) {
      for (long end = now() + Duration.ofSeconds(seconds).toNanos(); now() < end; ) {
        cluster.runFor(SimulatedMonitor.TICK);
        for (var member : cluster.members()) {
          if (!member.isUp()) {
            monitors.remove(member.id());
          } else if (!member.isPaused() && member.status() != null) {
            var monitor =
                monitors.computeIfAbsent(
                    member.id(), _ -> new SimulatedMonitor(cluster, member, 1));
            var _ = monitor.tick(monitors.values());
            if (monitor.isWithdrawn()) {
              withdrawn.add(member.id());
            }
          }
        }
      }
    }
  }
}
