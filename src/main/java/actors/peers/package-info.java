/// How members find and reach each other: their addresses ([PeerAddresses]), the envelope of their
/// messages ([PeerMessage]), the [Handshake], and joining the Raft cluster ([JoinRequests]) and the
/// Pekko cluster ([ClusterJoiner]).
@NullMarked
package actors.peers;

import org.jspecify.annotations.NullMarked;
