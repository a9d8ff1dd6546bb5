package actors.peers;

import sampo.raft.MemberId;

/// Sends messages to one actor of each member, such as the Raft actors of all members.
///
/// Sending never blocks, and any message may be lost: each protocol repeats what it needs.
///
/// @param <M> the messages that these actors receive from other members
@FunctionalInterface
public interface Peers<M> {
  void tell(MemberId to, M message);
}
