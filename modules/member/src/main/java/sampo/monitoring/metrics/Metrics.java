package sampo.monitoring.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;

/// The registry of a member's metrics. Each name can be registered only once.
///
/// No metric has exemplars, because the text format has no place for them. The library would
/// otherwise schedule a task after nearly every observation, which wakes up an idle leader 25 times
/// a second.
public final class Metrics {

  /// The content type of [#scrape].
  public static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

  /// An application may embed a member with version 1.3 of the library, which has only this
  /// constructor.
  @SuppressWarnings("deprecation")
  private static final PrometheusTextFormatWriter WRITER = new PrometheusTextFormatWriter(false);

  /// The suffixes that the library reserves for other types of metrics, depending on its version.
  /// Some of etcd's gauges and histograms have them.
  private static final List<String> RESERVED = List.of("_total", "_info", "_created", "_bucket");

  /// Follows a reserved suffix in the registry. [#scrape] removes it.
  private static final String ESCAPE = "_escaped";

  private final PrometheusRegistry registry = new PrometheusRegistry();

  /// Counters whose etcd names do not end in `_total`. The library adds this suffix to every
  /// counter, and [#scrape] removes it.
  private final PrometheusRegistry unsuffixed = new PrometheusRegistry();

  private static String escape(String name) {
    return RESERVED.stream().anyMatch(name::endsWith) ? name + ESCAPE : name;
  }

  /// Removes [#ESCAPE] from the name in a line of the text format, but not from a label.
  private static String unescape(String line) {
    int at = line.indexOf(ESCAPE);
    return at < 0 || line.lastIndexOf('{', at) >= 0
        ? line
        : line.substring(0, at) + line.substring(at + ESCAPE.length());
  }

  /// Registers a counter.
  public Counter counter(String name, String help, String... labels) {
    return counterOf(name, help).labelNames(labels).register(registry);
  }

  /// Registers a counter whose name does not end in `_total`.
  Counter unsuffixedCounter(String name, String help, String... labels) {
    return counterOf(name, help).labelNames(labels).register(unsuffixed);
  }

  private static Counter.Builder counterOf(String name, String help) {
    return Counter.builder().name(name).help(help).withoutExemplars();
  }

  /// Registers a counter whose value is read at each scrape.
  public void counter(String name, String help, DoubleSupplier value) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .callback(callback -> callback.call(value.getAsDouble()))
        .register(registry);
  }

  /// Registers a gauge.
  public Gauge gauge(String name, String help, String... labels) {
    return Gauge.builder()
        .name(escape(name))
        .help(help)
        .withoutExemplars()
        .labelNames(labels)
        .register(registry);
  }

  /// Registers a gauge whose value is read at each scrape.
  public void gauge(String name, String help, DoubleSupplier value) {
    GaugeWithCallback.builder()
        .name(escape(name))
        .help(help)
        .callback(callback -> callback.call(value.getAsDouble()))
        .register(registry);
  }

  /// Registers counters with one label whose values are read at each scrape. The set of label
  /// values may change.
  public void counters(
      String name, String help, String label, Supplier<Map<String, Double>> values) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(label)
        .callback(callback -> values.get().forEach((key, value) -> callback.call(value, key)))
        .register(registry);
  }

  /// Receives the gauges of one name, one for each combination of label values.
  @FunctionalInterface
  public interface Family {
    void of(double value, String... labels);
  }

  /// Registers gauges whose values are read at each scrape. A combination of labels that is not set
  /// is omitted.
  public void gauges(String name, String help, Consumer<Family> values, String... labels) {
    GaugeWithCallback.builder()
        .name(escape(name))
        .help(help)
        .labelNames(labels)
        .callback(callback -> values.accept(callback::call))
        .register(registry);
  }

  /// Registers gauges whose values belong together, because they are read at the same moment.
  ///
  /// @param help by the name of each gauge
  /// @param values by the same names
  public void together(Map<String, String> help, Supplier<Map<String, Double>> values) {
    registry.register(
        (MultiCollector)
            () ->
                new MetricSnapshots(
                    values.get().entrySet().stream()
                        .<MetricSnapshot>map(
                            gauge -> snapshot(gauge, help.getOrDefault(gauge.getKey(), "")))
                        .toList()));
  }

  private static GaugeSnapshot snapshot(Map.Entry<String, Double> gauge, String help) {
    var value = GaugeDataPointSnapshot.builder().value(gauge.getValue()).build();
    return GaugeSnapshot.builder().name(escape(gauge.getKey())).help(help).dataPoint(value).build();
  }

  /// Registers an info metric: a gauge that is always 1 and has the information in its label.
  public void info(String name, String help, String label, String value) {
    gauge(name, help, label).labelValues(value).set(1);
  }

  /// Registers a histogram of seconds.
  ///
  /// @param start upper bound of the first bucket, in seconds
  /// @param buckets number of buckets, each with twice the upper bound of the previous one
  public Histogram histogram(
      String name, String help, double start, int buckets, String... labels) {
    return histogram(name, help, start, buckets).labelNames(labels).register(registry);
  }

  /// Registers a histogram of seconds with the default buckets of Prometheus' client libraries,
  /// from 5 ms to 10 s.
  Histogram plainHistogram(String name, String help, String... labels) {
    return histogramOf(name, help).labelNames(labels).register(registry);
  }

  private static Histogram.Builder histogram(String name, String help, double start, int buckets) {
    return histogramOf(name, help)
        .classicUpperBounds(
            DoubleStream.iterate(start, bound -> 2 * bound).limit(buckets).toArray());
  }

  private static Histogram.Builder histogramOf(String name, String help) {
    return Histogram.builder().name(escape(name)).help(help).classicOnly().withoutExemplars();
  }

  /// The value of a gauge or counter without labels; empty if it is not registered.
  ///
  /// @param name without `_total`
  public OptionalDouble value(String name) {
    return registry.scrape(escape(name)::equals).stream()
        .flatMap(metric -> metric.getDataPoints().stream())
        .mapToDouble(Metrics::value)
        .findFirst();
  }

  private static double value(DataPointSnapshot point) {
    return switch (point) {
      case GaugeDataPointSnapshot gauge -> gauge.getValue();
      case CounterDataPointSnapshot counter -> counter.getValue();
      default -> Double.NaN;
    };
  }

  /// All metrics in Prometheus' text format.
  public byte[] scrape() {
    var text = new ByteArrayOutputStream(1 << 16);
    text.writeBytes(text(unsuffixed).replace("_total", "").getBytes(StandardCharsets.UTF_8));
    text.writeBytes(text(registry).getBytes(StandardCharsets.UTF_8));
    return text.toByteArray();
  }

  private static String text(PrometheusRegistry registry) {
    try {
      var out = new ByteArrayOutputStream(1 << 16);
      WRITER.write(out, registry.scrape());
      return out.toString(StandardCharsets.UTF_8)
          .lines()
          .map(line -> GoNumbers.rewrite(unescape(line)) + "\n")
          .collect(Collectors.joining());
    } catch (IOException inMemory) {
      throw new UncheckedIOException(inMemory);
    }
  }
}
