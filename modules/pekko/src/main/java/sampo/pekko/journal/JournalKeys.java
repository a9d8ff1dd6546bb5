package sampo.pekko.journal;

import com.google.protobuf.ByteString;
import java.util.Optional;
import sampo.etcd.mvccpb.KeyValue;
import sampo.pekko.plugin.Plugin;

/// The keys of a journal. This is a stored format: a change needs a migration.
///
/// | key after the prefix | value |
/// |---|---|
/// | `events/ID/NUMBER` | a [StoredEvent] |
/// | `highest/ID` | `1 NUMBER`: the highest sequence number, which outlasts the events |
/// | `deleted/ID` | `1 NUMBER`: no event up to this one exists. It may be missing or too low |
///
/// An id has no slash once it is escaped, so the keys of one entity are never in the range of
/// another. A number has 19 digits, so that keys sort by it.
record JournalKeys(ByteString prefix) {

  private static final int DIGITS = 19;
  private static final String FORMAT = "1 ";

  static String escaped(String id) {
    return Plugin.wellFormed("persistence id", id).replace("%", "%25").replace("/", "%2F");
  }

  static String digits(long number) {
    var text = Long.toString(number);
    return "0".repeat(DIGITS - text.length()) + text;
  }

  ByteString event(String id, long sequenceNr) {
    return key("events/" + escaped(id) + "/" + digits(sequenceNr));
  }

  static long sequenceNr(KeyValue event) {
    var key = event.getKey();
    return Long.parseLong(key.substring(key.size() - DIGITS).toStringUtf8());
  }

  /// With the empty id, this is the prefix of those of all entities.
  ByteString highest(String id) {
    return key("highest/" + escaped(id));
  }

  String persistenceId(ByteString highest) {
    var escaped = highest.substring(highest("").size()).toStringUtf8();
    return escaped.replace("%2F", "/").replace("%25", "%");
  }

  ByteString deleted(String id) {
    return key("deleted/" + escaped(id));
  }

  private ByteString key(String rest) {
    return prefix.concat(ByteString.copyFromUtf8(rest));
  }

  /// The value of a key [#highest] or [#deleted].
  static ByteString value(long sequenceNr) {
    return ByteString.copyFromUtf8(FORMAT + digits(sequenceNr));
  }

  /// The number in such a value; 0 without the key.
  static long number(Optional<KeyValue> stored) {
    if (stored.isEmpty()) {
      return 0;
    }
    var text = stored.get().getValue().toStringUtf8();
    if (!text.matches(FORMAT + "[0-8][0-9]{18}")) {
      throw StoredObject.unknownFormat(stored.get().getKey(), null);
    }
    return Long.parseLong(text.substring(FORMAT.length()));
  }
}
