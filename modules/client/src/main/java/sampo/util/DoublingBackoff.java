package sampo.util;

/// The intervals between retries: each is twice the one before, up to a limit. The caller chooses
/// their unit, keeps the last interval or the number of retries, waits, and adds any jitter. No
/// number of retries causes an overflow.
///
/// @param first the first interval, unless the limit is lower. If it is 0, all intervals are 0
/// @param limit the longest interval
public record DoublingBackoff(long first, long limit) {

  /// @throws IllegalArgumentException if a value is negative
  public DoublingBackoff {
    if (first < 0 || limit < 0) {
      throw new IllegalArgumentException("a negative backoff: " + first + " up to " + limit);
    }
  }

  /// The interval that follows another one.
  ///
  /// @param previous not negative; 0 gives the first interval
  public long after(long previous) {
    return Math.min(Math.max(first, doubled(previous, 1)), limit);
  }

  /// The interval at a position of the sequence.
  ///
  /// @param doublings not negative; 0 gives the first interval
  public long at(int doublings) {
    return Math.min(doubled(first, doublings), limit);
  }

  /// At most [Long#MAX_VALUE].
  private static long doubled(long interval, int times) {
    boolean fits = interval == 0 || times < Long.numberOfLeadingZeros(interval);
    return fits ? interval << times : Long.MAX_VALUE;
  }
}
