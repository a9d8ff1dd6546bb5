/// The life of a gRPC call ([UnaryCall], [StreamCall]): its checks, its caller, its memory, and its
/// status. [ServiceBuilder] connects calls to handlers.
@NullMarked
package sampo.api.grpc.call;

import org.jspecify.annotations.NullMarked;
