package sampo.remoting.peerport;

import actors.Raft;
import actors.peers.Handshake;
import actors.peers.PeerMessage;
import java.nio.ByteBuffer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.remote.artery.RemoteInstrument;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;
import sampo.remoting.Capability;

/// Observes the messages that Pekko remoting sends and receives, for [PeerTraffic], [PeerContacts],
/// [RoundTrips] and [UnansweredHeartbeats], and exchanges each [Capability]. Remoting creates the
/// instances it needs, by the class name in `application.conf`.
public final class PeerInstrument extends RemoteInstrument {

  /// Marks the metadata of this instrument in a message.
  private static final byte IDENTIFIER = 11;

  private final @Nullable InboundFilter inboundFilter;
  private final PeerTraffic traffic;
  private final PeerContacts contacts;

  /// The bits of this member's capabilities.
  private final long capabilities;

  /// The bits in the greeting that is being received. Remoting reads the metadata of a message, if
  /// it has any, right before it reports the message, with the same instance.
  private long announced;

  public PeerInstrument(ExtendedActorSystem system) {
    var own = Capability.all();
    if (system.settings().config().getStringList(PeerPortSettings.BULK_PATHS).isEmpty()) {
      own.remove(Capability.BULK_CONNECTION);
    }
    this.capabilities = Capability.toBits(own);
    this.inboundFilter = InboundFilter.of(system);
    this.traffic = PeerTraffic.of(system);
    this.contacts = PeerContacts.of(system);
  }

  @Override
  public byte identifier() {
    return IDENTIFIER;
  }

  @Override
  public void remoteWriteMetadata(
      ActorRef recipient, Object message, ActorRef sender, ByteBuffer buffer) {
    if (message instanceof PeerMessage(_, _, Handshake.Hello _)) {
      buffer.putLong(capabilities);
    } else if (message instanceof PeerMessage sent) {
      traffic.roundTrips().write(recipient.path().address(), sent.body(), buffer);
    }
  }

  @Override
  public void remoteReadMetadata(
      ActorRef recipient, Object message, ActorRef sender, ByteBuffer buffer) {
    if (message instanceof PeerMessage received && isOfPeer(received)) {
      if (received.body() instanceof Handshake.Hello) {
        announced = buffer.getLong();
      } else {
        traffic.roundTrips().read(received.body(), buffer);
      }
    }
  }

  @Override
  public void remoteMessageSent(
      ActorRef recipient, Object message, ActorRef sender, int size, long time) {
    if (message instanceof PeerMessage sent && sent.body() instanceof Raft.Rpc) {
      traffic.sent(recipient.path().address(), size);
    }
  }

  /// Remoting calls this before the [InboundFilter] decides about the message.
  @Override
  public void remoteMessageReceived(
      ActorRef recipient, Object message, @Nullable ActorRef sender, int size, long time) {
    if (!(message instanceof PeerMessage received) || !isOfPeer(received)) {
      return;
    }
    MemberId from = received.body().from();
    contacts.heard(from);
    if (received.body() instanceof Handshake.Hello && inboundFilter != null) {
      inboundFilter.cluster().announced(from, Capability.ofBits(announced));
      announced = 0;
    }
    if (received.body() instanceof Raft.Rpc rpc) {
      traffic.received(from, size);
      if (rpc instanceof Raft.HeartbeatReply) {
        traffic.answered(from);
      }
    }
  }

  private boolean isOfPeer(PeerMessage message) {
    return inboundFilter != null && inboundFilter.isOfPeer(message);
  }
}
