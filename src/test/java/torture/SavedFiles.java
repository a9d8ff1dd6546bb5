package torture;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import process.fixture.Member;
import sampo.backup.archive.Archive;
import sampo.backup.archive.ArchiveCheck;
import sampo.backup.archive.NoBackupException;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;

/// The backups and the continuous archive of one member, on the disk of its data. A power cut must
/// leave all that the member has reported as saved, and no unreadable file.
final class SavedFiles {

  /// The host whose member archives.
  static final int HOST = 0;

  private static final Pattern BACKUP = Pattern.compile("saved the backup \\S+/([^/ ]+\\.db) ");
  private static final Pattern ARCHIVED = Pattern.compile("(?m)^sampo_archive_revision (\\S+)$");

  private final Path directory;
  private long reportedRevision;
  private int checks;
  private int verifications;

  /// @param directory does not exist if the member saves nothing
  SavedFiles(Path directory) {
    this.directory = directory;
  }

  static Path directory(Disks disks) {
    return disks.directory(HOST).resolve("backups");
  }

  /// The flags of the member that archives.
  static List<String> flags(Disks disks) {
    return List.of(
        "--backup-dir=" + directory(disks),
        "--backup-continuous",
        "--backup-interval=1m",
        "--backup-keep=1",
        "-Dsampo.integrity.walk-share=1");
  }

  /// Whether the member is writing a backup or a segment.
  boolean isWriting(Member member) {
    return files(directory.toFile())
        .anyMatch(file -> file.getName().endsWith(".part") && member.hasChanged(file.toPath()));
  }

  private static Stream<File> files(File directory) {
    File[] entries = directory.listFiles();
    return entries == null
        ? Stream.empty()
        : Stream.of(entries)
            .flatMap(file -> file.getName().endsWith(".archive") ? files(file) : Stream.of(file));
  }

  /// Notes the revision that a running member reports as archived. A member that has lagged reports
  /// none while it restarts with the store of another one.
  void noteReports(Member member) throws IOException, InterruptedException {
    if (Files.exists(directory) && !Nemesis.await(Nemesis.TIMEOUT, () -> noteReport(member))) {
      throw new IOException(member + " reports no archived revision: " + member.lastLogLines());
    }
  }

  /// @return whether the member has reported a revision
  private boolean noteReport(Member member) {
    var sample = ARCHIVED.matcher(metrics(member));
    if (!sample.find()) {
      return false;
    }
    reportedRevision = Math.max(reportedRevision, (long) Double.parseDouble(sample.group(1)));
    return true;
  }

  /// Empty if the member does not serve them.
  private static String metrics(Member member) {
    try {
      var metrics = URI.create("http://" + member.endpoint() + "/metrics").toURL().openConnection();
      metrics.setRequestProperty("Connection", "close");
      metrics.setReadTimeout((int) Nemesis.TIMEOUT.toMillis());
      try (var in = metrics.getInputStream()) {
        return new String(in.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException restarting) {
      return "";
    }
  }

  /// Compares the files with the reports of a member that is down.
  ///
  /// @param verifies whether all files are read too
  /// @return the violations
  List<String> check(Member member, boolean verifies) throws IOException {
    var violations = new ArrayList<String>();
    if (reportedRevision == 0 && !Files.exists(directory)) {
      return violations;
    }
    checks++;
    List<String> names = files(directory.toFile()).map(File::getName).toList();
    long archived = newestRevision();
    if (archived < reportedRevision) {
      violations.add(
          "the archive ends at revision %d, but %d was reported"
              .formatted(archived, reportedRevision));
    }
    for (String line : member.logLines("saved the backup").reversed().stream().limit(1).toList()) {
      String last = BACKUP.matcher(line).results().findFirst().orElseThrow().group(1);
      // A newer one may have replaced it before it was reported.
      if (names.stream().noneMatch(name -> name.endsWith(".db") && name.compareTo(last) >= 0)) {
        violations.add("the backup " + last + " was reported as saved, and is lost");
      }
    }
    if (verifies) {
      verifications++;
      try (var destination = new Location.Directory(directory).open(Encryption.NONE)) {
        for (var cluster : ArchiveCheck.run(destination, directory.resolveSibling(""), _ -> {})) {
          cluster.members().forEach(files -> violations.addAll(files.corrupt()));
        }
      }
    }
    return violations;
  }

  /// A backup can be ahead of the segments, and then has the revision that the member reports.
  private long newestRevision() throws IOException {
    try (var destination = new Location.Directory(directory).open(Encryption.NONE)) {
      return Archive.open(destination, 0, 0, directory.resolveSibling("")).newestRevision();
    } catch (NoBackupException none) {
      return 0;
    }
  }

  /// The lines for the summary of a run.
  List<String> summary() {
    return checks == 0
        ? List.of()
        : List.of(
            "archive       compared with the reports %d times, and verified %d times"
                .formatted(checks, verifications));
  }
}
