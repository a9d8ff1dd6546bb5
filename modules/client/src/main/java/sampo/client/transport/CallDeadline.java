package sampo.client.transport;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import sampo.util.DoublingBackoff;
import sampo.util.time.Time;

/// The time of one request: how much is left, how much one attempt may take, and the backoff after
/// an overload. It runs from its creation. The steps of a request use it one after another.
public final class CallDeadline {

  /// The backoff after an overload grows to 16 times `retry-pause`.
  private static final int MAX_DOUBLINGS = 4;

  private final Time time;
  private final long begunNanos;
  private final Duration timeout;
  private final Duration attemptTimeout;
  private final Map<MemberConnection, Duration> longerAttempts = new HashMap<>(0);
  private int overloads;

  public CallDeadline(Time time, Duration timeout, Duration attemptTimeout) {
    this.time = time;
    this.begunNanos = time.nanoTime();
    this.timeout = timeout;
    this.attemptTimeout = attemptTimeout;
  }

  /// The timeout of the whole request.
  public Duration timeout() {
    return timeout;
  }

  public Duration elapsed() {
    return Duration.ofNanos(time.nanoTime() - begunNanos);
  }

  /// At least a millisecond.
  public Duration left() {
    return Duration.ofNanos(Math.max(nanosLeft(), 1_000_000));
  }

  /// Whether at most a tenth of the timeout is left.
  public boolean isNear() {
    return nanosLeft() <= timeout.toNanos() / 10;
  }

  private long nanosLeft() {
    return timeout.toNanos() - (time.nanoTime() - begunNanos);
  }

  /// The timeout of one attempt at a member, for a request that may be sent again.
  public Duration ofAttempt(MemberConnection member) {
    var left = left();
    var attempt = longerAttempts.getOrDefault(member, attemptTimeout);
    return attempt.compareTo(left) < 0 ? attempt : left;
  }

  /// A large read may need longer than one attempt, and would never be served by more of them. So
  /// it gets twice the time at a member that has already left it without a response.
  public void doubleAttempt(MemberConnection member) {
    longerAttempts.put(member, ofAttempt(member).multipliedBy(2));
  }

  /// The backoff after one more overload. It is random, so that the rejected requests do not return
  /// together.
  public Duration nextBackoff(Duration first) {
    var backoff = new DoublingBackoff(first.toNanos(), Long.MAX_VALUE);
    long least = backoff.at(Math.min(overloads++, MAX_DOUBLINGS - 1));
    return Duration.ofNanos(least + ThreadLocalRandom.current().nextLong(least + 1));
  }
}
