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
/// @param clock as in [ClockReading], the same for all of them
/// @param stepped as in [ClockReading], the same for all of them
public record TimeMark(
    long after,
    long last,
    long firstMillis,
    long lastMillis,
    String user,
    int clock,
    long stepped) {

  /// A mark of an unknown clock.
  public TimeMark(long after, long last, long firstMillis, long lastMillis, String user) {
    this(after, last, firstMillis, lastMillis, user, 0, 0);
  }

  ClockReading start() {
    return new ClockReading(firstMillis, clock, stepped);
  }

  ClockReading end() {
    return new ClockReading(lastMillis, clock, stepped);
  }

  /// Whether the clock is known to have stepped since the previous mark.
  boolean followsStep(TimeMark previous) {
    return firstMillis < previous.lastMillis || start().stepSince(previous.end()).orElse(0) != 0;
  }

  /// The time of the first revision.
  public Instant time() {
    return Instant.ofEpochMilli(firstMillis);
  }

  public boolean contains(long revision) {
    return after < revision && revision <= last;
  }

  /// This mark without the revisions above `revision`, which is not below `after`.
  public TimeMark upTo(long revision) {
    return new TimeMark(
        after, Math.min(last, revision), firstMillis, lastMillis, user, clock, stepped);
  }

  /// This mark with all revisions since an earlier one.
  public TimeMark following(TimeMark earlier) {
    return new TimeMark(earlier.last, last, firstMillis, lastMillis, "", clock, stepped);
  }

  public TimeMark withoutUser() {
    return new TimeMark(after, last, firstMillis, lastMillis, "", clock, stepped);
  }

  /// These bytes are on disk, so fields may only be appended:
  ///
  /// 1. Four varints: the revision before, the count of revisions, the first time, and the duration
  ///    in milliseconds.
  /// 2. The user, after its length.
  /// 3. If the clock is known: the id of the leader's process (4 bytes, little-endian), and the sum
  ///    of its clock's steps in milliseconds (a signed varint).
  public byte[] toBytes() {
    var bytes = new byte[6 * 10 + CodedOutputStream.computeStringSizeNoTag(user)];
    var out = CodedOutputStream.newInstance(bytes);
    try {
      out.writeUInt64NoTag(after);
      out.writeUInt64NoTag(last - after);
      out.writeUInt64NoTag(firstMillis);
      out.writeUInt64NoTag(lastMillis - firstMillis);
      out.writeStringNoTag(user);
      if (clock != 0) {
        out.writeFixed32NoTag(clock);
        out.writeSInt64NoTag(stepped);
      }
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
      long end = first + in.readUInt64();
      String user = in.readString();
      return in.isAtEnd()
          ? new TimeMark(after, last, first, end, user)
          : new TimeMark(after, last, first, end, user, in.readFixed32(), in.readSInt64());
    } catch (IOException corrupt) {
      throw new IllegalArgumentException("corrupt time mark", corrupt);
    }
  }
}
