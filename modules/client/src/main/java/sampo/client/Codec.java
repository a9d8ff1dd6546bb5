package sampo.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import java.util.function.Function;

/// Converts keys or values of an application to bytes, and back; see [KeySpace].
///
/// @param <T> the type in the application
public interface Codec<T> {

  /// Text in UTF-8.
  Codec<String> UTF8 = of(ByteString::copyFromUtf8, ByteString::toStringUtf8);

  /// Whole numbers as decimal text.
  Codec<Long> LONG = text(String::valueOf, Long::valueOf);

  /// The bytes as they are.
  Codec<byte[]> BYTES = of(ByteString::copyFrom, ByteString::toByteArray);

  ByteString encode(T value);

  /// @throws RuntimeException if the bytes are not those of a `T`
  T decode(ByteString bytes);

  /// A codec of two functions.
  static <T> Codec<T> of(Function<T, ByteString> encode, Function<ByteString, T> decode) {
    return new Codec<>() {
      @Override
      public ByteString encode(T value) {
        return encode.apply(value);
      }

      @Override
      public T decode(ByteString bytes) {
        return decode.apply(bytes);
      }
    };
  }

  /// Text that the functions of another library write and read, for example JSON:
  /// `Codec.text(gson::toJson, json -> gson.fromJson(json, Cart.class))`.
  static <T> Codec<T> text(Function<? super T, String> write, Function<String, ? extends T> read) {
    return of(value -> UTF8.encode(write.apply(value)), bytes -> read.apply(UTF8.decode(bytes)));
  }

  /// Messages of protobuf.
  ///
  /// @param parser `Cart.parser()` for messages of type `Cart`
  static <T extends MessageLite> Codec<T> protobuf(Parser<T> parser) {
    return of(
        MessageLite::toByteString,
        bytes -> {
          try {
            return parser.parseFrom(bytes);
          } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalArgumentException("not a message of this type", malformed);
          }
        });
  }
}
