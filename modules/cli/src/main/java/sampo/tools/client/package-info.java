/// The blocking client of all commands and tools, for Sampo and etcd. It is separate from
/// `SampoClient`, because the commands promise etcdctl's failover and their own error texts.
///
/// | type | what it does |
/// |---|---|
/// | [Connection] | calls and streams, with failover; begin here |
/// | [Channels] | one channel to each member, and calls without failover or retry |
/// | [Dial], [Endpoint] | how a member is reached: address, TLS and user |
/// | [Login], `AuthenticatedCall` | calls in the name of a user |
/// | [WatchFeed] | a watch that resumes at another member |
/// | `TransportErrors`, [Unreachable], [PortProtocol] | why a connection has failed |
/// | [Reasons], [NoMemberResponds] | these failures in words |
///
/// Large ranges are read with [sampo.etcd.Pager], which needs no gRPC.
@NullMarked
package sampo.tools.client;

import org.jspecify.annotations.NullMarked;
