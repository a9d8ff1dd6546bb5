package sampo.pekko.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import sampo.pekko.state.StoredState.Payload;

/// Converts persistence ids to keys, and the application's states to bytes.
///
/// @param prefix of all keys of the store
record StateCodec(ByteString prefix, Serialization serialization) {

  ByteString key(String persistenceId) {
    return prefix.concat(ByteString.copyFromUtf8(wellFormed("persistence id", persistenceId)));
  }

  String persistenceId(ByteString key) {
    return key.substring(prefix.size()).toStringUtf8();
  }

  /// UTF-8 encodes an unpaired surrogate as `?`, which would give two entities the same key.
  static String wellFormed(String name, String text) {
    if (!UTF_8.newEncoder().canEncode(text)) {
      throw new IllegalArgumentException(
          "the %s '%s' is not valid Unicode: it has an unpaired surrogate".formatted(name, text));
    }
    return text;
  }

  Payload serialize(@Nullable Object state) {
    var serializer = serialization.findSerializerFor(state);
    var bytes = ByteString.copyFrom(serialization.serialize(state).get());
    return new Payload(serializer.identifier(), Serializers.manifestFor(serializer, state), bytes);
  }

  /// @return null if the application has stored null
  /// @throws IllegalStateException if the serializer is missing or fails
  @Nullable Object deserialize(String persistenceId, Payload payload) {
    var state =
        serialization.deserialize(
            payload.bytes().toByteArray(), payload.serializer(), payload.manifest());
    if (state.isFailure()) {
      var cause = state.failed().get();
      throw new IllegalStateException(
          "serializer %d cannot read the state of %s with the manifest '%s': %s"
              .formatted(payload.serializer(), persistenceId, payload.manifest(), cause),
          cause);
    }
    return state.get();
  }
}
