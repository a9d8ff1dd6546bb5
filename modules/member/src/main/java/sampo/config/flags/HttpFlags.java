package sampo.config.flags;

import java.util.List;
import picocli.CommandLine.Option;
import sampo.config.HttpSettings;
import sampo.config.Urls;

/// The flags of HTTP/1.1.
final class HttpFlags {

  @Option(
      names = "--listen-metrics-urls",
      paramLabel = "URL[,URL]",
      defaultValue = "",
      description = "Additional URLs that serve only /metrics, /health, /livez and /readyz.")
  private String metricsUrls = "";

  @Option(
      names = "--listen-client-http-urls",
      paramLabel = "URL[,URL]",
      defaultValue = "",
      description = "URLs that serve HTTP/1.1; --listen-client-urls then serves only gRPC.")
  private String httpUrls = "";

  @Option(
      names = "--cors",
      paramLabel = "ORIGIN[,ORIGIN]",
      split = ",",
      defaultValue = "*",
      description = "Origins allowed for cross-origin requests (default: *).")
  private List<String> cors = List.of();

  @Option(
      names = "--host-whitelist",
      paramLabel = "HOST[,HOST]",
      split = ",",
      defaultValue = "*",
      description =
          "Host names accepted in HTTP requests without TLS (default: *). --listen-metrics-urls"
              + " also accepts IP addresses and localhost.")
  private List<String> hosts = List.of();

  @Option(
      names = "--enable-grpc-gateway",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "true",
      description = "Serve the JSON gateway over HTTP (default: true).")
  private boolean gateway;

  @Option(
      names = "--grpc-gateway-cert-auth",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      description =
          "With --client-cert-auth: a client certificate logs in at the JSON gateway too, except"
              + " in a browser (etcd has no such flag).")
  private boolean certificateLogin;

  @Option(
      names = "--metrics",
      paramLabel = "basic|extensive",
      defaultValue = "basic",
      description = "Level of detail of the metrics (default: ${DEFAULT-VALUE}).")
  private String metrics = "";

  HttpSettings settings() {
    return new HttpSettings(
        Urls.parseForClients("--listen-metrics-urls", metricsUrls),
        Urls.parseForClients("--listen-client-http-urls", httpUrls),
        cors,
        hosts,
        gateway,
        certificateLogin,
        HttpSettings.Metrics.of(metrics));
  }
}
