package sampo.pekko.journal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import sampo.pekko.plugin.Payload;

/// The bytes of an event or a snapshot: one line of text, then the payload, then the metadata.
///
/// ```
/// FORMAT TIMESTAMP LENGTH SERIALIZER MANIFEST METADATA_SERIALIZER METADATA_MANIFEST ATTRIBUTE...\n
/// ```
///
/// `LENGTH` is that of the payload. Manifests and attributes are URL-encoded, and without metadata
/// its two fields are empty. This is a stored format: a change needs another `FORMAT`, and this one
/// must stay readable.
///
/// @param timestamp the writer's clock, in milliseconds since 1970
record StoredObject(
    long timestamp, Payload payload, Optional<Payload> metadata, List<String> attributes) {

  private static final String FORMAT = "1";
  private static final int FIELDS = 7;

  ByteString encode() {
    var line = new StringBuilder(FORMAT + " " + timestamp + " " + payload.bytes().size());
    line.append(describe(payload)).append(metadata.map(StoredObject::describe).orElse("  "));
    attributes.forEach(text -> line.append(' ').append(URLEncoder.encode(text, UTF_8)));
    return ByteString.copyFromUtf8(line.append('\n').toString())
        .concat(payload.bytes())
        .concat(metadata.map(Payload::bytes).orElse(ByteString.EMPTY));
  }

  private static String describe(Payload payload) {
    return " " + payload.serializer() + " " + URLEncoder.encode(payload.manifest(), UTF_8);
  }

  /// @param attributes the least number of them
  /// @throws IllegalStateException if the value has another format
  static StoredObject decode(ByteString key, ByteString value, int attributes) {
    try {
      return parse(value, attributes);
    } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
      throw unknownFormat(key, malformed);
    }
  }

  private static StoredObject parse(ByteString value, int leastAttributes) {
    int end = 0;
    while (value.byteAt(end) != '\n') {
      end++;
    }
    var fields = value.substring(0, end).toStringUtf8().split(" ", -1);
    if (!fields[0].equals(FORMAT) || fields.length < FIELDS + leastAttributes) {
      throw new IllegalArgumentException("unknown format or too few fields");
    }
    var bytes = value.substring(end + 1);
    int length = fields[5].isEmpty() ? bytes.size() : Integer.parseInt(fields[2]);
    if (length != Integer.parseInt(fields[2])) {
      throw new IllegalArgumentException("wrong length");
    }
    var attributes = new ArrayList<String>();
    for (int i = FIELDS; i < fields.length; i++) {
      attributes.add(URLDecoder.decode(fields[i], UTF_8));
    }
    return new StoredObject(
        Long.parseLong(fields[1]),
        payload(fields[3], fields[4], bytes.substring(0, length)),
        fields[5].isEmpty()
            ? Optional.empty()
            : Optional.of(payload(fields[5], fields[6], bytes.substring(length))),
        attributes);
  }

  private static Payload payload(String serializer, String manifest, ByteString bytes) {
    return new Payload(Integer.parseInt(serializer), URLDecoder.decode(manifest, UTF_8), bytes);
  }

  static IllegalStateException unknownFormat(ByteString key, @Nullable Throwable cause) {
    return new IllegalStateException(
        ("%s is no key of events or snapshots of format %s. If a newer sampo-pekko has written it,"
                + " upgrade this application; otherwise give the plugin a prefix of its own")
            .formatted(key.toStringUtf8(), FORMAT),
        cause);
  }
}
