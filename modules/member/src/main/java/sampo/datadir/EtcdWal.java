package sampo.datadir;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import sampo.storage.Directories;

/// The log of an etcd (etcd: `server/storage/wal`): its records, and whether an etcd has written
/// it, or only `etcdutl snapshot restore`.
///
/// A log is a file of frames: the length of a record, the record, and up to seven bytes of padding.
/// Zeros follow the last one.
final class EtcdWal {

  // The kinds of records.
  static final long ENTRY = 2;
  private static final long STATE = 3;
  static final long SNAPSHOT = 5;

  /// The kind of an entry with a request.
  static final long NORMAL = 0;

  /// The kind of an entry that changes the members.
  private static final long CONF_CHANGE = 1;

  /// The term that `etcdutl` writes. An etcd begins with an election, in term 2.
  private static final long FIRST_TERM = 1;

  /// The lowest 56 bits of a frame are the length of its record.
  private static final long LENGTH = (1L << 56) - 1;

  /// A longer record counts as corrupt.
  private static final int MAX_BYTES = 64 << 20;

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
    List<Path> logs = files(folder);
    var wal = new EtcdWal();
    if (logs.size() > 1 || (logs.size() == 1 && !wal.isUnused(logs.getFirst()))) {
      return new Used();
    }
    return wal.hasState && !wal.members.isEmpty() ? new Restored(wal.members) : new Incomplete();
  }

  /// The files of a directory `wal`, oldest first. A name is a sequence number and a first index.
  static List<Path> files(Path directory) throws IOException {
    if (!Directories.isDirectory(directory)) {
      return List.of();
    }
    return Directories.list(directory).stream()
        .filter(file -> file.getFileName().toString().matches("[0-9a-f]{16}-[0-9a-f]{16}[.]wal"))
        .sorted()
        .toList();
  }

  private boolean isUnused(Path file) throws IOException {
    try {
      return readRecords(file, this::take);
    } catch (JsonParseException | IllegalStateException corrupt) {
      return false;
    }
  }

  /// Receives the records of a file.
  interface Visitor {
    /// Returns whether to continue.
    boolean visit(long kind, ByteString data) throws InvalidProtocolBufferException;
  }

  /// Reads the records of a file, without their checksums.
  ///
  /// @return false if the visitor has stopped, or the file is torn or corrupt
  static boolean readRecords(Path file, Visitor visitor) throws IOException {
    try (var log = new BufferedInputStream(Files.newInputStream(file))) {
      for (long frame = next(log); frame != 0; frame = next(log)) {
        long length = frame & LENGTH;
        long padding = frame < 0 ? frame >>> 56 & 7 : 0;
        if (length > MAX_BYTES) {
          return false;
        }
        byte[] bytes = log.readNBytes((int) (length + padding));
        if (bytes.length < length) {
          return false;
        }
        var record = UnknownFieldSet.parseFrom(ByteString.copyFrom(bytes, 0, (int) length));
        if (!visitor.visit(number(record, 1), bytes(record, 3))) {
          return false;
        }
      }
      return hasOnlyZeros(log);
    } catch (InvalidProtocolBufferException corrupt) {
      return false;
    }
  }

  private static boolean hasOnlyZeros(InputStream rest) throws IOException {
    byte[] zeros = new byte[1 << 16];
    byte[] chunk = zeros.clone();
    while (rest.read(chunk) > 0) {
      if (!Arrays.equals(chunk, zeros)) {
        return false;
      }
    }
    return true;
  }

  private static long next(InputStream log) throws IOException {
    byte[] frame = log.readNBytes(Long.BYTES);
    return frame.length < Long.BYTES ? 0 : Long.reverseBytes(ByteBuffer.wrap(frame).getLong());
  }

  /// Reads a record.
  ///
  /// @return whether `etcdutl` may have written it
  private boolean take(long kind, ByteString bytes) throws InvalidProtocolBufferException {
    if (kind != ENTRY && kind != STATE) {
      return true;
    }
    var data = UnknownFieldSet.parseFrom(bytes);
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

  static long number(UnknownFieldSet message, int field) {
    var values = message.getField(field).getVarintList();
    return values.isEmpty() ? 0 : values.getFirst();
  }

  static ByteString bytes(UnknownFieldSet message, int field) {
    var values = message.getField(field).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.getFirst();
  }
}
