/// A Pekko cluster that carries its own store: some nodes of an application each run a member.
///
/// - [SampoCluster]: the extension, which `sampo-cluster.conf` starts with the actor system.
/// - [LocalMember]: the member of this node.
/// - [DefaultPlugins]: the journal and the snapshot store of an application that has chosen none.
/// - `ClusterSettings`: turns the section `sampo.cluster` into that member's flags.
@NullMarked
package sampo.cluster;

import org.jspecify.annotations.NullMarked;
