package sampo.monitoring.metrics;

import io.prometheus.metrics.core.datapoints.CounterDataPoint;
import io.prometheus.metrics.core.datapoints.DistributionDataPoint;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Metrics of the gRPC services: calls and messages by method, payload bytes, and slow calls.
public final class GrpcMetrics {

  /// The names of gRPC's status codes in Go, by their numbers.
  private static final List<String> CODES =
      List.of(
          "OK",
          "Canceled",
          "Unknown",
          "InvalidArgument",
          "DeadlineExceeded",
          "NotFound",
          "AlreadyExists",
          "PermissionDenied",
          "ResourceExhausted",
          "FailedPrecondition",
          "Aborted",
          "OutOfRange",
          "Unimplemented",
          "Internal",
          "Unavailable",
          "DataLoss",
          "Unauthenticated");

  /// Limit of the distinct client versions in labels. A client can send any text as its version.
  private static final int MAX_CLIENT_VERSIONS = 64;

  /// The `API` label of the streams whose failures etcd counts, by service and method.
  private static final Map<String, String> FAILURE_LABELS =
      Map.of(
          "etcdserverpb.Watch/Watch",
          "watch",
          "etcdserverpb.Lease/LeaseKeepAlive",
          "lease-keepalive");

  private static final double NANOS_PER_SECOND = 1e9;

  private final SlowCalls slow;
  private final @Nullable Histogram times;
  private final Counter started;
  private final Counter handled;
  private final Counter msgReceived;
  private final Counter msgSent;
  private final Counter requests;
  private final Counter streamFailures;
  private final CounterDataPoint receivedBytes;
  private final CounterDataPoint sentBytes;
  private final Map<String, CounterDataPoint> unaryByVersion = new ConcurrentHashMap<>();
  private final Map<String, CounterDataPoint> streamsByVersion = new ConcurrentHashMap<>();

  /// @param extensive whether the duration of calls is measured (`--metrics=extensive`)
  /// @param slow logs slow unary calls
  public GrpcMetrics(Metrics metrics, boolean extensive, SlowCalls slow) {
    this.slow = slow;
    times =
        extensive
            ? metrics.plainHistogram(
                "grpc_server_handling_seconds",
                "Time from the beginning of a call to its end.",
                "grpc_type",
                "grpc_service",
                "grpc_method")
            : null;
    started = perMethod(metrics, "grpc_server_started_total", "Calls begun.");
    msgReceived =
        perMethod(metrics, "grpc_server_msg_received_total", "Messages received in calls.");
    msgSent = perMethod(metrics, "grpc_server_msg_sent_total", "Messages sent in calls.");
    handled = perMethod(metrics, "grpc_server_handled_total", "Calls ended.", "grpc_code");
    requests =
        metrics.counter(
            "etcd_server_client_requests_total",
            "Requests, by the version of the client.",
            "type",
            "client_api_version");
    streamFailures =
        metrics.counter(
            "etcd_network_server_stream_failures_total",
            "Streams ended because a message could not be read.",
            "Type",
            "API");
    receivedBytes =
        metrics.counter(
            "etcd_network_client_grpc_received_bytes_total",
            "Payload bytes received from gRPC clients.");
    sentBytes =
        metrics.counter(
            "etcd_network_client_grpc_sent_bytes_total", "Payload bytes sent to gRPC clients.");
  }

  private static Counter perMethod(Metrics metrics, String name, String help, String... more) {
    var method = Stream.of("grpc_type", "grpc_service", "grpc_method");
    var labels = Stream.concat(method, Stream.of(more)).toArray(String[]::new);
    return metrics.counter(name, help, labels);
  }

  /// Creates the metrics of a method, with the value 0.
  ///
  /// @param type `unary`, `client_stream`, `server_stream` or `bidi_stream`
  public Method method(String type, String service, String name) {
    var stream = FAILURE_LABELS.get(service + "/" + name);
    return new Method(
        times == null ? null : times.labelValues(type, service, name),
        stream == null ? null : streamFailures.labelValues("receive", stream),
        started.labelValues(type, service, name),
        msgReceived.labelValues(type, service, name),
        msgSent.labelValues(type, service, name),
        CODES.stream().map(code -> handled.labelValues(type, service, name, code)).toList());
  }

  /// Logs slow unary calls.
  public SlowCalls slow() {
    return slow;
  }

  /// Counts a unary request.
  ///
  /// @param clientVersion `unknown` if the client sent none
  public void unaryRequest(String clientVersion) {
    count(unaryByVersion, "unary", clientVersion);
  }

  /// Counts a stream.
  ///
  /// @param clientVersion `unknown` if the client sent none
  public void streamRequest(String clientVersion) {
    count(streamsByVersion, "stream", clientVersion);
  }

  private void count(Map<String, CounterDataPoint> byVersion, String type, String clientVersion) {
    var known = byVersion.get(clientVersion);
    if (known != null) {
      known.inc();
      return;
    }
    String version = byVersion.size() < MAX_CLIENT_VERSIONS ? clientVersion : "unknown";
    byVersion.computeIfAbsent(version, name -> requests.labelValues(type, name)).inc();
  }

  /// The metrics of one method.
  public final class Method {

    private final @Nullable DistributionDataPoint handling;
    private final @Nullable CounterDataPoint unreadable;
    private final CounterDataPoint startedCalls;
    private final CounterDataPoint receivedMessages;
    private final CounterDataPoint sentMessages;
    private final List<CounterDataPoint> handledByCode;

    private Method(
        @Nullable DistributionDataPoint handling,
        @Nullable CounterDataPoint unreadable,
        CounterDataPoint startedCalls,
        CounterDataPoint receivedMessages,
        CounterDataPoint sentMessages,
        List<CounterDataPoint> handledByCode) {
      this.handling = handling;
      this.unreadable = unreadable;
      this.startedCalls = startedCalls;
      this.receivedMessages = receivedMessages;
      this.sentMessages = sentMessages;
      this.handledByCode = handledByCode;
    }

    /// A call has started.
    ///
    /// @return the start time in [System#nanoTime] units, to pass to [#handled]
    public long started() {
      startedCalls.inc();
      return System.nanoTime();
    }

    /// A request message has been received.
    ///
    /// @param bytes size of its payload
    public void received(int bytes) {
      receivedMessages.inc();
      receivedBytes.inc(bytes);
    }

    /// A request message was malformed or too large, which ends the call.
    public void unreadable() {
      if (unreadable != null) {
        unreadable.inc();
      }
    }

    /// A response message has been sent.
    ///
    /// @param bytes size of its payload
    public void sent(int bytes) {
      sentMessages.inc();
      sentBytes.inc(bytes);
    }

    /// A call has ended.
    ///
    /// @param code gRPC status code, 0 to 16
    /// @param began the result of [#started]
    public void handled(int code, long began) {
      handledByCode.get(code).inc();
      if (handling != null) {
        handling.observe((System.nanoTime() - began) / NANOS_PER_SECOND);
      }
    }
  }
}
