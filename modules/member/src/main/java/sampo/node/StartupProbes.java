package sampo.node;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.api.ConnectionLimit;
import sampo.api.dashboard.Dashboard;
import sampo.api.dashboard.DashboardSettings;
import sampo.api.http.AccessRules;
import sampo.api.http.Endpoint;
import sampo.api.http.HttpConnections;
import sampo.api.http.HttpLimits;
import sampo.api.http.HttpPorts;
import sampo.api.http.Request;
import sampo.api.http.Response;
import sampo.api.http.StreamEndpoint;
import sampo.components.Certificates;
import sampo.components.CloseStack;
import sampo.components.NodeConfig;
import sampo.config.HttpUrl;
import sampo.config.InvalidSettings;
import sampo.config.Settings;
import sampo.health.OwnMachine;
import sampo.memory.ClientMemory;
import sampo.monitoring.metrics.Metrics;
import sampo.remedy.Remedy;
import sampo.remedy.Supervisor;
import sampo.startup.Decision;
import sampo.util.time.Time;

/// Responds over HTTP/1.1 while a process restores a backup or waits for the others.
///
/// 1. At `--listen-metrics-urls` it is live, so that no probe ends it, and not ready.
/// 2. Once a wait has lasted, the client URLs tell its reason to `sampo doctor` and the page. All
///    probes fail there, and connections of gRPC are closed, so clients go to another member at
///    once.
final class StartupProbes implements AutoCloseable {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");
  private static final int CONNECTIONS = 100;
  private static final int BODY_BYTES = 1024;

  /// Scripts take an open client port for a started member, so a usual startup opens none.
  private static final Duration USUAL_WAIT = Duration.ofSeconds(10);

  /// A reason that is not repeated for so long has given way to work, such as a restore.
  private static final Duration OUTDATED = Duration.ofSeconds(30);

  private record Shown(String reason, List<Remedy> remedies, long firstNanos, long lastNanos) {}

  private static final Shown AT_WORK =
      new Shown(
          "restores a backup, or waits for the others: its log has the details", List.of(), 0, 0);

  private final CloseStack open = new CloseStack();
  private final Settings settings;
  private final Supervisor supervisor;
  private final Time time;
  private final Certificates tls;
  private final HttpPorts ports;
  private volatile @Nullable Shown shown;
  private boolean isAtClientUrls;

  /// @throws InvalidSettings if the member could not listen at its URLs
  StartupProbes(Settings settings, Time time) {
    this.settings = settings;
    this.supervisor = OwnMachine.of(settings).supervisor();
    this.time = time;
    this.tls = open.add(Certificates.open(settings, new NodeConfig(settings), new Metrics()));
    this.ports = open.add(HttpPorts.inPlaceOfGrpc());
    try {
      var http = settings.service().http();
      var access = new AccessRules(Set.copyOf(http.hosts()), Set.of(), _ -> false);
      listen(http.metricsUrls(), Endpoint.now(this::probe), access.forAnyAddress());
    } catch (IOException taken) {
      open.close();
      throw new InvalidSettings("cannot listen for probes: " + taken.getMessage());
    }
  }

  private void listen(Collection<HttpUrl> urls, Endpoint endpoint, AccessRules access)
      throws IOException {
    var site = new HttpConnections.Site(endpoint, StreamEndpoint.NONE, access);
    var http =
        open.add(
            new HttpConnections(site, HttpLimits.of(BODY_BYTES), ClientMemory.unlimited(), time));
    var limit = new ConnectionLimit(CONNECTIONS);
    for (HttpUrl url : urls) {
      ports.listen(PortCheck.address(url), tls.clients(url), http, limit);
    }
  }

  /// Tells each request why the member waits.
  void show(Decision.Wait wait, List<Remedy> remedies) {
    long now = time.nanoTime();
    var before = shown;
    long first = before == null ? now : before.firstNanos;
    shown = new Shown(withoutLocation(wait), remedies, first, now);
    if (!isAtClientUrls && now - first >= USUAL_WAIT.toNanos()) {
      isAtClientUrls = true;
      listenAtClientUrls();
    }
  }

  /// No login can be checked yet, and only root may see the backup location and its errors.
  private String withoutLocation(Decision.Wait wait) {
    if (wait.cause() == Decision.Cause.LOCATION) {
      return ("waits, and bootstraps no empty cluster: the backups of %s cannot be read, restored"
              + " or written to. Its log has the error")
          .formatted(wait.members());
    }
    return wait.reason().replaceAll("(?<=\\s)(s3:/)?/\\S*[^\\s.,:;]", "its backup location");
  }

  /// Why the member has not started, without a subject. Everybody may read it.
  String reason() {
    var now = current();
    return Supervisor.inProse(now.reason, now.remedies);
  }

  private Shown current() {
    var last = shown;
    return last == null || time.nanoTime() - last.lastNanos > OUTDATED.toNanos() ? AT_WORK : last;
  }

  private Supervisor.Explained explained() {
    var now = current();
    return supervisor.explain(now.reason, now.remedies);
  }

  private void listenAtClientUrls() {
    var http = settings.service().http();
    if (!DashboardSettings.of(new NodeConfig(settings).file(), List.of()).enabled()) {
      return;
    }
    // Of two URLs that share a port, the one with TLS is served.
    var urls =
        Stream.concat(settings.listenClientUrls().stream(), http.httpUrls().stream())
            .filter(url -> !url.isUnixSocket())
            .collect(
                Collectors.toMap(PortCheck::address, url -> url, (a, b) -> a.secure() ? a : b));
    var access = new AccessRules(Set.copyOf(http.hosts()), Set.copyOf(http.cors()), _ -> false);
    try {
      listen(urls.values(), Dashboard.whileWaiting(this::explained, this::text), access);
    } catch (IOException taken) {
      LOGGER.warn("cannot say at the client URLs why this member waits: {}", taken.getMessage());
    }
  }

  private String text() {
    return "this member " + explained().lines();
  }

  private Response probe(Request request) {
    return request.path().equals("/livez")
        ? Response.failure(HttpResponseStatus.OK, "ok")
        : Response.failure(HttpResponseStatus.SERVICE_UNAVAILABLE, text());
  }

  @Override
  public void close() {
    open.close();
  }
}
