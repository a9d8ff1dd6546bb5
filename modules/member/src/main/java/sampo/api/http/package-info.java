/// HTTP on the client port: health checks, version and metrics, as etcd's monitoring and the probes
/// of Kubernetes expect them (https://etcd.io/docs/latest/op-guide/monitoring/). The JSON gateway
/// in `sampo.api.gateway` adds its paths.
///
/// Where a thing is found:
///
/// - `HttpPorts`, `HttpConnections`: ports, and the handlers of a connection in their order
/// - `HttpConnection`: the order of requests and responses on one connection
/// - `Http2Requests`, `Http2Exchange`: requests on the HTTP/2 connections of gRPC
/// - `Endpoint`, `Request`, `Response`, `Routes`: requests with a complete body
/// - `StreamEndpoint`, `StreamExchange`, `WebSocketConnection`: requests whose body is a stream
/// - `HealthEndpoint`, `NamedChecksEndpoint`, `MemberHealth`, `DebugVars`: what the monitoring
///   paths return
/// - `AccessRules`, `HttpLimits`, `HttpTimeouts`, `HttpMemory`, `LargeBodies`: restrictions
/// - `GracefulClose`, [sampo.api.LingeringClose]: how a connection is closed without losing a
///   response
/// - `GrpcWriteFilter`: what gRPC writes to connections that are not its own
@NullMarked
package sampo.api.http;

import org.jspecify.annotations.NullMarked;
