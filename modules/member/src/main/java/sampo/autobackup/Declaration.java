package sampo.autobackup;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import sampo.backup.archive.Archive;
import sampo.backup.archive.Candidate;
import sampo.backup.archive.Owner;
import sampo.backup.archive.Point;
import sampo.backup.archive.Timelines;
import sampo.backup.destination.AccessFailure;
import sampo.backup.destination.Destination;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.backup.file.BackupFile;
import sampo.config.BackupSettings;
import sampo.config.RestoreSettings;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.raft.Lineage;
import sampo.storage.IoFailure;

/// Finds out whether the state of the `--initial-snapshot` flags was restored before, so that it
/// must not replace the backups that have followed. The first of these that applies decides:
///
/// 1. The note `restores/DECLARATION-CLUSTER` exists, and a backup has followed it.
/// 2. A lineage in the location names the *seed*, the value of `--initial-snapshot`, as an origin.
///    A file of etcd has no identity, but a history that begins with it begins at its revision.
/// 3. No history there has a beginning that is unknown, and may have been the seed.
///
/// With `--initial-snapshot-declared-at`, only a later note or a later recovery counts. Each
/// member's location shows a recovery, but only the note is independent of the clocks of other
/// members.
///
/// A note contains the declared flags. In its name, `DECLARATION` is the name-based UUID of that
/// text, and `CLUSTER` the hexadecimal id of the restored cluster. Members without a `--backup-dir`
/// remember nothing, and restore the declared state at each loss.
final class Declaration {

  private static final String NOTES = "restores/";

  sealed interface Use {}

  record Unused() implements Use {}

  record Noted() implements Use {}

  /// @param clusterId the first cluster in the location that descends from the seed
  record Seeded(long clusterId) implements Use {}

  /// The seed does not exist any more, and the history has begun with some restore.
  record Gone() implements Use {}

  record Unknown(String cause) implements Use {}

  /// @param isOrigin null for a file without a lineage
  private record Seed(long revision, @Nullable Predicate<Lineage.Origin> isOrigin) {}

  private final RestoreSettings declared;
  private final BackupSettings backups;

  /// Read only once, because it may be large.
  private @Nullable Seed seed;

  Declaration(RestoreSettings declared, BackupSettings backups) {
    this.declared = declared;
    this.backups = backups;
  }

  /// The clusters that have the note of any declaration.
  static Set<Long> notedClusters(Destination destination) throws IOException {
    return destination.list(NOTES).stream()
        .map(note -> note.name().substring(note.name().lastIndexOf('-') + 1))
        .filter(id -> id.matches("[0-9a-f]{1,16}"))
        .map(id -> Long.parseUnsignedLong(id, 16))
        .collect(Collectors.toSet());
  }

  void note(Destination destination, long clusterId) throws IOException {
    destination.write(noteName(clusterId), text());
  }

  private byte[] text() {
    return declared.declaration().getBytes(StandardCharsets.UTF_8);
  }

  private String notePrefix() {
    return NOTES + UUID.nameUUIDFromBytes(text()) + "-";
  }

  private String noteName(long clusterId) {
    return notePrefix() + Long.toHexString(clusterId);
  }

  /// The id survives a copy of the files, and the time the deletion of that cluster's backups.
  private boolean isNoted(Destination destination, Instant since) throws IOException {
    for (Destination.Entry note : destination.list(notePrefix())) {
      if (note.modified().isBefore(since)) {
        continue;
      }
      for (Owner owner : Archive.owners(destination)) {
        if (note.name().equals(noteName(owner.clusterId()))
            || destination.list(owner.backups()).stream()
                .anyMatch(backup -> backup.modified().isAfter(note.modified()))) {
          return true;
        }
      }
    }
    return false;
  }

  Use use(Destination destination, List<Timelines.Entry> all, Encryption keys, Path scratch)
      throws IOException {
    if (declared.isDeclared() && !declared.declaredAt().isEmpty()) {
      Instant since = OffsetDateTime.parse(declared.declaredAt()).toInstant();
      boolean isRecovered =
          all.stream()
              .filter(Declaration::mayBeRestored)
              .anyMatch(each -> each.candidate().from().isAfter(since));
      return isRecovered || isNoted(destination, since) ? new Noted() : new Unused();
    }
    if (declared.isDeclared() && isNoted(destination, Instant.MIN)) {
      return new Noted();
    }
    var restored = all.stream().filter(Declaration::mayBeRestored).toList();
    if (restored.isEmpty()
        || List.of("", backups.absoluteLocation(), String.valueOf(backups.location()))
            .contains(declared.snapshot().replaceAll("/$", ""))) {
      return new Unused();
    }
    Set<Long> noted = notedClusters(destination);
    var unexplained =
        restored.stream()
            .filter(
                each -> !noted.contains(each.candidate().clusterId()) && !hasAncestor(each, all))
            .toList();
    try {
      seed = seed == null ? readSeed(all, keys, scratch) : seed;
      return compare(seed, restored, unexplained);
    } catch (NoSuchFileException gone) {
      return unexplained.isEmpty() ? new Unused() : new Gone();
    } catch (IOException | HistoryException | IllegalArgumentException unreadable) {
      return unexplained.isEmpty() ? new Unused() : new Unknown(IoFailure.text(unreadable));
    }
  }

  private static boolean mayBeRestored(Timelines.Entry timeline) {
    return !timeline.lineage().origins().isEmpty() || earliestRevision(timeline) > Timelines.BUMP;
  }

  /// The earliest known revision of the first ancestor.
  private static long earliestRevision(Timelines.Entry timeline) {
    long end = timeline.candidate().revision();
    return timeline.lineages().stream()
        .mapToLong(each ->
            each.origins().isEmpty()
                ? each.epochs().getFirst().revision()
                : each.origins().getLast().revision())
        .reduce(end < 0 ? Long.MAX_VALUE : end, Math::min);
  }

  private static boolean hasAncestor(Timelines.Entry timeline, List<Timelines.Entry> all) {
    return timeline.lineage().origins().stream().anyMatch(origin -> has(all, origin.timeline()));
  }

  private static boolean has(List<Timelines.Entry> all, long timeline) {
    return all.stream().anyMatch(each -> each.candidate().timeline() == timeline);
  }

  private static Use compare(
      Seed seed, List<Timelines.Entry> restored, List<Timelines.Entry> unexplained) {
    var isOrigin = seed.isOrigin;
    for (var each : restored) {
      if (isOrigin == null
          ? earliestRevision(each) - Timelines.BUMP == seed.revision
          : each.lineage().origins().stream().anyMatch(isOrigin)) {
        return new Seeded(each.candidate().clusterId());
      }
    }
    boolean isPossible =
        unexplained.stream()
            .filter(each -> isOrigin == null || each.lineage().bornMillis() <= 0)
            .anyMatch(each -> earliestRevision(each) - Timelines.BUMP >= seed.revision);
    return isPossible ? new Unknown("no readable file names their origin") : new Unused();
  }

  private Seed readSeed(List<Timelines.Entry> own, Encryption keys, Path scratch)
      throws IOException {
    String text = declared.snapshot();
    boolean isInBucket = text.startsWith("s3://");
    if (isInBucket || Files.isDirectory(Path.of(text))) {
      try (var source = Location.parse(text).open(keys)) {
        if (!isInBucket || hasBackups(source)) {
          return ofLocation(source, own, scratch);
        }
      }
      int name = text.lastIndexOf('/') + 1;
      try (var bucket = Location.parse(text.substring(0, name)).open(keys);
          var in = bucket.read(text.substring(name))) {
        return ofFile(BackupFile.open(in, text, BackupFile.Digest.IGNORED, scratch));
      }
    }
    Path file = Path.of(text);
    if (text.equals("-")
        || !Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()) {
      throw new IOException("a pipe can be read only once");
    }
    if (!Encryption.isEncrypted(file)) {
      return ofFile(BackupFile.open(file, BackupFile.Digest.IGNORED, scratch));
    }
    try (var in = keys.decrypted(Files.newInputStream(file), text)) {
      return ofFile(BackupFile.open(in, text, BackupFile.Digest.IGNORED, scratch));
    }
  }

  /// Credentials for one object may not allow a listing.
  private static boolean hasBackups(Destination prefix) throws IOException {
    try {
      return !Archive.owners(prefix).isEmpty();
    } catch (AccessFailure failed) {
      if (failed.kind() != AccessFailure.Kind.DENIED) {
        throw failed;
      }
      return false;
    }
  }

  private static Seed ofFile(BackupFile file) throws IOException {
    try (file) {
      var origins = file.origin().child().origins();
      return origins.isEmpty()
          ? new Seed(file.verify().revision(), null)
          : new Seed(origins.getFirst().revision(), origins.getFirst()::equals);
    }
  }

  /// The cluster of another location may have gone on, and been recovered, since it was the seed.
  private Seed ofLocation(Destination source, List<Timelines.Entry> own, Path scratch)
      throws IOException {
    long timeline =
        declared.timeline().isEmpty() ? 0 : Long.parseUnsignedLong(declared.timeline(), 16);
    Archive archive = Archive.open(source, 0, timeline, scratch);
    if (!declared.to().isEmpty()) {
      // The value is absolute, so any later time can stand for the present.
      var later = archive.candidates().getLast().to().atZone(ZoneOffset.UTC).plusYears(1);
      Point point = archive.find(Moment.parse(declared.to(), later), later.toInstant());
      return new Seed(
          point.revision(),
          origin -> origin.timeline() == point.timeline() && origin.revision() == point.revision());
    }
    var ids = archive.candidates().stream().map(Candidate::timeline).toList();
    // A copy of the own location also has the ancestors of its last timeline.
    var sources = has(own, ids.getLast()) ? List.of(ids.getLast()) : ids;
    return new Seed(0, origin -> sources.contains(origin.timeline()));
  }
}
