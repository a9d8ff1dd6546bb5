package sampo.raft.impairment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import sampo.raft.impairment.DivertedCalls.Retries;

/// A model of the retries of the libraries, with generated rates, jitter and equal requests.
final class DivertedCallsTest {

  private static final long MILLI = 1_000_000;
  private static final long TIMEOUT = 60_000 * MILLI;

  private record Attempt(long nanos, long began, int request, int number) {}

  /// etcd fails a request after 7 s.
  @ParameterizedTest
  @EnumSource
  void aCallWithNowhereElseToGoIsServedBeforeItsRetriesEnd(Retries retries) {
    for (long seed = 0; seed < 300; seed++) {
      var random = new SplittableRandom(seed);
      int endpoints = retries == Retries.ONCE ? 1 : 1 + random.nextInt(7);
      var members = Stream.generate(DivertedCalls::new).limit(endpoints).toList();
      long jitter = MILLI << random.nextInt(13);
      long period = MILLI << random.nextInt(16);
      int requests = 1 << random.nextInt(8);
      boolean hasDeadline = random.nextBoolean();
      var due = new PriorityQueue<>(Comparator.comparingLong(Attempt::nanos));
      random
          .longs(100, 0, period)
          .forEach(at -> due.add(new Attempt(at, at, (int) (at % requests), 1)));
      for (var one = due.poll(); one != null; one = due.poll()) {
        long age = one.nanos - one.began;
        var left = hasDeadline ? OptionalLong.of(TIMEOUT - age) : OptionalLong.empty();
        var member = members.get(one.number % endpoints);
        if (age < 7000 * MILLI && member.sendsAway(one.request, retries, left, one.nanos)) {
          assertThat(one.number).as("seed %d", seed).isLessThan(retries == Retries.ONCE ? 2 : 100);
          long backoff = one.number % (endpoints / 2 + 1) == 0 ? 25 * MILLI : 0;
          long next = one.nanos + backoff + random.nextLong(jitter);
          due.add(new Attempt(next, one.began, one.request, one.number + 1));
        }
      }
    }
  }

  /// A connection ends after 10,000 resets in 10 s, and a refusal is one in each direction.
  @Test
  void aBusyClientKeepsItsConnection() {
    var calls = new DivertedCalls();
    int refused = 0;
    for (int call = 0; call < 100_000; call++) {
      long nanos = call * MILLI / 10;
      refused += calls.sendsAway(call, Retries.ONCE, OptionalLong.empty(), nanos) ? 1 : 0;
    }
    assertThat(refused).isBetween(1, 4999);
  }

  @Test
  void equalRequestsWithTimeoutsOfTheirOwnAreAllSentAway() {
    var calls = new DivertedCalls();
    var random = new SplittableRandom(1);
    for (long nanos = 0; nanos < 5000 * MILLI; nanos += MILLI) {
      var left = OptionalLong.of(TIMEOUT - random.nextLong(30 * MILLI));
      assertThat(calls.sendsAway(7, Retries.MANY, left, nanos)).isTrue();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aCallThatCameBackSaysNothingAboutOtherOrLaterCalls(Retries retries) {
    var calls = new DivertedCalls();
    assertThat(calls.sendsAway(7, retries, OptionalLong.empty(), 0)).isTrue();
    var staysAway = calls.staysAway(7);
    assertThat(staysAway.getAsBoolean()).isTrue();
    while (calls.sendsAway(7, retries, OptionalLong.empty(), 0)) {}
    assertThat(staysAway.getAsBoolean()).isFalse();
    assertThat(calls.sendsAway(8, retries, OptionalLong.empty(), 1)).isTrue();
    assertThat(calls.sendsAway(7, retries, OptionalLong.empty(), 7000 * MILLI)).isTrue();
  }
}
