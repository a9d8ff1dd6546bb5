package sampo.node;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import sampo.api.ConnectionLimit;
import sampo.api.http.AccessRules;
import sampo.api.http.Endpoint;
import sampo.api.http.HttpConnections;
import sampo.api.http.HttpLimits;
import sampo.api.http.HttpPorts;
import sampo.api.http.Request;
import sampo.api.http.Response;
import sampo.api.http.StreamEndpoint;
import sampo.config.HttpUrl;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.memory.ClientMemory;
import sampo.monitoring.metrics.Metrics;
import sampo.node.components.Certificates;
import sampo.node.components.CloseStack;
import sampo.node.components.NodeConfig;
import sampo.node.startup.Decision;
import sampo.util.time.Time;

/// Responds at `--listen-metrics-urls` while a process restores a backup or waits for the others:
/// it is live, so that no probe ends it, and not ready. The client URLs stay closed, so that
/// clients go to another member at once.
final class StartupProbes implements AutoCloseable {

  private static final int CONNECTIONS = 100;
  private static final int BODY_BYTES = 1024;

  private final CloseStack open = new CloseStack();
  private volatile String reason =
      "this member restores a backup, or waits for the others: its log has the details";

  /// @throws InvalidSettings if the member could not listen at its URLs
  StartupProbes(Settings settings, Time time) {
    var site =
        new HttpConnections.Site(
            Endpoint.now(this::respond), StreamEndpoint.NONE, AccessRules.OPEN);
    try {
      var tls = open.add(Certificates.open(settings, new NodeConfig(settings), new Metrics()));
      var ports = open.add(new HttpPorts());
      var http =
          open.add(
              new HttpConnections(site, HttpLimits.of(BODY_BYTES), ClientMemory.unlimited(), time));
      var limit = new ConnectionLimit(CONNECTIONS);
      for (HttpUrl url : settings.service().http().metricsUrls()) {
        ports.listen(PortCheck.address(url), tls.clients(url), http, limit);
      }
    } catch (IOException taken) {
      open.close();
      throw new InvalidSettings("cannot listen for probes: " + taken.getMessage());
    }
  }

  /// Tells each probe why the member waits.
  void show(Decision.Wait wait) {
    reason = "this member " + wait.reason();
  }

  private Response respond(Request request) {
    return request.path().equals("/livez")
        ? Response.failure(HttpResponseStatus.OK, "ok")
        : Response.failure(HttpResponseStatus.SERVICE_UNAVAILABLE, reason);
  }

  @Override
  public void close() {
    open.close();
  }
}
