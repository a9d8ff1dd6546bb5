package sampo.state.auth;

/// Returns the keys that are attached to a lease.
@FunctionalInterface
public interface LeaseKeys {

  /// Returns no keys for any lease.
  LeaseKeys NONE = _ -> SortedKeys.NONE;

  /// Returns the keys of a lease; none if the lease does not exist.
  SortedKeys of(long lease);
}
