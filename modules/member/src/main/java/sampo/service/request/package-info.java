/// The parts of a request that all services share: the caller, validation, permissions, limits, and
/// the way into Raft.
///
/// Where a thing is found:
///
/// - The caller of a request and its connection: [sampo.service.request.Caller],
///   [sampo.service.request.RequestListener], [sampo.service.request.ResponseStream].
/// - The member that serves the request: [sampo.service.request.MemberContext].
/// - Validation: [sampo.raft.proposal.RequestChecks], [sampo.service.request.TxnKind].
/// - Permissions: [sampo.service.request.Permissions].
/// - Proposals and read index requests: [sampo.service.request.RaftRequests].
/// - Limits: [sampo.service.request.RequestLimits], [sampo.service.request.Quota] (size of the
///   store), [sampo.memory.ClientMemory] (memory of connections, calls and watchers),
///   [sampo.service.request.LargeRead] (slices and memory of large reads).
/// - Threads and flow control of large responses: [sampo.service.request.BulkReads],
///   [sampo.service.request.Pump].
/// - Timeouts: [sampo.service.request.RequestTimeouts], [sampo.service.request.LeaderHistory].
/// - Headers and errors: [sampo.service.request.Headers], [sampo.util.LimitExceeded].
@NullMarked
package sampo.service.request;

import org.jspecify.annotations.NullMarked;
