package sampo.config;

import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;

/// The data with which a cluster begins if no member has any. An empty text means none.
///
/// @param automatic whether that is the newest state in `--backup-dir` (`--auto-restore`)
/// @param snapshot a backup, or a location with backups (`--initial-snapshot`)
/// @param to a time with its offset, or a revision (`--initial-snapshot-to`)
/// @param timeline the hexadecimal id of a timeline (`--initial-snapshot-timeline`)
/// @param identity the file with the private keys of age (`--initial-snapshot-identity`)
/// @param declaredAt a time with its offset; earlier restores do not use the declaration up
///   (`--initial-snapshot-declared-at`)
/// @param acceptsLoss whether a declared state is restored without a backup location that fails
///   (`--initial-snapshot-accept-loss`)
public record RestoreSettings(
    boolean automatic,
    String snapshot,
    String to,
    String timeline,
    String identity,
    String declaredAt,
    boolean acceptsLoss) {

  /// Settings whose restore needs the backup location.
  public RestoreSettings(
      boolean automatic,
      String snapshot,
      String to,
      String timeline,
      String identity,
      String declaredAt) {
    this(automatic, snapshot, to, timeline, identity, declaredAt, false);
  }

  /// Settings whose declaration is used up by a restore of its state at any time.
  public RestoreSettings(
      boolean automatic, String snapshot, String to, String timeline, String identity) {
    this(automatic, snapshot, to, timeline, identity, "");
  }

  /// The values are checked at each startup, so that a mistake shows before the disaster.
  ///
  /// @throws InvalidSettings if a value is wrong, or has no effect
  public RestoreSettings {
    if (!automatic && snapshot.isEmpty() && !(to + timeline + identity).isEmpty()) {
      throw new InvalidSettings(
          "--initial-snapshot-to, -timeline and -identity need --initial-snapshot or"
              + " --auto-restore");
    }
    if (!to.isEmpty() && !to.matches("[1-9]\\d{0,17}") && !isTime(to)) {
      throw new InvalidSettings(
          ("--initial-snapshot-to must mean the same at every startup: give a time such as"
                  + " 2030-01-01T14:01:00Z, or a revision, not \"%s\"")
              .formatted(to));
    }
    if (!timeline.isEmpty() && !timeline.matches("(?!0*$)\\p{XDigit}{1,16}")) {
      throw new InvalidSettings(
          "--initial-snapshot-timeline is an id that \"sampo snapshot status\" prints, not \"%s\""
              .formatted(timeline));
    }
    if (!declaredAt.isEmpty() && !isTime(declaredAt)) {
      throw new InvalidSettings(
          "--initial-snapshot-declared-at is a time such as 2030-01-01T14:01:00Z, not \"%s\""
              .formatted(declaredAt));
    }
    if (identity.contains("AGE-SECRET-KEY-")) {
      throw new InvalidSettings(
          "--initial-snapshot-identity is the file with the key, not the key");
    }
  }

  private static boolean isTime(String text) {
    try {
      var _ = OffsetDateTime.parse(text);
      return true;
    } catch (DateTimeParseException other) {
      return false;
    }
  }

  /// Whether a new cluster may begin with a restore.
  public boolean isOn() {
    return automatic || !snapshot.isEmpty();
  }

  /// The text that identifies a declared state. Notes in backup locations have its hash.
  public String declaration() {
    return "snapshot=%s\nto=%s\ntimeline=%s\n".formatted(snapshot, to, timeline);
  }

  /// Whether an operator has named a state, in place of the newest one in `--backup-dir`.
  public boolean isDeclared() {
    return !(snapshot + to + timeline).isEmpty();
  }
}
