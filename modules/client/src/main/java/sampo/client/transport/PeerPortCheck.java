package sampo.client.transport;

import com.typesafe.config.Config;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.apache.pekko.actor.Address;
import sampo.client.transport.MemberConnection.Permanence;
import sampo.client.transport.MemberConnection.Unreachable;
import sampo.remoting.PortProbe;

/// Finds out why a member does not answer over remoting, which tells nobody: it logs the reason in
/// this process or in the other one, and drops the message.
///
/// 1. The host must be known, and something must accept connections at the port.
/// 2. A client port of a member answers HTTP.
/// 3. A peer port has TLS if and only if the members share a secret or have certificates, and this
///    application must have the same.
/// 4. What is left is a member that knows itself by another address: remoting drops messages to any
///    but the advertised one.
final class PeerPortCheck {

  /// More restarts than a wrong port can cause while somebody looks for the reason.
  private static final int MANY = 10_000;

  /// The first byte of an alert of TLS.
  private static final int ALERT = 21;

  private final Address address;
  private final int timeoutMillis;
  private final Config config;

  /// @param config that of this application's actor system
  PeerPortCheck(Address address, Duration timeout, Config config) {
    this.address = address;
    this.timeoutMillis = (int) Math.min(timeout.toMillis(), 10_000);
    this.config = config;
  }

  private String host() {
    return address.getHost().orElseThrow();
  }

  private int port() {
    return address.getPort().orElseThrow();
  }

  /// Whether remoting must not connect before the check. With Pekko's own settings it ends the
  /// actor system of the application after five answers that are not those of remoting.
  static boolean isNeeded(Config config) {
    return config.getString("pekko.remote.artery.transport").equals("tcp")
        && config.getInt("pekko.remote.artery.advanced.outbound-max-restarts") < MANY;
  }

  /// The part of [#run] that takes a few milliseconds, for the first contact.
  Optional<Unreachable> runFirst() {
    return run(false);
  }

  /// Blocks for a few timeouts at most.
  ///
  /// @return empty if the port is that of a member, as far as this application can see
  Optional<Unreachable> run() {
    return run(true);
  }

  /// @param isThorough whether to try a TLS handshake, whose classes take long to load
  private Optional<Unreachable> run(boolean isThorough) {
    try {
      var host = InetAddress.getByName(host());
      // A member with TLS would log the request below as that of a process without the secret.
      if (PeerSecret.isUsedBy(config) && hasSameSecret(host)) {
        return Optional.empty();
      }
      try (var socket = connect(host)) {
        socket.getOutputStream().write(PortProbe.bytes());
        int first = read(socket.getInputStream());
        if (first == 'H') {
          return permanentFailure(
              "is a client port: wanted is the peer port, which is 2380 by default");
        }
        if (first != ALERT && !isThorough) {
          return Optional.empty();
        }
        return first == ALERT || hasTls(host) ? withTls(host) : withoutTls();
      }
    } catch (UnknownHostException unknown) {
      return transientFailure("has an unknown host");
    } catch (ConnectException refused) {
      return transientFailure("refuses connections: no member listens at this port");
    } catch (SocketTimeoutException silent) {
      // A member that hangs, or another program that needs its time. Remoting must not try it.
      return Optional.of(new Unreachable("did not answer within " + timeoutMillis + " ms"));
    } catch (IOException unclear) {
      return Optional.empty();
    }
  }

  /// Other names of the host. A member answers only to the one that it advertises.
  static Set<String> otherNames(String host) {
    try {
      Set<String> names = new LinkedHashSet<>();
      for (var address : InetAddress.getAllByName(host)) {
        names.add(address.getHostAddress());
        names.add(address.getCanonicalHostName());
      }
      names.remove(host);
      return Collections.unmodifiableSet(names);
    } catch (UnknownHostException unknown) {
      return Set.of();
    }
  }

  private Socket connect(InetAddress host) throws IOException {
    var socket = new Socket();
    socket.setSoTimeout(timeoutMillis);
    socket.connect(new InetSocketAddress(host, port()), timeoutMillis);
    return socket;
  }

  /// @return -1 if the other side closes the connection, as a member does
  private static int read(InputStream in) throws SocketTimeoutException {
    try {
      return in.read();
    } catch (SocketTimeoutException silent) {
      throw silent;
    } catch (IOException closed) {
      return -1;
    }
  }

  private static Optional<Unreachable> permanentFailure(String why) {
    return Optional.of(new Unreachable(why, Permanence.PERMANENT));
  }

  private static Optional<Unreachable> transientFailure(String why) {
    return Optional.of(new Unreachable(why, Permanence.TRANSIENT));
  }

  private boolean hasTls() {
    return config.getString("pekko.remote.artery.transport").equals("tls-tcp");
  }

  private Optional<Unreachable> withoutTls() {
    return !hasTls()
        ? Optional.empty()
        : permanentFailure(
            "has no TLS, but this application has: the members share no secret"
                + " (sampo.client.peer-secret-file)");
  }

  private Optional<Unreachable> withTls(InetAddress host) throws IOException {
    if (!hasTls()) {
      return permanentFailure(
          "has TLS, and this application has none: set sampo.client.peer-secret-file to the secret"
              + " of the members, and create the actor system with SampoClient.config()");
    }
    if (!PeerSecret.isUsedBy(config)) {
      return Optional.empty();
    }
    try (var tls = PeerSecret.open(config);
        var socket = connect(host)) {
      shakeHands(socket, tls.clientEngine(host(), port()));
      return Optional.empty();
    } catch (SSLException refused) {
      return permanentFailure(
          "has another secret than this application (sampo.client.peer-secret-file): "
              + refused.getMessage());
    }
  }

  private boolean hasSameSecret(InetAddress host) throws IOException {
    try (var tls = PeerSecret.open(config);
        var socket = connect(host)) {
      try {
        shakeHands(socket, tls.clientEngine(host(), port()));
        return true;
      } catch (SSLException | SocketException rejected) {
        return false;
      }
    }
  }

  /// Whether the port answers the beginning of a TLS handshake with another message of TLS.
  private boolean hasTls(InetAddress host) throws IOException {
    try (var socket = connect(host)) {
      var engine = anyEngine();
      engine.beginHandshake();
      var out = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
      engine.wrap(ByteBuffer.allocate(0), out);
      socket.getOutputStream().write(out.array(), 0, out.position());
      int first = read(socket.getInputStream());
      return first == ALERT || first == ALERT + 1;
    }
  }

  private static SSLEngine anyEngine() throws IOException {
    try {
      var engine = SSLContext.getDefault().createSSLEngine();
      engine.setUseClientMode(true);
      return engine;
    } catch (NoSuchAlgorithmException missing) {
      throw new IOException(missing);
    }
  }

  /// @throws SSLException if one side refuses the other
  private static void shakeHands(Socket socket, SSLEngine engine) throws IOException {
    int size = engine.getSession().getPacketBufferSize();
    var in = ByteBuffer.allocate(2 * size);
    var plain = ByteBuffer.allocate(2 * engine.getSession().getApplicationBufferSize());
    var out = ByteBuffer.allocate(2 * size);
    engine.beginHandshake();
    while (true) {
      var status = engine.getHandshakeStatus();
      if (status == HandshakeStatus.NEED_TASK) {
        engine.getDelegatedTask().run();
      } else if (status == HandshakeStatus.NEED_WRAP) {
        engine.wrap(ByteBuffer.allocate(0), out.clear());
        socket.getOutputStream().write(out.array(), 0, out.position());
      } else if (status == HandshakeStatus.NEED_UNWRAP) {
        in.flip();
        var result = engine.unwrap(in, plain.clear());
        in.compact();
        if (result.getStatus() == SSLEngineResult.Status.BUFFER_UNDERFLOW) {
          fill(socket, in);
        }
      } else {
        return;
      }
    }
  }

  private static void fill(Socket socket, ByteBuffer in) throws IOException {
    var bytes = new byte[in.remaining()];
    int count = socket.getInputStream().read(bytes);
    if (count < 0) {
      throw new SSLException("the member has closed the connection");
    }
    in.put(bytes, 0, count);
  }
}
