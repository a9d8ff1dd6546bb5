package sampo.wire;

import static sampo.wire.Encoding.readMemberId;
import static sampo.wire.Encoding.writeMemberId;

import actors.snapshot.CommitLatency;
import actors.snapshot.SnapshotTransfer.Chunk;
import actors.snapshot.SnapshotTransfer.NoSnapshot;
import actors.snapshot.SnapshotTransfer.Piece;
import actors.snapshot.SnapshotTransfer.Probe;
import actors.snapshot.SnapshotTransfer.Progress;
import actors.snapshot.SnapshotTransfer.Reason;
import actors.snapshot.SnapshotTransfer.RequestChunk;
import actors.snapshot.SnapshotTransfer.RequestPieces;
import actors.snapshot.SnapshotTransfer.Rpc;
import actors.snapshot.SnapshotTransfer.Status;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.List;

/// The codecs of the messages of `actors.snapshot.SnapshotTransfer`: sender, id of the transfer as
/// 8 bytes because it is random, then the other fields.
final class SnapshotCodecs {

  static final List<Codec<? extends Rpc>> ALL =
      List.of(
          new Codec<>("SR1", RequestPieces.class, SnapshotCodecs::write, SnapshotCodecs::request),
          new Codec<>("SP1", Piece.class, SnapshotCodecs::write, SnapshotCodecs::piece),
          new Codec<>("SN1", NoSnapshot.class, SnapshotCodecs::write, SnapshotCodecs::noSnapshot),
          new Codec<>("SG1", Progress.class, SnapshotCodecs::write, SnapshotCodecs::progress),
          new Codec<>("SS1", Status.class, SnapshotCodecs::write, SnapshotCodecs::status),
          new Codec<>("SQ1", RequestChunk.class, SnapshotCodecs::write, SnapshotCodecs::ofChunk),
          new Codec<>("SC1", Chunk.class, SnapshotCodecs::write, SnapshotCodecs::chunk),
          new Codec<>(
              "SF1",
              Probe.class,
              SnapshotCodecs::write,
              in -> new Probe(readMemberId(in), in.readFixed64())));

  private SnapshotCodecs() {}

  private static void write(CodedOutputStream out, RequestPieces m) throws IOException {
    writeMemberId(out, m.from());
    out.writeFixed64NoTag(m.transferId());
    out.writeUInt64NoTag(m.first());
    out.writeUInt32NoTag(m.count());
  }

  private static RequestPieces request(CodedInputStream in) throws IOException {
    return new RequestPieces(readMemberId(in), in.readFixed64(), in.readUInt64(), in.readUInt32());
  }

  private static void write(CodedOutputStream out, Piece m) throws IOException {
    writeMemberId(out, m.from());
    out.writeFixed64NoTag(m.transferId());
    out.writeUInt64NoTag(m.number());
    out.writeBytesNoTag(m.bytes());
    out.writeBoolNoTag(m.last());
  }

  private static Piece piece(CodedInputStream in) throws IOException {
    return new Piece(
        readMemberId(in), in.readFixed64(), in.readUInt64(), in.readBytes(), in.readBool());
  }

  private static void write(CodedOutputStream out, NoSnapshot m) throws IOException {
    writeMemberId(out, m.from());
    out.writeFixed64NoTag(m.transferId());
    out.writeUInt32NoTag(m.reason().code());
  }

  private static NoSnapshot noSnapshot(CodedInputStream in) throws IOException {
    return new NoSnapshot(readMemberId(in), in.readFixed64(), Reason.of(in.readUInt32()));
  }

  private static void write(CodedOutputStream out, Probe m) throws IOException {
    writeMemberId(out, m.from());
    out.writeFixed64NoTag(m.transferId());
  }

  private static void write(CodedOutputStream out, Progress m) throws IOException {
    writeMemberId(out, m.from());
    out.writeFixed64NoTag(m.transferId());
    writeMemberId(out, m.sender());
    out.writeUInt64NoTag(m.keepAfter());
    out.writeUInt64NoTag(m.doneBytes());
    out.writeUInt64NoTag(m.totalBytes());
    out.writeUInt64NoTag(m.remainingSeconds());
    out.writeBoolNoTag(m.isDone());
  }

  private static Progress progress(CodedInputStream in) throws IOException {
    return new Progress(
        readMemberId(in),
        in.readFixed64(),
        readMemberId(in),
        in.readUInt64(),
        in.readUInt64(),
        in.readUInt64(),
        in.readUInt64(),
        in.readBool());
  }

  private static void write(CodedOutputStream out, Status m) throws IOException {
    writeMemberId(out, m.from());
    out.writeFixed64NoTag(m.transferId());
    out.writeUInt64NoTag(m.appliedIndex());
    out.writeUInt64NoTag(m.commits().lateCommits());
    out.writeUInt64NoTag(m.commits().logBytes());
    out.writeFixed64NoTag(m.imageId());
    out.writeUInt32NoTag(m.listingBytes());
  }

  private static Status status(CodedInputStream in) throws IOException {
    return new Status(
        readMemberId(in),
        in.readFixed64(),
        in.readUInt64(),
        new CommitLatency.Counts(in.readUInt64(), in.readUInt64()),
        in.readFixed64(),
        in.readUInt32());
  }

  private static void write(CodedOutputStream out, RequestChunk m) throws IOException {
    writeMemberId(out, m.from());
    out.writeFixed64NoTag(m.transferId());
    out.writeUInt32NoTag(m.file());
    out.writeUInt64NoTag(m.offset());
  }

  private static RequestChunk ofChunk(CodedInputStream in) throws IOException {
    return new RequestChunk(readMemberId(in), in.readFixed64(), in.readUInt32(), in.readUInt64());
  }

  private static void write(CodedOutputStream out, Chunk m) throws IOException {
    writeMemberId(out, m.from());
    out.writeFixed64NoTag(m.transferId());
    out.writeUInt32NoTag(m.file());
    out.writeUInt64NoTag(m.offset());
    out.writeBytesNoTag(m.bytes());
  }

  private static Chunk chunk(CodedInputStream in) throws IOException {
    return new Chunk(
        readMemberId(in), in.readFixed64(), in.readUInt32(), in.readUInt64(), in.readBytes());
  }
}
