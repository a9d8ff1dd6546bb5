package sampo.backup.archive;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import sampo.raft.Lineage;
import sampo.state.mvcc.StoreTail.Position;

/// The place of a backup in the archive. It is the name of a small file, because a member must know
/// it without reading the backup, whose own name scripts rely on.
///
/// The name is `BACKUP-HISTORY-REVISION-INDEX-MILLIS-BYTES-STAMP.label`, and the content is the
/// header of `SegmentFormat`. A label is written before its backup. It reserves the name, so that
/// another process with the same member name and cluster id does not overwrite the backup.
///
/// @param backup the time in the name of the backup
/// @param history see [UnstampedFiles]; 0 for a backup of this release
/// @param millis a time just after the store was at `position`, since the epoch
/// @param bytes the least size of the backup; 0 if an older release has saved it
public record Label(
    Instant backup, int history, Position position, long millis, long bytes, Stamp stamp) {

  private static final Pattern NAME =
      Pattern.compile(
          "(\\d{8}T\\d{6}Z)-(\\d{1,9})-(\\d{1,19})-(\\d{1,19})-(\\d{1,15})-(\\d{1,18})(?:"
              + Stamp.PATTERN
              + ")?\\.label");

  public String name() {
    return String.format(
        Locale.ROOT,
        "%s-%d-%d-%d-%d-%s.label",
        SavedBackup.TIME.format(backup),
        history,
        position.revision(),
        position.index(),
        millis,
        stamp.exists() ? bytes + stamp.text() : Long.toString(stamp.keys()));
  }

  /// The content of the file, from which a reader learns the ancestors of the epoch.
  public byte[] content(Owner owner, Lineage lineage) throws IOException {
    var file = new ByteArrayOutputStream();
    SegmentWriter.header(file, owner, name(), lineage);
    return file.toByteArray();
  }

  public long hash() {
    return Stamp.hash(name());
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
      // Without a stamp, the last number says whether any key existed.
      long last = Long.parseLong(parts.group(6));
      Stamp stamp = parts.group(7) == null ? new Stamp(last, 0, 0, 0, 0) : Stamp.parse(parts, 7);
      return SavedBackup.time(parts.group(1))
          .map(at -> new Label(at, history, position, millis, stamp.exists() ? last : 0, stamp))
          .filter(parsed -> parsed.name().equals(name));
    } catch (NumberFormatException foreign) {
      return Optional.empty();
    }
  }
}
