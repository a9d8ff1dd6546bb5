/// The handlers of a client connection below gRPC: protocol detection ([PortSharing]), TLS, and
/// limits for HTTP/2 frames. [Port] has their settings.
@NullMarked
package sampo.api.grpc.port;

import org.jspecify.annotations.NullMarked;
