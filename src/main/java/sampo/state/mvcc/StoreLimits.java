package sampo.state.mvcc;

import sampo.memory.MemoryPlan;

/// Memory limits of the store.
///
/// @param valueCacheBytes the size of the cache of key-value pairs; 0 for no cache
/// @param eventLogBytes the size of the [EventLog]; 0 to keep no events
/// @param indexBytes the most memory of an index with which the store opens; the index is always in
///   memory as a whole
public record StoreLimits(long valueCacheBytes, long eventLogBytes, long indexBytes) {

  /// The limits of a store that opens with any index.
  public StoreLimits(long valueCacheBytes, long eventLogBytes) {
    this(valueCacheBytes, eventLogBytes, Long.MAX_VALUE);
  }

  public StoreLimits {
    if (valueCacheBytes < 0 || eventLogBytes < 0) {
      throw new IllegalArgumentException(
          "negative limit among " + valueCacheBytes + ", " + eventLogBytes);
    }
  }

  public static StoreLimits of(MemoryPlan plan) {
    return new StoreLimits(
        plan.limit(MemoryPlan.Part.VALUE_CACHE),
        plan.limit(MemoryPlan.Part.EVENT_LOG),
        plan.indexCeiling());
  }
}
