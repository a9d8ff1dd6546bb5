package sampo.api.grpc.call;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.LinkedHashMap;
import java.util.List;
import sampo.api.Rpc;

/// Turns rows of [sampo.api.Rpcs] into the services of a gRPC server.
public final class GrpcServices {

  private GrpcServices() {}

  public static List<ServerServiceDefinition> of(List<Rpc<?, ?>> rows, CallContext context) {
    var services = new LinkedHashMap<String, ServerServiceDefinition.Builder>();
    for (var rpc : rows) {
      services
          .computeIfAbsent(rpc.method().getServiceName(), ServerServiceDefinition::builder)
          .addMethod(method(rpc, context));
    }
    return services.values().stream().map(ServerServiceDefinition.Builder::build).toList();
  }

  private static <Q extends Message, R extends Message> ServerMethodDefinition<?, ?> method(
      Rpc<Q, R> rpc, CallContext context) {
    var requests = ReceivedRequest.Decoder.of(rpc, context.maxMessageBytes());
    var descriptor = rpc.method().toBuilder(requests, rpc.method().getResponseMarshaller());
    return ServerMethodDefinition.create(
        descriptor.setType(type(rpc)).build(), handler(rpc, context));
  }

  private static <Q extends Message, R extends Message>
      ServerCallHandler<ReceivedRequest<Q>, R> handler(Rpc<Q, R> rpc, CallContext context) {
    var method = ServedMethod.of(rpc, context);
    return switch (rpc) {
      case Rpc.Unary<Q, R> unary -> {
        var service = unary.in(context.services());
        yield (call, headers) -> new UnaryCall<>(method, service, call, headers);
      }
      case Rpc.Streaming<Q, R> streaming -> {
        var service = streaming.in(context.services());
        yield (call, headers) -> StreamCall.open(method, service, call, headers);
      }
    };
  }

  /// A type that is the same on the wire, but has any number of requests: gRPC would keep a single
  /// request until the client ends it, where nobody counts its memory. Nor would gRPC let a call
  /// with a single response end without a message of its own, as one in chunks does.
  private static MethodType type(Rpc<?, ?> rpc) {
    return rpc instanceof Rpc.Unary && rpc.kind() != Rpc.Kind.CHUNKED
        ? MethodType.CLIENT_STREAMING
        : MethodType.UNKNOWN;
  }
}
