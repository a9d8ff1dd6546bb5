package sampo.raft;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The statement about its history that a member sends with each message ([HistoryFence]).
///
/// @param process a random number of the sender's process, not 0
/// @param compared the receiver's process whose claim the sender has compared last; 0 for none
/// @param rejects whether the sender has found that this process has another history
/// @param timeline the sender's [Lineage#timeline] if it has seen it begin; else 0
/// @param ancestry a hash of the origins of that timeline
public record HistoryClaim(
    long process, long compared, boolean rejects, long timeline, long ancestry, LogSummary log) {

  /// Bounds the work for a message.
  private static final int MAX_MARKS = 16;

  /// Writes from the position of a buffer on. A later release may add fields at the end.
  public void write(ByteBuffer buffer) {
    var out = CodedOutputStream.newInstance(buffer);
    try {
      out.writeFixed64NoTag(process);
      out.writeFixed64NoTag(compared);
      out.writeBoolNoTag(rejects);
      out.writeFixed64NoTag(timeline);
      out.writeUInt64NoTag(ancestry);
      out.writeUInt64NoTag(log.committed().index());
      out.writeUInt64NoTag(log.committed().term());
      out.writeUInt64NoTag(log.committedIn());
      out.writeUInt64NoTag(log.leads());
      log.marks().write(out);
      out.flush();
    } catch (IOException full) {
      throw new UncheckedIOException(full);
    }
  }

  /// The claim in the remaining bytes of a buffer; null if they are none.
  public static @Nullable HistoryClaim read(ByteBuffer buffer) {
    var in = CodedInputStream.newInstance(buffer);
    try {
      return new HistoryClaim(
          in.readFixed64(),
          in.readFixed64(),
          in.readBool(),
          in.readFixed64(),
          in.readUInt64(),
          new LogSummary(
              new EntryId(in.readUInt64(), in.readUInt64()),
              in.readUInt64(),
              in.readUInt64(),
              TermMarks.read(in, MAX_MARKS)));
    } catch (IOException | IllegalArgumentException malformed) {
      return null;
    }
  }
}
