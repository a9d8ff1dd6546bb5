package sampo.cli.transfer;

import java.io.IOException;
import java.util.Optional;
import sampo.autobackup.MemberRecords;
import sampo.backup.archive.SavedBackup;
import sampo.backup.archive.Timelines;
import sampo.cli.connect.BackupArgument;

/// Warns if a restored member would use revisions again that its backup location knows.
final class RevisionWarning {

  private RevisionWarning() {}

  /// @param argument a location, or a backup; a scheduled one stands for the location around it
  /// @param revision that of the restored state
  static Optional<String> of(BackupArgument argument, long revision, long bump) {
    long highest = highestRevision(argument);
    // A cluster can have gone well beyond its last file.
    if (highest <= revision || revision + bump - Math.min(bump, Timelines.BUMP) / 2 > highest) {
      return Optional.empty();
    }
    return Optional.of(
        ("warning: the backups know revisions up to %d, and this member starts at %d, so revisions"
                + " and fencing tokens can occur twice. To rule that out, restore every member with"
                + " --min-revision=%d")
            .formatted(highest, revision + bump, highest + Timelines.BUMP));
  }

  private static long highestRevision(BackupArgument argument) {
    String text = argument.text();
    int name = text.lastIndexOf('/') + 1;
    boolean isScheduled = SavedBackup.timeOf(text.substring(name)).isPresent();
    String around =
        text.startsWith("s3://") ? text.substring(0, name) : text.substring(0, name) + ".";
    try {
      if (!isScheduled && !argument.isDirectory()) {
        return 0;
      }
      try (var destination = argument.source().open(isScheduled ? around : text)) {
        return Math.max(
            MemberRecords.list(destination).highestRevision(),
            Timelines.highestRevision(destination));
      }
    } catch (IOException unlisted) {
      // The permission to read one file is enough for its restore.
      return 0;
    }
  }
}
