package sampo.tools.verify.leases;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.OptionalLong;

/// A request about a lease, with its outcome.
public sealed interface LeaseOperation {

  /// Returns when the request was sent, in nanoseconds on the clock of the client.
  long sent();

  /// A response to a grant or a renewal confirmed that the lease is alive.
  ///
  /// @param received when the response arrived
  /// @param ttl the remaining time to live in the response
  record Confirmed(long sent, long received, Duration ttl) implements LeaseOperation {}

  /// The lease was granted.
  ///
  /// @param requestedTtl the TTL in the request
  /// @param ttl the TTL in the response
  record Granted(long sent, Duration requestedTtl, Duration ttl) implements LeaseOperation {}

  /// A put of a key. No other put of this key has the same value.
  sealed interface Put extends LeaseOperation {

    ByteString key();

    ByteString value();

    /// Returns the revision of the put; empty if there was no response.
    OptionalLong revision();
  }

  /// A put that attaches the key to the lease, whichever lease it belonged to before.
  record Attached(long sent, ByteString key, ByteString value, OptionalLong revision)
      implements Put {}

  /// A put that detaches the key from any lease.
  record Detached(long sent, ByteString key, ByteString value, OptionalLong revision)
      implements Put {}

  /// A put with `ignore_lease`: the key keeps its lease.
  record Kept(long sent, ByteString key, ByteString value, OptionalLong revision) implements Put {}

  /// The revocation of the lease.
  ///
  /// @param received when the response arrived; [Long#MAX_VALUE] if there was none
  /// @param revision the store revision in the response, if there was one
  record Revoked(long sent, long received, OptionalLong revision) implements LeaseOperation {}

  /// A response said that the lease does not exist.
  record NotFound(long sent, long received) implements LeaseOperation {}

  /// The keep-alive stream was closed before the response to a renewal.
  ///
  /// @param status the name of the gRPC status code
  record StreamClosed(long sent, String status) implements LeaseOperation {}
}
