package diskfaults;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A [Sample] has each kind of fault, and only its seed decides which.
final class SampleTest {

  private static final Fault RARE = new Fault("rename", "./rare", 0, false);
  private static final List<Fault> FAULTS =
      Stream.concat(
              IntStream.range(0, 5000).mapToObj(i -> new Fault("read", "./log", i / 2, i % 2 == 0)),
              Stream.of(RARE))
          .toList();

  private static List<Fault> choose(long seed, Sample.Size size, List<Fault> faults)
      throws Exception {
    var chosen = new ArrayList<Fault>();
    new Sample(seed, size).run(Scene.MEMBER, true, faults, chosen::add);
    return chosen;
  }

  @Test
  void anotherFaultOfItsKindFollowsOneThatHasNotOccurred() throws Exception {
    var occurred = new ArrayList<Fault>();
    new Sample(1, Sample.Size.SMALL)
        .run(Scene.MEMBER, true, FAULTS, fault -> fault.ordinal() == 0 && occurred.add(fault));
    assertThat(occurred).map(Fault::act).contains("read", "rename");
  }

  @Test
  void aRareCallIsInEachSample() throws Exception {
    assertThat(choose(1, Sample.Size.SMALL, FAULTS)).contains(RARE).hasSize(3);
    assertThat(choose(1, Sample.Size.LARGE, FAULTS)).contains(RARE).hasSizeBetween(30, 80);
    assertThat(choose(1, Sample.Size.ALL, FAULTS)).hasSameSizeAs(FAULTS);
  }

  @Test
  void theSeedChoosesAndNotTheOrderOrTheNumberOfCalls() throws Exception {
    var chosen = choose(1, Sample.Size.SMALL, FAULTS);
    var others = FAULTS.subList(10, FAULTS.size()).reversed();
    assertThat(choose(1, Sample.Size.SMALL, others)).isEqualTo(chosen);
    assertThat(choose(2, Sample.Size.SMALL, FAULTS)).isNotEqualTo(chosen);
  }
}
