package sampo.backup.archive;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import sampo.backup.destination.Destination;
import sampo.backup.file.BackupFile;
import sampo.backup.file.BackupFile.Digest;
import sampo.raft.Lineage;

/// A scheduled backup in a destination. Its name is `MEMBER-CLUSTER-TIME.db`, with the cluster id
/// in 16 hexadecimal digits and a time such as `20300101T060000Z`.
///
/// @param at the second in which it was begun
/// @param label null if it has none
/// @param isLast whether it has a file with the suffix [#LAST]
public record SavedBackup(
    Owner owner, Instant at, long bytes, @Nullable Label label, boolean isLast) {

  /// Appended to the name of a backup, it names a file with which Sampo 0.3 says that the cluster
  /// was emptied after this backup. Retention keeps such a backup.
  public static final String LAST = ".last";

  static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  private static final Pattern NAME =
      Pattern.compile("([\\p{Alnum}._-]*)-([0-9a-f]{16})-(\\d{8}T\\d{6}Z)\\.db");

  public String name() {
    return name(owner, at);
  }

  public static String name(Owner owner, Instant at) {
    return owner.backups() + TIME.format(at) + ".db";
  }

  /// The stamp of its label; [Stamp#NONE] for none.
  public Stamp stamp() {
    return label == null ? Stamp.NONE : label.stamp();
  }

  /// Whether an older release has saved it, and a member has found it to be of its store.
  boolean isAdopted() {
    return label != null && label.stamp().exists() && label.bytes() == 0;
  }

  /// Whether its label tells a size, and the file is not shorter.
  boolean isWhole() {
    return label != null && label.bytes() > 0 && bytes >= label.bytes();
  }

  /// The backup that a file is, without label; empty for any other file.
  static Optional<SavedBackup> parse(Destination.Entry file) {
    var parts = NAME.matcher(file.name());
    if (!parts.matches()) {
      return Optional.empty();
    }
    var owner = new Owner(parts.group(1), Long.parseUnsignedLong(parts.group(2), 16));
    return time(parts.group(3)).map(at -> new SavedBackup(owner, at, file.bytes(), null, false));
  }

  /// The time in the name of a scheduled backup, which may have further suffixes.
  public static Optional<Instant> timeOf(String file) {
    var parts = NAME.matcher(file);
    return parts.lookingAt() ? time(parts.group(3)) : Optional.empty();
  }

  static Optional<Instant> time(String text) {
    try {
      return Optional.of(TIME.parse(text, Instant::from))
          .filter(at -> TIME.format(at).equals(text));
    } catch (DateTimeParseException foreign) {
      return Optional.empty();
    }
  }

  /// The history of its label; 0 for none.
  int history() {
    return label == null ? 0 : label.history();
  }

  /// The index of its label; -1 for none.
  long index() {
    return label == null ? -1 : label.position().index();
  }

  /// The revision of its label; -1 for none.
  public long revision() {
    return label == null ? -1 : label.position().revision();
  }

  /// The time of its data, as exactly as it is known, in milliseconds since the epoch.
  public long millis() {
    return label == null ? at.toEpochMilli() : label.millis();
  }

  /// Verifies the opened file, and that it is the one of the label.
  BackupFile.Content verify(BackupFile file, Destination destination) throws IOException {
    BackupFile.Content content = file.verify();
    BackupFile.Origin origin = file.origin();
    long cluster = origin.clusterId();
    if (cluster != 0 && cluster != owner.clusterId()) {
      throw new IOException(
          "%s/%s is a backup of another cluster, %016x: move it to another place"
              .formatted(destination, name(), cluster));
    }
    if (stamp().exists()
        && !isAdopted()
        && origin.child().origins().stream()
            .limit(1)
            .noneMatch(o -> o.timeline() == stamp().timeline())) {
      throw new IOException(
          "%s/%s is a backup of another timeline than its label says: move it to another place"
              .formatted(destination, name()));
    }
    if (label != null && content.revision() != revision()) {
      throw new IOException(
          "%s/%s has revision %d, but was saved with revision %d: it is another backup"
              .formatted(destination, name(), content.revision(), revision()));
    }
    return content;
  }

  /// The source that a backup without a label names itself, as after only the backups were copied.
  /// Empty for one of an older release, and unless it can be read in place.
  public Optional<Lineage.Origin> source(Destination destination) {
    Optional<Path> local = label == null ? destination.inPlace(name()) : Optional.empty();
    if (local.isEmpty()) {
      return Optional.empty();
    }
    try (var file = BackupFile.open(local.get(), Digest.IGNORED)) {
      return file.origin().child().origins().stream().findFirst().filter(o -> o.epoch() != 0);
    } catch (IOException corrupt) {
      return Optional.empty();
    }
  }

  /// Opens the file.
  ///
  /// @param scratch the directory for a temporary copy, unless the file is local and unencrypted
  public BackupFile open(Destination destination, Path scratch) throws IOException {
    Optional<Path> local = destination.inPlace(name());
    if (local.isPresent()) {
      return BackupFile.open(local.get(), Digest.REQUIRED, scratch);
    }
    try (InputStream in = destination.read(name())) {
      return BackupFile.open(in, destination + "/" + name(), Digest.REQUIRED, scratch);
    }
  }
}
