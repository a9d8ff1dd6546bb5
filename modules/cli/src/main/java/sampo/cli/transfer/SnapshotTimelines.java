package sampo.cli.transfer;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import sampo.autobackup.MemberRecords;
import sampo.backup.archive.TimelineRemoval;
import sampo.backup.archive.Timelines;
import sampo.backup.destination.Destination;
import sampo.backup.destination.Location;
import sampo.cli.connect.BackupSource;
import sampo.monitoring.insight.BackupState;
import sampo.storage.Directories;
import sampo.tools.init.Variables;
import sampo.util.time.Time;

/// `sampo snapshot timelines`.
@Command(
    name = "timelines",
    description = {
      "Lists the timelines in a --backup-dir, or removes an old one.",
      "It never removes the newest state, the highest revision, a timeline that may still run, or a"
          + " file that another timeline needs."
    },
    exitCodeOnInvalidInput = 128,
    mixinStandardHelpOptions = true)
final class SnapshotTimelines implements Callable<Integer> {

  /// Ends an error about a wrong location.
  static final String WHERE =
      ". This command shows those of a running cluster: " + BackupState.SHOW;

  @Parameters(paramLabel = "LOCATION", description = "A directory, or s3://BUCKET/PREFIX.")
  private String location = "";

  @Mixin private BackupSource source = new BackupSource();

  @Option(
      names = "--remove",
      paramLabel = "ID",
      description = "Preview the removal of this timeline.")
  private @Nullable String remove;

  @Option(
      names = {"-y", "--yes"},
      description = "Delete its files.")
  private boolean yes;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws IOException {
    requireValidOptions();
    try (var destination = source.open(location)) {
      if (Location.parse(location) instanceof Location.Directory(var path)
          && !Directories.isDirectory(path)) {
        throw new IOException(
            location + " is not a directory: give a member's --backup-dir" + WHERE);
      }
      var records = MemberRecords.list(destination);
      List<TimelineRemoval> all = Timelines.list(destination, false).removals();
      if (all.isEmpty()) {
        throw new IOException(
            location + " has no scheduled backups: give a member's --backup-dir" + WHERE);
      }
      if (remove == null) {
        all.forEach(each ->
            print(
                each,
                obstacle(each, records)
                    .map(why -> "stays, because " + why)
                    .orElse("can be removed")));
      } else {
        remove(Long.parseUnsignedLong(remove, 16), all, destination, records);
      }
    } catch (FileSystemException failed) {
      throw SnapshotCommand.explained(failed);
    }
    return 0;
  }

  private void requireValidOptions() {
    if (remove == null && yes) {
      throw new ParameterException(spec.commandLine(), "--yes needs --remove ID");
    }
    if (remove != null && !remove.matches("\\p{XDigit}{1,16}")) {
      throw new ParameterException(
          spec.commandLine(),
          "--remove needs the hexadecimal id of a timeline, without 0x; the command lists them"
              + " without --remove and --yes");
    }
  }

  private static Optional<String> obstacle(TimelineRemoval timeline, MemberRecords records) {
    return timeline.obstacle(records::areOneInstallation, Time.SYSTEM.instant());
  }

  private void print(TimelineRemoval timeline, String result) {
    var sizes = timeline.files().values().stream().mapToLong(Long::longValue).summaryStatistics();
    spec.commandLine()
        .getOut()
        .printf(
            "%s%n  %d files of its own, %s: %s%n",
            timeline.candidate(),
            sizes.getCount(),
            SnapshotStatus.readable(sizes.getSum()),
            result);
  }

  private IOException unknown(long id, List<TimelineRemoval> all) {
    boolean isCluster = all.stream().anyMatch(each -> each.candidate().clusterId() == id);
    return new IOException(
        "%s has no timeline %s%s: omit --remove for a list: %s"
            .formatted(
                location, remove, isCluster ? ", which is the id of a cluster" : "", listing()));
  }

  private String listing() {
    return "sampo snapshot timelines " + Variables.quoted(location);
  }

  private void remove(
      long id, List<TimelineRemoval> all, Destination destination, MemberRecords records)
      throws IOException {
    TimelineRemoval timeline =
        all.stream()
            .filter(each -> each.candidate().timeline() == id)
            .findFirst()
            .orElseThrow(() -> unknown(id, all));
    Optional<String> obstacle = obstacle(timeline, records);
    if (obstacle.isPresent()) {
      String next =
          timeline.canBeGivenUp()
              ? "If the running cluster has the right data, give this timeline up: "
                  + BackupState.MAKE_CURRENT
              : "This command shows which timelines can be removed: " + listing();
      throw new IOException(
          "timeline %016x stays, because %s. %s".formatted(id, obstacle.get(), next));
    }
    if (!yes) {
      print(
          timeline,
          "nothing was deleted. With --yes they are, and its states can no longer be restored or"
              + " undone");
      return;
    }
    for (String file : timeline.files().keySet()) {
      destination.delete(file);
    }
    print(timeline, "removed");
  }
}
