package sampo.cli.connect;

import com.google.common.base.Throwables;
import io.grpc.Status;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.ssl.NotSslRecordException;
import java.io.FileNotFoundException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.tools.proxy.Endpoint;

/// The cause of a call that failed before it had a connection, so that no member has received it.
/// It is also true of a write that it may be sent to another endpoint.
final class Unreachable extends Exception {

  private static final long serialVersionUID = 1;

  static final String TIMEOUT =
      "no connection within the timeout: check the address and the firewall, or raise"
          + " --dial-timeout and --command-timeout";

  private static final String RUNNING =
      ": check that the member is running, and that this is one of its --listen-client-urls";
  private static final String PEER_PORT =
      "the port does not serve gRPC, and may be a peer port (2380 by default): use a client URL of"
          + " the member (2379 by default)";

  private final String endpoint;
  private final String flags;
  private final boolean isTimeout;

  /// @param flags the prefix of the TLS flags for this endpoint, such as `--` or `--dest-`
  Unreachable(String endpoint, String flags, Status failure) {
    super(failure.getDescription(), failure.getCause(), false, false);
    this.endpoint = endpoint;
    this.flags = flags;
    isTimeout = failure.getCode() == Status.Code.DEADLINE_EXCEEDED;
  }

  /// @return null if the call may have reached a member
  static @Nullable Unreachable in(Throwable failure) {
    return first(Throwables.getCausalChain(failure), Unreachable.class);
  }

  /// The cause and the remedy. Blocks while it probes the port, unless the exception says enough.
  String diagnosis() {
    var known = ofNetwork();
    if (known != null || Dial.isSocket(endpoint)) {
      return summary();
    }
    boolean secure = Dial.isSecure(endpoint);
    return switch (PortProtocol.at(Endpoint.parse(endpoint, secure).address())) {
      case GRPC -> secure ? withoutTls() : summary();
      case GRPC_WITH_TLS ->
          secure ? ofTls() : "the port requires TLS: use https:// and " + flags + "cacert";
      case OTHER, OTHER_WITH_TLS -> PEER_PORT;
      case NO_RESPONSE -> summary();
    };
  }

  /// The cause and the remedy as far as the exception shows them. Does not block.
  String summary() {
    var known = ofNetwork();
    if (known != null) {
      return known;
    }
    if (has(NotSslRecordException.class)) {
      return withoutTls();
    }
    return has(CertificateException.class)
        ? ofTls()
        : "the connection was closed during the handshake: check that this is a client URL, its"
            + " scheme (http or https), and %scert".formatted(flags);
  }

  private @Nullable String ofNetwork() {
    if (isTimeout || has(ConnectTimeoutException.class)) {
      return TIMEOUT;
    }
    if (has(UnknownHostException.class)) {
      return "unknown host: check the spelling of the name, and DNS";
    }
    if (has(FileNotFoundException.class)) {
      return "no such socket" + RUNNING;
    }
    var text = rootMessage(this);
    if (has(NoRouteToHostException.class) || text.contains("unreachable")) {
      return text + ": check the address and the network";
    }
    if (text.contains("Permission denied")) {
      return "permission denied: run the command as a user who may connect to it";
    }
    return has(ConnectException.class) ? text + RUNNING : null;
  }

  private String withoutTls() {
    return "the port does not use TLS: use http://, without %1$scacert and %1$scert"
        .formatted(flags);
  }

  private String ofTls() {
    var text = rootMessage(this);
    if (has(CertificateExpiredException.class) || has(CertificateNotYetValidException.class)) {
      return "the member's certificate has expired or is not valid yet (%s): renew it, or check the"
              .formatted(text)
          + " clock";
    }
    if (text.matches("(?i).*(subject alternative|no name matching).*")) {
      return "the member's certificate is not valid for this address (%s): use a host name or an"
              .formatted(text)
          + " IP address that it contains";
    }
    if (has(CertificateException.class)) {
      return text.matches("(?i).*(certification path|trust anchor|signature).*")
          ? "the member's certificate is signed by an unknown CA: pass that CA in %scacert"
              .formatted(flags)
          : "the member's certificate cannot be verified (%s): check it and %scacert"
              .formatted(text, flags);
    }
    if (text.contains("protocol_version")) {
      return "the member accepts no TLS version of this client: check its --tls-min-version";
    }
    if (has(Http2Exception.class)) {
      return PEER_PORT; // etcd's agrees to HTTP/2 in the handshake, and then responds in HTTP/1.1
    }
    var remedy =
        "pass a valid one, signed by its --trusted-ca-file, in %1$scert and %1$skey"
            .formatted(flags);
    return text.contains("alert")
        ? "the member requires a client certificate that it trusts: " + remedy
        : "the member has closed the connection: unless this is a peer port, it requires a client"
            + " certificate that it trusts: "
            + remedy;
  }

  /// The text of the innermost cause, such as `Connection refused`.
  static String rootMessage(Throwable failure) {
    var text = Throwables.getRootCause(failure).getMessage();
    return text == null
        ? "connection closed"
        : text.lines().findFirst().orElse("").replaceFirst(".*(error\\(-\\d+\\)|failed): ", "");
  }

  private boolean has(Class<? extends Throwable> type) {
    return first(Throwables.getCausalChain(this), type) != null;
  }

  private static <T> @Nullable T first(List<Throwable> causes, Class<T> type) {
    return causes.stream().filter(type::isInstance).map(type::cast).findFirst().orElse(null);
  }
}
