package sampo.client.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/// The methods of etcd's services, with their messages as bytes. The client has encoded a request
/// before it chooses a transport, and parses the response itself, so gRPC need do neither.
final class GrpcMethods {

  private static final MethodDescriptor.Marshaller<ByteString> BYTES =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(ByteString message) {
          return new ByteArrayInputStream(message.toByteArray());
        }

        @Override
        public ByteString parse(InputStream message) {
          try {
            if (!(message instanceof KnownLength)) {
              return ByteString.readFrom(message);
            }
            byte[] bytes = new byte[message.available()];
            return UnsafeByteOperations.unsafeWrap(
                bytes, 0, message.readNBytes(bytes, 0, bytes.length));
          } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
          }
        }
      };

  static final MethodDescriptor<ByteString, ByteString> RANGE = unary("KV/Range");
  static final MethodDescriptor<ByteString, ByteString> PUT = unary("KV/Put");
  static final MethodDescriptor<ByteString, ByteString> DELETE_RANGE = unary("KV/DeleteRange");
  static final MethodDescriptor<ByteString, ByteString> TXN = unary("KV/Txn");
  static final MethodDescriptor<ByteString, ByteString> COMPACT = unary("KV/Compact");
  static final MethodDescriptor<ByteString, ByteString> STATUS = unary("Maintenance/Status");
  static final MethodDescriptor<ByteString, ByteString> MEMBERS = unary("Cluster/MemberList");
  static final MethodDescriptor<ByteString, ByteString> LOGIN = unary("Auth/Authenticate");
  static final MethodDescriptor<ByteString, ByteString> GRANT = unary("Lease/LeaseGrant");
  static final MethodDescriptor<ByteString, ByteString> REVOKE = unary("Lease/LeaseRevoke");
  static final MethodDescriptor<ByteString, ByteString> TTL = unary("Lease/LeaseTimeToLive");
  static final MethodDescriptor<ByteString, ByteString> KEEP_ALIVE =
      method("Lease/LeaseKeepAlive", MethodType.BIDI_STREAMING);

  private GrpcMethods() {}

  private static MethodDescriptor<ByteString, ByteString> unary(String name) {
    return method(name, MethodType.UNARY);
  }

  private static MethodDescriptor<ByteString, ByteString> method(String name, MethodType type) {
    return MethodDescriptor.newBuilder(BYTES, BYTES)
        .setType(type)
        .setFullMethodName("etcdserverpb." + name)
        .build();
  }
}
