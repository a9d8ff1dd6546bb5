package sampo.api.grpc.call;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Status;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;
import sampo.api.Rpc;

/// A request as it has arrived. It is decoded only when it is served, because a message may need
/// some hundred times the memory of its bytes.
///
/// @param encoded null if the request is too large
/// @param bytes the encoded size
/// @param <Q> the message
record ReceivedRequest<Q extends Message>(
    byte @Nullable [] encoded, int bytes, Decoder<Q> decoder) {

  /// Decodes the requests of one method. Fields that this release does not know are left out.
  ///
  /// @param maxBytes size limit of a request
  record Decoder<Q extends Message>(Parser<Q> parser, int maxBytes)
      implements Marshaller<ReceivedRequest<Q>> {

    static <Q extends Message> Decoder<Q> of(Rpc<Q, ?> rpc, int maxBytes) {
      return new Decoder<>(DiscardUnknownFieldsParser.wrap(rpc.parser()), maxBytes);
    }

    @Override
    public InputStream stream(ReceivedRequest<Q> value) {
      throw new UnsupportedOperationException("requests are only read");
    }

    @Override
    public ReceivedRequest<Q> parse(InputStream stream) {
      try {
        int bytes = stream.available();
        return new ReceivedRequest<>(bytes > maxBytes ? null : read(stream, bytes), bytes, this);
      } catch (IOException broken) {
        throw new UncheckedIOException(broken);
      }
    }

    /// Copies the bytes once. `readNBytes(int)` would collect them in chunks first.
    private static byte[] read(InputStream stream, int length) throws IOException {
      var bytes = new byte[length];
      new DataInputStream(stream).readFully(bytes);
      return bytes;
    }
  }

  /// A message, or the status to fail the call with. The status has the text of grpc-go, which
  /// etcd's clients know.
  ///
  /// @param message null if the request is too large or malformed
  /// @param status OK if there is a message
  record Decoded<Q>(@Nullable Q message, Status status) {}

  Decoded<Q> decode() {
    if (encoded == null) {
      return new Decoded<>(null, tooLarge(bytes, decoder.maxBytes));
    }
    try {
      // The message refers to the bytes instead of copying keys and values.
      var input = UnsafeByteOperations.unsafeWrap(encoded).newCodedInput();
      input.enableAliasing(true);
      var message = decoder.parser.parseFrom(input);
      input.checkLastTagWas(0);
      return new Decoded<>(message, Status.OK);
    } catch (InvalidProtocolBufferException malformed) {
      return new Decoded<>(
          null,
          Status.INTERNAL.withDescription(
              "grpc: error unmarshalling request: Invalid protobuf byte sequence"));
    }
  }

  /// The refusal of a message over the size limit.
  static Status tooLarge(long bytes, int maxBytes) {
    return Status.RESOURCE_EXHAUSTED.withDescription(
        "grpc: received message larger than max (" + bytes + " vs. " + maxBytes + ")");
  }
}
