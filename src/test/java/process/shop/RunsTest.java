package process.shop;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The checker of [ShopRun] finds an actor that runs twice.
final class RunsTest {

  private static String line(int second, String what) {
    return "2026-01-01T00:00:0%d.000Z INFO sample.Counter [] %s".formatted(second, what);
  }

  private static List<String> twice(List<String> first, Instant killed) {
    var runs = new Runs();
    runs.add("a", first, killed);
    runs.add("b", List.of(line(5, "counter-1 starts")), null);
    return runs.twice();
  }

  @Test
  void anActorThatStartsBeforeTheEndOfItsLastRunIsFound() {
    var starts = line(1, "counter-1 starts");
    assertThat(twice(List.of(starts, line(6, "counter-1 stops")), null)).hasSize(1);
    assertThat(twice(List.of(starts), null)).hasSize(1);
    assertThat(twice(List.of(starts), Instant.parse("2026-01-01T00:00:06Z"))).hasSize(1);

    assertThat(twice(List.of(starts, line(4, "counter-1 stops")), null)).isEmpty();
    assertThat(twice(List.of(starts), Instant.parse("2026-01-01T00:00:04Z"))).isEmpty();
    assertThat(twice(List.of(line(1, "counter-2 starts")), null)).isEmpty();
  }
}
