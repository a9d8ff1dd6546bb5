package sampo.history;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Arrays;

/// Consecutive revisions that were written within one second. A mark without revisions records that
/// the store was at revision `last` at that time.
///
/// @param after the revision before the first one
/// @param last the last revision
/// @param firstMillis the time of the first revision, in milliseconds since the epoch
/// @param lastMillis the time of the last revision
/// @param user the user who wrote all of them; empty if unknown
public record TimeMark(long after, long last, long firstMillis, long lastMillis, String user) {

  /// The time of the first revision.
  public Instant time() {
    return Instant.ofEpochMilli(firstMillis);
  }

  public boolean contains(long revision) {
    return after < revision && revision <= last;
  }

  /// This mark without the revisions above `revision`, which is not below `after`.
  public TimeMark upTo(long revision) {
    return new TimeMark(after, Math.min(last, revision), firstMillis, lastMillis, user);
  }

  public TimeMark withoutUser() {
    return new TimeMark(after, last, firstMillis, lastMillis, "");
  }

  /// Four varints and a string. These bytes are on disk, so fields may only be appended.
  public byte[] toBytes() {
    var bytes = new byte[4 * 10 + CodedOutputStream.computeStringSizeNoTag(user)];
    var out = CodedOutputStream.newInstance(bytes);
    try {
      out.writeUInt64NoTag(after);
      out.writeUInt64NoTag(last - after);
      out.writeUInt64NoTag(firstMillis);
      out.writeUInt64NoTag(lastMillis - firstMillis);
      out.writeStringNoTag(user);
    } catch (IOException inMemory) {
      throw new UncheckedIOException(inMemory);
    }
    return Arrays.copyOf(bytes, out.getTotalBytesWritten());
  }

  /// @throws IllegalArgumentException if the bytes are not those of [#toBytes]
  public static TimeMark of(byte[] bytes) {
    var in = CodedInputStream.newInstance(bytes);
    try {
      long after = in.readUInt64();
      long last = after + in.readUInt64();
      long first = in.readUInt64();
      return new TimeMark(after, last, first, first + in.readUInt64(), in.readString());
    } catch (IOException corrupt) {
      throw new IllegalArgumentException("corrupt time mark", corrupt);
    }
  }
}
