/// Copies a running cluster, of etcd or of Sampo, into another one over etcd's API, and follows its
/// changes: `sampo import`.
///
/// The *source* is the cluster that is copied, and the *target* receives the copy. The *marker*, a
/// key of the target, records the source and what the import has written: revisions, leases, users
/// and roles. Every other change of the target is *foreign*, except the expiry of a lease. The
/// import never undoes a foreign change, unless it was there before a start with `--merge`.
@NullMarked
package sampo.tools.copy;

import org.jspecify.annotations.NullMarked;
