package sampo.api.grpc;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import process.fixture.Member;
import sampo.api.ConnectionLimit;
import sampo.api.dashboard.Dashboard;
import sampo.api.dashboard.DashboardSettings;
import sampo.api.dashboard.Reports;
import sampo.api.gateway.Gateway;
import sampo.api.grpc.call.InFlightCalls;
import sampo.api.grpc.port.Port;
import sampo.api.http.AccessRules;
import sampo.api.http.HttpConnections;
import sampo.api.http.HttpLimits;
import sampo.api.http.MemberHealth;
import sampo.api.http.Routes;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.JvmMember;
import sampo.memory.ClientMemory;
import sampo.monitoring.metrics.GrpcMetrics;
import sampo.monitoring.metrics.Metrics;
import sampo.monitoring.metrics.SlowCalls;
import sampo.node.observe.MemberMetrics;
import sampo.tls.LiveTls;

/// The client port of a [JvmMember] on the loopback interface. Clients connect over real sockets.
public final class ClientPort implements AutoCloseable {

  /// The usual limit for first bytes and HTTP/1.1 requests. gRPC and Netty apply it to handshakes
  /// in real time, so it is longer than a test waits.
  public static final Duration TIMEOUT = Member.TIMEOUT.multipliedBy(2);

  private final JvmMember member;
  private final ConnectionLimit connections;
  private final Metrics metrics = new Metrics();
  private final GrpcMetrics grpcMetrics;
  private final Reports reports = new Reports();
  private final InFlightCalls inFlight;
  private final InProcessServer inProcess;
  private final HttpConnections http;
  private final GrpcServer server;
  private final ManagedChannel channel;

  public ClientPort() {
    this(TIMEOUT);
  }

  /// A member with its own limits for the memory of clients.
  public ClientPort(ClientMemory memory) {
    this(JvmMember.start(memory));
  }

  /// Closes the member with the port.
  public ClientPort(JvmMember member) {
    this(member, TIMEOUT, AccessRules.OPEN, null, SlowCalls.NONE, true);
  }

  /// @param timeout limit for the first bytes of a connection and for each HTTP/1.1 request
  public ClientPort(Duration timeout) {
    this(timeout, AccessRules.OPEN, null, SlowCalls.NONE);
  }

  /// @param access the rules of access over HTTP/1.1
  public ClientPort(Duration timeout, AccessRules access) {
    this(timeout, access, null, SlowCalls.NONE);
  }

  /// A member with two ports, the first with TLS. Users by certificate may not use the JSON
  /// gateway.
  public ClientPort(Duration timeout, LiveTls tls) {
    this(
        timeout,
        new AccessRules(Set.of(), Set.of(), session -> tls.certificateUser(session) != null),
        tls,
        SlowCalls.NONE);
  }

  /// @param slow logs slow calls
  public ClientPort(SlowCalls slow) {
    this(TIMEOUT, AccessRules.OPEN, null, slow);
  }

  /// A member with TLS whose leases expire in real time.
  public static ClientPort inRealTime(LiveTls tls) {
    return new ClientPort(
        JvmMember.startInRealTime(), TIMEOUT, AccessRules.OPEN, tls, SlowCalls.NONE, true);
  }

  /// A member that serves only gRPC.
  ///
  /// @param tls for the first of two ports; null for one port without TLS
  public static ClientPort withoutHttp(Duration timeout, @Nullable LiveTls tls) {
    return new ClientPort(timeout, AccessRules.OPEN, tls, SlowCalls.NONE, false);
  }

  private ClientPort(Duration timeout, AccessRules access, @Nullable LiveTls tls, SlowCalls slow) {
    this(timeout, access, tls, slow, true);
  }

  private ClientPort(
      Duration timeout,
      AccessRules access,
      @Nullable LiveTls tls,
      SlowCalls slow,
      boolean withHttp) {
    this(JvmMember.start(), timeout, access, tls, slow, withHttp);
  }

  private ClientPort(
      JvmMember member,
      Duration timeout,
      AccessRules access,
      @Nullable LiveTls tls,
      SlowCalls slow,
      boolean withHttp) {
    this(member, timeout, access, tls, slow, withHttp, new ConnectionLimit(10_000));
  }

  /// A member with its own limits for memory and connections.
  ClientPort(ClientMemory memory, ConnectionLimit connections) {
    this(
        JvmMember.start(memory),
        TIMEOUT,
        AccessRules.OPEN,
        null,
        SlowCalls.NONE,
        true,
        connections);
  }

  private ClientPort(
      JvmMember member,
      Duration timeout,
      AccessRules access,
      @Nullable LiveTls tls,
      SlowCalls slow,
      boolean withHttp,
      ConnectionLimit connections) {
    this.connections = connections;
    this.member = member;
    inFlight = new InFlightCalls(member.context().time());
    grpcMetrics = new GrpcMetrics(metrics, true, slow);
    var context = member.context();
    MemberMetrics.register(metrics, context, member.raftRequests(), member.pending());
    MemberMetrics.register(metrics, member.maintenance());
    MemberMetrics.register(metrics, member.hub());
    var health = new MemberHealth(context, member.kv(), member.maintenance(), () -> false);
    var max = context.limits().maxMessageBytes();
    var limits = HttpLimits.of(max);
    inProcess = open(max);
    var memory = context.memory();
    var gateway =
        new Gateway(
            inProcess.channel(),
            context.bulkReads(),
            limits.maxBodyBytes(),
            memory,
            context.permissions());
    var page =
        new Dashboard(
            context,
            member.services(),
            new DashboardSettings(true, false, false, List.of()),
            reports);
    var routes = page.below(gateway.below(Routes.of(health, metrics, context.bulkReads())));
    http =
        new HttpConnections(
            new HttpConnections.Site(routes, gateway, access, gateway),
            new HttpLimits(
                limits.maxLineBytes(),
                limits.maxHeaderBytes(),
                limits.maxBodyBytes(),
                timeout,
                limits.idleTimeout()),
            memory,
            member.context().time());
    server = start(max, timeout, tls, withHttp ? http : null);
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.port())
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  private InProcessServer open(int maxMessageBytes) {
    var context = member.context();
    try {
      return InProcessServer.open(
          context, member.services(), grpcMetrics, maxMessageBytes, inFlight, context.bulkReads());
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  /// The numbers are the defaults of etcd.
  private GrpcServer start(
      int maxMessageBytes,
      Duration timeout,
      @Nullable LiveTls tls,
      @Nullable HttpConnections withHttp) {
    var any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try {
      return GrpcServer.start(
          new Port(
              tls == null
                  ? List.of(new Port.Socket(any, null))
                  : List.of(new Port.Socket(any, tls), new Port.Socket(any, tls, true)),
              1,
              maxMessageBytes,
              Integer.MAX_VALUE,
              Duration.ofSeconds(5),
              false,
              Duration.ofHours(2),
              Duration.ofSeconds(20),
              timeout,
              connections),
          member.context(),
          member.services(),
          grpcMetrics,
          inFlight,
          withHttp,
          null);
    } catch (IOException taken) {
      throw new UncheckedIOException(taken);
    }
  }

  /// The port of a member with TLS that serves connections without TLS too.
  public int sharedPort() {
    return Integer.parseInt(server.addresses().getLast().replaceFirst(".*:", ""));
  }

  public JvmMember member() {
    return member;
  }

  public ManagedChannel channel() {
    return channel;
  }

  /// The reports that the web page shows.
  public Reports reports() {
    return reports;
  }

  public int port() {
    return server.port();
  }

  public String scrape() {
    return new String(metrics.scrape(), StandardCharsets.UTF_8);
  }

  /// Shuts down gracefully, as a member does on SIGTERM.
  ///
  /// @param grace how long calls in flight may take
  void shutdown(Duration grace) throws InterruptedException {
    long deadline = member.context().time().nanoTime() + grace.toNanos();
    server.shutdown();
    http.shutdown();
    inFlight.closeStreams();
    inFlight.await(this::isClosed, deadline);
  }

  /// Lets [#TIMEOUT] pass until the member closes a connection, and returns what it has sent.
  public byte[] readUntilTimeout(Socket socket) throws Exception {
    var received = new FutureTask<>(socket.getInputStream()::readAllBytes);
    Thread.startVirtualThread(received);
    Awaitility.await()
        .until(() -> {
          awaitSentBytes();
          member.time().jump(TIMEOUT);
          return received.isDone();
        });
    return received.get();
  }

  /// The port has one event loop. When it rejects a new connection, it has read the older ones.
  private void awaitSentBytes() throws IOException {
    try (var later = new Socket(InetAddress.getLoopbackAddress(), port())) {
      later.getOutputStream().write(0);
      var _ = later.getInputStream().readAllBytes();
    }
  }

  /// Sends the beginning of a handshake, and returns what arrives until the timeout of gRPC or
  /// Netty. If that expires before the bytes are read, the connection is reset.
  public byte[] abandonHandshake(byte[] beginning) throws IOException {
    var socket = new Socket(InetAddress.getLoopbackAddress(), port());
    try (socket) {
      socket.setSoTimeout((int) Member.TIMEOUT.toMillis());
      socket.getOutputStream().write(beginning);
      return socket.getInputStream().readAllBytes();
    } catch (SocketException reset) {
      return new byte[0];
    }
  }

  /// Whether all connections are closed.
  boolean isClosed() {
    return http.areClosed() && server.isTerminated();
  }

  /// Puts the keys `k00000`, `k00001` and so on, each with a value of zeros.
  void fill(int keys, int valueBytes) {
    var kv = KVGrpc.newBlockingStub(channel);
    for (int i = 0; i < keys; i++) {
      var _ =
          kv.put(
              PutRequest.newBuilder()
                  .setKey(ByteString.copyFromUtf8("k%05d".formatted(i)))
                  .setValue(ByteString.copyFrom(new byte[valueBytes]))
                  .build());
    }
  }

  @Override
  public void close() {
    channel.shutdownNow();
    http.close();
    inProcess.close();
    server.close();
    member.close();
  }
}
