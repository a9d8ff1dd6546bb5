/// Sampo behind the interfaces of Pekko, for applications that run a Pekko cluster.
///
/// - [SampoLease]: a lease for the split-brain resolver, cluster singletons and sharding.
/// - [ServiceRegistration], [RegisteredServices], [SampoDiscovery]: services that find each other.
/// - [SampoJoinDecider]: nodes that form one cluster, for Pekko Cluster Bootstrap.
/// - [SampoHealthCheck]: a readiness check, for Pekko Management.
/// - `sampo.pekko.journal`, `sampo.pekko.state`: the plugins of Pekko Persistence.
/// - `sampo.pekko.ask`: a typed protocol for actors.
/// - [ClientSystem]: the client that these parts share.
/// - `LeaseSessions`, `OwnedKeys`, `KeyOwners`: the session and the watch that leases share.
/// - `LeaseUser`, `LeasedResolver`, `LeasedSingleton`, `LeasedShard`: what Pekko's own users of a
///   lease need beyond its contract.
/// - `KeptKeys`: keys that exist as long as a process runs.
@NullMarked
package sampo.pekko;

import org.jspecify.annotations.NullMarked;
