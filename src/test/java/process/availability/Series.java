package process.availability;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/// The steps of a trial, and the timers of its cluster.
record Series(String name, List<Step> steps, boolean hasDefaultTimers) {

  private static final int STEPS = 3;
  private static final int KINDS = 12;

  /// @param name `SEED`, `SEED-defaults`, or one of the series with fixed steps
  static Series named(String name) {
    List<Step> steps =
        switch (name) {
          case "sample" ->
              List.of(
                  new Step.CrashesInARow(3),
                  new Step.Outage(List.of(3)),
                  new Step.Partition(List.of(0)));
          case "outage" -> List.of(new Step.Outage(List.of()), new Step.Scale());
          case "outages" -> Collections.nCopies(STEPS, new Step.Outage(List.of()));
          case "restore" -> List.of(new Step.Crash(1, true), new Step.Restore());
          case "adoption" -> List.of(new Step.Change(Setup.ADOPTED));
          case "upgrade" -> List.of(new Step.Change(Setup.SAMPO), new Step.CrashOfTheOldest());
          default -> stepsOf(Integer.parseInt(name.replace("-defaults", "")));
        };
    return new Series(name, steps, name.endsWith("-defaults"));
  }

  /// The kinds are dealt from a shuffled deck, so the seeds 0 to 3 have each, as have 4 to 7.
  private static List<Step> stepsOf(int seed) {
    int seedsOfADeck = KINDS / STEPS;
    var deck = new ArrayList<>(IntStream.range(0, KINDS).boxed().toList());
    Collections.shuffle(deck, new Random(seed / seedsOfADeck));
    var random = new Random(seed * 7919L);
    return deck.stream()
        .skip((long) (seed % seedsOfADeck) * STEPS)
        .limit(STEPS)
        .map(kind -> step(kind, random))
        .toList();
  }

  private static Step step(int kind, Random random) {
    var nodes = new ArrayList<>(List.of(0, 1, 2, 3));
    Collections.shuffle(nodes, random);
    int one = nodes.getFirst();
    return switch (kind) {
      case 0 -> new Step.Crash(one, random.nextBoolean());
      case 1 -> new Step.CrashOfTheOldest();
      case 2 -> new Step.CrashesInARow(1 + random.nextInt(3));
      case 3 -> new Step.CrashesAtOnce(one, nodes.getLast());
      case 4, 5 -> new Step.Pause(one, kind == 4);
      case 6, 7 -> new Step.Partition(List.copyOf(nodes.subList(0, kind - 5)));
      case 8, 9 -> new Step.Outage(List.copyOf(nodes.subList(0, kind - 8)));
      case 10 -> new Step.Scale();
      default -> new Step.RollingRestart();
    };
  }

  /// How long a fault lasts: beyond the failure detector, `stable-after` and the removal margin,
  /// and beyond the time to live of a lease.
  Duration fault() {
    return Duration.ofSeconds(hasDefaultTimers ? 55 : 25);
  }

  /// The lines of the configuration.
  String settings() {
    String archive = "sampo.cluster.flags = [--backup-continuous, \"--backup-dir=backups\"]\n";
    return timers() + (steps.contains(new Step.Restore()) ? archive : "");
  }

  private String timers() {
    return hasDefaultTimers
        ? ""
        : """
        pekko.cluster.split-brain-resolver.stable-after = 7 s
        pekko.coordination.lease.sampo.heartbeat-timeout = 10 s
        pekko.coordination.lease.sampo-resolver.heartbeat-timeout = 5 s
        """;
  }
}
