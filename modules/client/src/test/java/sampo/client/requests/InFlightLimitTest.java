package sampo.client.requests;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class InFlightLimitTest {

  private static final int SMALL = 100;
  private static final int MB = 1_000_000;

  private final List<Integer> sizes = new ArrayList<>();
  private final List<Integer> started = new ArrayList<>();
  private final Map<Integer, InFlightLimit.Place> open = new HashMap<>();

  private boolean enter(InFlightLimit limit, int bytes) {
    int number = sizes.size();
    sizes.add(bytes);
    var place = limit.enter(bytes, () -> started.add(number));
    if (place != null) {
      open.put(number, place);
      if (!place.waits()) {
        started.add(number);
      }
    }
    return place != null;
  }

  private void leave(InFlightLimit limit, int number) {
    limit.leave(open.remove(number));
    limit.startWaiting();
  }

  @Test
  void aSmallRequestPassesLargeOnesWhichKeepTheirOrder() {
    var limit = new InFlightLimit(400, 2 * MB + 50_000, 100 * MB);
    IntStream.of(MB, MB, MB, 20_000, SMALL).forEach(bytes -> enter(limit, bytes));
    assertThat(started).containsExactly(0, 1, 4);
    leave(limit, 0);
    assertThat(started).containsExactly(0, 1, 4, 2, 3);
  }

  /// Release 0.2.0 sent them all.
  @Test
  void asManyRequestsAsMayBeInFlightAreAcceptedWhateverTheirSize() {
    var limit = new InFlightLimit(10, MB, MB);
    assertThat(IntStream.range(0, 10).allMatch(_ -> enter(limit, 2 * MB))).isTrue();
    assertThat(enter(limit, 2 * MB)).isFalse();
    assertThat(enter(limit, SMALL)).isTrue();
    assertThat(started).containsExactly(0, 11);
  }

  /// Requests also end while they wait, as by their timeout.
  @ParameterizedTest
  @ValueSource(ints = {1, 3, 50})
  void theLimitsHoldAndNobodyWaitsInVain(int maxInFlight) {
    var random = new Random(maxInFlight);
    var limit = new InFlightLimit(maxInFlight, 3 * MB, Long.MAX_VALUE);
    for (int step = 0; step < 3000; step++) {
      if (open.isEmpty() || (open.size() < 80 && random.nextInt(5) < 3)) {
        enter(limit, random.nextBoolean() ? SMALL : 10_000 + random.nextInt(4 * MB));
      } else {
        leave(limit, List.copyOf(open.keySet()).get(random.nextInt(open.size())));
      }
      var inFlight = started.stream().filter(open::containsKey).toList();
      var large = inFlight.stream().map(sizes::get).filter(bytes -> bytes > SMALL).toList();
      long bytes = large.stream().mapToLong(Integer::longValue).sum();
      assertThat(inFlight.size()).isLessThanOrEqualTo(maxInFlight);
      assertThat(large.size() <= 1 || bytes <= 3 * MB).isTrue();
      if (inFlight.size() < maxInFlight) {
        var waiting = open.keySet().stream().filter(n -> !inFlight.contains(n)).sorted().toList();
        assertThat(waiting).noneMatch(number -> sizes.get(number) == SMALL);
        assertThat(waiting.stream().limit(1))
            .allMatch(first -> bytes > 0 && bytes + sizes.get(first) > 3 * MB);
      }
    }
    assertThat(started.stream().filter(n -> maxInFlight == 1 || sizes.get(n) > SMALL)).isSorted();
  }
}
