package sampo.archive;

import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import sampo.state.mvcc.StoreTail.Position;

/// The place of a backup in the archive. It is the name of an empty file, because etcd's format has
/// no room for it.
///
/// @param backup the time in the name of the backup
/// @param history 0 if the member had no archive
/// @param millis a time just after the store was at `position`, since the epoch
/// @param hasKeys whether any key existed
public record Label(Instant backup, int history, Position position, long millis, boolean hasKeys) {

  private static final Pattern NAME =
      Pattern.compile(
          "(\\d{8}T\\d{6}Z)-(\\d{1,9})-(\\d{1,19})-(\\d{1,19})-(\\d{1,15})-([01])\\.label");

  /// The name within [Owner#directory].
  public String name() {
    return String.format(
        Locale.ROOT,
        "%s-%d-%d-%d-%d-%d.label",
        SavedBackup.TIME.format(backup),
        history,
        position.revision(),
        position.index(),
        millis,
        hasKeys ? 1 : 0);
  }

  static Optional<Label> parse(String name) {
    var parts = NAME.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    try {
      var position = new Position(Long.parseLong(parts.group(4)), Long.parseLong(parts.group(3)));
      int history = Integer.parseInt(parts.group(2));
      long millis = Long.parseLong(parts.group(5));
      return SavedBackup.time(parts.group(1))
          .map(at -> new Label(at, history, position, millis, parts.group(6).equals("1")));
    } catch (NumberFormatException foreign) {
      return Optional.empty();
    }
  }
}
