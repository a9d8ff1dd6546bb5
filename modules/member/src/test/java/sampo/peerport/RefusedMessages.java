package sampo.peerport;

import static java.nio.charset.StandardCharsets.UTF_8;

import sampo.monitoring.metrics.Metrics;

/// Reads the metric of [Refusals].
public final class RefusedMessages {

  private RefusedMessages() {}

  /// The number of rejected messages and connections, for all reasons.
  public static double of(InboundFilter filter) {
    var metrics = new Metrics();
    filter.refusals().register(metrics);
    return new String(metrics.scrape(), UTF_8)
        .lines()
        .filter(line -> line.startsWith("sampo_peer_refused_messages_total{"))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
        .reduce(Double::sum)
        .orElseThrow();
  }
}
