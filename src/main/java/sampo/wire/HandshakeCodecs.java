package sampo.wire;

import static sampo.wire.Encoding.readMemberId;
import static sampo.wire.Encoding.writeMemberId;

import actors.peers.Handshake.Hello;
import actors.peers.Handshake.Reason;
import actors.peers.Handshake.Refusal;
import actors.peers.Handshake.Rpc;
import actors.peers.JoinRequests.Join;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import sampo.raft.MemberId;

/// The codecs of the messages of `actors.peers.Handshake` and `actors.peers.JoinRequests`.
final class HandshakeCodecs {

  static final List<Codec<? extends Rpc>> ALL =
      List.of(
          new Codec<>("HL3", Hello.class, HandshakeCodecs::writeHello, HandshakeCodecs::readHello));

  /// A refusal travels without a [actors.peers.PeerMessage] around it.
  static final Codec<Refusal> REFUSAL =
      new Codec<>(
          "HR2",
          Refusal.class,
          (out, refusal) -> {
            writeMemberId(out, refusal.refuser());
            out.writeFixed64NoTag(refusal.clusterId());
            out.writeUInt32NoTag(refusal.reason().code());
          },
          in -> new Refusal(readMemberId(in), in.readFixed64(), Reason.of(in.readUInt32())));

  /// The request of a process that is no member yet travels without one, too.
  static final Codec<Join> JOIN =
      new Codec<>(
          "JR1",
          Join.class,
          (out, join) -> {
            out.writeUInt32NoTag(join.peerUrls().size());
            for (String url : join.peerUrls()) {
              out.writeStringNoTag(url);
            }
          },
          in -> {
            var urls = new ArrayList<String>();
            for (int count = Encoding.readCount(in, 1); count > 0; count--) {
              urls.add(in.readStringRequireUtf8());
            }
            return new Join(urls);
          });

  private HandshakeCodecs() {}

  private static void writeHello(CodedOutputStream out, Hello hello) throws IOException {
    writeMemberId(out, hello.from());
    out.writeUInt32NoTag(hello.members().size());
    for (var member : new TreeMap<>(hello.members()).entrySet()) {
      writeMemberId(out, member.getKey());
      out.writeStringNoTag(member.getValue());
    }
  }

  private static Hello readHello(CodedInputStream in) throws IOException {
    MemberId from = readMemberId(in);
    var members = new TreeMap<MemberId, String>();
    for (int count = Encoding.readCount(in, Long.BYTES + 1); count > 0; count--) {
      members.put(readMemberId(in), in.readStringRequireUtf8());
    }
    return new Hello(from, members);
  }
}
