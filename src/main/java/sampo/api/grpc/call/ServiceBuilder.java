package sampo.api.grpc.call;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import java.util.List;
import sampo.etcd.etcdserverpb.AuthGrpc;
import sampo.etcd.etcdserverpb.ClusterGrpc;
import sampo.etcd.etcdserverpb.KVGrpc;
import sampo.etcd.etcdserverpb.LeaseGrpc;
import sampo.etcd.etcdserverpb.MaintenanceGrpc;
import sampo.etcd.etcdserverpb.WatchGrpc;
import sampo.etcd.v3electionpb.ElectionGrpc;
import sampo.etcd.v3lockpb.LockGrpc;
import sampo.memory.ClientMemory;
import sampo.metrics.GrpcMetrics;

/// Builds the definition of a gRPC service from handlers. Clients that call any other method get
/// UNIMPLEMENTED (`UnknownMethods`), as from an etcd of another version.
public final class ServiceBuilder {

  /// The objects that all services of a server share.
  public record Context(
      CallChecks checks,
      GrpcMetrics metrics,
      int maxMessageBytes,
      LeaderLoss leaderLoss,
      InFlightCalls inFlight,
      ClientMemory memory) {}

  private static final List<ServiceDescriptor> ETCD =
      List.of(
          KVGrpc.getServiceDescriptor(),
          WatchGrpc.getServiceDescriptor(),
          LeaseGrpc.getServiceDescriptor(),
          ClusterGrpc.getServiceDescriptor(),
          MaintenanceGrpc.getServiceDescriptor(),
          AuthGrpc.getServiceDescriptor(),
          LockGrpc.getServiceDescriptor(),
          ElectionGrpc.getServiceDescriptor());

  private final ServerServiceDefinition.Builder service;
  private final Context context;

  public ServiceBuilder(String name, Context context) {
    this.service = ServerServiceDefinition.builder(name);
    this.context = context;
  }

  /// Registers the metrics of all methods of a service, so that they exist before the first call.
  public ServiceBuilder count(ServiceDescriptor descriptor) {
    count(descriptor, context);
    return this;
  }

  /// Registers the metrics of all methods of etcd's API, including those that are not served.
  public static void countAll(Context context) {
    for (var descriptor : ETCD) {
      count(descriptor, context);
    }
  }

  private static void count(ServiceDescriptor descriptor, Context context) {
    for (var method : descriptor.getMethods()) {
      metrics(method, context);
    }
  }

  /// Adds a unary method.
  public <Q extends Message, R extends Message> ServiceBuilder unary(
      MethodDescriptor<Q, R> descriptor, UnaryCall.Handler<Q, R> handler) {
    return unary(descriptor, descriptor, handler, UnaryCall.Kind.PLAIN);
  }

  /// Adds a unary method whose large responses are sent in chunks. The handler must return the
  /// response of its service unchanged.
  public <Q extends Message, R extends Message> ServiceBuilder chunkedUnary(
      MethodDescriptor<Q, R> descriptor, UnaryCall.Handler<Q, R> handler) {
    // The same on the wire. gRPC would not let a unary call end without a message of its own.
    var served = descriptor.toBuilder().setType(MethodDescriptor.MethodType.SERVER_STREAMING);
    return unary(descriptor, served.build(), handler, UnaryCall.Kind.CHUNKED);
  }

  /// Adds a unary method whose response may wait for other clients without limit, as that of Lock
  /// does. On shutdown its calls are ended instead of awaited.
  public <Q extends Message, R extends Message> ServiceBuilder blockingUnary(
      MethodDescriptor<Q, R> descriptor, UnaryCall.Handler<Q, R> handler) {
    return unary(descriptor, descriptor, handler, UnaryCall.Kind.BLOCKING);
  }

  private <Q extends Message, R extends Message> ServiceBuilder unary(
      MethodDescriptor<Q, R> descriptor,
      MethodDescriptor<Q, R> served,
      UnaryCall.Handler<Q, R> handler,
      UnaryCall.Kind kind) {
    var method = new UnaryCall.MethodContext<>(handler, kind, context, metrics(descriptor));
    service.addMethod(decoding(served), (call, headers) -> new UnaryCall<>(method, call, headers));
    return this;
  }

  /// Adds a streaming method whose calls last until the client ends them.
  public <Q extends Message, R extends Message> ServiceBuilder stream(
      MethodDescriptor<Q, R> descriptor, StreamCall.Handler<Q, R> handler) {
    return stream(descriptor, handler, StreamCall.Lifetime.ENDLESS);
  }

  /// Adds a streaming method whose calls end after their last response.
  public <Q extends Message, R extends Message> ServiceBuilder finiteStream(
      MethodDescriptor<Q, R> descriptor, StreamCall.Handler<Q, R> handler) {
    return stream(descriptor, handler, StreamCall.Lifetime.FINITE);
  }

  /// As [#finiteStream], for a method that learners serve too.
  public <Q extends Message, R extends Message> ServiceBuilder finiteStreamOnLearners(
      MethodDescriptor<Q, R> descriptor, StreamCall.Handler<Q, R> handler) {
    return stream(descriptor, handler, StreamCall.Lifetime.FINITE_ON_LEARNERS);
  }

  private <Q extends Message, R extends Message> ServiceBuilder stream(
      MethodDescriptor<Q, R> descriptor,
      StreamCall.Handler<Q, R> handler,
      StreamCall.Lifetime lifetime) {
    var method = new StreamCall.MethodContext<>(handler, lifetime, context, metrics(descriptor));
    service.addMethod(
        decoding(descriptor), (call, headers) -> StreamCall.open(method, call, headers));
    return this;
  }

  private <Q extends Message, R> MethodDescriptor<ReceivedRequest<Q>, R> decoding(
      MethodDescriptor<Q, R> descriptor) {
    if (!(descriptor.getRequestMarshaller() instanceof PrototypeMarshaller<Q> known)
        || known.getMessagePrototype() == null) {
      throw new IllegalArgumentException(descriptor + " has no protobuf messages");
    }
    var decoder = ReceivedRequest.Decoder.of(known.getMessagePrototype(), context.maxMessageBytes);
    return descriptor.toBuilder(decoder, descriptor.getResponseMarshaller()).build();
  }

  public ServerServiceDefinition build() {
    return service.build();
  }

  private GrpcMetrics.Method metrics(MethodDescriptor<?, ?> method) {
    return metrics(method, context);
  }

  private static GrpcMetrics.Method metrics(MethodDescriptor<?, ?> method, Context context) {
    return context.metrics.method(
        type(method.getType()), method.getServiceName(), method.getBareMethodName());
  }

  private static String type(MethodDescriptor.MethodType type) {
    return switch (type) {
      case UNARY, UNKNOWN -> "unary";
      case CLIENT_STREAMING -> "client_stream";
      case SERVER_STREAMING -> "server_stream";
      case BIDI_STREAMING -> "bidi_stream";
    };
  }
}
