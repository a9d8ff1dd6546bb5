package sampo.node.tasks;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import sampo.backup.archive.Archive;
import sampo.backup.archive.Candidate;
import sampo.backup.archive.Owner;
import sampo.backup.archive.UncertainTimelineException;
import sampo.backup.destination.Destination;
import sampo.backup.destination.Encryption;
import sampo.backup.history.HistoryException;
import sampo.config.BackupSettings;
import sampo.config.RestoreSettings;
import sampo.config.Settings;
import sampo.node.startup.Backups;
import sampo.node.startup.DataState;
import sampo.node.startup.Machine;

/// A member's `--backup-dir`, as evidence for its startup.
///
/// The file `restores/DECLARATION-CLUSTER` says that a declared state was restored. The declaration
/// is used up as soon as a backup has followed.
public final class BackupLocation {

  /// A member that has written this shortly before the last file is taken for a member at the end.
  /// An idle one writes a segment more often.
  private static final Duration RECENT = Duration.ofMinutes(10);

  private static final String NOTES = "restores/";

  private final Settings settings;
  private final RestoreSettings declared;
  private final BackupSettings backups;

  public BackupLocation(Settings settings, InstantSource clock) {
    this.settings = settings;
    this.declared = settings.service().membership().restore();
    this.backups = settings.service().backups();
  }

  /// The file with the private keys; empty for none. It may be kept elsewhere until a restore needs
  /// it.
  public String identity() {
    return Files.exists(Path.of(declared.identity())) ? declared.identity() : "";
  }

  /// A sentence to append to a failure, if the file of [#identity] is missing.
  public String missingKey() {
    return identity().equals(declared.identity())
        ? ""
        : ". If the backups are encrypted: the key " + declared.identity() + " does not exist";
  }

  public Backups read() {
    if (backups.location() == null) {
      return Backups.NONE;
    }
    try (var destination =
        Objects.requireNonNull(backups.location())
            .open(
                Encryption.withIdentities(
                    identity().isEmpty() ? List.of() : List.of(Path.of(identity()))))) {
      List<Owner> owners = Archive.owners(destination);
      return owners.isEmpty() ? without(Backups.Status.READ, "") : read(destination, owners);
    } catch (IOException | IllegalArgumentException unreadable) {
      return without(Backups.Status.UNREADABLE, String.valueOf(unreadable.getMessage()));
    }
  }

  private Backups without(Backups.Status status, String problem) {
    return new Backups(
        status,
        backups.absoluteLocation(),
        backups.folder() == null,
        problem,
        List.of(),
        0,
        List.of(),
        Set.of(),
        false);
  }

  private Backups read(Destination destination, List<Owner> owners) throws IOException {
    Archive all = Archive.open(destination, 0, 0, settings.dataDir());
    long newest = 0;
    String problem = "";
    try {
      newest = sinceLastDeclaration(all, destination).newest().timeline();
    } catch (UncertainTimelineException | HistoryException uncertain) {
      problem = uncertain.getMessage() + missingKey();
    }
    var ends =
        all.candidates().stream()
            .map(
                each ->
                    new DataState(
                        each.clusterId(),
                        each.timeline(),
                        0,
                        0,
                        0,
                        Math.max(0, each.revision()),
                        each.from().toEpochMilli(),
                        each.to().toEpochMilli()));
    return new Backups(
        Backups.Status.READ,
        backups.absoluteLocation(),
        backups.folder() == null,
        problem,
        ends.toList(),
        newest,
        List.of(),
        lastWriters(all, newest),
        declared.isDeclared() && isUsedUp(destination, owners));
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
  private static Set<String> lastWriters(Archive archive, long timeline) {
    var names = new TreeSet<String>();
    for (Candidate each : archive.candidates()) {
      if (each.timeline() == timeline) {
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
          return true;
        }
      }
    }
    return false;
  }

  /// See [Machine#reserve].
  public void reserve(Machine.NewCluster cluster, Set<String> addresses, boolean isDeclared)
      throws IOException {
    if (backups.location() != null && isDeclared) {
      try (var destination = backups.open()) {
        destination.write(noteName(cluster.clusterId()), declaration());
      }
    }
  }

  private byte[] declaration() {
    return declared.declaration().getBytes(StandardCharsets.UTF_8);
  }

  private String notePrefix() {
    return NOTES + UUID.nameUUIDFromBytes(declaration()) + "-";
  }

  private String noteName(long clusterId) {
    return notePrefix() + Long.toHexString(clusterId);
  }
}
