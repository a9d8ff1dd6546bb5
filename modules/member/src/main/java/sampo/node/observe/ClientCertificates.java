package sampo.node.observe;

import com.google.common.hash.Hashing;
import com.google.gson.Gson;
import com.google.protobuf.ByteString;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import sampo.api.ConnectionLimit;
import sampo.api.dashboard.Reports;
import sampo.components.MemberComponents;
import sampo.config.HttpSettings;
import sampo.etcd.etcdserverpb.Member;
import sampo.monitoring.insight.ExpiringClients;
import sampo.monitoring.insight.FileDiagnosis;
import sampo.monitoring.metrics.Metrics;
import sampo.raft.MemberId;
import sampo.tls.LiveTls;

/// Tells [ExpiringClients] of the connections at all ports for clients, and reports its result as
/// findings and as a metric. While a certificate ends soon, it asks the other members for their new
/// connections, because the client may have returned to one of them.
public final class ClientCertificates implements ConnectionLimit.Handshakes {

  /// The interval of [#tick].
  public static final Duration INTERVAL = Duration.ofSeconds(3);

  private static final String REPORT = "handshakes";

  /// The most series of the metric.
  private static final int MOST = 20;

  private final MemberComponents parts;
  private final Supplier<List<Member>> members;
  private final ExpiringClients clients;
  private final List<CompletableFuture<ByteString>> responses = new ArrayList<>();

  /// Adds the findings, the metric and the report for other members.
  public ClientCertificates(MemberComponents parts, Supplier<List<Member>> members) {
    this.parts = parts;
    this.members = members;
    var warning = parts.config().file().getDuration("sampo.insight.client-certificate-warning");
    this.clients = new ExpiringClients(parts.time(), warning);
    var instruments = parts.instruments();
    instruments
        .checks()
        .add(found -> new FileDiagnosis(found).clients(clients.due(), parts.time().instant()));
    instruments
        .reports()
        .with(REPORT, Reports.Readers.MONITORS, () -> new Gson().toJsonTree(clients.recent()));
    instruments
        .registry()
        .gauges(
            "sampo_expiring_client_seconds",
            "Seconds until the certificate of a client ends, if that is soon.",
            this::series,
            "user",
            "client");
  }

  /// Metrics need no login, so they have names only with `--metrics=extensive`.
  private void series(Metrics.Family set) {
    boolean names = parts.settings().service().http().metrics() == HttpSettings.Metrics.EXTENSIVE;
    Map<List<String>, Long> left = new HashMap<>();
    for (var one : clients.due().stream().filter(due -> !due.isRoutine()).limit(MOST).toList()) {
      left.putIfAbsent(
          names ? List.of(one.name(), one.host()) : List.of("", ""),
          Duration.between(parts.time().instant(), one.expiry()).toSeconds());
    }
    left.forEach((labels, seconds) -> set.of((double) seconds, labels.toArray(String[]::new)));
  }

  /// An unknown chain is verified, which would delay the other connections of the event loop.
  @Override
  public void succeeded(Channel connection, LiveTls tls, SSLSession session) {
    try {
      var chain =
          Stream.of(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
      var id = digest(chain);
      String host =
          connection.remoteAddress() instanceof InetSocketAddress tcp
              ? tcp.getAddress().getHostAddress()
              : "localhost";
      tls.handshakes()
          .execute(() -> {
            var closed = clients.opened(id, host, () -> tls.clientChain(chain));
            connection.closeFuture().addListener(_ -> closed.run());
          });
    } catch (SSLPeerUnverifiedException | CertificateEncodingException noCertificate) {
      return;
    } catch (RejectedExecutionException stopped) {
      return;
    }
  }

  private static Object digest(List<X509Certificate> chain) throws CertificateEncodingException {
    var hasher = Hashing.sha256().newHasher();
    for (var one : chain) {
      hasher.putBytes(one.getEncoded());
    }
    return hasher.hash();
  }

  /// Reads the responses to the last questions, and asks again. For one thread.
  public void tick() {
    for (var response : responses) {
      // A member of an older release has no such report.
      if (response.state() == Future.State.SUCCESS && !response.join().isEmpty()) {
        Stream.of(
                new Gson()
                    .fromJson(response.join().toStringUtf8(), ExpiringClients.Sighting[].class))
            .forEach(clients::seen);
      }
      response.cancel(false);
    }
    responses.clear();
    if (!clients.due().isEmpty()) {
      members.get().stream()
          .map(member -> new MemberId(member.getID()))
          .filter(id -> !id.equals(parts.settings().memberId()))
          .filter(parts.leaderHistory()::isConnected)
          .map(id -> parts.instruments().reports().others().ask(id.value(), REPORT))
          .forEach(response -> responses.add(response.toCompletableFuture()));
    }
  }
}
