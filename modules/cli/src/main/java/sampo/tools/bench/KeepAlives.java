package sampo.tools.bench;

/// A workload in which each client grants one lease, and then renews it again and again on its own
/// stream.
///
/// @param ttlSeconds the TTL of each lease
public record KeepAlives(long ttlSeconds) implements Work {

  /// @throws IllegalArgumentException if the TTL is not positive
  public KeepAlives {
    if (ttlSeconds < 1) {
      throw new IllegalArgumentException("--ttl must be positive");
    }
  }

  @Override
  public String name() {
    return "lease keep-alive";
  }
}
