/// etcd's gRPC API as JSON over HTTP (https://etcd.io/docs/latest/dev-guide/api_grpc_gateway/).
///
/// Each request becomes a call of the member's own gRPC services within the process. So the same
/// checks, limits, errors and metrics apply.
@NullMarked
package sampo.api.gateway;

import org.jspecify.annotations.NullMarked;
