package sampo.monitoring.metrics;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Logs slow unary calls (etcd: `--warning-unary-request-duration`). It writes at most one line in
/// a second, because an overloaded member has many slow calls and the log would add to the load.
/// Keys and values are not logged, only what keys begin with. Thread-safe.
public final class SlowCalls {

  /// Logs nothing.
  public static final SlowCalls NONE = new SlowCalls(Duration.ZERO, System::nanoTime);

  private static final Logger LOGGER = LoggerFactory.getLogger(SlowCalls.class);
  private static final long INTERVAL = TimeUnit.SECONDS.toNanos(1);

  private final long slowNanos;
  private final LongSupplier nanoTime;
  private final AtomicLong lastLine;
  private final LongAdder skipped = new LongAdder();

  /// @param slow duration above which a call is slow; zero to disable
  /// @param nanoTime the clock, in the units of [System#nanoTime]
  public SlowCalls(Duration slow, LongSupplier nanoTime) {
    this.slowNanos = slow.isZero() ? Long.MAX_VALUE : slow.toNanos();
    this.nanoTime = nanoTime;
    this.lastLine = new AtomicLong(nanoTime.getAsLong() - INTERVAL);
  }

  /// A call that has ended.
  ///
  /// @param method such as `etcdserverpb.KV/Range`
  /// @param client address of the client; not an internet address if the call came from the JSON
  ///   gateway or through a Unix socket
  /// @param code name of the gRPC status code
  /// @param receivedBytes size of the request
  /// @param sentBytes size of the response
  /// @param where which keys it was about, and where its time went; empty if that is unknown
  public record Call(
      String method,
      @Nullable SocketAddress client,
      String code,
      int receivedBytes,
      int sentBytes,
      String where) {}

  /// Whether a call is slow if it ends now.
  ///
  /// @param began start time, in [System#nanoTime] units
  public boolean isSlow(long began) {
    return nanoTime.getAsLong() - began > slowNanos;
  }

  /// Logs a slow call, or counts it for the next line.
  public void log(Call call, long began) {
    long now = nanoTime.getAsLong();
    long last = lastLine.get();
    if (now - last < INTERVAL || !lastLine.compareAndSet(last, now)) {
      skipped.increment();
      return;
    }
    LOGGER.warn(
        // The first words are those of etcd.
        "request stats: {} of {} took {} ms, longer than --warning-unary-request-duration ({} ms):"
            + " {}, {} bytes asked, {} bytes answered{}; {} more since the last line",
        call.method(),
        call.client() instanceof InetSocketAddress client ? client : "a local client",
        TimeUnit.NANOSECONDS.toMillis(now - began),
        TimeUnit.NANOSECONDS.toMillis(slowNanos),
        call.code(),
        call.receivedBytes(),
        call.sentBytes(),
        call.where(),
        skipped.sumThenReset());
  }
}
