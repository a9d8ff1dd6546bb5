package sampo.wire;

import static sampo.wire.Encoding.readMemberId;
import static sampo.wire.Encoding.writeMemberId;

import actors.snapshot.SnapshotTransfer.NoSnapshot;
import actors.snapshot.SnapshotTransfer.Piece;
import actors.snapshot.SnapshotTransfer.Reason;
import actors.snapshot.SnapshotTransfer.RequestPieces;
import actors.snapshot.SnapshotTransfer.Rpc;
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
          new Codec<>("SN1", NoSnapshot.class, SnapshotCodecs::write, SnapshotCodecs::noSnapshot));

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
}
