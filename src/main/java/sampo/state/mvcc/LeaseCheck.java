package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import sampo.storage.Backend;

/// The store's access to leases, which another package keeps. It is called on the thread that
/// applies proposals, in their order.
@FunctionalInterface
public interface LeaseCheck {
  /// There are no leases, so every put with a lease fails.
  LeaseCheck NONE = _ -> false;

  /// Whether a lease exists after the proposals applied so far.
  boolean exists(long leaseId);

  /// Called when a successful proposal has changed the lease of a key.
  ///
  /// @param from the previous lease of the key; 0 for none
  /// @param to the new lease of the key; 0 for none, or if the key was deleted
  default void moved(ByteString key, long from, long to) {}

  /// The memory that the leases in a store need without their keys, in bytes. Called if the store
  /// is too large to be opened.
  default long storedMemory(Backend backend) {
    return 0;
  }
}
