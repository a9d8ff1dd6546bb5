package sampo.config;

import java.time.Duration;

/// How much history a member keeps before it compacts automatically
/// (https://etcd.io/docs/latest/op-guide/maintenance/#auto-compaction).
public sealed interface AutoCompaction {

  /// Automatic compaction is off.
  record Off() implements AutoCompaction {}

  /// Keeps the history of this time.
  record Periodic(Duration retention) implements AutoCompaction {}

  /// Keeps this many revisions.
  record Revisions(long retention) implements AutoCompaction {}

  /// Parses `--auto-compaction-mode` and `--auto-compaction-retention`.
  ///
  /// @param written `0` for off; a number without a unit means hours or revisions
  /// @throws InvalidSettings if the mode is unknown, or the retention does not fit it
  static AutoCompaction parse(String mode, String written) {
    String retention = written.replace("_", "");
    boolean isNumber = retention.matches("\\d{1,18}");
    if (!mode.equals("periodic") && !mode.equals("revision")) {
      throw new InvalidSettings(
          "--auto-compaction-mode is periodic or revision, not \"%s\"".formatted(mode));
    }
    if (retention.isEmpty() || (isNumber && Long.parseLong(retention) == 0)) {
      return new Off();
    }
    if (mode.equals("revision")) {
      if (!isNumber) {
        throw new InvalidSettings(
            "--auto-compaction-retention is a number of revisions, not \"%s\""
                .formatted(retention));
      }
      return new Revisions(Long.parseLong(retention));
    }
    Duration time = GoDuration.parse(isNumber ? retention + "h" : retention);
    if (time.isNegative()) {
      throw new InvalidSettings("--auto-compaction-retention must not be negative");
    }
    return time.isZero() ? new Off() : new Periodic(time);
  }
}
