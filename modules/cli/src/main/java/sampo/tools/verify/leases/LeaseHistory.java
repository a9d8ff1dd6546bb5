package sampo.tools.verify.leases;

import java.util.List;
import java.util.stream.Stream;

/// The history of one lease, as recorded by its only client.
///
/// @param operations in the order in which they were sent
public record LeaseHistory(long id, List<LeaseOperation> operations) {

  public LeaseHistory {
    operations = List.copyOf(operations);
  }

  /// Returns the operations of one type.
  public <D extends LeaseOperation> Stream<D> operations(Class<D> kind) {
    return operations.stream().filter(kind::isInstance).map(kind::cast);
  }

  /// Returns whether any response confirmed that the lease was alive.
  public boolean wasAlive() {
    return operations(LeaseOperation.Confirmed.class).findAny().isPresent();
  }

  /// Returns whether a revocation was sent before the given time.
  boolean isRevokedBefore(long nanos) {
    return operations(LeaseOperation.Revoked.class).anyMatch(revoked -> revoked.sent() < nanos);
  }

  @Override
  public String toString() {
    return "lease " + Long.toHexString(id);
  }
}
