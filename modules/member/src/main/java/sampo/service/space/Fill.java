package sampo.service.space;

/// The use of one limit, in fractions of that limit.
///
/// @param used by keys and their history
/// @param current what a compaction of all history would leave
record Fill(double used, double current) {

  /// Less history is not worth the watchers and reads that a compaction ends.
  static final double LEAST_GAIN = 0.01;

  /// This fill after a write; unchanged if no compaction could make room for that write.
  Fill with(double write) {
    return canMakeRoomFor(write) ? new Fill(used + write, current + write) : this;
  }

  boolean canMakeRoomFor(double write) {
    return current + write < 1 - LEAST_GAIN;
  }

  /// This fill in fractions of a lower limit.
  Fill of(double level) {
    return new Fill(used / level, current / level);
  }

  /// Whether at most a margin is free, and history takes at least half of what the keys leave.
  boolean leavesAtMost(double margin) {
    return 1 - used <= Math.min(margin, (1 - current) / 2);
  }

  /// The share of the history that has to go, so that [#leavesAtMost] is not true again at once.
  double excess(double margin) {
    return (used - 1 + Math.min(2 * margin, (1 - current) * 3 / 4)) / (used - current);
  }
}
