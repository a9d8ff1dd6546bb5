package sampo.api.grpc.call;

import com.google.protobuf.Message;
import org.jspecify.annotations.Nullable;
import sampo.api.Rpc;
import sampo.monitoring.insight.Trace;
import sampo.monitoring.metrics.GrpcMetrics;
import sampo.service.request.Caller;
import sampo.service.request.MemberContext;

/// The objects that all calls of one method share.
record ServedMethod<Q extends Message>(
    Rpc<Q, ?> rpc, CallContext context, GrpcMetrics.Method metrics) {

  /// Registers the metrics of a method, so that they exist before its first call.
  static <Q extends Message> ServedMethod<Q> of(Rpc<Q, ?> rpc, CallContext context) {
    var type =
        switch (rpc.method().getType()) {
          case UNARY, UNKNOWN -> "unary";
          case CLIENT_STREAMING -> "client_stream";
          case SERVER_STREAMING -> "server_stream";
          case BIDI_STREAMING -> "bidi_stream";
        };
    var metrics = context.metrics().method(type, rpc.method().getServiceName(), rpc.name());
    return new ServedMethod<>(rpc, context, metrics);
  }

  MemberContext member() {
    return context.member();
  }

  /// Begins to observe a request, as [sampo.api.Interceptor#begin] does.
  @Nullable Trace trace(Q request, Caller caller, int bytes, long began, boolean isLoad) {
    return context.services().interceptor().begin(rpc, request, caller, bytes, began, isLoad);
  }
}
