package sampo.config;

import java.time.Duration;

/// The limits and the keep-alive of gRPC connections.
///
/// @param maxConcurrentStreams calls at the same time on a connection (`--max-concurrent-streams`)
/// @param minPingInterval the connection of a client that pings more often is closed
///   (`--grpc-keepalive-min-time`)
/// @param pingAfter idle time after which the member sends a ping; zero for never
///   (`--grpc-keepalive-interval`)
/// @param pingTimeout time for the answer to a ping (`--grpc-keepalive-timeout`)
public record ConnectionSettings(
    long maxConcurrentStreams, Duration minPingInterval, Duration pingAfter, Duration pingTimeout) {

  /// @throws InvalidSettings if a value is out of bounds
  public ConnectionSettings {
    if (maxConcurrentStreams < 1) {
      throw new InvalidSettings("--max-concurrent-streams must be >0");
    }
    if (minPingInterval.isNegative() || pingAfter.isNegative() || pingTimeout.isNegative()) {
      throw new InvalidSettings("--grpc-keepalive-* must not be negative");
    }
  }
}
