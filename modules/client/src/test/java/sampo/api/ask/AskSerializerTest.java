package sampo.api.ask;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.io.NotSerializableException;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import sampo.client.Application;
import sampo.etcd.EtcdError;
import sampo.raft.WriteId;
import sampo.remoting.Capability;
import sampo.remoting.Receiver;

/// The binary format between client and member, in an application that has only `reference.conf`.
final class AskSerializerTest {

  private static final ActorSystem<Void> SYSTEM = Application.start("remote");

  private static final ActorRef<AskProtocol.Answer> ASKER =
      ActorRefResolver.get(SYSTEM).resolveActorRef("pekko://app@10.0.0.9:7001/temp/door$a");

  private static final ByteString PAYLOAD = ByteString.copyFrom(new byte[] {10, 1, 97});

  private final AskSerializer serializer =
      new AskSerializer((ExtendedActorSystem) Adapter.toClassic(SYSTEM));

  @AfterAll
  static void stop() {
    SYSTEM.terminate();
  }

  static Stream<AskProtocol.Message> messages() {
    return Stream.of(
        new AskProtocol.Ask(AskProtocol.Kind.RANGE, PAYLOAD, ASKER),
        new AskProtocol.Ask(AskProtocol.Kind.RANGE, PAYLOAD, ASKER, "token"),
        new AskProtocol.Ask(
            AskProtocol.Kind.PUT, PAYLOAD, ASKER, "token", new WriteId(-2, 300, 299, List.of())),
        new AskProtocol.Ask(
            AskProtocol.Kind.PUT,
            PAYLOAD,
            ASKER,
            "token",
            new WriteId(-2, 303, 299, List.of(300L, 302L))),
        new AskProtocol.Ask(
            AskProtocol.Kind.RANGE,
            PAYLOAD,
            ASKER,
            "token",
            null,
            new Receiver(Duration.ofSeconds(3), 1024)),
        new AskProtocol.Announcement(Set.of(Capability.RECEIVER_IN_REQUEST)),
        new AskProtocol.NotStarted(AskProtocol.NotStarted.Intent.GIVES_WAY, -2, "m1", ""),
        new AskProtocol.NotStarted(AskProtocol.NotStarted.Intent.JOINS, 0, "", "{}"),
        new AskProtocol.Done(PAYLOAD),
        new AskProtocol.Chunk(-2, 300, PAYLOAD),
        new AskProtocol.Refused(EtcdError.COMPACTED),
        new AskProtocol.Failed("näin"));
  }

  private static AskProtocol.Message message(String manifest) {
    return messages()
        .filter(one -> serializerOf(one).manifest(one).equals(manifest))
        .findFirst()
        .orElseThrow();
  }

  private static AskSerializer serializerOf(AskProtocol.Message message) {
    return (AskSerializer)
        SerializationExtension.get(Adapter.toClassic(SYSTEM)).findSerializerFor(message);
  }

  @ParameterizedTest
  @MethodSource("messages")
  void everyMessageSurvivesEncodingAndDecoding(AskProtocol.Message message) throws Exception {
    String manifest = serializerOf(message).manifest(message);
    assertThat(serializer.fromBinary(serializer.toBinary(message), manifest)).isEqualTo(message);
    var buffer = ByteBuffer.allocateDirect(200);
    serializer.toBinary(message, buffer);
    buffer.flip();
    assertThat(serializer.fromBinary(buffer, manifest)).isEqualTo(message);
  }

  /// Released members and clients use this format, so it must never change.
  @ParameterizedTest
  @CsvSource({
    "Q1, 012570656b6b6f3a2f2f6170704031302e302e302e393a373030312f74656d702f646f6f7224"
        + "61030a0161",
    "Q2, 05746f6b656e012570656b6b6f3a2f2f6170704031302e302e302e393a373030312f74656d702f646f6f7224"
        + "61030a0161",
    "Q3, feffffffffffffffac02ab0205746f6b656e02"
        + "2570656b6b6f3a2f2f6170704031302e302e302e393a373030312f74656d702f646f6f722461030a0161",
    "Q4, feffffffffffffffaf02ab0202ac02ae0205746f6b656e02"
        + "2570656b6b6f3a2f2f6170704031302e302e302e393a373030312f74656d702f646f6f722461030a0161",
    "Q5, b817800802513205746f6b656e01"
        + "2570656b6b6f3a2f2f6170704031302e302e302e393a373030312f74656d702f646f6f722461030a0161",
    "A1, 0400000000000000",
    "N1, 05feffffffffffffff026d31",
    "D1, 030a0161",
    "C1, feffffffffffffffac02030a0161",
    "R1, 36657463647365727665723a206d7663633a207265717569726564207265766973696f6e2068"
        + "6173206265656e20636f6d706163746564",
    "X1, 056ec3a4696e"
  })
  void theBinaryFormatDoesNotChange(String manifest, String hex) throws Exception {
    assertThat(HexFormat.of().formatHex(serializer.toBinary(message(manifest)))).isEqualTo(hex);
    assertThat(serializer.fromBinary(HexFormat.of().parseHex(hex), manifest))
        .isEqualTo(message(manifest));
  }

  @ParameterizedTest
  @EnumSource
  void codesDoNotChange(AskProtocol.Kind kind) {
    int expected =
        switch (kind) {
          case RANGE -> 1;
          case PUT -> 2;
          case DELETE_RANGE -> 3;
          case TXN -> 4;
          case COMPACTION -> 5;
          case STATUS -> 6;
          case MEMBER_LIST -> 7;
          case AUTHENTICATE -> 8;
          case MEMBERSHIP -> 9;
          case WATCH -> 10;
          case LEASE_GRANT -> 11;
          case LEASE_REVOKE -> 12;
          case LEASE_KEEP_ALIVE -> 13;
          case LEASE_TIME_TO_LIVE -> 14;
          case REGISTER_WRITER -> 15;
          case CHUNK -> 16;
        };
    assertThat(kind.code()).isEqualTo(expected);
    assertThat(AskProtocol.Kind.of(expected)).isEqualTo(kind);
  }

  @Test
  void anUnknownErrorBecomesAFailure() throws Exception {
    byte[] later = serializer.toBinary(new AskProtocol.Failed("etcdserver: brand new"));
    assertThat(serializer.fromBinary(later, "R1"))
        .isEqualTo(new AskProtocol.Failed("etcdserver: brand new"));
  }

  @ParameterizedTest
  @CsvSource({
    "Q1,''",
    "Q1,08",
    "Q1,0124",
    "Q1,00",
    "D1,0a01",
    "D1,030a016100",
    "R1,02c3",
    "Z9,00",
    "Q5,0101025135",
    "N1,06000000000000000000"
  })
  void malformedBytesAreRefused(String manifest, String hex) {
    byte[] broken = HexFormat.of().parseHex(hex);
    assertThatThrownBy(() -> serializer.fromBinary(broken, manifest))
        .isInstanceOf(NotSerializableException.class);
  }

  @Test
  void aMessageLargerThanTheFrameOverflows() {
    var large = new AskProtocol.Done(ByteString.copyFrom(new byte[100]));
    assertThatThrownBy(() -> serializer.toBinary(large, ByteBuffer.allocate(50)))
        .isInstanceOf(BufferOverflowException.class);
  }
}
