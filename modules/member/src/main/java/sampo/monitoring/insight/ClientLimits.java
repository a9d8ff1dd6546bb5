package sampo.monitoring.insight;

import static sampo.monitoring.insight.Finding.Severity.warning;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/// The findings of a member that rejects new clients, or soon will. They use the metrics of the
/// alerts, which fire earlier.
public final class ClientLimits {

  private static final double ALMOST = 0.95;

  /// @param used the name of a metric
  /// @param limit the name of the metric with its limit
  private record Limit(String id, String used, String limit, String subject, String remedy) {}

  private static final List<Limit> LIMITS =
      List.of(
          new Limit(
              "client-memory",
              "sampo_client_memory_bytes",
              "sampo_client_memory_limit_bytes",
              "The memory of connections, calls and watchers",
              "Look for a client that leaks them, or add memory."),
          new Limit(
              "connections",
              "sampo_client_connections",
              "sampo_client_connections_limit",
              "The number of connections",
              "Look for a client that leaks them, or raise sampo.limits.max-connections and"
                  + " ulimit -n."),
          new Limit(
              "remoting-clients",
              "sampo_remoting_clients",
              "sampo_remoting_clients_limit",
              "The number of applications over remoting",
              "Connect some to the client port, or add memory."));

  private ClientLimits() {}

  /// @param metric the value of a metric by its name; NaN if the member has none
  public static void addTo(Diagnosis found, ToDoubleFunction<String> metric) {
    for (var one : LIMITS) {
      double used = metric.applyAsDouble(one.used) / metric.applyAsDouble(one.limit);
      if (Double.isFinite(used) && used >= ALMOST) {
        String text =
            String.format(
                Locale.ROOT,
                "%s is at %.0f %% of its limit, at which further ones are rejected. %s",
                one.subject,
                100 * used,
                one.remedy);
        found.add(one.id, warning, text);
      }
    }
  }
}
