/// Proxies between clients and the members of a cluster: etcd's `gateway` and `grpc-proxy`.
///
/// Both copy bytes, so that they support every request that the members support. Each connection of
/// a client has a connection of its own to one member.
@NullMarked
package sampo.tools.proxy;

import org.jspecify.annotations.NullMarked;
