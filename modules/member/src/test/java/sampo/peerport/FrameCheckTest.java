package sampo.peerport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Random;
import org.apache.pekko.protobufv3.internal.ByteString;
import org.apache.pekko.remote.ContainerFormats.SelectionEnvelope;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FrameCheckTest {

  private static final int MAX = 1000;
  private static final int ALLOWED = 103;

  private final FrameCheck check = new FrameCheck(MAX, serializer -> serializer == ALLOWED);

  private static ByteBuffer bytes(int count) {
    return ByteBuffer.allocate(count).order(ByteOrder.LITTLE_ENDIAN);
  }

  /// A frame as remoting sends it: the length, 12 bytes, the serializer, the rest.
  private static byte[] frame(int length, int serializer) {
    return bytes(4 + length).putInt(0, length).putInt(16, serializer).array();
  }

  private void accept(byte[] bytes) throws FrameCheck.Malformed {
    check.accept(ByteBuffer.wrap(bytes));
  }

  @Test
  void framesAreTakenHoweverTheirBytesArrive() throws FrameCheck.Malformed {
    var random = new Random(1);
    ByteBuffer stream = bytes(200_000);
    stream.put("AKKA\u0002".getBytes(StandardCharsets.US_ASCII));
    while (stream.remaining() > MAX + 4) {
      stream.put(frame(28 + random.nextInt(MAX - 27), ALLOWED));
    }
    stream.flip();
    while (stream.hasRemaining()) {
      byte[] part = new byte[Math.min(stream.remaining(), random.nextInt(40))];
      stream.get(part);
      accept(part);
    }
    assertThat(check.unfinishedBytes()).isZero();
  }

  @Test
  void theLengthOfAnUnfinishedFrameIsKnown() throws FrameCheck.Malformed {
    accept(new byte[5]);
    assertThat(check.unfinishedBytes()).isZero();
    byte[] frame = frame(500, ALLOWED);
    for (byte one : frame) {
      accept(new byte[] {one});
    }
    assertThat(check.unfinishedBytes()).isZero();
    check.accept(ByteBuffer.wrap(frame, 0, 4));
    assertThat(check.unfinishedBytes()).isEqualTo(500);
    check.accept(ByteBuffer.wrap(frame, 4, 499));
    assertThat(check.unfinishedBytes()).isEqualTo(500);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 27, MAX + 1, Integer.MAX_VALUE, -1})
  void aFrameOfAnImpossibleLengthIsRefusedBeforeItArrives(int length) throws FrameCheck.Malformed {
    accept(new byte[5]);
    assertThatThrownBy(() -> accept(bytes(4).putInt(0, length).array()))
        .isInstanceOf(FrameCheck.Malformed.class)
        .hasMessageContaining(Integer.toUnsignedString(length));
  }

  @Test
  void aMemberThatUsesTlsIsToldFromGarbage() {
    assertThatThrownBy(() -> accept(new byte[] {22, 3, 1}))
        .isInstanceOf(FrameCheck.Malformed.class)
        .hasMessageContaining("TLS");
  }

  @Test
  void aMessageOfAnotherSerializerIsRefused() throws FrameCheck.Malformed {
    accept(new byte[5]);
    accept(frame(100, ALLOWED));
    assertThatThrownBy(() -> accept(frame(100, 101)))
        .isInstanceOf(FrameCheck.Malformed.class)
        .hasMessageContaining("101");
  }

  /// A frame for an `ActorSelection`, with a sender, a number for the receiver, and no manifest.
  private static byte[] selection(int serializer, int flags, String sender) {
    byte[] message =
        SelectionEnvelope.newBuilder()
            .setEnclosedMessage(ByteString.copyFromUtf8("identify"))
            .setSerializerId(serializer)
            .build()
            .toByteArray();
    ByteBuffer frame = bytes(MAX).putInt(0, 0).position(4 + 28);
    if (flags != 0) {
      frame.putInt(3).put(new byte[3]);
    }
    frame.putShort((short) sender.length()).put(sender.getBytes(StandardCharsets.US_ASCII));
    frame.putShort((short) 0).put(message).flip();
    frame.putInt(0, frame.limit() - 4).put(4 + 1, (byte) flags).putInt(16, 6);
    frame.putInt(4 + 20, 0xFF000000);
    byte[] result = new byte[frame.limit()];
    frame.get(result);
    return result;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void theMessageForASelectionIsJudgedByItsOwnSerializer(int flags) throws FrameCheck.Malformed {
    accept(new byte[5]);
    for (byte one : selection(ALLOWED, flags, "pekko://application@10.0.0.1:2552/temp/a")) {
      accept(new byte[] {one});
    }
    accept(frame(100, ALLOWED));
    assertThat(check.unfinishedBytes()).isZero();
    assertThatThrownBy(() -> accept(selection(101, flags, "a")))
        .isInstanceOf(FrameCheck.Malformed.class)
        .hasMessageContaining("101");
  }

  @Test
  void aMalformedMessageForASelectionIsRefused() throws FrameCheck.Malformed {
    accept(new byte[5]);
    assertThatThrownBy(() -> accept(frame(100, 6)))
        .isInstanceOf(FrameCheck.Malformed.class)
        .hasMessageContaining("malformed");
  }
}
