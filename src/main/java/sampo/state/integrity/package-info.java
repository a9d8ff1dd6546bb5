/// The comparison of the stores of all members, to detect corruption, as in etcd's
/// `server/etcdserver/corrupt.go`.
///
/// Where a thing is found, in this and in other packages:
///
/// - [sampo.state.integrity.StoreHashes] computes the hashes of a member's store.
/// - [sampo.state.integrity.StoreReport] is what a member reports of its store.
/// - [sampo.state.integrity.Agreement] finds contradictions between the reports.
/// - `actors.exchange.Exchange` is the actor that requests reports from the other members and
///   responds to their requests.
/// - `sampo.service.Comparison` runs one comparison.
/// - `sampo.service.CorruptionWatch` is the periodic comparison of the leader, which raises the
///   CORRUPT alarm.
/// - `sampo.service.StartCheck` is the comparison of a member before it serves clients.
/// - `sampo.health.CorruptionChecks` connects these parts in a running member.
@NullMarked
package sampo.state.integrity;

import org.jspecify.annotations.NullMarked;
