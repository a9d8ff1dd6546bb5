package simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests the checks of the simulation: each known bug, compiled into a copy of the shipped classes,
/// must be found by some seed. Prints the check that has found it, the seed and the time.
///
/// All mutations run in the background from the beginning, one on each processor. The tests wait
/// for their results. `-Dmutation.record=true` stores the seeds that have found a mutation in
/// [KnownSeeds].
@Tag("slow")
@Tag("seeds")
final class MutationTest {

  private static final long SEEDS = Long.getLong("mutation.seeds", 2_000);

  private static final Map<String, Long> KNOWN = KnownSeeds.read();

  /// @param finding null if no seed found the bug
  private record Result(Mutant.@Nullable Finding finding, double seconds) {}

  private static final Map<Mutation, Future<Result>> RESULTS = new LinkedHashMap<>();
  private static final ExecutorService THREADS =
      Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors());

  static List<Mutation> mutations() {
    var only = System.getProperty("mutation", "");
    return Mutations.all().stream().filter(m -> m.fault().contains(only)).toList();
  }

  @BeforeAll
  static void start() {
    mutations().forEach(m -> RESULTS.put(m, THREADS.submit(() -> run(m))));
  }

  private static Result run(Mutation mutation) {
    var began = System.nanoTime();
    var finding = Mutant.firstNoticed(mutation, KNOWN.getOrDefault(mutation.fault(), 0L), SEEDS);
    return new Result(finding, (System.nanoTime() - began) / 1e9);
  }

  @ParameterizedTest
  @MethodSource("mutations")
  void isNoticed(Mutation mutation) throws ExecutionException, InterruptedException {
    assertThat(RESULTS.get(mutation).get().finding())
        .as("no check failed in %d seeds: %s", SEEDS, mutation)
        .isNotNull();
  }

  /// The copy of the classes itself must not make a check fail.
  @Test
  void nothingIsNoticedWithoutABug() {
    var text = "voters / 2 + 1";
    var unchanged = Mutation.of("none", "sampo.raft.Quorum", text, text);
    assertThat(Mutant.firstNoticed(unchanged, 0, 20)).isNull();
  }

  @Test
  void thereAreManyDifferentMutations() {
    assertThat(Mutations.all()).hasSizeGreaterThanOrEqualTo(15).doesNotHaveDuplicates();
  }

  @AfterAll
  static void report() throws ExecutionException, InterruptedException {
    THREADS.shutdown();
    var noticed = 0;
    var seeds = new HashMap<>(KNOWN);
    for (var entry : RESULTS.entrySet()) {
      var result = entry.getValue().get();
      if (result.finding() != null) {
        noticed++;
        seeds.put(entry.getKey().fault(), result.finding().seed());
      }
      System.out.printf("%5.1f s  %-60s %s%n", result.seconds(), entry.getKey(), result.finding());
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
