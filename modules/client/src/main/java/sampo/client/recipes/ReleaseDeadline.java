package sampo.client.recipes;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The deadline that all waits of a client for a release share while the cluster is silent: those
/// for unlocks, resignations and revocations. Thread-safe.
///
/// An application closes its latches and sessions one after another. If each waited for the whole
/// timeout in an outage, the process would be killed before its last step.
public final class ReleaseDeadline {

  /// The start of the first wait since the last response, by a monotonic clock; null if none.
  private final AtomicReference<@Nullable Long> silentSince = new AtomicReference<>();

  /// Begins a wait.
  ///
  /// @return the part of `longest` that earlier waits have left; zero if none
  public Duration begin(long nowNanos, Duration longest) {
    Long earlier = silentSince.compareAndExchange(null, nowNanos);
    var left = longest.minusNanos(earlier == null ? 0 : nowNanos - earlier);
    return left.isNegative() ? Duration.ZERO : left;
  }

  /// Notes that the cluster responds.
  public void reset() {
    if (silentSince.get() != null) {
      silentSince.set(null);
    }
  }
}
