package sampo.tools.bench;

import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/// The size, the duration and the target of a load.
///
/// @param endpoints the members; the connections are distributed over them in turn
/// @param dial starts to build the connection to an endpoint
/// @param connections the number of HTTP/2 connections
/// @param clients the number of requests in flight, distributed over the connections
/// @param threads the number of event loops that serve the connections
/// @param warmup the time under the same load before anything is counted
/// @param total the number of requests to count; [Long#MAX_VALUE] if only `longest` ends the run
/// @param longest the time after which the run ends, even if fewer than `total` requests were sent
/// @param ratePerSecond the highest number of requests per second; 0 for no limit
public record Load(
    List<String> endpoints,
    Function<String, NettyChannelBuilder> dial,
    int connections,
    int clients,
    int threads,
    Duration warmup,
    long total,
    Duration longest,
    long ratePerSecond) {

  /// @throws IllegalArgumentException if a number is out of its range
  public Load {
    endpoints = List.copyOf(endpoints);
    requirePositive("--conns", connections);
    requirePositive("--clients", clients);
    requirePositive("--threads", threads);
    requirePositive("--total", total);
    if (clients < connections) {
      throw new IllegalArgumentException(
          "--clients (%d) is below --conns (%d): some connections would be idle"
              .formatted(clients, connections));
    }
    if (ratePerSecond < 0) {
      throw new IllegalArgumentException("--rate must not be negative");
    }
  }

  private static void requirePositive(String flag, long value) {
    if (value < 1) {
      throw new IllegalArgumentException(flag + " must be positive");
    }
  }
}
