package sampo.tools.client;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientStreamTracer;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import sampo.net.GrpcErrors;
import sampo.net.WhenWithdrawn;

/// Replaces the descriptions that gRPC gives to failures of a connection, such as `io exception`,
/// by their cause. A call that never had a connection gets an [Unreachable] as its cause. Errors
/// that a member has sent pass unchanged. Also turns two options of a call into their headers.
///
/// @param flags the prefix of the TLS flags for this endpoint
record TransportErrors(String endpoint, String flags) implements ClientInterceptor {

  /// Commands choose their members themselves, so a withdrawn member does not send them away.
  static final CallOptions.Key<WhenWithdrawn> WHEN_WITHDRAWN =
      CallOptions.Key.createWithDefault("when-withdrawn", WhenWithdrawn.SERVE);

  static final CallOptions.Key<Boolean> REQUIRES_LEADER =
      CallOptions.Key.createWithDefault("requires-leader", false);

  private static final Metadata.Key<String> HAS_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    var trace = new Trace();
    return new SimpleForwardingClientCall<>(
        next.newCall(method, options.withStreamTracerFactory(trace))) {
      @Override
      public void start(Listener<A> listener, Metadata headers) {
        options.getOption(WHEN_WITHDRAWN).addTo(headers);
        if (options.getOption(REQUIRES_LEADER)) {
          headers.put(HAS_LEADER, "true");
        }
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                super.onClose(status.isOk() ? status : explained(status, trace), trailers);
              }
            },
            headers);
      }
    };
  }

  private Status explained(Status status, Trace trace) {
    var code = status.getCode();
    if (code == Status.Code.CANCELLED) {
      return status;
    }
    if (!trace.hadConnection) {
      var cause = new Unreachable(endpoint, flags, status);
      return (code == Status.Code.DEADLINE_EXCEEDED ? status : Status.UNAVAILABLE)
          .withDescription(cause.summary())
          .withCause(cause);
    }
    var cause = status.getCause();
    boolean isLost =
        cause == null
            ? GrpcErrors.isConnectionClosed(status)
            : code == Status.Code.UNAVAILABLE || code == Status.Code.UNKNOWN;
    return isLost
        ? Status.UNAVAILABLE
            .withCause(cause)
            .withDescription(
                "the connection to %s was lost (%s): a write may have been applied"
                    .formatted(
                        endpoint, cause == null ? "connection closed" : Reasons.ofRootCause(cause)))
        : status;
  }

  /// Records whether a call was given to a connection. gRPC does that only after the handshakes of
  /// TLS and HTTP/2.
  private static final class Trace extends ClientStreamTracer.Factory {
    private volatile boolean hadConnection;

    @Override
    public ClientStreamTracer newClientStreamTracer(
        ClientStreamTracer.StreamInfo info, Metadata headers) {
      return new ClientStreamTracer() {
        @Override
        public void streamCreated(Attributes transport, Metadata sent) {
          hadConnection = true;
        }
      };
    }
  }
}
