package sampo.node.observe;

import java.util.List;
import java.util.function.Supplier;
import sampo.monitoring.insight.LimitedPrefix;
import sampo.monitoring.metrics.Metrics;

/// The metrics of `--protect-quota` and `--prefix-quota`. Without these flags they have no series.
final class PrefixMetrics {

  private PrefixMetrics() {}

  static void register(Metrics metrics, Supplier<List<LimitedPrefix>> prefixes) {
    metrics.gauges(
        "sampo_runaway_prefix_bytes",
        "Bytes of a prefix that fills the store, and whose new keys are rejected.",
        set ->
            prefixes.get().stream()
                .filter(LimitedPrefix::hasRunAway)
                .forEach(one -> set.of((double) one.bytes(), one.name(), one.writer(false))),
        "prefix",
        "writer");
    metrics.gauges(
        "sampo_prefix_quota_used_ratio",
        "Used fraction of a --prefix-quota.",
        set ->
            prefixes.get().stream()
                .filter(one -> one.quota() > 0)
                .forEach(one -> set.of((double) one.bytes() / one.quota(), one.name())),
        "prefix");
  }
}
