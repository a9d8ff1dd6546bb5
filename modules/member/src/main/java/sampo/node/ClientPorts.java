package sampo.node;

import static java.util.stream.Collectors.toList;

import com.typesafe.config.Config;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.api.ConnectionLimit;
import sampo.api.EventLoops;
import sampo.api.MemberServices;
import sampo.api.dashboard.DashboardSettings;
import sampo.api.dashboard.ReportRequests;
import sampo.api.grpc.GrpcServer;
import sampo.api.grpc.call.InFlightCalls;
import sampo.api.grpc.port.Port;
import sampo.api.http.HttpConnections;
import sampo.api.http.HttpLimits;
import sampo.api.http.HttpPorts;
import sampo.components.Certificates;
import sampo.components.CloseStack;
import sampo.components.MemberComponents;
import sampo.config.HttpSettings;
import sampo.config.HttpUrl;
import sampo.config.ThreadCount;
import sampo.memory.ClientMemory;
import sampo.monitoring.metrics.GrpcMetrics;
import sampo.monitoring.metrics.SlowCalls;
import sampo.service.request.MemberContext;
import sampo.util.time.Time;

/// The ports at which a member serves its clients.
///
/// gRPC and HTTP/1.1 share the client URLs, unless HTTP/1.1 has URLs of its own. Health checks and
/// metrics may have additional URLs.
final class ClientPorts implements AutoCloseable {

  /// How long a new connection may take to send its first bytes.
  private static final Duration FIRST_BYTES = Duration.ofSeconds(10);

  /// The file descriptors of a member besides those of clients and of open tables: libraries, the
  /// journal, sockets of peers.
  private static final int OWN_FILES = 512;

  /// The connections at ports for monitoring only, which is needed most when clients have taken
  /// everything else.
  private static final int MONITORS = 100;

  private final GrpcServer grpc;
  private final HttpPorts httpPorts;
  private final HttpServices http;
  private final InFlightCalls inFlight;
  private final Time time;

  private ClientPorts(
      GrpcServer grpc, HttpPorts httpPorts, HttpServices http, InFlightCalls inFlight, Time time) {
    this.grpc = grpc;
    this.httpPorts = httpPorts;
    this.http = http;
    this.inFlight = inFlight;
    this.time = time;
  }

  /// Listens at every URL.
  ///
  /// @throws IOException if an address cannot be bound
  static ClientPorts open(
      MemberComponents parts,
      MemberContext member,
      MemberServices services,
      ConnectionLimit.Handshakes handshakes)
      throws IOException {
    var settings = parts.settings().service().http();
    var inFlight = new InFlightCalls(member.time());
    var metrics = grpcMetrics(parts);
    var http = HttpServices.open(parts, member, services, metrics, inFlight);
    var limit =
        limit(parts.config().file(), member.memory()).onlyIf(member.permissions()::servesClients);
    limit.withReserve(member.time()).telling(handshakes).register(parts.instruments().registry());
    var open = new CloseStack();
    open.add(http);
    try {
      var besideGrpc = settings.besideGrpc() ? http.connections() : null;
      var reports =
          new ReportRequests(member, services.members()::list, parts.instruments().reports());
      boolean hasReports = DashboardSettings.of(parts.config().file(), List.of()).enabled();
      var grpc =
          open.add(
              GrpcServer.start(
                  port(parts, limit),
                  member,
                  services,
                  metrics,
                  inFlight,
                  besideGrpc,
                  hasReports ? reports::call : null));
      var ports = new ClientPorts(grpc, open.add(new HttpPorts()), http, inFlight, member.time());
      ports.listen(settings.httpUrls(), parts.certificates(), http.connections(), limit);
      var monitors = new ConnectionLimit(MONITORS).telling(handshakes);
      ports.listen(settings.metricsUrls(), parts.certificates(), http.observing(), monitors);
      return ports;
    } catch (IOException | RuntimeException | Error failed) {
      open.close();
      throw failed;
    }
  }

  private static GrpcMetrics grpcMetrics(MemberComponents parts) {
    var service = parts.settings().service();
    boolean timed = service.http().metrics() == HttpSettings.Metrics.EXTENSIVE;
    var slow = new SlowCalls(service.watch().slowUnary(), parts.time()::nanoTime);
    return new GrpcMetrics(parts.instruments().registry(), timed, slow);
  }

  private static ConnectionLimit limit(Config file, ClientMemory memory) {
    return ConnectionLimit.leaving(
        file.getInt("sampo.limits.max-connections"),
        file.getInt("sampo.store.open-tables") + OWN_FILES,
        memory);
  }

  private void listen(
      List<HttpUrl> urls,
      Certificates certificates,
      HttpConnections connections,
      ConnectionLimit limit)
      throws IOException {
    for (HttpUrl url : urls) {
      httpPorts.listen(PortCheck.address(url), certificates.clients(url), connections, limit);
    }
  }

  private static Port port(MemberComponents parts, ConnectionLimit limit) {
    var connections = parts.settings().service().connections();
    int maxMessageBytes = parts.config().limits().maxMessageBytes();
    return new Port(
        sockets(parts),
        ThreadCount.CONNECTIONS.in(parts.config().file()),
        maxMessageBytes,
        HttpLimits.of(parts.config().file(), maxMessageBytes).maxHeaderListBytes(),
        (int) Math.min(connections.maxConcurrentStreams(), Integer.MAX_VALUE),
        connections.minPingInterval(),
        false,
        connections.pingAfter(),
        connections.pingTimeout(),
        FIRST_BYTES,
        limit);
  }

  /// The sockets of the client URLs. An `http` URL and an `https` URL can share one.
  private static List<Port.Socket> sockets(MemberComponents parts) {
    return parts.settings().listenClientUrls().stream()
        .collect(Collectors.groupingBy(PortCheck::address, LinkedHashMap::new, toList()))
        .entrySet()
        .stream()
        .map(shared -> {
          var secure = shared.getValue().stream().filter(HttpUrl::secure).findFirst();
          return new Port.Socket(
              shared.getKey(),
              secure.map(parts.certificates()::clients).orElse(null),
              !shared.getValue().stream().allMatch(HttpUrl::secure));
        })
        .toList();
  }

  /// The addresses at which gRPC is served.
  List<String> addresses() {
    return grpc.addresses();
  }

  /// The threads of all ports.
  List<EventLoops> threads() {
    var ofPorts = Stream.concat(grpc.threads().stream(), Stream.of(httpPorts.thread()));
    return Stream.concat(ofPorts, http.threads()).toList();
  }

  /// Accepts no more connections, ends streams and requests that may wait without limit, and waits
  /// for the other calls in flight.
  ///
  /// @param grace how long they may take
  void shutdown(Duration grace) {
    long deadline = time.nanoTime() + grace.toNanos();
    httpPorts.stopAccepting();
    grpc.shutdown();
    http.shutdown();
    inFlight.closeStreams();
    try {
      inFlight.await(() -> http.isClosed() && grpc.isTerminated(), deadline);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /// Cancels the calls that are left and closes all connections.
  @Override
  public void close() {
    http.close();
    httpPorts.close();
    grpc.close();
  }
}
