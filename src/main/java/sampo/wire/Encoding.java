package sampo.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.MemberId;

/// The encoding of the values that several messages and events have, as varints and length-prefixed
/// bytes.
///
/// There are no field tags as in Protocol Buffers, because the manifest defines the layout and tags
/// would cost space in every entry. Counts and lengths are checked against the bytes that are left
/// before memory is allocated for them.
final class Encoding {

  /// The minimum size of an encoded entry: one byte each for term, kind and length.
  private static final int MIN_ENTRY_BYTES = 3;

  private Encoding() {}

  static void writeEntryId(CodedOutputStream out, EntryId id) throws IOException {
    out.writeUInt64NoTag(id.index());
    out.writeUInt64NoTag(id.term());
  }

  static EntryId readEntryId(CodedInputStream in) throws IOException {
    return new EntryId(in.readUInt64(), in.readUInt64());
  }

  static int sizeOf(EntryId id) {
    return CodedOutputStream.computeUInt64SizeNoTag(id.index())
        + CodedOutputStream.computeUInt64SizeNoTag(id.term());
  }

  static void writeMemberId(CodedOutputStream out, MemberId id) throws IOException {
    out.writeFixed64NoTag(id.value());
  }

  static MemberId readMemberId(CodedInputStream in) throws IOException {
    return new MemberId(in.readFixed64());
  }

  /// Writes contiguous entries without their indexes, which follow from the entry before the first.
  static void writeEntries(CodedOutputStream out, List<Entry> entries) throws IOException {
    out.writeUInt32NoTag(entries.size());
    for (Entry entry : entries) {
      out.writeUInt64NoTag(entry.term());
      out.writeUInt32NoTag(entry.kind().code());
      out.writeBytesNoTag(entry.data());
    }
  }

  /// @param previous the index of the entry before the first
  static List<Entry> readEntries(CodedInputStream in, long previous) throws IOException {
    int count = readCount(in, MIN_ENTRY_BYTES);
    var entries = new ArrayList<Entry>(count);
    for (int i = 1; i <= count; i++) {
      long term = in.readUInt64();
      Entry.Kind kind = Entry.Kind.of(in.readUInt32());
      entries.add(new Entry(previous + i, term, kind, in.readBytes()));
    }
    return entries;
  }

  static int sizeOf(List<Entry> entries) {
    int size = CodedOutputStream.computeUInt32SizeNoTag(entries.size());
    for (Entry entry : entries) {
      size +=
          CodedOutputStream.computeUInt64SizeNoTag(entry.term())
              + CodedOutputStream.computeUInt32SizeNoTag(entry.kind().code())
              + CodedOutputStream.computeBytesSizeNoTag(entry.data());
    }
    return size;
  }

  static void writeBytes(CodedOutputStream out, List<ByteString> values) throws IOException {
    out.writeUInt32NoTag(values.size());
    for (ByteString value : values) {
      out.writeBytesNoTag(value);
    }
  }

  static List<ByteString> readBytes(CodedInputStream in) throws IOException {
    int count = readCount(in, 1);
    var values = new ArrayList<ByteString>(count);
    for (int i = 0; i < count; i++) {
      values.add(in.readBytes());
    }
    return values;
  }

  /// Reads the number of elements that follow.
  ///
  /// @param minBytes the minimum size of an element
  /// @throws InvalidProtocolBufferException if fewer bytes are left than so many elements need
  static int readCount(CodedInputStream in, int minBytes) throws IOException {
    int count = in.readUInt32();
    if (count < 0 || (long) count * minBytes > in.getBytesUntilLimit()) {
      throw new InvalidProtocolBufferException(
          count + " elements announced, " + in.getBytesUntilLimit() + " bytes left");
    }
    return count;
  }
}
