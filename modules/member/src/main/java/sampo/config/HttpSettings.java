package sampo.config;

import java.util.List;
import java.util.Locale;

/// The settings of HTTP/1.1.
///
/// @param metricsUrls URLs that serve only metrics and health checks (`--listen-metrics-urls`)
/// @param httpUrls URLs that serve only HTTP/1.1. If there are any, the URLs of gRPC do not serve
///   it (`--listen-client-http-urls`).
/// @param cors origins of web pages that may send requests; `*` for any (`--cors`)
/// @param hosts host names that requests without TLS may have; `*` for any (`--host-whitelist`)
/// @param gateway whether the JSON gateway is on (`--enable-grpc-gateway`)
/// @param certificateLogin whether a client certificate logs in there (`--grpc-gateway-cert-auth`)
/// @param metrics the number of metrics (`--metrics`)
public record HttpSettings(
    List<HttpUrl> metricsUrls,
    List<HttpUrl> httpUrls,
    List<String> cors,
    List<String> hosts,
    boolean gateway,
    boolean certificateLogin,
    Metrics metrics) {

  /// The values of `--metrics`.
  public enum Metrics {
    BASIC,
    /// Adds the latency of every gRPC method.
    EXTENSIVE;

    /// An empty flag counts as `basic`.
    ///
    /// @throws InvalidSettings if the flag is neither `basic` nor `extensive`
    public static Metrics of(String flag) {
      return switch (flag.toLowerCase(Locale.ROOT)) {
        case "", "basic" -> BASIC;
        case "extensive" -> EXTENSIVE;
        default ->
            throw new InvalidSettings("--metrics is basic or extensive, not \"" + flag + "\"");
      };
    }
  }

  /// @throws InvalidSettings if no socket can be bound to a URL
  public HttpSettings {
    metricsUrls = Urls.bindable("--listen-metrics-urls", metricsUrls);
    httpUrls = Urls.bindable("--listen-client-http-urls", httpUrls);
    cors = List.copyOf(cors);
    hosts = List.copyOf(hosts);
  }

  /// Whether HTTP/1.1 is served at the URLs of gRPC too.
  public boolean besideGrpc() {
    return httpUrls.isEmpty();
  }
}
