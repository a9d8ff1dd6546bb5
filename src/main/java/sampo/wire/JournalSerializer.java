package sampo.wire;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.jspecify.annotations.Nullable;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.MemberId;
import sampo.raft.journal.JournalCheckpoint;
import sampo.raft.journal.JournalDamaged;
import sampo.raft.journal.JournalEvent;
import sampo.raft.journal.JournalEvent.Start;

/// The serializer of the journal's events and checkpoints. Each begins with its CRC-32C checksum.
///
/// The checksums of LevelDB are not enough: it silently drops log records with a wrong checksum,
/// and does not check its tables by default.
///
/// docs/internals/data-files.md has the layout of an event. Its vote is little-endian. Each event
/// has the term and the vote, but releases up to 0.6.0 record them only when they change.
public final class JournalSerializer extends SerializerWithStringManifest {

  /// The id of this serializer, which is stored with every event. Never to be changed.
  public static final int IDENTIFIER = 102;

  private static final String EVENT = "E1";

  /// An event with a new start of the journal.
  private static final String EVENT_WITH_START = "E3";

  private static final String CHECKPOINT = "S3";

  private static final int CRC_BYTES = Integer.BYTES;

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object value) {
    return switch (value) {
      case JournalEvent event -> event.start() == null ? EVENT : EVENT_WITH_START;
      case JournalCheckpoint _ -> CHECKPOINT;
      default -> throw new IllegalArgumentException("not of the journal: " + value.getClass());
    };
  }

  @Override
  public byte[] toBinary(Object value) {
    return switch (value) {
      case JournalEvent event -> seal(sizeOf(event), out -> write(out, event));
      case JournalCheckpoint checkpoint -> seal(sizeOf(checkpoint), out -> write(out, checkpoint));
      default -> throw new IllegalArgumentException("not of the journal: " + value.getClass());
    };
  }

  /// @throws NotSerializableException if the manifest is unknown or a checkpoint is damaged. Pekko
  ///   then uses an older checkpoint, or none
  /// @throws JournalDamaged if an event is damaged
  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    return switch (manifest) {
      case EVENT -> event(bytes, JournalSerializer::readEvent);
      case EVENT_WITH_START -> event(bytes, JournalSerializer::readEventWithStart);
      case CHECKPOINT -> checkpoint(bytes, JournalSerializer::readCheckpoint);
      default -> throw new NotSerializableException("unknown journal manifest '" + manifest + "'");
    };
  }

  private static JournalEvent event(byte[] bytes, Codec.Reader<JournalEvent> body) {
    try {
      return unseal(bytes, body);
    } catch (IOException | IllegalArgumentException e) {
      throw new JournalDamaged(
          "an event of " + bytes.length + " bytes cannot be read, " + e.getMessage(), e);
    }
  }

  private static JournalCheckpoint checkpoint(byte[] bytes, Codec.Reader<JournalCheckpoint> body)
      throws NotSerializableException {
    try {
      return unseal(bytes, body);
    } catch (IOException | IllegalArgumentException e) {
      var unreadable = new NotSerializableException("damaged snapshot, " + e.getMessage());
      unreadable.initCause(e);
      throw unreadable;
    }
  }

  private interface Body {
    void write(CodedOutputStream out) throws IOException;
  }

  /// The checksum and the body, in one array.
  private static byte[] seal(int size, Body body) {
    var bytes = new byte[CRC_BYTES + size];
    CodedOutputStream out = CodedOutputStream.newInstance(bytes, CRC_BYTES, size);
    try {
      body.write(out);
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new IllegalStateException("writing to memory failed", e);
    }
    ByteBuffer.wrap(bytes).putInt(crcOf(bytes));
    return bytes;
  }

  /// Checks the checksum, then reads the body.
  private static <T> T unseal(byte[] bytes, Codec.Reader<T> body) throws IOException {
    if (bytes.length < CRC_BYTES || ByteBuffer.wrap(bytes).getInt() != crcOf(bytes)) {
      throw new InvalidProtocolBufferException("it fails its checksum");
    }
    int size = bytes.length - CRC_BYTES;
    // With aliasing, the data of entries refer to this array and are not copied.
    CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes, CRC_BYTES, size).newCodedInput();
    in.enableAliasing(true);
    in.pushLimit(size);
    T value = body.read(in);
    if (!in.isAtEnd()) {
      throw new InvalidProtocolBufferException(in.getBytesUntilLimit() + " bytes too many");
    }
    return value;
  }

  private static int crcOf(byte[] bytes) {
    var crc = new CRC32C();
    crc.update(bytes, CRC_BYTES, bytes.length - CRC_BYTES);
    return (int) crc.getValue();
  }

  private static void write(CodedOutputStream out, JournalEvent event) throws IOException {
    out.writeUInt64NoTag(event.number());
    writeHardState(out, event.hardState());
    Encoding.writeEntryId(out, event.previous());
    Encoding.writeEntries(out, event.entries());
    if (event.start() != null) {
      writeStart(out, event.start());
    }
  }

  private static JournalEvent readEvent(CodedInputStream in) throws IOException {
    long number = in.readUInt64();
    HardState hardState = readHardState(in);
    EntryId previous = Encoding.readEntryId(in);
    return new JournalEvent(
        number, hardState, previous, Encoding.readEntries(in, previous.index()));
  }

  private static JournalEvent readEventWithStart(CodedInputStream in) throws IOException {
    JournalEvent event = readEvent(in);
    return new JournalEvent(
        event.number(), event.hardState(), event.previous(), event.entries(), readStart(in));
  }

  private static int sizeOf(JournalEvent event) {
    return CodedOutputStream.computeUInt64SizeNoTag(event.number())
        + sizeOf(event.hardState())
        + Encoding.sizeOf(event.previous())
        + Encoding.sizeOf(event.entries())
        + (event.start() == null ? 0 : sizeOf(event.start()));
  }

  private static void writeStart(CodedOutputStream out, Start start) throws IOException {
    out.writeUInt64NoTag(start.number());
    Encoding.writeEntryId(out, start.base());
    writeMemberships(out, Stream.ofNullable(start.membership()).toList());
  }

  private static Start readStart(CodedInputStream in) throws IOException {
    long number = in.readUInt64();
    EntryId base = Encoding.readEntryId(in);
    List<Entry> membership = readMemberships(in);
    return new Start(number, base, membership.isEmpty() ? null : membership.getFirst());
  }

  private static int sizeOf(Start start) {
    return CodedOutputStream.computeUInt64SizeNoTag(start.number())
        + Encoding.sizeOf(start.base())
        + sizeOf(Stream.ofNullable(start.membership()).toList());
  }

  /// Writes entries that name the members of the cluster. They are not contiguous.
  private static void writeMemberships(CodedOutputStream out, List<Entry> entries)
      throws IOException {
    out.writeUInt32NoTag(entries.size());
    for (Entry entry : entries) {
      Encoding.writeEntryId(out, entry.id());
      out.writeBytesNoTag(entry.data());
    }
  }

  private static List<Entry> readMemberships(CodedInputStream in) throws IOException {
    int count = Encoding.readCount(in, 3);
    var entries = new ArrayList<Entry>(count);
    for (int i = 0; i < count; i++) {
      EntryId id = Encoding.readEntryId(in);
      entries.add(Entry.membership(id.index(), id.term(), in.readBytes()));
    }
    return entries;
  }

  private static int sizeOf(List<Entry> memberships) {
    return CodedOutputStream.computeUInt32SizeNoTag(memberships.size())
        + memberships.stream()
            .mapToInt(entry ->
                Encoding.sizeOf(entry.id()) + CodedOutputStream.computeBytesSizeNoTag(entry.data()))
            .sum();
  }

  private static void write(CodedOutputStream out, JournalCheckpoint checkpoint)
      throws IOException {
    out.writeUInt64NoTag(checkpoint.number());
    writeHardState(out, checkpoint.hardState());
    Encoding.writeEntryId(out, checkpoint.last());
    out.writeUInt32NoTag(checkpoint.terms().size());
    for (EntryId term : checkpoint.terms()) {
      Encoding.writeEntryId(out, term);
    }
    out.writeUInt32NoTag(checkpoint.points().size());
    for (JournalCheckpoint.Point point : checkpoint.points()) {
      out.writeUInt64NoTag(point.index());
      out.writeUInt64NoTag(point.number());
    }
    out.writeUInt64NoTag(checkpoint.bytesSincePoint());
    writeStart(out, checkpoint.start());
    writeMemberships(out, checkpoint.memberships());
  }

  private static JournalCheckpoint readCheckpoint(CodedInputStream in) throws IOException {
    long number = in.readUInt64();
    HardState hardState = readHardState(in);
    EntryId last = Encoding.readEntryId(in);
    int termCount = Encoding.readCount(in, 2);
    var terms = new ArrayList<EntryId>(termCount);
    for (int i = 0; i < termCount; i++) {
      terms.add(Encoding.readEntryId(in));
    }
    int pointCount = Encoding.readCount(in, 2);
    var points = new ArrayList<JournalCheckpoint.Point>(pointCount);
    for (int i = 0; i < pointCount; i++) {
      points.add(new JournalCheckpoint.Point(in.readUInt64(), in.readUInt64()));
    }
    if (hardState == null) {
      throw new InvalidProtocolBufferException("no hard state");
    }
    return new JournalCheckpoint(
        number,
        hardState,
        last,
        terms,
        points,
        in.readUInt64(),
        readStart(in),
        readMemberships(in));
  }

  private static int sizeOf(JournalCheckpoint checkpoint) {
    List<EntryId> terms = checkpoint.terms();
    List<JournalCheckpoint.Point> points = checkpoint.points();
    return CodedOutputStream.computeUInt64SizeNoTag(checkpoint.number())
        + sizeOf(checkpoint.hardState())
        + Encoding.sizeOf(checkpoint.last())
        + CodedOutputStream.computeUInt32SizeNoTag(terms.size())
        + terms.stream().mapToInt(Encoding::sizeOf).sum()
        + CodedOutputStream.computeUInt32SizeNoTag(points.size())
        + points.stream().mapToInt(JournalSerializer::sizeOf).sum()
        + CodedOutputStream.computeUInt64SizeNoTag(checkpoint.bytesSincePoint())
        + sizeOf(checkpoint.start())
        + sizeOf(checkpoint.memberships());
  }

  private static int sizeOf(JournalCheckpoint.Point point) {
    return CodedOutputStream.computeUInt64SizeNoTag(point.index())
        + CodedOutputStream.computeUInt64SizeNoTag(point.number());
  }

  /// The codes for the parts of a hard state that follow.
  private static final int NONE = 0;

  private static final int TERM = 1;
  private static final int TERM_AND_VOTE = 2;

  /// The codes of a member that has lost its data: the term up to which follows.
  private static final int LOSS = 2;

  private static void writeHardState(CodedOutputStream out, @Nullable HardState hardState)
      throws IOException {
    if (hardState == null) {
      out.writeUInt32NoTag(NONE);
      return;
    }
    MemberId votedFor = hardState.votedFor();
    boolean hasLost = hardState.lostUpTo() > 0;
    out.writeUInt32NoTag((votedFor == null ? TERM : TERM_AND_VOTE) + (hasLost ? LOSS : 0));
    out.writeUInt64NoTag(hardState.term());
    if (votedFor != null) {
      Encoding.writeMemberId(out, votedFor);
    }
    if (hasLost) {
      out.writeUInt64NoTag(hardState.lostUpTo());
    }
  }

  private static @Nullable HardState readHardState(CodedInputStream in) throws IOException {
    int present = in.readUInt32();
    return switch (present) {
      case NONE -> null;
      case TERM -> new HardState(in.readUInt64(), null);
      case TERM_AND_VOTE -> new HardState(in.readUInt64(), Encoding.readMemberId(in));
      case TERM + LOSS -> new HardState(in.readUInt64(), null, in.readUInt64());
      case TERM_AND_VOTE + LOSS ->
          new HardState(in.readUInt64(), Encoding.readMemberId(in), in.readUInt64());
      default -> throw new InvalidProtocolBufferException("hard state of kind " + present);
    };
  }

  private static int sizeOf(@Nullable HardState hardState) {
    if (hardState == null) {
      return 1;
    }
    return 1
        + CodedOutputStream.computeUInt64SizeNoTag(hardState.term())
        + (hardState.votedFor() == null ? 0 : Long.BYTES)
        + (hardState.lostUpTo() == 0
            ? 0
            : CodedOutputStream.computeUInt64SizeNoTag(hardState.lostUpTo()));
  }
}
