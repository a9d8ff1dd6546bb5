package sampo.wire;

import static sampo.wire.Encoding.readMemberId;
import static sampo.wire.Encoding.writeMemberId;

import actors.Raft;
import actors.peers.Handshake;
import actors.peers.JoinRequests;
import actors.peers.PeerMessage;
import actors.snapshot.SnapshotTransfer;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import sampo.raft.MemberId;
import sampo.remoting.MessageSerializer;

/// The serializer of all messages between members: a [PeerMessage] with any body, the
/// [Handshake.Refusal], and [JoinRequests.Join]. Each type of body has a [Codec] in one of six
/// tables: [RaftCodecs], [LessorCodecs], [HashExchangeCodecs], [SnapshotCodecs], [HandshakeCodecs]
/// and [ReportCodecs].
///
/// The identity comes first: the cluster of the sender, then the receiver, as 8 bytes each. Every
/// body begins with its sender.
public final class RaftSerializer extends MessageSerializer {

  /// The id of this serializer, which is part of every message. Never to be changed.
  public static final int IDENTIFIER = 101;

  private static final Map<Class<?>, Codec<? extends PeerMessage.Body>> BY_TYPE =
      table(Codec::type);
  private static final Map<String, Codec<? extends PeerMessage.Body>> BY_MANIFEST =
      table(Codec::manifest);

  /// The messages whose values are all kept for about the same time.
  private static final Set<Class<?>> BULK =
      Set.of(
          Raft.AppendEntries.class,
          Raft.AppendPart.class,
          Raft.ForwardPart.class,
          SnapshotTransfer.Chunk.class);

  private static <K> Map<K, Codec<? extends PeerMessage.Body>> table(Function<Codec<?>, K> key) {
    return Stream.of(
            RaftCodecs.ALL,
            LessorCodecs.ALL,
            HashExchangeCodecs.ALL,
            SnapshotCodecs.ALL,
            HandshakeCodecs.ALL,
            ReportCodecs.ALL)
        .flatMap(List::stream)
        .collect(Collectors.toUnmodifiableMap(key, codec -> codec));
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object message) {
    return switch (message) {
      case PeerMessage envelope -> codecOf(envelope.body()).manifest();
      case Handshake.Refusal _ -> HandshakeCodecs.REFUSAL.manifest();
      case JoinRequests.Join _ -> HandshakeCodecs.JOIN.manifest();
      default -> throw noCodec(message);
    };
  }

  @Override
  protected void write(CodedOutputStream out, Object message) throws IOException {
    switch (message) {
      case PeerMessage(long clusterId, MemberId to, var body, _) -> {
        out.writeFixed64NoTag(clusterId);
        writeMemberId(out, to);
        codecOf(body).write(out, body);
      }
      case Handshake.Refusal refusal -> HandshakeCodecs.REFUSAL.write(out, refusal);
      case JoinRequests.Join join -> HandshakeCodecs.JOIN.write(out, join);
      default -> throw noCodec(message);
    }
  }

  @Override
  protected Object read(CodedInputStream in, String manifest) throws IOException {
    if (manifest.equals(HandshakeCodecs.REFUSAL.manifest())) {
      return HandshakeCodecs.REFUSAL.reader().read(in);
    }
    if (manifest.equals(HandshakeCodecs.JOIN.manifest())) {
      return HandshakeCodecs.JOIN.reader().read(in);
    }
    Codec<? extends PeerMessage.Body> codec = BY_MANIFEST.get(manifest);
    if (codec == null) {
      throw new NotSerializableException("unknown message manifest '" + manifest + "'");
    }
    return new PeerMessage(in.readFixed64(), readMemberId(in), codec.reader().read(in));
  }

  @Override
  protected boolean mayShare(String manifest) {
    Codec<?> codec = BY_MANIFEST.get(manifest);
    return codec != null && BULK.contains(codec.type());
  }

  private static Codec<?> codecOf(PeerMessage.Body body) {
    Codec<?> codec = BY_TYPE.get(body.getClass());
    if (codec == null) {
      throw noCodec(body);
    }
    return codec;
  }

  private static IllegalArgumentException noCodec(Object message) {
    return new IllegalArgumentException("no codec for " + message.getClass().getName());
  }
}
