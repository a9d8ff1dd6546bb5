/// The application of `ops/torture --coordination`. A run compiles it again for Java 17, against
/// the client and the libraries of `sampo-grpc` alone.
@NullMarked
package torture.outside;

import org.jspecify.annotations.NullMarked;
