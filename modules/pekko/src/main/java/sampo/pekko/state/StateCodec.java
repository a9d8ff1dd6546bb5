package sampo.pekko.state;

import com.google.protobuf.ByteString;
import org.apache.pekko.serialization.Serialization;
import org.jspecify.annotations.Nullable;
import sampo.pekko.plugin.Payload;
import sampo.pekko.plugin.Plugin;

/// Converts persistence ids to keys, and the application's states to bytes.
///
/// @param prefix of all keys of the store
record StateCodec(ByteString prefix, Serialization serialization) {

  ByteString key(String persistenceId) {
    return prefix.concat(
        ByteString.copyFromUtf8(Plugin.wellFormed("persistence id", persistenceId)));
  }

  String persistenceId(ByteString key) {
    return key.substring(prefix.size()).toStringUtf8();
  }

  Payload serialize(@Nullable Object state) {
    return Payload.of(serialization, state);
  }

  @Nullable Object deserialize(String persistenceId, Payload payload) {
    return payload.deserialize(serialization, () -> "the state of " + persistenceId);
  }
}
