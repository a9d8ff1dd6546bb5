package torture;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/// Chooses the faults and their order by a seed. Each round has every kind of fault once, in random
/// order. The first faults are always the same, so that a short run kills, replaces and moves a
/// member, slows the network, and reaches a reopening.
final class FaultPlan {

  private static final int SHORTEST_MS = 1000;
  private static final int LONGEST_MS = 5000;
  private static final int MIN_LOSS = 5;
  private static final int MAX_LOSS = 40;
  private static final int LONGEST_ROUND_TRIP_MS = 400;
  private static final List<Integer> KILOBITS = List.of(0, 2_000, 10_000, 100_000);
  private static final List<Integer> LOSS_OF_SLOW_LINKS = List.of(0, 0, 1, 3);

  /// Long enough for TCP to retransmit only once in a minute.
  private static final Duration LONG_PARTITION = Duration.ofMinutes(3);

  private enum Kind {
    KILL,
    KILL_LEADER,
    KILL_TWICE,
    KILL_ALL,
    KILL_AT_REOPENING,
    PAUSE,
    PAUSE_LEADER,
    TERMINATE,
    TERMINATE_LEADER,
    LOSE_DATA,
    DAMAGE_DATA,
    DAMAGE_DATA_OF_LEADER,
    DELETE_LOGS,
    DELETE_LOGS_WHILE_RUNNING,
    REPLACE,
    ISOLATE,
    ISOLATE_LEADER,
    MUTE,
    MUTE_LEADER,
    DEAFEN,
    DEAFEN_LEADER,
    PART,
    LOSE,
    SLOW,
    LONG_PARTITION,
    MOVE,
    POWER_CUT,
    POWER_CUT_OF_ALL,
    POWER_CUT_AT_REOPENING,
    SLOW_SYNCS,
    HUNG_SYNCS,
    FAIL_WRITES
  }

  private final Random random;
  private final int members;
  private final Duration longest;
  private final List<Kind> kinds;
  private final Deque<Kind> round = new ArrayDeque<>();
  private boolean hasShuffled;

  /// @param isSampo whether members replace lost and corrupt data, and reopen their stores
  /// @param length that of the run, of which no fault takes more than a quarter
  FaultPlan(
      long seed,
      int members,
      Set<Network.Ability> abilities,
      Set<Disks.Ability> ofDisks,
      boolean isSampo,
      Duration length) {
    this.random = new Random(seed);
    this.members = members;
    this.longest = Collections.min(List.of(LONG_PARTITION, length.dividedBy(4)));
    this.kinds = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      if (isPossible(kind, members, abilities, ofDisks) && suits(kind, isSampo, members)) {
        kinds.add(kind);
      }
    }
    Stream.of(Kind.KILL, Kind.REPLACE, Kind.MOVE, Kind.SLOW, Kind.KILL_AT_REOPENING)
        .filter(kinds::contains)
        .forEach(round::add);
  }

  private static boolean suits(Kind kind, boolean isSampo, int members) {
    return switch (kind) {
      case LOSE_DATA, DAMAGE_DATA, DAMAGE_DATA_OF_LEADER -> isSampo && members > 2;
      case DELETE_LOGS, DELETE_LOGS_WHILE_RUNNING -> isSampo && members > 2;
      case KILL_AT_REOPENING, POWER_CUT_AT_REOPENING -> isSampo;
      default -> true;
    };
  }

  private static boolean isPossible(
      Kind kind, int members, Set<Network.Ability> abilities, Set<Disks.Ability> ofDisks) {
    return switch (kind) {
      case KILL, KILL_LEADER, KILL_TWICE, KILL_ALL, PAUSE, PAUSE_LEADER, TERMINATE -> true;
      case TERMINATE_LEADER, LOSE_DATA, DAMAGE_DATA, DAMAGE_DATA_OF_LEADER, REPLACE -> true;
      case KILL_AT_REOPENING, DELETE_LOGS, DELETE_LOGS_WHILE_RUNNING -> true;
      case ISOLATE, ISOLATE_LEADER, MUTE, MUTE_LEADER, DEAFEN, DEAFEN_LEADER, LONG_PARTITION ->
          members > 1 && abilities.contains(Network.Ability.CUT);
      case PART -> members > 2 && abilities.contains(Network.Ability.CUT);
      case LOSE -> members > 1 && abilities.contains(Network.Ability.LOSE);
      case SLOW -> members > 1 && abilities.contains(Network.Ability.DELAY);
      case MOVE -> members > 1 && abilities.contains(Network.Ability.MOVE);
      case POWER_CUT, POWER_CUT_OF_ALL, POWER_CUT_AT_REOPENING, FAIL_WRITES ->
          ofDisks.contains(Disks.Ability.FAIL);
      case SLOW_SYNCS, HUNG_SYNCS -> ofDisks.contains(Disks.Ability.DELAY_SYNCS);
    };
  }

  /// Whether one of the first faults is left, which a run has however short or slow it is.
  boolean isAtBeginning() {
    return !hasShuffled && !round.isEmpty();
  }

  /// Returns the time without a fault before the next one.
  Duration pause() {
    return Duration.ofMillis(random.nextInt(SHORTEST_MS / 4, SHORTEST_MS));
  }

  Fault next() {
    if (round.isEmpty()) {
      var shuffled = new ArrayList<>(kinds);
      Collections.shuffle(shuffled, random);
      round.addAll(shuffled);
      hasShuffled = true;
    }
    Fault.Target any = new Fault.Target.Number(random.nextInt(members));
    Fault.Target leader = new Fault.Target.TheLeader();
    Duration lasts = Duration.ofMillis(random.nextInt(SHORTEST_MS, LONGEST_MS));
    return switch (round.remove()) {
      case KILL -> new Fault.Kill(any, lasts);
      case KILL_LEADER -> new Fault.Kill(leader, lasts);
      case KILL_TWICE -> new Fault.KillTwice(any, lasts);
      case KILL_ALL -> new Fault.KillAll(lasts);
      case KILL_AT_REOPENING -> new Fault.KillAtReopening(any, lasts);
      case PAUSE -> new Fault.Pause(any, lasts);
      case PAUSE_LEADER -> new Fault.Pause(leader, lasts);
      case TERMINATE -> new Fault.Terminate(any, lasts);
      case TERMINATE_LEADER -> new Fault.Terminate(leader, lasts);
      case LOSE_DATA -> new Fault.LoseData(any, lasts);
      case DAMAGE_DATA -> new Fault.DamageData(any, random.nextLong(), lasts);
      case DAMAGE_DATA_OF_LEADER -> new Fault.DamageData(leader, random.nextLong(), lasts);
      case DELETE_LOGS -> new Fault.DeleteLogs(random.nextBoolean() ? leader : any, false, lasts);
      case DELETE_LOGS_WHILE_RUNNING ->
          new Fault.DeleteLogs(random.nextBoolean() ? leader : any, true, lasts);
      case REPLACE -> new Fault.Replace(random.nextBoolean() ? leader : any, lasts);
      case ISOLATE -> new Fault.Isolate(any, lasts);
      case ISOLATE_LEADER -> new Fault.Isolate(leader, lasts);
      case MUTE -> new Fault.Mute(any, lasts);
      case MUTE_LEADER -> new Fault.Mute(leader, lasts);
      case DEAFEN -> new Fault.Deafen(any, lasts);
      case DEAFEN_LEADER -> new Fault.Deafen(leader, lasts);
      case PART -> part(lasts);
      case LOSE -> new Fault.Lose(random.nextInt(MIN_LOSS, MAX_LOSS), lasts);
      case SLOW -> new Fault.Slow(link(), random.nextBoolean(), lasts.multipliedBy(3));
      case LONG_PARTITION -> new Fault.Isolate(random.nextBoolean() ? leader : any, longest);
      case MOVE -> new Fault.Move(random.nextBoolean() ? leader : any, lasts);
      case POWER_CUT -> new Fault.PowerCut(leader, scope(), Phase.SERVING, lasts);
      case POWER_CUT_OF_ALL -> new Fault.PowerCut(any, Fault.Scope.ALL, Phase.STARTUP, lasts);
      case POWER_CUT_AT_REOPENING -> new Fault.PowerCut(any, scope(), Phase.REOPENING, lasts);
      case SLOW_SYNCS ->
          new Fault.SlowSyncs(
              random.nextBoolean() ? leader : any,
              Duration.ofMillis(random.nextInt(1, SHORTEST_MS)),
              lasts);
      case HUNG_SYNCS -> new Fault.HungSyncs(leader, scope(), lasts);
      case FAIL_WRITES -> new Fault.FailWrites(random.nextBoolean() ? leader : any, lasts);
    };
  }

  private Network.Link link() {
    return new Network.Link(
        Duration.ofMillis(random.nextInt(1, LONGEST_ROUND_TRIP_MS)),
        KILOBITS.get(random.nextInt(KILOBITS.size())),
        LOSS_OF_SLOW_LINKS.get(random.nextInt(LOSS_OF_SLOW_LINKS.size())));
  }

  private Fault.Scope scope() {
    return Fault.Scope.values()[random.nextInt(Fault.Scope.values().length)];
  }

  private Fault part(Duration lasts) {
    int one = random.nextInt(members);
    int other = (one + random.nextInt(1, members)) % members;
    return new Fault.Part(new Fault.Target.Number(one), new Fault.Target.Number(other), lasts);
  }
}
