package sampo.backup.archive;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import sampo.backup.destination.Destination;
import sampo.etcd.mvccpb.Event;
import sampo.etcd.mvccpb.KeyValue;
import sampo.history.TimeMark;
import sampo.raft.Lineage;
import sampo.state.lease.Lease;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.StoreTail;
import sampo.state.mvcc.StoreTail.TableChange;

/// Reads the records of one segment, in the memory of one frame. A record is returned only after
/// the checksum of its frame was verified, so a caller may stop early.
///
/// A corrupt file raises an [IOException] that names it and the position.
final class SegmentReader implements Closeable {

  /// A record. Within a part they come in the order of these types.
  sealed interface Item {}

  /// The beginning of a segment, or of one of those that it was merged from.
  record Part(Segment segment) implements Item {}

  record Mark(TimeMark mark) implements Item {}

  record Change(TableChange change) implements Item {}

  /// The changes of tables in this segment are unknown. [TableRow]s follow, as of its end.
  ///
  /// @param millis a time after all of these changes
  record AllTables(long millis) implements Item {}

  record TableRow(String table, ByteString key, ByteString value) implements Item {}

  /// @param key etcd's key of the revision
  /// @param value the bytes of `keyValue`
  @SuppressWarnings("ArrayRecordComponent") // a carrier that is never compared
  record Revision(byte[] key, byte[] value, KeyValue keyValue) implements Item {

    long revision() {
      return SegmentFormat.main(key);
    }

    Event event() {
      var event = Event.newBuilder().setKv(keyValue.toBuilder().setModRevision(revision()));
      return (SegmentFormat.isDeletion(key) ? event.setType(Event.EventType.DELETE) : event)
          .build();
    }
  }

  private static final int BUFFER_BYTES = 16 << 10;

  private final String location;
  private final Owner owner;
  private final Segment whole;

  /// The stored bytes; after the header of a stamped segment, the decompressed ones.
  private InputStream file;

  /// The part that is being read.
  private Segment segment;

  private final CRC32C checksum = new CRC32C();
  private CodedInputStream in = CodedInputStream.newInstance(new byte[0]);

  /// The offset of the current frame without compression, and that of the next one.
  private long offset;

  private long nextOffset;
  private int section;
  private long revision;
  private long sub = Long.MAX_VALUE;

  /// @param location names the file in messages
  SegmentReader(InputStream file, String location, Owner owner, Segment segment) {
    this.file = file;
    this.location = location;
    this.owner = owner;
    this.whole = segment;
    this.segment = segment;
  }

  static SegmentReader open(Destination destination, Owner owner, Segment segment)
      throws IOException {
    return of(destination.read(owner.directory() + segment.name()), destination, owner, segment);
  }

  static SegmentReader of(InputStream file, Destination destination, Owner owner, Segment segment) {
    String location = destination + "/" + owner.directory() + segment.name();
    return new SegmentReader(file, location, owner, segment);
  }

  /// Reads the lineage in a label or in a stamped segment.
  static Lineage lineage(Destination destination, Owner owner, String path) throws IOException {
    var start = new StoreTail.Position(0, 0);
    Segment unused = Segment.of(start, start, 0, 0, 0, Stamp.NONE);
    try (var reader =
        new SegmentReader(destination.read(path), destination + "/" + path, owner, unused)) {
      reader.readHeader(path.substring(path.lastIndexOf('/') + 1), SegmentFormat.VERSION);
      return Lineage.of(reader.in.readBytes());
    }
  }

  /// The next record; null at the end, after which it must not be called again.
  @Nullable Item next() throws IOException {
    try {
      if (nextOffset == 0) {
        return first();
      }
      if (in.isAtEnd()) {
        readFrame();
      }
      return item(in.readUInt32());
    } catch (InvalidProtocolBufferException unreadable) {
      throw corrupt("a record is unreadable");
    } catch (ZipException | EOFException unreadable) {
      throw corrupt("its compressed data are unreadable");
    }
  }

  private Part first() throws IOException {
    if (whole.history() > 0) {
      readHeader(whole.name(), SegmentFormat.UNSTAMPED_VERSION);
      revision = whole.from().revision();
      return new Part(whole);
    }
    readHeader(whole.name(), SegmentFormat.VERSION);
    file = new GZIPInputStream(file, BUFFER_BYTES);
    return part(whole.stamp().previous(), whole.from());
  }

  /// Begins a part, which must continue what precedes it.
  private Part part(long previous, StoreTail.Position from) throws IOException {
    checksum.reset();
    readFrame();
    segment =
        Segment.parse(in.readString())
            .filter(part -> part.stamp().previous() == previous && part.from().equals(from))
            .orElseThrow(() -> corrupt("a part does not continue the one before"));
    section = 0;
    revision = from.revision();
    sub = Long.MAX_VALUE;
    return new Part(segment);
  }

  private @Nullable Part afterPart() throws IOException {
    boolean isLast = segment.hash() == whole.hash();
    if (revision != segment.to().revision()
        || !in.isAtEnd()
        || (isLast && (!segment.to().equals(whole.to()) || file.read() >= 0))) {
      throw corrupt("its end is misplaced, after revision " + revision);
    }
    return isLast ? null : part(segment.hash(), segment.to());
  }

  private void readHeader(String name, int expected) throws IOException {
    if (!ByteString.copyFrom(file.readNBytes(SegmentFormat.MAGIC.size()))
        .equals(SegmentFormat.MAGIC)) {
      throw corrupt("it does not begin as a segment of the archive");
    }
    nextOffset = SegmentFormat.MAGIC.size();
    readFrame();
    int version = in.readUInt32();
    if (version != expected) {
      throw new IOException(
          "%s has format %d: read it with the release that wrote it".formatted(location, version));
    }
    long cluster = in.readFixed64();
    if (cluster != owner.clusterId()) {
      throw new IOException(
          "%s belongs to another cluster, %016x: move it to another place"
              .formatted(location, cluster));
    }
    if (!in.readString().equals(name)) {
      throw corrupt("it was written under another name");
    }
  }

  private void readFrame() throws IOException {
    offset = nextOffset;
    var header = ByteBuffer.wrap(read(3 * Integer.BYTES));
    int length = header.getInt();
    if (length <= 0 || header.getInt() != ~length) {
      throw corrupt("the length of a frame is wrong");
    }
    byte[] payload = read(length);
    checksum.update(payload);
    if (header.getInt() != (int) checksum.getValue()) {
      throw corrupt("the checksum of a frame is wrong");
    }
    nextOffset += header.capacity() + (long) length;
    in = CodedInputStream.newInstance(payload);
  }

  private byte[] read(int length) throws IOException {
    byte[] bytes = file.readNBytes(length);
    if (bytes.length < length) {
      throw corrupt("it ends too early");
    }
    return bytes;
  }

  private @Nullable Item item(int type) throws IOException {
    enter(type);
    return switch (type) {
      case SegmentFormat.MARK -> mark(in.readByteArray());
      case SegmentFormat.ROW_PUT, SegmentFormat.ROW_DELETE -> change(type);
      case SegmentFormat.ALL_TABLES -> new AllTables(in.readUInt64());
      case SegmentFormat.TABLE_ROW -> row(in.readString(), in.readBytes(), in.readBytes());
      case SegmentFormat.KEY_PUT, SegmentFormat.KEY_DELETE -> revision(type);
      case SegmentFormat.END -> afterPart();
      default -> throw corrupt("a record has the unknown type " + type);
    };
  }

  /// Puts and deletions are of one section.
  private void enter(int type) throws IOException {
    boolean isDeletion = type == SegmentFormat.ROW_DELETE || type == SegmentFormat.KEY_DELETE;
    int next = isDeletion ? type - 1 : type;
    if (next < section || (next == SegmentFormat.TABLE_ROW && section < SegmentFormat.ALL_TABLES)) {
      throw corrupt("a record of type %d is misplaced".formatted(type));
    }
    section = next;
  }

  private Mark mark(byte[] bytes) throws IOException {
    try {
      TimeMark mark = TimeMark.of(bytes);
      if (mark.after() >= 0
          && mark.after() < mark.last()
          && mark.last() <= segment.to().revision()) {
        return new Mark(mark);
      }
    } catch (IllegalArgumentException unreadable) {
      throw corrupt("a time is unreadable");
    }
    throw corrupt("a time is that of other revisions");
  }

  private Change change(int type) throws IOException {
    long index = in.readUInt64();
    long at = in.readUInt64();
    long millis = in.readUInt64();
    String table = in.readString();
    ByteString key = in.readBytes();
    ByteString value = type == SegmentFormat.ROW_PUT ? in.readBytes() : null;
    if (value != null) {
      var _ = row(table, key, value);
    }
    return new Change(new TableChange(index, at, millis, table, key, value));
  }

  private TableRow row(String table, ByteString key, ByteString value) throws IOException {
    boolean isValid =
        switch (table) {
          case StoreTail.COMPACTION ->
              value.size() == Long.BYTES
                  && value.asReadOnlyByteBuffer().getLong() <= segment.to().revision();
          case LeaseTable.TABLE -> isLease(key, value);
          default -> SegmentFormat.TABLES.contains(table);
        };
    if (!isValid) {
      throw corrupt("a row of a table is unreadable");
    }
    return new TableRow(table, key, value);
  }

  private static boolean isLease(ByteString key, ByteString value) {
    try {
      return Lease.of(key, value).id() != 0;
    } catch (IllegalStateException unreadable) {
      return false;
    }
  }

  private Revision revision(int type) throws IOException {
    long next = in.readUInt64();
    if (next == 0 ? revision >= segment.to().revision() : next <= sub || next > Integer.MAX_VALUE) {
      throw corrupt("a change after revision %d is misplaced".formatted(revision));
    }
    revision += next == 0 ? 1 : 0;
    sub = next;
    byte[] value = in.readByteArray();
    KeyValue keyValue = parse(value);
    boolean isDeletion = type == SegmentFormat.KEY_DELETE;
    boolean isValid =
        isDeletion
            ? keyValue.getVersion() == 0
            : keyValue.getVersion() > 0 && keyValue.getModRevision() == revision;
    if (!isValid) {
      throw corrupt("a key-value is not one of revision " + revision);
    }
    return new Revision(SegmentFormat.revisionKey(revision, sub, isDeletion), value, keyValue);
  }

  /// Parses a key-value without copying its value, which can have 64 MiB.
  static KeyValue parse(byte[] value) throws InvalidProtocolBufferException {
    var bytes = UnsafeByteOperations.unsafeWrap(value).newCodedInput();
    bytes.enableAliasing(true);
    return KeyValue.parser().parseFrom(bytes);
  }

  private IOException corrupt(String what) {
    return new IOException("%s is corrupt at byte %d: %s".formatted(location, offset, what));
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
