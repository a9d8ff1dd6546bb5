/// The memory that clients make a member hold: the most that it may be, its holders, and what
/// happens when it becomes scarce.
///
/// | class | what it decides |
/// |---|---|
/// | [MemoryPlan] | how the heap and the direct memory are divided |
/// | [HeapNeed] | the heap and the machine that an index needs |
/// | [ClientMemory] | the account of all clients; closes stalled connections |
/// | [CallReserve] | which renewals and reports are served beyond the limits |
/// | [MemoryBudget] | one limit: memory is taken at once, or claimed and waited for |
/// | [RequestMemory] | the limits of requests that arrive in several parts |
/// | [Uploads] | when a client may send such a request, and when it expires |
/// | [ClientWaits] | when a connection ends because it makes no progress |
///
/// The classes that take the memory:
///
/// - `api.ConnectionLimit`: for each connection.
/// - `api.grpc.call.CallMemory` and `StreamCall`: for calls, small requests and responses over
///   gRPC.
/// - `api.grpc.call.RequestBody` and `api.http.LargeBodies`: for large requests, before their
///   client may send them.
/// - `api.http.HttpMemory`: for requests and responses over HTTP.
/// - `service.request.LargeRead`: for sorts, and for the responses to large reads.
/// - `state.watch.StreamWatchers`: for watchers.
@NullMarked
package sampo.memory;

import org.jspecify.annotations.NullMarked;
