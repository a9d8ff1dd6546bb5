package sampo.api.grpc;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import sampo.api.grpc.call.CallChecks;
import sampo.api.grpc.call.InFlightCalls;
import sampo.api.grpc.call.LeaderLoss;
import sampo.api.grpc.call.ServiceBuilder;
import sampo.metrics.GrpcMetrics;
import sampo.metrics.Metrics;
import sampo.metrics.SlowCalls;
import sampo.service.LoneMember;

/// Calls the services of a member with encoded requests, on the thread of the caller and without a
/// connection.
public final class DirectCalls implements AutoCloseable {

  /// These wait for other clients.
  private static final List<String> BLOCKING = List.of("Lock", "Campaign");

  private final LoneMember member = new LoneMember();
  private final List<ServerMethodDefinition<?, ?>> methods;

  public DirectCalls() {
    var metrics = new GrpcMetrics(new Metrics(), false, SlowCalls.NONE);
    var context =
        new ServiceBuilder.Context(
            new CallChecks(member.context(), metrics),
            metrics,
            member.context().limits().maxMessageBytes(),
            new LeaderLoss(() -> true),
            new InFlightCalls(),
            member.context().memory());
    methods =
        GrpcServer.definitions(member.services(), context).stream()
            .flatMap(service -> service.getMethods().stream())
            .filter(method -> method.getMethodDescriptor().getType() == MethodType.UNARY)
            .filter(method -> !BLOCKING.contains(method.getMethodDescriptor().getBareMethodName()))
            .sorted(
                (a, b) ->
                    a.getMethodDescriptor()
                        .getFullMethodName()
                        .compareTo(b.getMethodDescriptor().getFullMethodName()))
            .toList();
  }

  /// Calls a unary method and waits for its end.
  ///
  /// @param method a number that chooses the method
  public Status call(int method, byte[] request) throws Exception {
    return call(methods.get(Math.floorMod(method, methods.size())), request);
  }

  private static <Q, R> Status call(ServerMethodDefinition<Q, R> method, byte[] request)
      throws Exception {
    var descriptor = method.getMethodDescriptor();
    var call = new Call<>(descriptor);
    var listener = method.getServerCallHandler().startCall(call, new Metadata());
    listener.onMessage(descriptor.parseRequest(new ByteArrayInputStream(request)));
    listener.onHalfClose();
    var status = call.end.get(20, TimeUnit.SECONDS);
    listener.onComplete();
    return status;
  }

  @Override
  public void close() {
    member.close();
  }

  private static final class Call<Q, R> extends ServerCall<Q, R> {

    private final MethodDescriptor<Q, R> descriptor;
    private final CompletableFuture<Status> end = new CompletableFuture<>();

    Call(MethodDescriptor<Q, R> descriptor) {
      this.descriptor = descriptor;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(R message) {}

    @Override
    public void close(Status status, Metadata trailers) {
      end.complete(status);
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public Attributes getAttributes() {
      return Attributes.EMPTY;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
      return descriptor;
    }
  }
}
