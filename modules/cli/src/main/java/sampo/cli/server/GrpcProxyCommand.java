package sampo.cli.server;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import sampo.cli.connect.ClientOptions;
import sampo.cli.connect.Security;
import sampo.config.InvalidSettings;
import sampo.config.Urls;
import sampo.config.flags.FlagNames;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.MemberListRequest;
import sampo.etcd.etcdserverpb.MemberListResponse;
import sampo.tls.CertificateSource;
import sampo.tls.ClientContext;
import sampo.tls.LiveTls;
import sampo.tls.TlsProtocols;
import sampo.tls.TlsSettings;
import sampo.tools.client.Connection;
import sampo.tools.client.Dial;
import sampo.tools.client.Endpoint;
import sampo.tools.proxy.Dialer;
import sampo.tools.proxy.EndpointPool;
import sampo.tools.proxy.GrpcProxy;
import sampo.tools.proxy.ProxyPort;
import sampo.util.threads.Worker;
import sampo.util.time.Time;

/// `sampo grpc-proxy start`: etcd's `grpc-proxy`, as far as it forwards requests. It has no flags
/// that would change them, such as `--namespace`.
@Command(
    name = GrpcProxyCommand.NAME,
    description = {
      "Forwards client requests to the members.",
      "Supports TLS on either side. Responses are never cached."
    },
    preprocessor = FlagNames.class,
    sortOptions = false,
    exitCodeOnInvalidInput = 1,
    mixinStandardHelpOptions = true)
public final class GrpcProxyCommand implements Callable<Integer> {

  public static final String NAME = "grpc-proxy";

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.proxy");

  /// The time for a connection, and for a handshake.
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /// How long a member that cannot be reached is left out.
  private static final Duration RETRY_DELAY = Duration.ofSeconds(10);

  @Mixin private final ProxyOptions options = new ProxyOptions();

  @Option(
      names = "--metrics-addr",
      paramLabel = "URL",
      description = "Additional address for /metrics and /health; use http:// for no TLS.")
  private @Nullable String metricsAddress;

  @Option(
      names = "--endpoints-auto-sync-interval",
      paramLabel = "TIME",
      defaultValue = "0",
      converter = ClientOptions.GoTime.class,
      description =
          "Interval to refresh the endpoints from the member list; 0 disables it (default: 0).")
  private Duration syncInterval = Duration.ZERO;

  @Mixin private final Security security = new Security();

  @Option(
      names = "--cert-file",
      paramLabel = "PEM",
      description = "Server certificate for clients, followed by its intermediate certificates.")
  private @Nullable Path serverCertificate;

  @Option(names = "--key-file", paramLabel = "PEM", description = "Private key of --cert-file.")
  private @Nullable Path serverKey;

  @Option(
      names = "--trusted-ca-file",
      paramLabel = "PEM",
      description = "CA bundle that verifies clients; a client certificate is then required.")
  private @Nullable Path clientCas;

  @Option(
      names = "--client-crl-file",
      paramLabel = "PEM",
      description = "Revocation list for client certificates.")
  private @Nullable Path revoked;

  @Option(
      names = "--auto-tls",
      arity = "0..1",
      fallbackValue = "true",
      defaultValue = "false",
      description = "Without --cert-file: generate a self-signed certificate.")
  private boolean autoTls;

  @Option(
      names = "--self-signed-cert-validity",
      paramLabel = "YEARS",
      defaultValue = "1",
      description = "Validity of the self-signed certificate (default: 1).")
  private int validity;

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      defaultValue = "default.proxy",
      description = "Directory for the self-signed certificate (default: ${DEFAULT-VALUE}).")
  private Path folder = Path.of("");

  @Option(
      names = "--listen-cipher-suites",
      paramLabel = "NAME[,NAME]",
      defaultValue = "",
      description = "Cipher suites of TLS 1.2 for clients.")
  private String cipherSuites = "";

  @Option(
      names = "--tls-min-version",
      defaultValue = "TLS1.2",
      description = "Minimum TLS version for clients (default: ${DEFAULT-VALUE}).")
  private String minVersion = "";

  @Option(
      names = "--tls-max-version",
      defaultValue = "",
      description = "Maximum TLS version for clients.")
  private String maxVersion = "";

  /// Flags of etcd's proxy about its own client and server of gRPC. This proxy copies bytes and has
  /// neither, so the members and the clients decide.
  @Option(
      names = {
        "--advertise-client-url",
        "--dial-keepalive-time",
        "--dial-keepalive-timeout",
        "--max-send-bytes",
        "--max-recv-bytes",
        "--grpc-keepalive-min-time",
        "--grpc-keepalive-interval",
        "--grpc-keepalive-timeout",
        "--max-concurrent-streams"
      },
      hidden = true)
  private List<String> ignored = List.of();

  @Option(
      names = {
        "--permit-without-stream",
        "--enable-pprof",
        "--debug",
        "--experimental-enable-grpc-logging"
      },
      arity = "0..1",
      fallbackValue = "true",
      hidden = true)
  private List<String> ignoredSwitches = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    refuseUserCertificate();
    if (!ignored.isEmpty() || !ignoredSwitches.isEmpty()) {
      LOGGER.info("flags about gRPC have no effect: the proxy copies bytes");
    }
    var members = options.endpoints(security.isOn());
    boolean secure = members.stream().anyMatch(Endpoint::secure);
    var dialer = new Dialer(secure ? security.ofJdk() : null, TIMEOUT);
    var pool = new EndpointPool(members, dialer, RETRY_DELAY, System::nanoTime);
    LiveTls tls = tls();
    try (var port = options.listen(new GrpcProxy(pool, tls, TIMEOUT));
        var _ = listenForMetrics(pool, tls);
        var worker = Worker.start("endpoints", Time.SYSTEM)) {
      if (syncInterval.isPositive()) {
        var _ =
            worker.every("the update of the endpoints", syncInterval, () -> update(pool, secure));
      }
      ProxyOptions.run(port, "started gRPC proxy", members);
    }
    return 0;
  }

  /// The members would take every client of the proxy for the user that its certificate names.
  private void refuseUserCertificate() {
    Path certificate = security.certificate();
    String user = certificate == null ? "" : ClientContext.commonName(certificate);
    if (!user.isEmpty()) {
      throw new InvalidSettings(
          "--cert: cert has non empty Common Name (%s), so that all clients would be this user"
              .formatted(user));
    }
  }

  private @Nullable LiveTls tls() throws IOException {
    CertificateSource source;
    if (serverCertificate != null && serverKey != null) {
      source =
          new CertificateSource.Files(serverCertificate, serverKey, null, null, clientCas, revoked);
    } else if (serverCertificate != null || serverKey != null) {
      throw new InvalidSettings("--cert-file and --key-file must both be given");
    } else if (autoTls) {
      source = new CertificateSource.SelfSigned(validity);
    } else {
      return null;
    }
    List<String> suites = Urls.parts(cipherSuites);
    var settings =
        new TlsSettings(
            source,
            false,
            List.of(),
            List.of(),
            TlsProtocols.parse(minVersion, maxVersion, suites));
    var hosts = List.of("localhost", InetAddress.getLoopbackAddress().getHostAddress());
    return LiveTls.open(
        "client", settings, folder, hosts, new LiveTls.Options(Duration.ofSeconds(10), 1));
  }

  private @Nullable ProxyPort listenForMetrics(EndpointPool pool, @Nullable LiveTls tls)
      throws IOException {
    if (metricsAddress == null || metricsAddress.isEmpty()) {
      return null;
    }
    var ofPort = metricsAddress.startsWith("http://") ? null : tls;
    return ProxyOptions.listen(
        "--metrics-addr", metricsAddress, new GrpcProxy(pool, ofPort, TIMEOUT));
  }

  /// Asks the cluster for its members. Learners serve no linearizable reads, so they are left out.
  private void update(EndpointPool pool, boolean secure) {
    var known = pool.endpoints().stream().map(Endpoint::toString).toList();
    var dial = new Dial(secure ? security.context() : null, null);
    try (var cluster = new Connection(known, dial, TIMEOUT, TIMEOUT)) {
      MemberListResponse members =
          cluster.read(ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance());
      pool.replace(
          members.getMembersList().stream()
              .filter(member -> !member.getIsLearner())
              .flatMap(member -> member.getClientURLsList().stream())
              // Unix sockets are for clients on the same machine.
              .filter(url -> url.startsWith("http"))
              .map(url -> Endpoint.parse(url, secure))
              .toList());
    } catch (RuntimeException failed) {
      LOGGER.warn("cannot read the list of members: {}", failed.getMessage());
    }
  }
}
