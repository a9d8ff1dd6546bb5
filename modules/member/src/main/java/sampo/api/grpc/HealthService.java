package sampo.api.grpc;

import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.InputStream;
import sampo.api.grpc.call.CallAdmission;
import sampo.etcd.EtcdError;
import sampo.memory.ClientMemory;

/// gRPC's health service (https://grpc.io/docs/guides/health-checking/), from gRPC's own library. A
/// request that cannot be decoded is refused here, because the library would fail with an
/// exception.
final class HealthService {

  /// Stands for a request that could not be decoded. It is recognized by its identity.
  private static final HealthCheckRequest MALFORMED =
      HealthCheckRequest.newBuilder().setService("malformed").build();

  private static final Status REFUSAL =
      Status.INVALID_ARGUMENT.withDescription(
          "the request is no grpc.health.v1.HealthCheckRequest in protobuf's binary format");

  private HealthService() {}

  static ServerServiceDefinition create(HealthStatusManager health, ClientMemory memory) {
    var service = health.getHealthService().bindService();
    var tolerant = ServerServiceDefinition.builder(HealthGrpc.SERVICE_NAME);
    add(HealthGrpc.getCheckMethod(), service, tolerant);
    add(HealthGrpc.getWatchMethod(), service, tolerant);
    return ServerInterceptors.intercept(tolerant.build(), new Refusal(), new Counting(memory));
  }

  /// Counts each call as a stream, because a client may keep it open.
  private record Counting(ClientMemory memory) implements ServerInterceptor {

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      var admission = new CallAdmission(memory, call, headers, true);
      if (!admission.admitStream()) {
        admission.release();
        call.close(
            Status.RESOURCE_EXHAUSTED.withDescription(EtcdError.TOO_MANY_REQUESTS.text()),
            new Metadata());
        return new ServerCall.Listener<>() {};
      }
      // gRPC cancels the context at any end of the call.
      Context.current().addListener(_ -> admission.release(), Runnable::run);
      return next.startCall(call, headers);
    }
  }

  private static <R> void add(
      MethodDescriptor<HealthCheckRequest, R> method,
      ServerServiceDefinition from,
      ServerServiceDefinition.Builder to) {
    @SuppressWarnings("unchecked") // the generated service has the types of its own descriptors
    var handler =
        (ServerCallHandler<HealthCheckRequest, R>)
            from.getMethod(method.getFullMethodName()).getServerCallHandler();
    var requests = tolerant(method.getRequestMarshaller());
    to.addMethod(method.toBuilder(requests, method.getResponseMarshaller()).build(), handler);
  }

  private static Marshaller<HealthCheckRequest> tolerant(Marshaller<HealthCheckRequest> strict) {
    return new Marshaller<>() {
      @Override
      public InputStream stream(HealthCheckRequest request) {
        return strict.stream(request);
      }

      @Override
      public HealthCheckRequest parse(InputStream bytes) {
        try {
          return strict.parse(bytes);
        } catch (StatusRuntimeException malformed) {
          return MALFORMED;
        }
      }
    };
  }

  /// Ends a call with a malformed request before the library sees the request.
  private static final class Refusal implements ServerInterceptor {

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
        private boolean refused;

        @Override
        @SuppressWarnings("ReferenceEquality") // another request may have the same content
        public void onMessage(Q request) {
          if (request == MALFORMED) {
            refused = true;
            call.close(REFUSAL, new Metadata());
          } else {
            super.onMessage(request);
          }
        }

        @Override
        public void onHalfClose() {
          if (!refused) {
            super.onHalfClose();
          }
        }
      };
    }
  }
}
