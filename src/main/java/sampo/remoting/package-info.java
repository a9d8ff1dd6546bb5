/// Extensions of Pekko remoting between members: its sockets, TLS, the checks of what other
/// processes send, and metrics. A message passes these parts, all on the thread of the Raft actor
/// ([actors.EventLoopDispatcher]):
///
/// ```
/// in:   socket, TLS, InboundCheck, PeerSocket, Pekko remoting, Entrance, actor
/// out:  actor, Pekko remoting, PeerConnection, PeerSocket, TLS, socket
/// ```
///
/// [PeerPort] opens the connections.
@NullMarked
package sampo.remoting;

import org.jspecify.annotations.NullMarked;
