/// etcd's v3 API on gRPC.
///
/// No thread waits for another while a call is served. These threads take part, from the first byte
/// of a connection to the response:
///
/// 1. The accepting thread (`client-port`) assigns each new connection to one event loop
///    (`client-connections-*`). Everything below runs on the thread of that event loop, unless
///    another thread is named.
/// 2. On a port with TLS, `TlsSniffer` reads the first byte and begins the handshake. Its
///    cryptographic operations run on the threads of `LiveTls.handshakes`. `TlsHandshake` then
///    reads the user name from the client certificate.
/// 3. `ProtocolSniffer` reads the first bytes of the protocol. For HTTP/1 it adds the handlers of
///    `sampo.api.http` and gRPC has no further part. For HTTP/2 it starts gRPC's handler, in front
///    of which `Http2Requests` takes out the requests that are not gRPC.
/// 4. gRPC creates a `UnaryCall` or `StreamCall` for each call, which decodes the request
///    (`ReceivedRequest`).
/// 5. `CallChecks` accepts or refuses the call. The call then invokes the service, which starts the
///    request and returns immediately.
/// 6. The response becomes ready on any thread: for a write on the thread that applies entries, for
///    a large read on one of the threads for bulk reads. This thread does not encode the response;
///    it hands it to the `EventLoopExecutor` of the connection.
/// 7. The event loop encodes and sends all responses that are ready.
///
/// [GrpcServer] is the server of the client port, and [InProcessServer] serves the same services
/// without a network, for the JSON gateway. Both serve the methods of [sampo.api.Rpcs]. Steps 2 and
/// 3 are in the subpackage `port`, and steps 4 to 7 in `call`.
@NullMarked
package sampo.api.grpc;

import org.jspecify.annotations.NullMarked;
