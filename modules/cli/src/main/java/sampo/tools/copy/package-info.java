/// Copies a running cluster, of etcd or of Sampo, into another one over etcd's API, and follows its
/// changes: `sampo import`.
///
/// The *source* is the cluster that is copied, and the *target* receives the copy. The *marker*, a
/// key of the target, records the source and what the import has written: revisions, leases, users
/// and roles. Every other change of the target is *foreign*, except the expiry of a lease. The
/// import never undoes a foreign change, unless it was there before a start with `--merge`.
///
/// At the target, clients may renew leases, set passwords and enable authentication. Any other
/// write stops the import, even the lease that `etcdctl elect -l` grants. With `--merge`, only a
/// write to something that the source has stops it. The protection of foreign changes has limits:
///
/// - The import can overwrite a change of the very user, role or lease that it is changing, because
///   etcd's API has no condition for these.
/// - If it is killed while it revokes a lease, a key that was just attached to that lease can be
///   lost.
/// - It writes a key that a client has just created and deleted, and then stops.
/// - With `--merge` and more than 200 interleaved writes, a later run may keep a key that the
///   source has deleted.
/// - If the target was changed and compacted between two runs, and no run has ended with equal
///   clusters, the import stops and asks for `--merge`.
@NullMarked
package sampo.tools.copy;

import org.jspecify.annotations.NullMarked;
