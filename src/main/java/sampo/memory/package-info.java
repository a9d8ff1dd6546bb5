/// The memory that clients make a member hold: the most that it may be, its holders, and what
/// happens when it becomes scarce.
///
/// | class | what it decides |
/// |---|---|
/// | [sampo.memory.MemoryPlan] | how the heap and the direct memory are divided |
/// | [sampo.memory.HeapNeed] | the heap and the machine that an index needs |
/// | [sampo.memory.ClientMemory] | the account of all clients; closes stalled connections |
/// | [sampo.memory.MemoryBudget] | one limit: memory is taken at once, or claimed and waited for |
/// | [sampo.memory.RequestMemory] | requests that arrive in several parts |
/// | [sampo.memory.ClientWaits] | when a connection ends because its client is too slow |
///
/// The classes that take the memory:
///
/// - `api.ConnectionLimit`: for each connection.
/// - `api.grpc.call.UnaryCall` and `StreamCall`: for calls, small requests and responses over gRPC.
/// - `api.grpc.call.BodyFlowControl`: for large requests over gRPC, before their client may send
///   them.
/// - `api.http.HttpMemory`: for requests and responses over HTTP/1.1.
/// - `service.request.LargeRead`: for sorts, and for the responses to large reads.
/// - `state.watch.StreamWatchers`: for watchers.
@NullMarked
package sampo.memory;

import org.jspecify.annotations.NullMarked;
