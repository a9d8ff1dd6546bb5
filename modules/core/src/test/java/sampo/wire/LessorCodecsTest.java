package sampo.wire;

import actors.Lessor;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;
import sampo.state.lease.LeaseAnswer;
import sampo.state.lease.LeaseQuestion;

/// The encoding of the messages of [Lessor].
final class LessorCodecsTest {

  private static final MemberId FROM = new MemberId(0x8e9e05c52164694dL);

  /// One message of each type. The golden file has the bytes of these messages.
  private static final Layouts<Lessor.Rpc> LAYOUTS =
      new Layouts<>(
          List.of(
              new Lessor.Questions(
                  FROM,
                  300,
                  List.of(
                      new LeaseQuestion(LeaseQuestion.Kind.RENEW, -7),
                      new LeaseQuestion(LeaseQuestion.Kind.TIME_TO_LIVE, 1L << 40))),
              new Lessor.Answers(
                  FROM,
                  300,
                  List.of(
                      new LeaseAnswer.Alive(59, 9_000_000_000L),
                      LeaseAnswer.Gone.GONE,
                      LeaseAnswer.Busy.BUSY)),
              new Lessor.NotLeading(FROM, 300)));

  @Test
  void everyMessageHasACodec() {
    LAYOUTS.assertCompleteFor(Lessor.Rpc.class, LessorCodecs.ALL);
  }

  @Test
  void releasedLayoutsNeverChange() throws IOException {
    LAYOUTS.assertUnchanged("lessor.txt");
  }

  @Test
  void refusesIncompleteAndMalformedMessages() {
    LAYOUTS.assertIncompleteMessagesAreRefused();
    Layouts.assertMalformed(
        "LA2", HexFormat.of().parseHex(Layouts.IDENTITY + "4d696421c5059e8e" + "01" + "01" + "09"));
    Layouts.assertMalformed(
        "LQ2",
        HexFormat.of().parseHex(Layouts.IDENTITY + "4d696421c5059e8e" + "01" + "ffffffff07"));
  }
}
