package sampo.autobackup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;
import sampo.backup.archive.Owner;
import sampo.backup.destination.Destination;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;
import sampo.backup.file.BackupFile;
import sampo.config.Settings;
import sampo.config.flags.Configuration;

/// One backup directory in virtual time, in which clusters of one member follow each other.
final class SharedLocation implements InstantSource {

  final Path directory;
  volatile Instant now = Instant.parse("2024-01-01T00:00:00Z");
  private long lives;

  SharedLocation(Path directory) {
    this.directory = directory;
  }

  @Override
  public Instant instant() {
    return now;
  }

  Destination open() {
    return new Location.Directory(directory).open(Encryption.NONE);
  }

  Settings settings(String... flags) {
    var own =
        Stream.of(
            "--backup-dir=" + directory,
            "--data-dir=" + directory.resolveSibling("absent"),
            "--initial-cluster-state=auto",
            "--auto-restore");
    return Configuration.parse(Stream.concat(own, Stream.of(flags)).toArray(String[]::new))
        .settings();
  }

  BackupLocation reader(String... flags) {
    return new BackupLocation(settings(flags), this);
  }

  ArchivedMember found(long cluster, String... flags) throws InterruptedException {
    return start(cluster, new ArchivedLog(++lives), flags);
  }

  /// Starts a member, which saves a backup after a write.
  ArchivedMember start(long cluster, ArchivedLog log, String... flags) throws InterruptedException {
    var member =
        new ArchivedMember(
            new Owner("m1", cluster), log, settings(flags).service().backups(), this);
    save(member);
    return member;
  }

  ArchivedMember restore(long cluster, Path backup, long bump, String... flags)
      throws InterruptedException {
    var log = new ArchivedLog(++lives);
    log.restored =
        into -> {
          try (var file = BackupFile.open(backup, BackupFile.Digest.REQUIRED)) {
            file.restore(into, bump);
          } catch (IOException failed) {
            throw new UncheckedIOException(failed);
          }
        };
    return start(cluster, log, flags);
  }

  /// The log of a copy of a member's data directory, after its election.
  ArchivedLog copy(ArchivedMember member) {
    var log = member.log.copy(member.log.entries().size(), ++lives);
    log.elect();
    return log;
  }

  void write(ArchivedMember member) {
    now = now.plusSeconds(5);
    member.log.millis = millis();
    member.log.put("k", "v");
  }

  /// Saves a backup after a write.
  Path save(ArchivedMember member) throws InterruptedException {
    write(member);
    long ticket = member.backups.requests().ask(0).getTicket();
    member.tick();
    return Path.of(member.backups.requests().ask(ticket).getFile());
  }

  List<String> files(String suffix) throws IOException {
    return open().listAll("").stream()
        .map(Destination.Entry::name)
        .filter(name -> name.endsWith(suffix))
        .toList();
  }

  static long timeline(ArchivedMember member) {
    return member.store.lineage().timeline();
  }
}
