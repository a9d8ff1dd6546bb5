package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.nio.file.Path;
import sampo.etcd.mvccpb.KeyValue;
import sampo.storage.Backend;
import sampo.storage.NativeLevelDb;

/// Corrupts a store in a way that no checksum detects, as a bug or a faulty disk could.
public final class Damage {

  private Damage() {}

  /// Changes one byte of the newest value of a key, in the store of a member that is not running.
  public static void value(Path store, String key) {
    try (Backend rows = NativeLevelDb.open(store)) {
      value(rows, key);
    }
  }

  /// Changes one byte of the newest value of a key.
  public static void value(Backend rows, String key) {
    byte[][] found = new byte[2][];
    rows.scan(
        RowKey.FIRST_REVISION,
        (row, value) -> {
          if (RowKey.isRevision(row) && !RowKey.isTombstone(row) && isOf(key, value)) {
            found[0] = row;
            found[1] = value;
          }
          return true;
        });
    if (found[0] == null) {
      throw new AssertionError("no value of " + key);
    }
    KeyValue pair = parse(found[1]);
    byte[] value = pair.getValue().toByteArray();
    value[0] ^= 1;
    byte[] changed = pair.toBuilder().setValue(ByteString.copyFrom(value)).build().toByteArray();
    rows.write(sink -> sink.put(found[0], changed), true);
  }

  private static boolean isOf(String key, byte[] value) {
    return parse(value).getKey().toStringUtf8().equals(key);
  }

  private static KeyValue parse(byte[] value) {
    try {
      return KeyValue.parseFrom(value);
    } catch (InvalidProtocolBufferException damaged) {
      throw new AssertionError(damaged);
    }
  }
}
