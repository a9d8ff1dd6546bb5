package sampo.api.grpc;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import process.fixture.Member;
import sampo.api.Rpc;
import sampo.api.Rpcs;
import sampo.api.grpc.call.CallContext;
import sampo.api.grpc.call.Diversion;
import sampo.api.grpc.call.GrpcServices;
import sampo.api.grpc.call.InFlightCalls;
import sampo.api.grpc.call.LeaderLoss;
import sampo.fixture.JvmMember;
import sampo.monitoring.metrics.GrpcMetrics;
import sampo.monitoring.metrics.Metrics;
import sampo.monitoring.metrics.SlowCalls;

/// Calls the services of a member with encoded requests, on the thread of the caller and without a
/// connection.
public final class DirectCalls implements AutoCloseable {

  private final JvmMember member = JvmMember.start();
  private final List<ServerMethodDefinition<?, ?>> methods;

  public DirectCalls() {
    var metrics = new GrpcMetrics(new Metrics(), false, SlowCalls.NONE);
    var context =
        new CallContext(
            member.context(),
            member.services(),
            metrics,
            member.context().limits().maxMessageBytes(),
            new LeaderLoss(() -> true),
            new Diversion(member.context()),
            new InFlightCalls(member.time()));
    // Endless methods wait for other clients.
    var rows = Rpcs.all().stream().filter(rpc -> rpc instanceof Rpc.Unary && !rpc.isEndless());
    methods =
        GrpcServices.of(rows.toList(), context).stream()
            .flatMap(service -> service.getMethods().stream())
            .sorted((a, b) ->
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
    var status = call.end.get(Member.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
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
