/// The services of one member ([MemberServices]) and the table of their methods ([Rpcs]), which
/// every way to call them shares.
///
/// | package | how clients call the services |
/// |---|---|
/// | `api.grpc` | etcd's v3 API over gRPC |
/// | `api.gateway` | the same API as JSON over HTTP |
/// | `api.dashboard` | the web page of a member |
/// | `api.http` | HTTP itself, health checks and metrics |
/// | `api.ask` | Pekko messages, for [sampo.client] |
@NullMarked
package sampo.api;

import org.jspecify.annotations.NullMarked;
