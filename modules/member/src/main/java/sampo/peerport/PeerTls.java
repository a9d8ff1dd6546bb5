package sampo.peerport;

import actors.peers.PeerAddresses;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.pekko.actor.setup.Setup;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.raft.MemberId;
import sampo.tls.HandshakeFailure;
import sampo.tls.LiveTls;
import sampo.util.text.HostNames;

/// TLS for the connections of a [PeerPort], which has it if this is in the setup of its actor
/// system. The bytes are those of Pekko's transport `tls-tcp`. The names of certificates and their
/// revocation are checked during the handshake.
public final class PeerTls extends Setup {

  /// It has its released name, which users have in their logging configurations.
  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.remoting.peerport.PeerTls");

  /// The key exchange between processes that share a secret, all of which know it. By default the
  /// JDK computes keys for two, of which a handshake uses one. At a start that takes time.
  private static final String[] ONE_KEY_EXCHANGE = {"x25519"};

  /// Whether the operator has chosen the key exchanges of this JVM.
  private static final boolean HAS_CHOSEN = System.getProperty("jdk.tls.namedGroups") != null;

  /// A machine that starts many members at the same time is slow.
  private static final int HANDSHAKE_SECONDS = 30;

  private static final String SAME_SETTINGS =
      "All members need the same --peer-secret-file, or certificates of the same CA";

  /// How long a failed handshake counts. Remoting connects again several times within it.
  private static final long RECENT_NANOS = TimeUnit.SECONDS.toNanos(15);

  /// When the last handshake with each member failed, in [System#nanoTime] units.
  private final Map<MemberId, Long> failures = new ConcurrentHashMap<>();

  private final LiveTls tls;
  private final PeerAddresses cluster;

  public PeerTls(LiveTls tls, PeerAddresses cluster) {
    this.tls = tls;
    this.cluster = cluster;
  }

  /// The handler for a connection that another process has opened.
  SslHandler server() {
    return handler(tls.serverEngine());
  }

  /// The handler for a connection to the host and the port of a Pekko address.
  public SslHandler client(String host, int port) {
    var engine = tls.clientEngine(HostNames.ofPekko(host), port);
    if (tls.hasSecret() && !HAS_CHOSEN) {
      var parameters = engine.getSSLParameters();
      parameters.setNamedGroups(ONE_KEY_EXCHANGE);
      engine.setSSLParameters(parameters);
    }
    return handler(engine);
  }

  private static SslHandler handler(SSLEngine engine) {
    var handler = new SslHandler(engine);
    handler.setHandshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
    return handler;
  }

  /// Whether an application listens at the address of a member. It must not get its messages.
  public boolean isImpostor(String host, int port, SSLSession session) {
    return LiveTls.isApplication(session) && cluster.at(host, port).findAny().isPresent();
  }

  /// The handler that follows [#client], and notes if either side rejects the other. With TLS 1.3
  /// the rejection of this member arrives after the handshake has succeeded here.
  ChannelHandler failuresOf(InetSocketAddress peer) {
    return new ChannelInboundHandlerAdapter() {
      @Override
      public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (failure.getCause() instanceof SSLException) {
          cluster
              .at(peer.getHostString(), peer.getPort())
              .forEach(member -> failures.put(member, System.nanoTime()));
        }
        context.fireExceptionCaught(failure);
      }
    };
  }

  /// Notes that no process accepts connections at an address.
  void isDown(InetSocketAddress peer) {
    if (!failures.isEmpty()) {
      cluster.at(peer.getHostString(), peer.getPort()).forEach(failures::remove);
    }
  }

  /// Whether a member runs, but TLS has recently rejected a connection to it. Thread-safe.
  public boolean hasFailedHandshake(MemberId member) {
    Long failed = failures.get(member);
    return failed != null && System.nanoTime() - failed < RECENT_NANOS;
  }

  /// Warns if the certificate of a member is for another address than the one that it connects
  /// from. etcd refuses such a connection and answers through one that it opens itself. Remoting
  /// needs both connections, so refusing one would keep the member out.
  void compareAddress(InetSocketAddress remote, SSLSession session) {
    try {
      if (tls.comparesHosts()
          && !LiveTls.isApplication(session)
          && session.getPeerCertificates()[0] instanceof X509Certificate certificate) {
        String difference = CertificateAddresses.difference(certificate, remote.getAddress());
        if (difference != null) {
          LOGGER.warn(
              "accepted a connection on peer endpoint of {} whose certificate is for another"
                  + " address: {}. If that is a member with several addresses, start it with"
                  + " --feature-gates=SetMemberLocalAddr=true",
              remote,
              difference);
        }
      }
    } catch (SSLPeerUnverifiedException | CertificateParsingException nameless) {
      // The settings of this member allow connections without a certificate.
    }
  }

  /// Says why the handshake of a connection to this member has failed. The words about certificates
  /// are those of etcd.
  static String explain(SSLException refused) {
    String message = String.valueOf(refused.getMessage());
    if (refused.getCause() instanceof CertificateException) {
      return "client certificate authentication failed: " + message;
    }
    if (HandshakeFailure.of(refused) == HandshakeFailure.PLAINTEXT) {
      return "it does not use TLS. " + SAME_SETTINGS;
    }
    return HandshakeFailure.isAlert(refused)
        ? "remote error: tls: bad certificate: the other side refuses the secret or certificate of"
            + " this member (%s). %s".formatted(message, SAME_SETTINGS)
        : message;
  }
}
