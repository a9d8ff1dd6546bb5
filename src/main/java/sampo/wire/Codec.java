package sampo.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import sampo.raft.MemberId;

/// The encoding of one type of message.
///
/// @param manifest identifies the type and its layout, and never changes. It is short because each
///   message carries it
record Codec<T>(String manifest, Class<T> type, Writer<T> writer, Reader<T> reader) {

  interface Writer<T> {
    void write(CodedOutputStream out, T message) throws IOException;
  }

  interface Reader<T> {
    T read(CodedInputStream in) throws IOException;
  }

  /// A codec of messages that begin with their sender and a number.
  ///
  /// @param fields writes the other fields
  /// @param reader reads the whole message
  static <T> Codec<T> rpc(
      String manifest,
      Class<T> type,
      Function<T, MemberId> from,
      ToLongFunction<T> number,
      Writer<T> fields,
      Reader<T> reader) {
    return new Codec<>(
        manifest,
        type,
        (out, message) -> {
          Encoding.writeMemberId(out, from.apply(message));
          out.writeUInt64NoTag(number.applyAsLong(message));
          fields.write(out, message);
        },
        reader);
  }

  /// @throws ClassCastException if the message is not of this type
  void write(CodedOutputStream out, Object message) throws IOException {
    writer.write(out, type.cast(message));
  }
}
