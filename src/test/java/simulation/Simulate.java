package simulation;

import java.io.PrintStream;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// The program behind `ops/simulate`: runs seeds, and prints counters of events and the violations.
@Command(
    name = "simulate",
    mixinStandardHelpOptions = true,
    description = "Runs a simulated cluster under one seed after another and checks each run.")
final class Simulate implements Callable<Integer> {

  /// Above all seeds that tests run.
  private static final long FIRST_NEW_SEED = 1_000_000;

  @Option(names = "--seeds", description = "how many seeds to run; default: ${DEFAULT-VALUE}")
  private long seeds = Long.MAX_VALUE / 2;

  @Option(names = "--from", description = "the first seed; default: ${DEFAULT-VALUE}")
  private long from = 1;

  @Option(names = "--new-seeds", description = "begin at a random seed instead, and print it")
  private boolean newSeeds;

  @Option(
      names = "--minutes",
      description = "stop each focus after this time; default: ${DEFAULT-VALUE}")
  private double minutes = 1;

  @Option(names = "--threads", description = "how many threads; default: one for each processor")
  private int threads = Runtime.getRuntime().availableProcessors();

  @Option(
      names = "--climate",
      description = "the kind of faults: ${COMPLETION-CANDIDATES}; default: ${DEFAULT-VALUE}")
  private Climate climate = Climate.MIXED;

  @Option(
      names = "--focus",
      description = "what the clients use: ${COMPLETION-CANDIDATES}; default: ${DEFAULT-VALUE}")
  private Focus focus = Focus.KEYS;

  @Option(names = "--every-focus", description = "run one focus after the other instead")
  private boolean everyFocus;

  @Option(names = "--trace", description = "run one seed and show every message of it")
  private boolean trace;

  private final PrintStream out;
  private final RandomGenerator random;

  /// @param random draws the first seed for `--new-seeds`
  Simulate(PrintStream out, RandomGenerator random) {
    this.out = out;
    this.random = random;
  }

  static void main(String[] arguments) {
    System.exit(new CommandLine(new Simulate(System.out, new SecureRandom())).execute(arguments));
  }

  /// A violation does not keep the next focus from running.
  @Override
  public Integer call() {
    if (newSeeds) {
      from = random.nextLong(FIRST_NEW_SEED, FIRST_NEW_SEED * FIRST_NEW_SEED);
    }
    int status = 0;
    for (var each : everyFocus ? List.of(Focus.values()) : List.of(focus)) {
      status |= trace ? replay(each) : runAll(each);
    }
    return status;
  }

  private int replay(Focus focus) {
    var report = focus.simulation(new BehaviorPool(), climate, from, true).run();
    out.printf("seed %d%n%s%n", from, report.text());
    return report.isGood() ? 0 : 1;
  }

  private int runAll(Focus focus) {
    // Before the runs, so that a run that hangs can be reproduced too.
    out.printf("== ops/simulate --focus %s --climate %s --from %d%n", focus, climate, from);
    var began = System.nanoTime();
    var end = began + (long) (minutes * 60e9);
    var result = Seeds.run(focus, climate, from, seeds, threads, () -> System.nanoTime() > end);
    var seconds = (System.nanoTime() - began) / 1e9;
    out.printf(
        "%d seeds from %d in %.1f s: %.1f seeds/s, %.2f virtual hours, %.0f x real time%n",
        result.runs(),
        from,
        seconds,
        result.runs() / seconds,
        result.virtualNanos() / 3.6e12,
        result.virtualNanos() / 1e9 / seconds);
    result.tally().counts().entrySet().stream()
        .filter(count -> !count.getKey().startsWith("pair "))
        .forEach(count -> out.printf("%,12d  %s%n", count.getValue(), count.getKey()));
    printPairs(result.tally().counts());
    for (var bad : result.bad()) {
      out.printf(
          "%nseed %d: %s%nreplay: %s%n", bad.seed(), bad.violation().getMessage(), bad.replay());
    }
    out.printf("%n%d of %d seeds found a fault%n", result.bad().size(), result.runs());
    return result.bad().isEmpty() ? 0 : 1;
  }

  private void printPairs(Map<String, Long> counts) {
    out.println("messages handled, by role:");
    counts.entrySet().stream()
        .filter(count -> count.getKey().startsWith("pair "))
        .collect(
            Collectors.groupingBy(
                count -> count.getKey().split(" ")[1],
                TreeMap::new,
                Collectors.mapping(
                    count -> count.getKey().split(" ")[2] + " " + count.getValue(),
                    Collectors.joining(", "))))
        .forEach((role, messages) -> out.printf("  %s: %s%n", role, messages));
  }
}
