package actors.peers;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import sampo.raft.HistoryClaim;
import sampo.raft.MemberId;
import sampo.remoting.Capability;

/// A message from one member to another, with the identity of both. The entrance of the receiving
/// process checks the identity and hands only the body to an actor.
///
/// @param clusterId the cluster of the sender
/// @param to the member that the message is for
public record PeerMessage(long clusterId, MemberId to, Body body, Metadata metadata) {

  /// A message without a claim.
  public PeerMessage(long clusterId, MemberId to, Body body) {
    this(clusterId, to, body, new Metadata());
  }

  /// The values that travel in the metadata of remoting, which older releases skip. They are
  /// mutable, because remoting reads them after it has created the message.
  public static final class Metadata {
    private volatile @Nullable HistoryClaim claim;

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Metadata that && Objects.equals(claim, that.claim);
    }

    @Override
    public int hashCode() {
      return Objects.hashCode(claim);
    }

    @Override
    public String toString() {
      return String.valueOf(claim);
    }
  }

  /// The sender's claim about its history; null if it has made none.
  public @Nullable HistoryClaim claim() {
    return metadata.claim;
  }

  /// Sets the claim, and returns this message.
  public PeerMessage claiming(@Nullable HistoryClaim claim) {
    metadata.claim = claim;
    return this;
  }

  /// A message between the actors of members.
  public interface Body {

    /// The member that sent the message.
    MemberId from();
  }

  /// A body that may be large: entries, proposals, and chunks of a store. These have a connection
  /// of their own, so that heartbeats, votes and read indexes never wait for them. They arrive in
  /// order, but other messages may overtake them.
  public interface Bulk {

    /// The beginning of the paths to which remoting sends on that connection. The rest of such a
    /// path is that of the receiving actor.
    String PATH = "/bulk";
  }

  /// A body that older releases cannot read. It is dropped unless its receiver has announced the
  /// capability, so its protocol must work without it.
  public interface Extension {
    Capability capability();
  }
}
