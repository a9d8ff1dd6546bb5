package sampo.service.space;

/// The use of one limit, the quota or the memory of the index, in fractions of that limit.
///
/// @param used by keys and their history
/// @param current what a compaction of all history would leave
record Fill(double used, double current) {

  /// Below the levels at which `doctor` and the alerts report a store.
  private static final double EARLY = 0.75;

  /// Less history is not worth the watchers and reads that a compaction ends.
  private static final double LEAST_GAIN = 0.01;

  /// This fill after a write; unchanged if no compaction could make room for that write.
  Fill with(double write) {
    return canMakeRoomFor(write) ? new Fill(used + write, current + write) : this;
  }

  boolean canMakeRoomFor(double write) {
    return current + write < 1 - LEAST_GAIN;
  }

  /// Whether history is about to fill the store.
  boolean needsEarlyCompaction() {
    return used >= EARLY && used - current >= LEAST_GAIN && historyCrowds(1);
  }

  /// Whether the keys fit below a level, and history takes at least half of what they leave.
  boolean historyCrowds(double level) {
    return current < level && used - current >= (level - current) / 2;
  }
}
