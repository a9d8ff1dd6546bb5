package sampo.cli.move;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;
import sampo.config.HttpUrl;
import sampo.tls.ClientContext;
import sampo.tls.HandshakeFailure;

/// A port of etcd, with what its TLS handshake tells every client.
///
/// @param chain etcd's certificate with its intermediates; empty without TLS
/// @param issuers the CAs whose clients it accepts; null if it asks for no certificate
record Port(Listener listener, List<X509Certificate> chain, @Nullable List<Principal> issuers) {

  boolean isSecure() {
    return !chain.isEmpty();
  }

  HttpUrl url() {
    return listener.url(isSecure());
  }

  /// The URL by which this machine connects.
  HttpUrl target() {
    return listener.targetUrl(isSecure());
  }

  /// Begins a handshake, without a certificate.
  ///
  /// @throws IOException if the port does not show whether it has TLS
  static Port probe(Listener listener, Duration timeout) throws IOException {
    var seen = new Observer();
    var trust = ClientContext.of(null, null, null, true).trust();
    var sockets = new ClientContext(List.of(seen), trust).context().getSocketFactory();
    try (var socket = (SSLSocket) sockets.createSocket()) {
      socket.connect(listener.target(), (int) timeout.toMillis());
      socket.setSoTimeout((int) timeout.toMillis());
      try {
        socket.startHandshake();
        seen.chain = chainOf(socket.getSession());
      } catch (SocketTimeoutException silent) {
        throw silent;
      } catch (IOException ended) {
        // A port without TLS responds with an error of HTTP, or closes the connection.
        if (seen.chain.isEmpty() && HandshakeFailure.isAlert(ended)) {
          throw ended;
        }
      }
    }
    return new Port(listener, seen.chain, seen.issuers);
  }

  private static List<X509Certificate> chainOf(SSLSession session)
      throws SSLPeerUnverifiedException {
    return Stream.of(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
  }

  /// Notes the request for a certificate. With TLS 1.2 the handshake fails after it.
  private static final class Observer extends X509ExtendedKeyManager {
    private List<X509Certificate> chain = List.of();
    private @Nullable List<Principal> issuers;

    @Override
    public @Nullable String chooseClientAlias(
        String[] types, Principal @Nullable [] accepted, Socket socket) {
      issuers = accepted == null ? List.of() : List.of(accepted);
      try {
        chain = chainOf(((SSLSocket) socket).getHandshakeSession());
      } catch (SSLPeerUnverifiedException impossible) {
        throw new AssertionError("a server shows its certificate first", impossible);
      }
      return null;
    }

    @Override
    public String @Nullable [] getClientAliases(String type, Principal[] accepted) {
      return null;
    }

    @Override
    public String @Nullable [] getServerAliases(String type, Principal[] accepted) {
      return null;
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] accepted, Socket socket) {
      return null;
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
      return null;
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
      return null;
    }
  }
}
