package sampo.node.datadir;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The log of an etcd (etcd: `server/storage/wal`), as far as it shows whether an etcd has written
/// it, or only `etcdutl snapshot restore`.
///
/// A log is a file of frames: the length of a record, the record, and up to seven bytes of padding.
/// Zeros follow the last one.
final class EtcdWal {

  // The kinds of records.
  private static final long ENTRY = 2;
  private static final long STATE = 3;

  /// The kind of an entry that changes the members.
  private static final long CONF_CHANGE = 1;

  /// The term that `etcdutl` writes. An etcd begins with an election, in term 2.
  private static final long FIRST_TERM = 1;

  /// The lowest 56 bits of a frame are the length of its record.
  private static final long LENGTH = (1L << 56) - 1;

  /// A longer record is that of an etcd.
  private static final int MAX_BYTES = 1 << 20;

  private final SortedMap<String, List<String>> members = new TreeMap<>();

  /// Whether the log has a hard state, which `etcdutl` writes after the members.
  private boolean hasState;

  /// The state of a member according to its log.
  sealed interface Content {}

  /// A restore has written the log, and no etcd has run.
  ///
  /// @param members the sorted peer URLs of each member by its name
  record Restored(SortedMap<String, List<String>> members) implements Content {}

  /// The log is missing, elsewhere, or ends before the restore has written all members.
  record Incomplete() implements Content {}

  /// An etcd has run, or the log is unreadable.
  record Used() implements Content {}

  private EtcdWal() {}

  /// @param folder the folder `wal`
  static Content read(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return new Incomplete();
    }
    try (Stream<Path> files = Files.list(folder)) {
      List<Path> logs = files.filter(file -> file.toString().endsWith(".wal")).toList();
      var wal = new EtcdWal();
      if (logs.size() > 1 || (logs.size() == 1 && !wal.isUnused(logs.getFirst()))) {
        return new Used();
      }
      return wal.hasState && !wal.members.isEmpty() ? new Restored(wal.members) : new Incomplete();
    }
  }

  private boolean isUnused(Path file) throws IOException {
    try (var log = new DataInputStream(Files.newInputStream(file))) {
      for (long frame = next(log); frame != 0; frame = next(log)) {
        long length = frame & LENGTH;
        long padding = frame < 0 ? frame >>> 56 & 7 : 0;
        if (length > MAX_BYTES) {
          return false;
        }
        byte[] bytes = log.readNBytes((int) (length + padding));
        if (bytes.length < length || !take(ByteString.copyFrom(bytes, 0, (int) length))) {
          return false;
        }
      }
      return true;
    } catch (InvalidProtocolBufferException | JsonParseException | IllegalStateException damaged) {
      return false;
    }
  }

  private static long next(DataInputStream log) throws IOException {
    byte[] frame = log.readNBytes(Long.BYTES);
    return frame.length < Long.BYTES ? 0 : Long.reverseBytes(ByteBuffer.wrap(frame).getLong());
  }

  /// Reads a record.
  ///
  /// @return whether `etcdutl` may have written it
  private boolean take(ByteString bytes) throws InvalidProtocolBufferException {
    var record = UnknownFieldSet.parseFrom(bytes);
    long kind = number(record, 1);
    if (kind != ENTRY && kind != STATE) {
      return true;
    }
    var data = UnknownFieldSet.parseFrom(bytes(record, 3));
    if (kind == STATE) {
      hasState = true;
      return number(data, 1) == FIRST_TERM;
    }
    if (number(data, 1) != CONF_CHANGE || number(data, 2) != FIRST_TERM) {
      return false;
    }
    var change = UnknownFieldSet.parseFrom(bytes(data, 4));
    var member = JsonParser.parseString(bytes(change, 4).toStringUtf8()).getAsJsonObject();
    members.put(
        member.get("name").getAsString(),
        member.getAsJsonArray("peerURLs").asList().stream()
            .map(JsonElement::getAsString)
            .sorted()
            .toList());
    return true;
  }

  private static long number(UnknownFieldSet message, int field) {
    var values = message.getField(field).getVarintList();
    return values.isEmpty() ? 0 : values.getFirst();
  }

  private static ByteString bytes(UnknownFieldSet message, int field) {
    var values = message.getField(field).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.getFirst();
  }
}
