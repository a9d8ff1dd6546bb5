package sampo.pekko.journal;

import com.google.protobuf.ByteString;
import java.util.regex.Pattern;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.RequestOp;

/// The key of one part of a snapshot. This is a stored format: a change needs a migration.
///
/// ```
/// PREFIX ID/RANK/TIMESTAMP/WRITE/COUNT/INDEX
/// ```
///
/// The rank is `Long.MAX_VALUE` minus the sequence number, so that the newest snapshot comes first:
/// etcd reads all values of a range to sort it backwards. The values of the parts, from index 0,
/// are together a [StoredObject] without attributes.
///
/// @param entity the prefix, the escaped id and a slash
/// @param write a random id, which keeps two writes of one sequence number apart
/// @param count the number of the snapshot's parts
record SnapshotPart(
    ByteString entity, long sequenceNr, long timestamp, String write, int count, int index) {

  private static final Pattern REST =
      Pattern.compile("(\\d{19})/(\\d{1,18})/([\\w-]+)/(\\d{1,9})/(\\d{1,9})");

  /// @throws IllegalStateException if the key has another format
  static SnapshotPart of(ByteString entity, ByteString key) {
    var fields = REST.matcher(key.substring(entity.size()).toStringUtf8());
    if (!fields.matches()) {
      throw StoredObject.unknownFormat(key, null);
    }
    return new SnapshotPart(
        entity,
        Long.MAX_VALUE - Long.parseLong(fields.group(1)),
        Long.parseLong(fields.group(2)),
        fields.group(3),
        Integer.parseInt(fields.group(4)),
        Integer.parseInt(fields.group(5)));
  }

  /// The prefix of all snapshots of an entity at one sequence number.
  static ByteString prefixOf(ByteString entity, long sequenceNr) {
    var rank = JournalKeys.digits(Long.MAX_VALUE - sequenceNr);
    return entity.concat(ByteString.copyFromUtf8(rank + "/"));
  }

  /// The prefix of all parts of this snapshot.
  ByteString prefix() {
    var rest = ByteString.copyFromUtf8(timestamp + "/" + write + "/");
    return prefixOf(entity, sequenceNr).concat(rest);
  }

  /// The key of a part of this snapshot.
  ByteString keyOf(int part) {
    return prefix().concat(ByteString.copyFromUtf8(count + "/" + part));
  }

  /// Deletes all parts of this snapshot.
  RequestOp deletion() {
    return Operations.delete(prefix(), KeyRange.endOfPrefix(prefix()));
  }
}
