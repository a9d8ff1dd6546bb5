package sampo.raft.impairment;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.function.BooleanSupplier;

/// Decides which calls of one connection a withdrawn member sends away, so that none uses up the
/// retries of its library. A retry cannot be told from an equal request, so in doubt a call is
/// served, as etcd would serve it. Not thread-safe.
public final class DivertedCalls {

  /// How often a library retries a call that is sent away.
  public enum Retries {
    /// gRPC's transparent retry. Equal requests are served for as long as etcd lets one wait.
    ONCE(1, Duration.ofSeconds(7), Duration.ofSeconds(7)),
    /// The 100 attempts of etcd's Go client, 25 ms apart, which seven withdrawn members may share.
    /// Attempts that are too slow to be counted outlast the timeout of a request.
    MANY(10, Duration.ofSeconds(1), Duration.ofMillis(100));

    private final int rejections;
    private final long rememberedNanos;
    private final long servedNanos;

    /// @param served the time for which equal requests are served after the last rejection
    Retries(int rejections, Duration remembered, Duration served) {
      this.rejections = rejections;
      this.rememberedNanos = remembered.toNanos();
      this.servedNanos = served.toNanos();
    }
  }

  /// A call that has used less of its timeout, by the clock of its client, has most retries left.
  private static final long YOUNG = Duration.ofMillis(50).toNanos();

  /// Further calls are served. This also keeps the refused streams of a connection below the limit
  /// for cancelled ones, at which the server would close it.
  private static final int MAX_REMEMBERED = 2048;

  /// The attempts with equal requests.
  private static final class Attempts {
    long forgetAt;
    long longestTimeout;
    int rejections;
    boolean wasServed;
    long servedUntil;
  }

  /// By the hashes of their requests, the latest rejection last.
  private final SequencedMap<Integer, Attempts> recent = new LinkedHashMap<>();

  /// Whether to send a call away. The caller must then do so.
  ///
  /// @param request a hash of the first request
  /// @param timeout the nanoseconds that the call had left when its client sent this attempt
  /// @param nanos the present time, in the units of [System#nanoTime]
  public boolean sendsAway(int request, Retries retries, OptionalLong timeout, long nanos) {
    while (!recent.isEmpty() && nanos - recent.firstEntry().getValue().forgetAt >= 0) {
      recent.pollFirstEntry();
    }
    Attempts equal = recent.get(request);
    if (equal == null || (equal.wasServed && nanos - equal.servedUntil >= 0)) {
      equal = new Attempts();
    }
    equal.longestTimeout = Math.max(equal.longestTimeout, timeout.orElse(0));
    boolean mayBeOld =
        retries == Retries.ONCE
            || timeout.isEmpty()
            || equal.longestTimeout - timeout.getAsLong() >= YOUNG;
    boolean isFull = recent.size() >= MAX_REMEMBERED * retries.rejections;
    if (isFull || (mayBeOld && equal.rejections == retries.rejections)) {
      equal.servedUntil = equal.wasServed ? equal.servedUntil : nanos + retries.servedNanos;
      equal.wasServed = true;
      return false;
    }
    equal.rejections += mayBeOld ? 1 : 0;
    equal.forgetAt = nanos + retries.rememberedNanos;
    recent.putLast(request, equal);
    return true;
  }

  /// For a request that has just been sent away: tells later whether it has stayed away.
  public BooleanSupplier staysAway(int request) {
    Attempts equal = Objects.requireNonNull(recent.get(request));
    return () -> !equal.wasServed && equal.rejections <= 1;
  }
}
