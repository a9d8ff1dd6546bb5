package sampo.node;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import sampo.api.EventLoops;
import sampo.api.MemberServices;
import sampo.api.dashboard.Dashboard;
import sampo.api.dashboard.DashboardSettings;
import sampo.api.gateway.Gateway;
import sampo.api.grpc.InProcessServer;
import sampo.api.grpc.call.InFlightCalls;
import sampo.api.http.AccessRules;
import sampo.api.http.HttpConnections;
import sampo.api.http.HttpLimits;
import sampo.api.http.MemberHealth;
import sampo.api.http.Routes;
import sampo.api.http.StreamEndpoint;
import sampo.components.MemberComponents;
import sampo.monitoring.metrics.GrpcMetrics;
import sampo.service.request.MemberContext;

/// The services of a member over HTTP/1.1: health checks, metrics and the JSON gateway.
final class HttpServices implements AutoCloseable {

  private final HttpConnections connections;
  private final HttpConnections observing;
  private final @Nullable InProcessServer services;
  private final ExecutorService jsonReader;

  private HttpServices(
      HttpConnections connections,
      HttpConnections observing,
      @Nullable InProcessServer services,
      ExecutorService jsonReader) {
    this.connections = connections;
    this.observing = observing;
    this.services = services;
    this.jsonReader = jsonReader;
  }

  /// Opens the gateway's way to the gRPC services, if the gateway is on.
  static HttpServices open(
      MemberComponents parts,
      MemberContext member,
      MemberServices services,
      GrpcMetrics grpcMetrics,
      InFlightCalls inFlight)
      throws IOException {
    var settings = parts.settings().service().http();
    int maxMessageBytes = member.limits().maxMessageBytes();
    var limits = HttpLimits.of(parts.config().file(), maxMessageBytes);
    var access = access(parts, member);
    var memory = member.memory();
    var routes = routes(parts, member, services);
    var monitoring =
        new HttpConnections.Site(routes.observing(), StreamEndpoint.NONE, access.forAnyAddress());
    var observing = new HttpConnections(monitoring, limits, memory, member.time());
    var jsonReader =
        Executors.newSingleThreadExecutor(new DefaultThreadFactory("json-requests", true));
    if (!settings.gateway()) {
      var site = new HttpConnections.Site(routes, StreamEndpoint.NONE, access);
      return new HttpServices(
          new HttpConnections(site, limits, memory, member.time()), observing, null, jsonReader);
    }
    var inside =
        InProcessServer.open(
            member,
            services,
            grpcMetrics,
            maxMessageBytes,
            inFlight,
            untilEnded(member.bulkReads()));
    var gateway =
        new Gateway(
            inside.channel(), jsonReader, limits.maxBodyBytes(), memory, member.permissions());
    var site = new HttpConnections.Site(gateway.below(routes), gateway, access, gateway);
    return new HttpServices(
        new HttpConnections(site, limits, memory, member.time()), observing, inside, jsonReader);
  }

  /// The paths for monitoring, and the web page if it is on.
  private static Routes routes(
      MemberComponents parts, MemberContext member, MemberServices services) {
    var health =
        new MemberHealth(member, services.kv(), services.maintenance(), parts.disk()::isFull);
    var routes = Routes.of(health, parts.instruments().registry(), member.bulkReads());
    var settings =
        DashboardSettings.of(parts.config().file(), parts.settings().service().http().hosts());
    var reports = parts.instruments().reports();
    return settings.enabled()
        ? new Dashboard(member, services, settings, reports).below(routes)
        : routes;
  }

  /// With the gateway and auth both on, a connection whose certificate names a user is rejected,
  /// unless that user logs in by it. Its requests would otherwise run without that user.
  private static AccessRules access(MemberComponents parts, MemberContext member) {
    var settings = parts.settings().service().http();
    Predicate<SSLSession> refused =
        session ->
            settings.gateway()
                && member.permissions().areEnforced()
                && parts.certificates().userOf(session) != null;
    return new AccessRules(
        Set.copyOf(settings.hosts()),
        Set.copyOf(settings.cors()),
        refused,
        parts.certificates()::userOf,
        settings.certificateLogin(),
        false);
  }

  /// Drops the responses that arrive after the executor has stopped: their clients are gone.
  private static Executor untilEnded(Executor executor) {
    return work -> {
      try {
        executor.execute(work);
      } catch (RejectedExecutionException ended) {
        return;
      }
    };
  }

  /// Serves everything.
  HttpConnections connections() {
    return connections;
  }

  /// Serves only health checks and metrics.
  HttpConnections observing() {
    return observing;
  }

  /// The thread of the gateway's calls, if the gateway is on.
  Stream<EventLoops> threads() {
    return Stream.ofNullable(services).map(InProcessServer::thread);
  }

  /// Closes each connection after the response that it waits for.
  void shutdown() {
    connections.shutdown();
    observing.shutdown();
  }

  /// Whether all connections are closed.
  boolean isClosed() {
    return connections.areClosed() && observing.areClosed();
  }

  /// Cancels all calls and closes all connections.
  @Override
  public void close() {
    connections.close();
    observing.close();
    if (services != null) {
      services.close();
    }
    jsonReader.shutdownNow();
  }
}
