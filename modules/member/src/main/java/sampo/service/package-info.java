/// etcd's services without a transport. gRPC, the HTTP gateway, the ask protocol and the
/// application that embeds a member all use these classes, so that all clients get the same
/// responses.
///
/// Each request takes these steps:
///
/// 1. Validate it ([sampo.raft.proposal.RequestChecks]).
/// 2. Check the permissions of the caller ([sampo.service.request.Permissions]).
/// 3. Propose it to the log, wait for a read index ([sampo.service.request.RaftRequests]), or read
///    the store directly.
///
/// No method blocks, except those of `Comparison`, `CorruptionWatch` and `StartCheck`. Methods
/// return futures, which fail with an [sampo.etcd.EtcdException] that has etcd's status code and
/// text.
///
/// Where a thing is found:
///
/// - KV: [sampo.service.Kv], and `RangeStream` for large ranges.
/// - Watch: [sampo.service.Watches].
/// - Lease: [sampo.service.Leases], and `KeepAlives` for the stream of renewals.
/// - Cluster: [sampo.service.Members].
/// - Maintenance: [sampo.service.Maintenance], `Backups`, [sampo.service.LeaderTransfers].
/// - Auth: [sampo.service.Auth].
/// - Lock and Election: package `sampo.service.locks`.
/// - Automatic compaction: package `sampo.service.space`.
/// - Detection of corrupt stores: [sampo.service.CorruptionWatch] while the cluster runs,
///   [sampo.service.StartCheck] before a member serves, both by a [sampo.service.Comparison].
@NullMarked
package sampo.service;

import org.jspecify.annotations.NullMarked;
