package sampo.cli.transfer;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import sampo.backup.archive.Archive;
import sampo.backup.archive.Point;
import sampo.backup.destination.Destination;
import sampo.history.HistoryException;
import sampo.history.Moment;
import sampo.history.Times;

/// The options that choose the state that is restored from a `--backup-dir`.
final class PointOptions {

  @Option(
      names = "--to",
      paramLabel = "TIME",
      description =
          "The state in a --backup-dir: a time (14:01, RFC 3339), an age (10m) or a revision"
              + " (default: newest).")
  private @Nullable String to;

  @Option(
      names = "--cluster-id",
      paramLabel = "HEX",
      description = "The cluster, if the --backup-dir has several.")
  private @Nullable String cluster;

  @Option(
      names = "--timeline",
      paramLabel = "HEX",
      description = "The timeline, if the --backup-dir has several; snapshot status lists them.")
  private @Nullable String timeline;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  /// A state in an archive.
  ///
  /// @param moment null for the newest state
  /// @param wanted names the request for the user
  record Choice(Archive archive, Point point, @Nullable Moment moment, String wanted) {

    /// Names the state and its time for the user.
    ///
    /// @param written the time of its revision, if that is known
    String describe(Optional<Instant> written) {
      Instant time = time(written);
      long hours = Duration.between(time, Instant.now()).toHours();
      return "%s of cluster %016x is revision %d%nthis state is of %s%s, on timeline %016x"
          .formatted(
              wanted,
              point.clusterId(),
              point.revision(),
              Times.format(time),
              hours < 2
                  ? ""
                  : " (%s ago)".formatted(hours < 48 ? hours + " hours" : hours / 24 + " days"),
              point.timeline());
    }

    /// The time of the state.
    Instant time(Optional<Instant> written) {
      return written.filter(_ -> moment instanceof Moment.Revision).orElseGet(point::time);
    }
  }

  /// Rejects the options for a single backup.
  void requireNone(String file) {
    if (timeline != null) {
      throw misuse(
          "--timeline needs a --backup-dir, and %s is no directory with backups".formatted(file));
    }
    if (to != null || cluster != null) {
      throw misuse(
          "--to and --cluster-id need a --backup-dir, and %s is no directory with backups"
              .formatted(file));
    }
  }

  private static ZonedDateTime localNow() {
    return ZonedDateTime.now(Times.localZone());
  }

  /// The revision that is asked of a data directory, which has only one state.
  OptionalLong revisionOfStore(String file) {
    if (timeline == null
        && cluster == null
        && moment(localNow()) instanceof Moment.Revision(var revision)) {
      return OptionalLong.of(revision);
    }
    requireNone(file);
    return OptionalLong.empty();
  }

  /// @throws HistoryException if the files do not have the state
  Choice choose(Destination destination, Path scratch) throws IOException {
    var now = localNow();
    Moment moment = moment(now);
    var archive = Archive.open(destination, clusterId(), timeline(), scratch);
    Point point = moment == null ? archive.newest() : archive.find(moment, now.toInstant());
    String state =
        switch (moment) {
          case null -> "the newest state";
          case Moment.Revision _ -> "the requested state";
          case Moment.At(var time) -> Times.format(time);
          case Moment.Ago(var age) -> Times.format(now.toInstant().minus(age));
        };
    if (point.earlierBackup().isPresent()) {
      throw new HistoryException(
          "no archive in %s covers %s. For the last backup before that, give --to %s"
              .formatted(destination, state, Times.format(point.earlierBackup().get())));
    }
    return new Choice(archive, point, moment, state);
  }

  private @Nullable Moment moment(ZonedDateTime now) {
    try {
      return to == null ? null : Moment.parse(to, now);
    } catch (IllegalArgumentException invalid) {
      throw misuse("--to: " + invalid.getMessage());
    }
  }

  private long clusterId() {
    if (cluster != null && !cluster.matches("(?!0*$)\\p{XDigit}{1,16}")) {
      throw misuse(
          "--cluster-id is the hexadecimal id in the names of the backups, not " + cluster);
    }
    return cluster == null ? 0 : Long.parseUnsignedLong(cluster, 16);
  }

  private long timeline() {
    if (timeline != null && !timeline.matches("(?!0*$)\\p{XDigit}{1,16}")) {
      throw misuse("--timeline is a hexadecimal id that snapshot status lists, not " + timeline);
    }
    return timeline == null ? 0 : Long.parseUnsignedLong(timeline, 16);
  }

  private ParameterException misuse(String message) {
    return new ParameterException(command.commandLine(), message);
  }
}
