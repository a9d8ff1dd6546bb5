package process.availability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The checker of [Trial] finds what it is for.
final class CountsTest {

  /// Three requests overlap, of which the last has no reply. A fourth begins after them.
  private static List<String> violations(long first, long second, long later) {
    var counts = new Counts();
    var requests = IntStream.range(0, 3).mapToObj(_ -> counts.begin("a")).toList();
    counts.acknowledged(requests.get(0), first);
    counts.acknowledged(requests.get(1), second);
    counts.acknowledged(counts.begin("a"), later);
    return counts.violations();
  }

  @Test
  void overlappingRequestsMayBeServedInAnyOrder() {
    assertThat(violations(3, 1, 4)).isEmpty();
  }

  @Test
  void twoOwnersALostWriteAndARepeatedOneAreFound() {
    assertThat(violations(1, 1, 2)).containsExactly("counter a has acknowledged 1 twice");
    assertThat(violations(1, 3, 2)).containsExactly("counter a is 2 after 3");
    assertThat(violations(1, 2, 5)).containsExactly("counter a is 5, above its requests");
  }
}
