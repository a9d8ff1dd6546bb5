package sampo.wire;

import actors.snapshot.CommitLatency;
import actors.snapshot.SnapshotTransfer;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;

/// The encoding of the messages of [SnapshotTransfer].
final class SnapshotCodecsTest {

  private static final MemberId FROM = new MemberId(0x8e9e05c52164694dL);
  private static final long ID = 0x8899aabbccddeeffL;

  /// One message of each type. The golden file has the bytes of these messages.
  private static final Layouts<SnapshotTransfer.Rpc> LAYOUTS =
      new Layouts<>(
          List.of(
              new SnapshotTransfer.RequestPieces(FROM, ID, 300, 4),
              new SnapshotTransfer.Piece(FROM, ID, 300, ByteString.copyFromUtf8("SAMPO"), true),
              new SnapshotTransfer.NoSnapshot(FROM, ID, SnapshotTransfer.Reason.BUSY),
              new SnapshotTransfer.Progress(FROM, ID, new MemberId(7), 300, 1, 2, 3, true),
              new SnapshotTransfer.Status(FROM, ID, 300, new CommitLatency.Counts(1, 2), 7, 3),
              new SnapshotTransfer.RequestChunk(FROM, ID, 4, 300),
              new SnapshotTransfer.Chunk(FROM, ID, 4, 300, ByteString.copyFromUtf8("SAMPO")),
              new SnapshotTransfer.Probe(FROM, ID)));

  @Test
  void everyMessageHasACodec() {
    LAYOUTS.assertCompleteFor(SnapshotTransfer.Rpc.class, SnapshotCodecs.ALL);
  }

  @Test
  void releasedLayoutsNeverChange() throws IOException {
    LAYOUTS.assertUnchanged("snapshots.txt");
  }

  @Test
  void refusesIncompleteAndMalformedMessages() {
    LAYOUTS.assertIncompleteMessagesAreRefused();
    String start = Layouts.IDENTITY + "4d696421c5059e8e" + "ffeeddccbbaa9988";
    Layouts.assertMalformed("SR1", HexFormat.of().parseHex(start + "00" + "09"));
    Layouts.assertMalformed("SN1", HexFormat.of().parseHex(start + "04"));
  }
}
