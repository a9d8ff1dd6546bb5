package sampo.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import actors.peers.PeerMessage;
import java.io.IOException;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.raft.MemberId;

/// The checks that apply to the layouts of every protocol between members.
///
/// @param messages one message of each type. The golden file has the bytes of these messages
/// @param <M> the messages of the protocol
record Layouts<M extends PeerMessage.Body>(List<? extends M> messages) {

  /// The identity at the beginning of each message of [#sent], in hexadecimal.
  static final String IDENTITY = "0807060504030201" + "1817161514131211";

  private static final RaftSerializer SERIALIZER = new RaftSerializer();

  /// A message as one member sends it to another.
  static PeerMessage sent(PeerMessage.Body body) {
    return new PeerMessage(0x0102030405060708L, new MemberId(0x1112131415161718L), body);
  }

  private Stream<PeerMessage> sent() {
    return messages.stream().map(Layouts::sent);
  }

  /// Checks that each message of the protocol has a codec and is tested.
  ///
  /// @param protocol the sealed interface of all messages
  void assertCompleteFor(Class<M> protocol, Collection<? extends Codec<?>> codecs) {
    Set<Class<?>> all = Set.of(protocol.getPermittedSubclasses());
    assertThat(codecs.stream().map(Codec::type).collect(Collectors.toSet())).isEqualTo(all);
    assertThat(messages.stream().map(Object::getClass).collect(Collectors.toSet())).isEqualTo(all);
  }

  /// Checks that the messages still have the bytes of the golden file.
  void assertUnchanged(String file) throws IOException {
    var golden = RaftSerializerTest.Golden.read(file);
    for (PeerMessage message : sent().toList()) {
      String manifest = SERIALIZER.manifest(message);
      byte[] bytes = SERIALIZER.toBinary(message);
      assertThat(HexFormat.of().formatHex(bytes)).as(manifest).isEqualTo(golden.get(manifest));
      assertThat(SERIALIZER.fromBinary(bytes, manifest)).isEqualTo(message);
      ByteBuffer frame = ByteBuffer.allocateDirect(200);
      SERIALIZER.toBinary(message, frame);
      assertThat(SERIALIZER.fromBinary(frame.flip(), manifest)).isEqualTo(message);
    }
  }

  void assertIncompleteMessagesAreRefused() {
    for (PeerMessage message : sent().toList()) {
      byte[] bytes = SERIALIZER.toBinary(message);
      for (int length = 0; length <= bytes.length + 1; length++) {
        if (length != bytes.length) {
          assertMalformed(SERIALIZER.manifest(message), Arrays.copyOf(bytes, length));
        }
      }
    }
  }

  static void assertMalformed(String manifest, byte[] bytes) {
    assertThatThrownBy(() -> SERIALIZER.fromBinary(bytes, manifest))
        .isInstanceOf(NotSerializableException.class);
  }
}
