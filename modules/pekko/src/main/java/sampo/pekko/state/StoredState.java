package sampo.pekko.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import sampo.etcd.mvccpb.KeyValue;
import sampo.pekko.plugin.Payload;

/// The value of an entity's key: one line of text, followed by the bytes of the serializer.
///
/// ```
/// FORMAT REVISION WRITE TIMESTAMP TAG SERIALIZER MANIFEST\nBYTES
/// FORMAT REVISION WRITE TIMESTAMP TAG\n
/// ```
///
/// The second form is a tombstone. The tag and the manifest are URL-encoded. The revision has 19
/// digits, so that values sort by revision, and a transaction can check it without knowing the rest
/// of the value. The `version` of the key cannot serve for that, because a copy to another cluster
/// resets it.
///
/// Released data has this format. A change needs another `FORMAT`, and this one must stay readable.
///
/// @param revision Pekko's revision of the entity, from 1; unrelated to etcd's revisions
/// @param write a random id, by which a retry recognizes that its earlier attempt was applied
/// @param timestamp the writer's clock, in milliseconds since 1970
/// @param payload null in a tombstone
record StoredState(
    long revision, String write, long timestamp, String tag, @Nullable Payload payload) {

  private static final String FORMAT = "1";

  /// Bytes that sort after every value of an earlier revision, and before every other value.
  static ByteString lowerBound(long revision) {
    return ByteString.copyFromUtf8(String.format(Locale.ROOT, "%s %019d", FORMAT, revision));
  }

  ByteString encode() {
    var line = " " + write + " " + timestamp + " " + URLEncoder.encode(tag, UTF_8);
    if (payload != null) {
      line += " " + payload.serializer() + " " + URLEncoder.encode(payload.manifest(), UTF_8);
    }
    var header = lowerBound(revision).concat(ByteString.copyFromUtf8(line + "\n"));
    return payload == null ? header : header.concat(payload.bytes());
  }

  /// @throws IllegalStateException if the value has another format
  static StoredState decode(KeyValue stored) {
    try {
      return parse(stored.getValue());
    } catch (IllegalArgumentException malformed) {
      throw new IllegalStateException(
          ("the value of %s is not a durable state of format %s. If a newer sampo-pekko has written"
                  + " it, upgrade this application; otherwise delete the key, or give the store a"
                  + " prefix of its own")
              .formatted(stored.getKey().toStringUtf8(), FORMAT),
          malformed);
    }
  }

  private static StoredState parse(ByteString value) {
    int end = 0;
    while (end < value.size() && value.byteAt(end) != '\n') {
      end++;
    }
    var fields = value.substring(0, end).toStringUtf8().split(" ", 8);
    boolean isTombstone = fields.length == 5 && end + 1 == value.size();
    if (!isTombstone && (fields.length != 7 || end == value.size())) {
      throw new IllegalArgumentException("malformed first line");
    }
    long revision = Long.parseLong(fields[1]);
    if (revision < 1 || !value.startsWith(lowerBound(revision))) {
      throw new IllegalArgumentException("unknown format or malformed revision");
    }
    var payload =
        isTombstone
            ? null
            : new Payload(
                Integer.parseInt(fields[5]),
                URLDecoder.decode(fields[6], UTF_8),
                value.substring(end + 1));
    var tag = URLDecoder.decode(fields[4], UTF_8);
    return new StoredState(revision, fields[2], Long.parseLong(fields[3]), tag, payload);
  }
}
