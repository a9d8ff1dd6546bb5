package sampo.backup.archive;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import sampo.history.TimeMark;
import sampo.raft.Lineage;
import sampo.state.mvcc.RowKey;
import sampo.state.mvcc.StoreTail;
import sampo.state.mvcc.StoreTail.TableChange;

/// Writes the header of a file, or the frames of one part, in the memory of one frame.
final class SegmentWriter {

  /// A frame ends with the record that reaches this size.
  private static final int FRAME_BYTES = 64 << 10;

  private final OutputStream file;
  private final Frame frame = new Frame();
  private final CodedOutputStream out = CodedOutputStream.newInstance(frame);

  /// Runs over all frames, so that none can be missing or out of place.
  private final CRC32C checksum = new CRC32C();

  private long revision;

  private static final class Frame extends ByteArrayOutputStream {
    byte[] bytes() {
      return buf;
    }
  }

  private interface Row {
    void write(byte[] key, byte[] value) throws IOException;
  }

  private SegmentWriter(OutputStream file) {
    this.file = file;
  }

  /// Writes the beginning of a segment, or a whole label.
  static void header(OutputStream file, Owner owner, String name, Lineage lineage)
      throws IOException {
    var writer = new SegmentWriter(file);
    SegmentFormat.MAGIC.writeTo(file);
    writer.out.writeUInt32NoTag(SegmentFormat.VERSION);
    writer.out.writeFixed64NoTag(owner.clusterId());
    writer.out.writeStringNoTag(name);
    writer.out.writeBytesNoTag(lineage.toBytes());
    writer.endFrame();
  }

  /// Begins a part.
  ///
  /// @param compressed receives the frames
  static SegmentWriter part(OutputStream compressed, Segment segment) throws IOException {
    var writer = new SegmentWriter(compressed);
    writer.revision = segment.from().revision();
    writer.out.writeStringNoTag(segment.name());
    return writer;
  }

  void marks(List<TimeMark> marks) throws IOException {
    for (TimeMark mark : marks) {
      out.writeUInt32NoTag(SegmentFormat.MARK);
      out.writeByteArrayNoTag(mark.toBytes());
      endFullFrame();
    }
  }

  void changes(List<TableChange> changes) throws IOException {
    for (TableChange change : changes) {
      var value = change.value();
      out.writeUInt32NoTag(value == null ? SegmentFormat.ROW_DELETE : SegmentFormat.ROW_PUT);
      out.writeUInt64NoTag(change.index());
      out.writeUInt64NoTag(change.revision());
      out.writeUInt64NoTag(change.millis());
      out.writeStringNoTag(change.table());
      out.writeBytesNoTag(change.key());
      if (value != null) {
        out.writeBytesNoTag(value);
      }
      endFullFrame();
    }
  }

  /// Writes all tables as they are at the end of the segment, in place of their unknown changes.
  ///
  /// @param millis a time after the cut was taken
  void allTables(StoreTail.Cut cut, long millis) throws IOException {
    out.writeUInt32NoTag(SegmentFormat.ALL_TABLES);
    out.writeUInt64NoTag(millis);
    if (cut.compactRevision() > 0) {
      tableRow(StoreTail.COMPACTION, new byte[0], RowKey.ofId(cut.compactRevision()).toByteArray());
    }
    for (String table : SegmentFormat.TABLES) {
      cut.seekTable(table);
      copy(cut, (key, value) -> tableRow(table, key, value));
    }
  }

  private void tableRow(String table, byte[] key, byte[] value) throws IOException {
    out.writeUInt32NoTag(SegmentFormat.TABLE_ROW);
    out.writeStringNoTag(table);
    out.writeByteArrayNoTag(key);
    out.writeByteArrayNoTag(value);
  }

  /// Writes the revisions of the segment, and its end.
  void finish(StoreTail.Cut cut) throws IOException {
    cut.seekRevision(revision + 1);
    copy(cut, this::revisionRow);
    if (revision != cut.position().revision()) {
      throw lostRevision();
    }
    out.writeUInt32NoTag(SegmentFormat.END);
    endFrame();
  }

  private void revisionRow(byte[] key, byte[] value) throws IOException {
    long sub = SegmentFormat.sub(key);
    if (SegmentFormat.main(key) != (sub == 0 ? revision + 1 : revision)) {
      throw lostRevision();
    }
    revision = SegmentFormat.main(key);
    out.writeUInt32NoTag(
        SegmentFormat.isDeletion(key) ? SegmentFormat.KEY_DELETE : SegmentFormat.KEY_PUT);
    out.writeUInt64NoTag(sub);
    out.writeByteArrayNoTag(value);
  }

  private IOException lostRevision() {
    return new IOException("the store has lost the rows of revision " + (revision + 1));
  }

  /// Copies rows. Frames are written between the visits, which must not block.
  private void copy(StoreTail.Cut cut, Row row) throws IOException {
    try {
      while (cut.visit(
          (key, value) -> {
            try {
              row.write(key, value);
            } catch (IOException failure) {
              throw new UncheckedIOException(failure);
            }
            return frame.size() < FRAME_BYTES;
          })) {
        endFullFrame();
      }
    } catch (UncheckedIOException failure) {
      throw failure.getCause();
    }
  }

  private void endFullFrame() throws IOException {
    if (frame.size() >= FRAME_BYTES) {
      endFrame();
    }
  }

  private void endFrame() throws IOException {
    out.flush();
    int length = frame.size();
    checksum.update(frame.bytes(), 0, length);
    var header = ByteBuffer.allocate(3 * Integer.BYTES);
    file.write(header.putInt(length).putInt(~length).putInt((int) checksum.getValue()).array());
    frame.writeTo(file);
    frame.reset();
  }
}
