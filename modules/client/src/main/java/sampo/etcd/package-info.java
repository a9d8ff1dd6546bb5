/// The parts of etcd's v3 API that are not protobuf messages: errors with their status codes and
/// texts, versions, and the meaning of `key` and `range_end`.
///
/// This package depends on neither gRPC nor Pekko, so that the packages of the store, of leases and
/// of auth can use it.
@NullMarked
package sampo.etcd;

import org.jspecify.annotations.NullMarked;
