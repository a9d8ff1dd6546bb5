package sampo.tools.bench;

import com.google.gson.JsonPrimitive;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/// The results of a run.
///
/// @param name the name of the workload
/// @param connections the number of HTTP/2 connections
/// @param clients the number of requests in flight
/// @param seconds the time from the first counted request to the last response
/// @param micros the latencies of the successful requests, in microseconds
/// @param pauseMicros the longest time in which no client received a successful response, in
///   microseconds
/// @param failures the number of failures by status and description
/// @param cpuMicros the CPU time that the load generator used in this time, in microseconds
public record Report(
    String name,
    int connections,
    int clients,
    double seconds,
    Histogram micros,
    double pauseMicros,
    Map<String, Long> failures,
    double cpuMicros) {

  /// Returns the number of successful requests.
  public long succeeded() {
    return micros.getTotalCount();
  }

  /// Returns the number of failed requests.
  public long failed() {
    return failures.values().stream().mapToLong(Long::longValue).sum();
  }

  /// Returns the number of successful requests per second.
  public double rate() {
    return seconds > 0 ? succeeded() / seconds : 0;
  }

  /// Returns the CPU time of the load generator for each request, in microseconds.
  public double cpuMicrosPerRequest() {
    long requests = succeeded() + failed();
    return requests == 0 ? 0 : cpuMicros / requests;
  }

  /// Returns a few lines for people.
  public String text() {
    String failed =
        failures.entrySet().stream()
            .map(e -> String.format(Locale.ROOT, "%n  %,d x %s", e.getValue(), e.getKey()))
            .collect(Collectors.joining());
    return String.format(
        Locale.ROOT,
        """
        %s: %,.0f/s  (%,d in %.2f s, %,d clients on %d connections)
        latency ms: mean %.2f  p50 %.2f  p90 %.2f  p95 %.2f  p99 %.2f  p99.9 %.2f  max %.2f
        longest time without a response: %.0f ms
        errors: %,d%s
        load generator: %.1f us of CPU a request\
        """,
        name,
        rate(),
        succeeded(),
        seconds,
        clients,
        connections,
        micros.getMean() / 1000,
        ms(50),
        ms(90),
        ms(95),
        ms(99),
        ms(99.9),
        micros.getMaxValue() / 1000.0,
        pauseMicros / 1000,
        failed(),
        failed,
        cpuMicrosPerRequest());
  }

  /// Returns one line of JSON for scripts; latencies are in milliseconds.
  public String json() {
    String failed =
        failures.entrySet().stream()
            .map(e ->
                new JsonPrimitive(e.getKey().replaceAll("\\p{Cntrl}", " ")) + ":" + e.getValue())
            .collect(Collectors.joining(",", "{", "}"));
    return String.format(
        Locale.ROOT,
        "{\"name\":\"%s\",\"clients\":%d,\"conns\":%d,\"seconds\":%.3f,\"ops\":%d,"
            + "\"ops_per_s\":%.1f,\"mean_ms\":%.3f,\"p50_ms\":%.3f,\"p90_ms\":%.3f,"
            + "\"p95_ms\":%.3f,\"p99_ms\":%.3f,\"p99_9_ms\":%.3f,\"max_ms\":%.3f,"
            + "\"pause_ms\":%.3f,"
            + "\"errors\":%d,\"errors_by_text\":%s,\"cpu_us_per_op\":%.1f}",
        name,
        clients,
        connections,
        seconds,
        succeeded(),
        rate(),
        micros.getMean() / 1000,
        ms(50),
        ms(90),
        ms(95),
        ms(99),
        ms(99.9),
        micros.getMaxValue() / 1000.0,
        pauseMicros / 1000,
        failed(),
        failed,
        cpuMicrosPerRequest());
  }

  private double ms(double percentile) {
    return micros.getValueAtPercentile(percentile) / 1000.0;
  }
}
