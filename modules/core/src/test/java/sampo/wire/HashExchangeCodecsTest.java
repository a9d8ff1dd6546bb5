package sampo.wire;

import static org.assertj.core.api.Assertions.assertThat;

import actors.exchange.HashProtocol;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.raft.MemberId;
import sampo.state.integrity.StoreReport;
import sampo.state.mvcc.KeyHash;

/// The encoding of the messages of [HashProtocol].
final class HashExchangeCodecsTest {

  private static final MemberId FROM = new MemberId(0x8e9e05c52164694dL);
  private static final KeyHash HASH = new KeyHash(0xdeadbeef, -1, 300);

  /// One message of each type. The golden file has the bytes of these messages.
  private static final Layouts<HashProtocol.Rpc> LAYOUTS =
      new Layouts<>(
          List.of(
              new HashProtocol.HashQuestion(FROM, 300, 1L << 33, 400, -1),
              new HashProtocol.HashAnswer(
                  FROM, 300, new StoreReport(5, 1_000_000_007, 1_000_000, 4, HASH))));

  @Test
  void everyMessageHasACodec() {
    LAYOUTS.assertCompleteFor(HashProtocol.Rpc.class, HashExchangeCodecs.ALL);
  }

  @Test
  void releasedLayoutsNeverChange() throws IOException {
    LAYOUTS.assertUnchanged("inspector.txt");
  }

  @Test
  void readsAnAnswerWithoutAHash() throws IOException {
    var serializer = new RaftSerializer();
    var answer =
        Layouts.sent(new HashProtocol.HashAnswer(FROM, 1, new StoreReport(5, 7, -1, 0, null)));
    assertThat(serializer.fromBinary(serializer.toBinary(answer), "HA3")).isEqualTo(answer);
  }

  @Test
  void refusesIncompleteAndMalformedMessages() {
    LAYOUTS.assertIncompleteMessagesAreRefused();
    Layouts.assertMalformed(
        "HA3",
        HexFormat.of().parseHex(Layouts.IDENTITY + "4d696421c5059e8e" + "01" + "05070100" + "02"));
    Layouts.assertMalformed(
        "HQ2", HexFormat.of().parseHex(Layouts.IDENTITY + "4d696421c5059e8e" + "01" + "050001"));
  }
}
