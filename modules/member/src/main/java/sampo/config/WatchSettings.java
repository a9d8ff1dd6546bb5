package sampo.config;

import java.time.Duration;

/// The settings of progress notifications, and of warnings about slow requests.
///
/// @param progressNotifyInterval time between two progress notifications to an idle watcher that
///   has requested them (`--watch-progress-notify-interval`)
/// @param slowApply a request that takes longer to apply is logged; zero to log none
///   (`--warning-apply-duration`)
/// @param slowUnary a call that takes longer to answer is logged; zero to log none
///   (`--warning-unary-request-duration`)
public record WatchSettings(
    Duration progressNotifyInterval, Duration slowApply, Duration slowUnary) {

  private static final Duration LEAST = Duration.ofMillis(100);

  /// @throws InvalidSettings if a duration is out of bounds
  public WatchSettings {
    if (progressNotifyInterval.compareTo(LEAST) < 0) {
      throw new InvalidSettings(
          "--watch-progress-notify-interval must be at least %dms".formatted(LEAST.toMillis()));
    }
    if (slowApply.isNegative() || slowUnary.isNegative()) {
      throw new InvalidSettings("--warning-* must not be negative");
    }
  }
}
