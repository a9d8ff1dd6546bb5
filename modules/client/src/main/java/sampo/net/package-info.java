/// The code of all gRPC clients: the errors that they retry, the auth token, and the resolution of
/// host names. Part of `sampo-client`.
@NullMarked
package sampo.net;

import org.jspecify.annotations.NullMarked;
