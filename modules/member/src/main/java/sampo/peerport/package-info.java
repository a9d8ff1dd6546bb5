/// The peer port: its sockets, TLS, the checks of what other processes send, and metrics. A message
/// passes these components, all on one thread ([PeerDispatcher]):
///
/// ```
/// in:   socket, TLS, InboundCheck, ClientGate, PeerSocket, Pekko remoting, InboundFilter, actor
/// out:  actor, Pekko remoting, PeerConnection, PeerSocket, TLS, socket
/// ```
///
/// [PeerPort] opens the connections.
@NullMarked
package sampo.peerport;

import org.jspecify.annotations.NullMarked;
