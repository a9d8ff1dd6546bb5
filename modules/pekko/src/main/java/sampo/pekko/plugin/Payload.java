package sampo.pekko.plugin;

import com.google.protobuf.ByteString;
import java.util.function.Supplier;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;

/// A state, an event or their metadata, as Pekko's serialization represents them.
public record Payload(int serializer, String manifest, ByteString bytes) {

  /// Throws the exception of the serializer, also a checked one.
  public static Payload of(Serialization serialization, @Nullable Object object) {
    var serializer = serialization.findSerializerFor(object);
    var bytes = ByteString.copyFrom(serialization.serialize(object).get());
    return new Payload(serializer.identifier(), Serializers.manifestFor(serializer, object), bytes);
  }

  /// @param name of the object, for the message of a failure
  /// @return null if the application has stored null
  /// @throws IllegalStateException if the serializer is missing or fails
  public @Nullable Object deserialize(Serialization serialization, Supplier<String> name) {
    var object = serialization.deserialize(bytes.toByteArray(), serializer, manifest);
    if (object.isFailure()) {
      var cause = object.failed().get();
      throw new IllegalStateException(
          "serializer %d cannot read %s with the manifest '%s': %s"
              .formatted(serializer, name.get(), manifest, cause),
          cause);
    }
    return object.get();
  }
}
