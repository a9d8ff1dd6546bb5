package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import checkers.Property;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import simulation.Mutant.Finding;

/// Tests the checkers of the simulation. For each known bug, compiled into a copy of the shipped
/// classes, there must be a seed
///
/// 1. whose first violation is of the [Property] that the mutation names, and
/// 2. which has no violation in a copy without the bug.
///
/// All mutations run in the background from the beginning, one on each processor. The tests wait
/// for their results. `-Dmutation.record=true` stores the seeds that have found a mutation in
/// [KnownSeeds], with which the next search begins. `-Dmutation=REGEX` selects mutations.
@Tag("slow")
@Tag("seeds")
final class MutationTest {

  /// The last seed of a search.
  private static final long SEEDS = Long.getLong("mutation.seeds", 2_000);

  private static final Map<String, Long> KNOWN = KnownSeeds.read();

  /// @param finding null if no seed has violated the property of the mutation
  /// @param control the violation of the same seed without the bug; null if there is none
  /// @param others the violations of other properties during the search
  private record Result(
      @Nullable Finding finding, @Nullable Finding control, List<Finding> others, double seconds) {

    boolean isNoticed() {
      return finding != null && control == null;
    }

    List<String> summaryOfOthers() {
      return others.stream().collect(Collectors.groupingBy(Finding::property)).values().stream()
          .map(same -> same.size() + " times as in " + same.getFirst())
          .toList();
    }
  }

  /// A run without a bug. Many mutations share one.
  private record Control(Focus focus, Climate climate, long seed) {}

  private static final Mutant UNCHANGED = Mutant.unchanged();
  private static final Map<Control, Optional<Finding>> CONTROLS = new ConcurrentHashMap<>();
  private static final Map<Mutation, Future<Result>> RESULTS = new LinkedHashMap<>();
  private static final ExecutorService THREADS =
      Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());

  static List<Mutation> mutations() {
    var only = Pattern.compile(System.getProperty("mutation", "")).asPredicate();
    return Mutations.all().stream().filter(m -> only.test(m.fault())).toList();
  }

  @BeforeAll
  static void start() {
    mutations().forEach(m -> RESULTS.put(m, THREADS.submit(() -> run(m))));
  }

  private static Result run(Mutation mutation) {
    var began = System.nanoTime();
    var mutant = Mutant.with(mutation.edits());
    var others = new ArrayList<Finding>();
    Long known = KNOWN.get(mutation.fault());
    var finding = known == null ? null : search(mutation, mutant, known, known, others);
    if (finding == null) {
      finding = search(mutation, mutant, 1, SEEDS, others);
    }
    var control = finding == null ? null : control(mutation, finding.seed());
    return new Result(finding, control, others, (System.nanoTime() - began) / 1e9);
  }

  /// The first violation of the property that the mutation names; null if these seeds have none.
  ///
  /// @param others receives the violations of other properties
  private static @Nullable Finding search(
      Mutation mutation, Mutant mutant, long from, long to, List<Finding> others) {
    var finding = mutant.firstNoticed(mutation.focus(), mutation.climate(), from, to);
    while (finding != null && finding.property() != mutation.violates()) {
      others.add(finding);
      finding = mutant.firstNoticed(mutation.focus(), mutation.climate(), finding.seed() + 1, to);
    }
    return finding;
  }

  private static @Nullable Finding control(Mutation mutation, long seed) {
    return CONTROLS
        .computeIfAbsent(
            new Control(mutation.focus(), mutation.climate(), seed),
            run -> Optional.ofNullable(UNCHANGED.firstNoticed(run.focus, run.climate, seed, seed)))
        .orElse(null);
  }

  @ParameterizedTest
  @MethodSource("mutations")
  void violatesItsPropertyOnASeedThatPassesWithoutIt(Mutation mutation)
      throws ExecutionException, InterruptedException {
    var result = RESULTS.get(mutation).get();
    assertThat(result.finding())
        .as(
            "\"%s\" does not violate %s in %d seeds; other violations: %s",
            mutation, mutation.violates(), SEEDS, result.summaryOfOthers())
        .isNotNull();
    assertThat(result.control()).as("the same seed without \"%s\"", mutation).isNull();
  }

  @Test
  void aViolationOfAnotherPropertyDoesNotCount() {
    var wronglyNamed =
        Mutation.of(
            "a bug of elections", Property.LEASES_END, "sampo.raft.Quorum", "voters / 2 + 1", "1");
    var others = new ArrayList<Finding>();
    assertThat(search(wronglyNamed, Mutant.with(wronglyNamed.edits()), 1, 2, others)).isNull();
    assertThat(others).isNotEmpty();
  }

  @AfterAll
  static void report() throws ExecutionException, InterruptedException {
    THREADS.shutdown();
    var noticed = 0;
    var seeds = new HashMap<>(KNOWN);
    for (var entry : RESULTS.entrySet()) {
      var result = entry.getValue().get();
      if (result.isNoticed()) {
        noticed++;
        seeds.put(entry.getKey().fault(), result.finding().seed());
      }
      System.out.printf(
          "%5.1f s  %-60s %s%n",
          result.seconds(),
          entry.getKey(),
          result.finding() == null ? "only " + result.summaryOfOthers() : result.finding());
    }
    System.out.printf("figure: mutations: %d of %d noticed%n", noticed, RESULTS.size());
    if (Boolean.getBoolean("mutation.record")) {
      seeds.keySet().retainAll(Mutations.all().stream().map(Mutation::fault).toList());
      KnownSeeds.write(seeds);
    } else if (!seeds.equals(KNOWN)) {
      System.out.println(
          "some mutations were found by new seeds; -Dmutation.record=true stores them");
    }
  }
}
