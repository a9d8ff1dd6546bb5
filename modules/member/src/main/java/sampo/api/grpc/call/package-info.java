/// The life of a gRPC call. [GrpcServices] gives each method of [sampo.api.Rpcs] its handler.
///
/// - [UnaryCall], [CallResponse], [CallMemory]: the request, the end and the memory of a call with
///   one response; [ChunkedSend] sends a large one
/// - [StreamCall]: a call with a stream of responses
/// - [CallChecks], [Callers]: whether a call is served, and for whom
/// - [GrpcConnection], [BodyFlowControl], [RequestBody]: its connection, and how large requests
///   arrive on that
/// - [Diversion]: the calls that a withdrawn member sends away
@NullMarked
package sampo.api.grpc.call;

import org.jspecify.annotations.NullMarked;
