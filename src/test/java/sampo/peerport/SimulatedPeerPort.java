package sampo.peerport;

import actors.Guardian;
import actors.Raft;
import actors.peers.Handshake;
import actors.peers.PeerAddresses;
import actors.peers.PeerMessage;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorPaths;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ScalaActorRef;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;

/// The shipped [InboundFilter] without remoting, for the simulator.
public final class SimulatedPeerPort {

  private static final ActorPath SENDER = ActorPaths.fromString("pekko://sampo/user/sender");

  private final InboundFilter filter;

  public SimulatedPeerPort(
      PeerAddresses peers,
      MemberId self,
      Predicate<MemberId> removed,
      BooleanSupplier hasFirstMembers) {
    filter =
        new InboundFilter(
            peers,
            self,
            removed,
            hasFirstMembers,
            Map.of(Guardian.RAFT_PATH, Raft.Rpc.class, Handshake.PATH, Handshake.Rpc.class),
            Map.of());
  }

  /// @return the message for the Raft actor or the handshake; null for none
  public @Nullable Object admit(PeerMessage message, Consumer<Handshake.Refusal> toSender) {
    String path = message.body() instanceof Handshake.Rpc ? Handshake.PATH : Guardian.RAFT_PATH;
    return filter.admit(path, false, message, sender(toSender));
  }

  @SuppressWarnings({"serial", "deprecation"}) // ActorRef.tell casts to ScalaActorRef
  private static ActorRef sender(Consumer<Handshake.Refusal> receiver) {
    final class Sender extends ActorRef implements ScalaActorRef {
      @Override
      public ActorPath path() {
        return SENDER;
      }

      @Override
      public void $bang(Object message, ActorRef sender) {
        receiver.accept((Handshake.Refusal) message);
      }

      @Override
      public boolean isTerminated() {
        return false;
      }
    }
    return new Sender();
  }
}
