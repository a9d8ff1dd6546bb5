package sampo.api.gateway;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import sampo.etcd.v3electionpb.ElectionGrpc;
import sampo.etcd.v3lockpb.LockGrpc;

/// A method of the gRPC API.
///
/// @param empty an empty request, from which others are built
/// @param <Q> the request
/// @param <R> the response
record Method<Q extends Message, R extends Message>(MethodDescriptor<Q, R> descriptor, Q empty) {

  /// Takes the request type from the generated code.
  static <Q extends Message, R extends Message> Method<Q, R> of(MethodDescriptor<Q, R> descriptor) {
    if (descriptor.getRequestMarshaller() instanceof PrototypeMarshaller<Q> marshaller) {
      Q empty = marshaller.getMessagePrototype();
      if (empty != null) {
        return new Method<>(descriptor, empty);
      }
    }
    throw new IllegalArgumentException(descriptor + " is not one of protobuf's methods");
  }

  boolean isStream() {
    return descriptor.getType() != MethodType.UNARY;
  }

  /// Whether a call waits for other clients, and so must not hold what they need.
  boolean mayWaitWithoutLimit() {
    return descriptor.equals(LockGrpc.getLockMethod())
        || descriptor.equals(ElectionGrpc.getCampaignMethod());
  }

  boolean takesStream() {
    return !descriptor.getType().clientSendsOneMessage();
  }
}
