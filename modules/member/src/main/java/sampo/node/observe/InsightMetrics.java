package sampo.node.observe;

import com.google.protobuf.ByteString;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import sampo.components.MemberComponents;
import sampo.config.HttpSettings;
import sampo.fairness.Backlog;
import sampo.monitoring.insight.Delays;
import sampo.monitoring.insight.Insight;
import sampo.monitoring.insight.Load;
import sampo.monitoring.metrics.Metrics;
import sampo.util.text.Characters;

/// The load of a member as metrics.
public final class InsightMetrics {

  /// The most label values that are exported at a time.
  private static final int MOST = 20;

  private InsightMetrics() {}

  /// Registers the metrics. Prefixes and clients are among them only with `--metrics=extensive`,
  /// because everybody who reaches the port can read metrics.
  public static void register(MemberComponents parts, Delays delays) {
    var metrics = parts.instruments().registry();
    var insight = parts.insight();
    var audit = insight.audit();
    metrics.counters(
        "sampo_request_stage_seconds_total",
        "Time that requests have spent in each stage, summed over all requests.",
        "stage",
        insight::stageSeconds);
    metrics.counter("sampo_audit_lines_total", "Lines written to the audit log.", audit::recorded);
    metrics.counter(
        "sampo_audit_lost_lines_total",
        "Lines of the audit log that are lost, because its disk was full or too slow.",
        audit::lost);
    queues(metrics, delays);
    if (parts.settings().service().http().metrics() == HttpSettings.Metrics.EXTENSIVE) {
      prefixes(metrics, insight);
      clients(metrics, insight);
      delayedClients(metrics, delays);
    }
  }

  private static void queues(Metrics metrics, Delays delays) {
    metrics.gauges(
        "sampo_queue_waiting_requests",
        "Requests that wait for a saturated resource.",
        set ->
            delays
                .byQueue(queue -> queue.delays().stream().mapToInt(Backlog.Delay::items).sum())
                .forEach((queue, count) -> set.of(count, queue)),
        "queue");
    metrics.counters(
        "sampo_queue_wait_seconds_total",
        "Time that requests have waited for their turn, summed over all requests.",
        "queue",
        () -> delays.byQueue(queue -> queue.waitedNanos() / 1e9));
    metrics.counters(
        "sampo_queue_dropped_requests_total",
        "Requests that a full queue has rejected, or whose deadline has passed in it.",
        "queue",
        () -> delays.byQueue(Backlog::dropped));
  }

  private static void delayedClients(Metrics metrics, Delays delays) {
    metrics.gauges(
        "sampo_client_delay_seconds",
        "The longest wait of a connection in the last minute. Only the longest are shown.",
        set -> {
          var values = new HashMap<List<String>, Double>();
          for (var one : busiest(delays.clients())) {
            values.merge(
                List.of(one.address(), one.user(), one.queue()), one.micros() / 1e6, Math::max);
          }
          set(values, set);
        },
        "client",
        "user",
        "queue");
  }

  private static void prefixes(Metrics metrics, Insight insight) {
    metrics.gauges(
        "sampo_prefix_requests",
        "Requests of the last minute for the keys with a prefix. Only the busiest are shown.",
        set -> ofPrefixes(insight, Load.Prefix::reads, Load.Prefix::writes, set),
        "prefix",
        "kind");
    metrics.gauges(
        "sampo_prefix_bytes",
        "Bytes of these requests and their responses.",
        set -> ofPrefixes(insight, Load.Prefix::readBytes, Load.Prefix::writtenBytes, set),
        "prefix",
        "kind");
  }

  private static void ofPrefixes(
      Insight insight,
      ToDoubleFunction<Load.Prefix> read,
      ToDoubleFunction<Load.Prefix> written,
      Metrics.Family set) {
    var values = new HashMap<List<String>, Double>();
    for (var one : busiest(insight.prefixes(Map.of()))) {
      var name = text(one.prefixBase64());
      values.merge(List.of(name, "read"), read.applyAsDouble(one), Double::sum);
      values.merge(List.of(name, "write"), written.applyAsDouble(one), Double::sum);
    }
    set(values, set);
  }

  private static void clients(Metrics metrics, Insight insight) {
    metrics.gauges(
        "sampo_client_requests",
        "Requests of the last minute by host and user. Only the busiest are shown.",
        set -> ofClients(insight, Load.Client::requests, set),
        "client",
        "user");
    metrics.gauges(
        "sampo_client_bytes",
        "Bytes of these requests and their responses.",
        set -> ofClients(insight, Load.Client::bytes, set),
        "client",
        "user");
  }

  private static void ofClients(
      Insight insight, ToDoubleFunction<Load.Client> value, Metrics.Family set) {
    var values = new HashMap<List<String>, Double>();
    for (var one : busiest(insight.hosts())) {
      values.merge(List.of(one.address(), one.user()), value.applyAsDouble(one), Double::sum);
    }
    set(values, set);
  }

  /// Sets each combination of labels once. Prometheus refuses the whole answer if one comes twice,
  /// and clients choose the names.
  private static void set(Map<List<String>, Double> values, Metrics.Family set) {
    values.forEach((labels, value) -> set.of(value, labels.toArray(String[]::new)));
  }

  private static <T> List<T> busiest(List<T> all) {
    return all.subList(0, Math.min(MOST, all.size()));
  }

  /// A prefix as text, or in base64 if it is none.
  private static String text(String base64) {
    var bytes = ByteString.copyFrom(Base64.getDecoder().decode(base64));
    return bytes.isValidUtf8() ? Characters.visible(bytes.toStringUtf8()) : base64;
  }
}
