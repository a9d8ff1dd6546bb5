package sampo.peerport;

import actors.Raft;
import actors.peers.Handshake;
import actors.peers.PeerMessage;
import java.nio.ByteBuffer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.remote.artery.RemoteInstrument;
import org.jspecify.annotations.Nullable;
import sampo.raft.HistoryClaim;
import sampo.raft.MemberId;
import sampo.remoting.Capability;

/// Observes the messages that Pekko remoting sends and receives, for [PeerTraffic], [PeerContacts],
/// [RoundTrips] and [UnansweredHeartbeats], and exchanges each [Capability] and [HistoryClaim].
/// Remoting creates the instances it needs, by the class name in `application.conf`.
public final class PeerInstrument extends RemoteInstrument {

  /// Marks the metadata of this instrument in a message.
  private static final byte IDENTIFIER = 11;

  /// The bits with the length of the metadata, in the number that remoting writes before them. The
  /// buffer does not end with them.
  private static final int LENGTH = (1 << 26) - 1;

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
    if (!(message instanceof PeerMessage sent)) {
      return;
    }
    int start = buffer.position();
    if (sent.body() instanceof Handshake.Hello) {
      buffer.putLong(capabilities);
    } else {
      traffic.roundTrips().write(recipient.path().address(), sent.body(), buffer);
    }
    var claim = sent.claim();
    if (claim == null || inboundFilter == null) {
      return;
    }
    if (sent.body() instanceof Raft.HeartbeatReply && buffer.position() == start) {
      // An older release would take any bytes for the time of its heartbeat.
      if (!inboundFilter.cluster().fence().hasClaimOf(sent.to())) {
        return;
      }
      buffer.putLong(RoundTrips.NO_TIME);
    }
    claim.write(buffer);
  }

  @Override
  public void remoteReadMetadata(
      ActorRef recipient, Object message, ActorRef sender, ByteBuffer buffer) {
    if (message instanceof PeerMessage received) {
      int end = buffer.position() + (buffer.getInt(buffer.position() - Integer.BYTES) & LENGTH);
      if (received.body() instanceof Handshake.Hello) {
        long bits = buffer.getLong();
        announced = isOfPeer(received) ? bits : 0;
      } else if (isOfPeer(received)) {
        traffic.roundTrips().read(received.body(), buffer);
      } else if (RoundTrips.isTimed(received.body())) {
        // The sender may be a peer by the time that the filter sees the message.
        buffer.position(buffer.position() + Long.BYTES);
      }
      if (buffer.position() < end) {
        received.claiming(
            HistoryClaim.read(buffer.slice(buffer.position(), end - buffer.position())));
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
    traffic.arrived(size);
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
