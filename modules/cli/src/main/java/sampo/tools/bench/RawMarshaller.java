package sampo.tools.bench;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import java.io.ByteArrayInputStream;
import java.io.InputStream;

/// Sends requests that are already encoded, and does not decode responses. This saves CPU time of
/// the load generator.
final class RawMarshaller implements Marshaller<byte[]> {

  private static final RawMarshaller MARSHALLER = new RawMarshaller();
  private static final byte[] EMPTY = {};

  private RawMarshaller() {}

  /// Returns the same method with byte arrays as messages.
  static MethodDescriptor<byte[], byte[]> descriptor(MethodDescriptor<?, ?> method) {
    return MethodDescriptor.<byte[], byte[]>newBuilder()
        .setType(method.getType())
        .setFullMethodName(method.getFullMethodName())
        .setRequestMarshaller(MARSHALLER)
        .setResponseMarshaller(MARSHALLER)
        .build();
  }

  @Override
  public InputStream stream(byte[] encoded) {
    return new EncodedStream(encoded);
  }

  @Override
  public byte[] parse(InputStream answer) {
    return EMPTY;
  }

  /// gRPC copies a stream of known length into its frame without a buffer in between.
  private static final class EncodedStream extends ByteArrayInputStream implements KnownLength {
    EncodedStream(byte[] encoded) {
      super(encoded);
    }
  }
}
