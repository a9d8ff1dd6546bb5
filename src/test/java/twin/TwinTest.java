package twin;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.Program;

/// Sampo is never wrong after an operator's work on its files, and never refuses what both twins
/// serve. If one twin serves, Sampo does too, or the command that it prints gets there.
///
/// `-Dtwin.seeds=N` and `-Dtwin.from=N` choose the sequences, and `-Dtwin.subject=SAMPO_0_6_0`
/// checks a release. `-Dtwin.verbose=true` also prints the refusals that pass.
@Tag("process")
final class TwinTest {

  private static final Server SUBJECT =
      new Server(Program.valueOf(System.getProperty("twin.subject", "SAMPO")));
  private static final int SEEDS = Integer.getInteger("twin.seeds", 9);
  private static final int FROM = Integer.getInteger("twin.from", 0);

  @BeforeAll
  static void needsTheTwins() {
    Comparison.TWINS.forEach(twin -> twin.program().missing().ifPresent(Assumptions::abort));
  }

  @Test
  void neverWorseThanTheTwins() throws Exception {
    var tasks =
        IntStream.range(FROM, FROM + SEEDS)
            .<Callable<Comparison>>mapToObj(seed -> () -> compare(seed))
            .toList();
    var all = new ArrayList<Comparison>();
    try (var threads = Executors.newFixedThreadPool(Integer.getInteger("twin.threads", 2))) {
      for (var done : threads.invokeAll(tasks)) {
        all.add(done.get());
      }
    }
    all.stream()
        .collect(groupingBy(Comparison::row, TreeMap::new, counting()))
        .forEach((row, sequences) -> System.out.printf("%5d  %s%n", sequences, row));
    List<Integer> failed =
        all.stream()
            .filter(each -> each.failure().isPresent())
            .map(each -> each.sequence().seed())
            .toList();
    assertThat(failed).as("the seeds that have failed, with their steps above").isEmpty();
  }

  private static Comparison compare(int seed) throws IOException {
    long begin = System.nanoTime();
    var result = Comparison.of(SUBJECT, Sequence.of(seed), SEEDS == 1);
    long seconds = Duration.ofNanos(System.nanoTime() - begin).toSeconds();
    var text = new StringBuilder();
    text.append(
        "seed %d, cluster of %d, %d s: %s\n"
            .formatted(seed, result.sequence().size(), seconds, result.row()));
    if (result.failure().isPresent()) {
      text.append(
          """
          %s%s fails because %s. The logs are in %s. To repeat it, and keep the data:
          ops/test -Dtest=TwinTest -Dprocess.classpath=$PWD/target/sampo.jar \\
            -Dtwin.subject=%s -Dtwin.seeds=1 -Dtwin.from=%d
          """
              .formatted(
                  result.story(), SUBJECT, result.failure().get(), result.logs(), SUBJECT, seed)
              .indent(4));
    } else if (Boolean.getBoolean("twin.verbose") && !result.twins().isEmpty()) {
      text.append(result.story().indent(4));
    }
    System.out.print(text);
    return result;
  }
}
