package actors.peers;

import sampo.raft.MemberId;

/// A message from one member to another, with the identity of both. The entrance of the receiving
/// process checks the identity and hands only the body to an actor.
///
/// @param clusterId the cluster of the sender
/// @param to the member that the message is for
public record PeerMessage(long clusterId, MemberId to, Body body) {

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
}
