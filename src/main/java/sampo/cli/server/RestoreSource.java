package sampo.cli.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.backup.archive.Archive;
import sampo.backup.archive.Candidate;
import sampo.backup.archive.Owner;
import sampo.backup.archive.Point;
import sampo.backup.archive.UncertainTimelineException;
import sampo.backup.destination.Destination;
import sampo.backup.destination.Encryption;
import sampo.backup.history.HistoryException;
import sampo.config.BackupSettings;
import sampo.config.RestoreSettings;
import sampo.config.Settings;
import sampo.node.Discovery;

/// Chooses what a cluster without data begins with: the state that an operator has declared, or
/// with `--auto-restore` the newest one in `--backup-dir`.
///
/// A declaration stays in the settings after its restore, and would bring old data back at the next
/// loss. So with `--auto-restore` it counts once: the file `restores/DECLARATION-CLUSTER` in
/// `--backup-dir` says that it was restored, and it is used up as soon as a backup has followed.
final class RestoreSource {

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  /// A member that has written this shortly before the last file is taken for a member at the end.
  /// An idle one writes a segment more often.
  private static final Duration RECENT = Duration.ofMinutes(10);

  /// The default of `--bump-revision`.
  private static final long BUMP = 1_000_000_000;

  private static final String NOTES = "restores/";

  sealed interface Choice {}

  /// `--backup-dir` was read, and has no backup.
  record NoBackup() implements Choice {}

  /// @param reason says what an operator can do
  record Undecided(String reason) implements Choice {}

  /// @param state has an identity only if its file can be used
  /// @param bump the revisions to skip, so that the new cluster repeats none that a client has seen
  record State(String location, RestoreSettings state, long bump, boolean isDeclared)
      implements Choice {}

  private final Settings settings;
  private final RestoreSettings declared;
  private final BackupSettings backups;

  RestoreSource(Settings settings) {
    this.settings = settings;
    this.declared = settings.service().membership().restore();
    this.backups = settings.service().backups();
  }

  /// The key may be kept elsewhere until a restore needs it.
  boolean lacksIdentity() {
    return !declared.identity().isEmpty() && !Files.exists(Path.of(declared.identity()));
  }

  Choice choose() {
    if (!declared.automatic()) {
      return new State(declared.snapshot(), declared, BUMP, true);
    }
    String identity = lacksIdentity() ? "" : declared.identity();
    try (var destination = open(identity)) {
      List<Owner> owners = Archive.owners(destination);
      if (declared.isDeclared() && !isUsedUp(destination, owners)) {
        String snapshot = declared.snapshot();
        return new State(
            snapshot.isEmpty() ? backups.absoluteLocation() : snapshot,
            new RestoreSettings(true, snapshot, declared.to(), declared.timeline(), identity),
            BUMP + (owners.isEmpty() ? 0 : lastRevision(archive(destination))),
            true);
      }
      if (owners.isEmpty()) {
        LOGGER.info("{} has no backup, so the cluster is new", destination);
        return new NoBackup();
      }
      return newest(destination, identity);
    } catch (UncertainTimelineException | HistoryException uncertain) {
      return new Undecided(String.valueOf(uncertain.getMessage()));
    } catch (IOException | IllegalArgumentException unreadable) {
      return new Undecided(
          "%s may have backups, and cannot be read: %s"
              .formatted(backups.location(), unreadable.getMessage()));
    }
  }

  private Destination open(String identity) throws IOException {
    var keys =
        Encryption.withIdentities(identity.isEmpty() ? List.of() : List.of(Path.of(identity)));
    return Objects.requireNonNull(backups.location()).open(keys);
  }

  private Archive archive(Destination destination) throws IOException {
    return Archive.open(destination, 0, 0, settings.dataDir());
  }

  private static long lastRevision(Archive archive) {
    return archive.candidates().stream().mapToLong(Candidate::revision).reduce(0, Math::max);
  }

  private Choice newest(Destination destination, String identity) throws IOException {
    Archive all = archive(destination);
    Point point = sinceLastDeclaration(all, destination).newest();
    var strangers = lastWriters(all, point);
    strangers.removeAll(
        Discovery.names(settings).stream().map(name -> new Owner(name, 0).member()).toList());
    if (!strangers.isEmpty()) {
      // A member that was not asked may be running, or the backups are those of another cluster.
      return new Undecided(
          ("the last files in %s are from %s, which this member cannot ask whether they have data."
                  + " If they belong to this cluster, add them to --initial-cluster or to the"
                  + " replicas. If they are gone, give --timeline %016x. If they are another"
                  + " cluster, give this one a location of its own")
              .formatted(backups.location(), strangers, point.timeline()));
    }
    String timeline = Long.toHexString(point.timeline());
    return new State(
        backups.absoluteLocation(),
        new RestoreSettings(true, "", "", timeline, identity),
        BUMP + Math.max(0, lastRevision(all) - point.revision()),
        false);
  }

  /// A declared restore has decided against all timelines that had ended by then. Otherwise one of
  /// them would make each later choice uncertain.
  private static Archive sinceLastDeclaration(Archive all, Destination destination)
      throws IOException {
    var notes = destination.list(NOTES).stream().map(Destination.Entry::name).toList();
    for (Candidate each : all.candidates().reversed()) {
      if (notes.stream()
          .anyMatch(name -> name.endsWith("-" + Long.toHexString(each.clusterId())))) {
        return all.since(each);
      }
    }
    return all;
  }

  /// The members of a timeline at its end.
  private static Set<String> lastWriters(Archive archive, Point point) {
    var names = new TreeSet<String>();
    for (Candidate each : archive.candidates()) {
      if (each.timeline() == point.timeline()) {
        var members = new TreeMap<>(each.members());
        members.values().removeIf(written -> written.isBefore(each.to().minus(RECENT)));
        names.addAll(members.keySet());
      }
    }
    return names;
  }

  /// The id survives a copy of the files, and the time the deletion of that cluster's backups.
  private boolean isUsedUp(Destination destination, List<Owner> owners) throws IOException {
    for (Destination.Entry note : destination.list(notePrefix())) {
      for (Owner owner : owners) {
        if (note.name().equals(noteName(owner.clusterId()))
            || destination.list(owner.backups()).stream()
                .anyMatch(backup -> backup.modified().isAfter(note.modified()))) {
          LOGGER.warn(
              "the declared state was restored before, and the cluster has gone on since: restores"
                  + " the newest state instead. To repeat that restore, delete {}* in {}",
              notePrefix(),
              destination);
          return true;
        }
      }
    }
    return false;
  }

  /// Notes that a state was restored, before its cluster starts.
  void noteRestored(State restored, long clusterId) throws IOException {
    if (declared.automatic() && restored.isDeclared()) {
      try (var destination = backups.open()) {
        destination.write(noteName(clusterId), declaration());
      }
    }
  }

  private byte[] declaration() {
    return "snapshot=%s\nto=%s\ntimeline=%s\n"
        .formatted(declared.snapshot(), declared.to(), declared.timeline())
        .getBytes(UTF_8);
  }

  private String notePrefix() {
    return NOTES + UUID.nameUUIDFromBytes(declaration()) + "-";
  }

  private String noteName(long clusterId) {
    return notePrefix() + Long.toHexString(clusterId);
  }
}
