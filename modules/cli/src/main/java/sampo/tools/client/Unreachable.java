package sampo.tools.client;

import com.google.common.base.Throwables;
import io.grpc.Status;
import io.netty.channel.ConnectTimeoutException;
import io.netty.handler.codec.http2.Http2Exception;
import java.io.FileNotFoundException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import sampo.storage.SystemError;
import sampo.tls.HandshakeFailure;

/// The cause of a call that failed before it had a connection, so that no member has received it.
/// It is also true of a write that it may be sent to another endpoint.
public final class Unreachable extends Exception {

  private static final long serialVersionUID = 1;

  static final String TIMEOUT =
      "no connection within the timeout: check the address and the firewall, or raise"
          + " --dial-timeout and --command-timeout";

  private static final String RUNNING =
      ": check that the member is running, and that this is one of its --listen-client-urls";
  private static final String PEER_PORT =
      "the port does not serve gRPC, and may be a peer port (2380 by default): use a client URL of"
          + " the member (2379 by default)";

  private static final String MAY_WAIT =
      ". A member that waits at its startup closes connections too: sampo doctor says why";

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
  public static @Nullable Unreachable in(Throwable failure) {
    return first(Throwables.getCausalChain(failure), Unreachable.class);
  }

  /// Whether a machine has responded that no process listens at the port.
  public boolean isRefused() {
    return !isTimeout && has(ConnectException.class) && !has(ConnectTimeoutException.class);
  }

  /// Whether a process has accepted the connection, and the handshake has failed.
  public boolean wasAccepted() {
    return ofNetwork() == null;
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
      case OTHER -> PEER_PORT + MAY_WAIT;
      case OTHER_WITH_TLS -> PEER_PORT;
      case NO_RESPONSE -> summary();
    };
  }

  /// The cause and the remedy as far as the exception shows them. Does not block.
  String summary() {
    var known = ofNetwork();
    if (known != null) {
      return known;
    }
    return switch (HandshakeFailure.of(this)) {
      case PLAINTEXT, EXPIRED_CERTIFICATE, UNKNOWN_CA, WRONG_NAME, INVALID_CERTIFICATE -> ofTls();
      case NO_COMMON_VERSION, NO_COMMON_PROTOCOL, REJECTED, OTHER ->
          "the connection was closed during the handshake: check that this is a client URL, its"
              + " scheme (http or https), and %scert".formatted(flags);
    };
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
    var text = Reasons.ofRootCause(this);
    var root = Throwables.getRootCause(this);
    if (has(NoRouteToHostException.class) || SystemError.NETWORK_UNREACHABLE.isReportedBy(root)) {
      return text + ": check the address and the network";
    }
    if (SystemError.PERMISSION_DENIED.isReportedBy(root)) {
      return "permission denied: run the command as a user who may connect to it";
    }
    return has(ConnectException.class) ? text + RUNNING : null;
  }

  private String withoutTls() {
    return "the port does not use TLS: use http://, without %1$scacert and %1$scert"
        .formatted(flags);
  }

  private String ofTls() {
    var text = Reasons.ofRootCause(this);
    return switch (HandshakeFailure.of(this)) {
      case PLAINTEXT -> withoutTls();
      case EXPIRED_CERTIFICATE ->
          "the member's certificate has expired or is not valid yet (%s): renew it, or check the"
                  .formatted(text)
              + " clock";
      case WRONG_NAME ->
          "the member's certificate is not valid for this address (%s): use a host name or an"
                  .formatted(text)
              + " IP address that it contains";
      case UNKNOWN_CA ->
          "the member's certificate is signed by an unknown CA: pass that CA in %scacert"
              .formatted(flags);
      case INVALID_CERTIFICATE ->
          "the member's certificate cannot be verified (%s): check it and %scacert"
              .formatted(text, flags);
      case NO_COMMON_VERSION ->
          "the member accepts no TLS version of this client: check its --tls-min-version";
      case NO_COMMON_PROTOCOL, REJECTED -> "the member" + needsCertificate();
      // etcd's peer port agrees to HTTP/2 in the handshake, and then responds in HTTP/1.1.
      case OTHER ->
          has(Http2Exception.class)
              ? PEER_PORT
              : "the member has closed the connection: unless this is a peer port, it"
                  + needsCertificate()
                  + MAY_WAIT;
    };
  }

  private String needsCertificate() {
    return (" requires a client certificate that it trusts: pass a valid one, signed by its"
            + " --trusted-ca-file, in %1$scert and %1$skey")
        .formatted(flags);
  }

  private boolean has(Class<? extends Throwable> type) {
    return first(Throwables.getCausalChain(this), type) != null;
  }

  private static <T> @Nullable T first(List<Throwable> causes, Class<T> type) {
    return causes.stream().filter(type::isInstance).map(type::cast).findFirst().orElse(null);
  }
}
