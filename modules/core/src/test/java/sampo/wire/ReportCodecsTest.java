package sampo.wire;

import actors.exchange.ReportProtocol;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;

/// The encoding of the messages of [ReportProtocol].
final class ReportCodecsTest {

  private static final MemberId FROM = new MemberId(0x8e9e05c52164694dL);

  /// One message of each type. The golden file has the bytes of these messages.
  private static final Layouts<ReportProtocol.Rpc> LAYOUTS =
      new Layouts<>(
          List.of(
              new ReportProtocol.ReportQuestion(FROM, 300, "load"),
              new ReportProtocol.ReportAnswer(FROM, 300, ByteString.copyFromUtf8("{}"))));

  @Test
  void everyMessageHasACodec() {
    LAYOUTS.assertCompleteFor(ReportProtocol.Rpc.class, ReportCodecs.ALL);
  }

  @Test
  void releasedLayoutsNeverChange() throws IOException {
    LAYOUTS.assertUnchanged("reports.txt");
  }

  @Test
  void refusesIncompleteMessages() {
    LAYOUTS.assertIncompleteMessagesAreRefused();
  }
}
