package compatibility;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import sampo.backup.archive.GivenUpMark;
import sampo.backup.destination.Encryption;
import sampo.backup.destination.Location;

/// A backup location that two clusters have written to, and the member of the one that has given
/// the other up. [KeepRelease] writes them with a release, and [ReleasedDataTest] uses them.
record KeptRival(Path directory) {

  static final String NAME = "rival";

  private static final String COMMANDS =
      """
      snapshot now --cluster
      snapshot location
      snapshot now --make-current
      """;

  Path saved() {
    return directory.resolve("saved");
  }

  String flag() {
    return "--backup-dir=" + saved();
  }

  /// The marks of the timelines that are given up.
  List<String> marks() throws IOException {
    try (var location = Location.parse(saved().toString()).open(Encryption.NONE)) {
      return GivenUpMark.list(location).stream()
          .map(mark ->
              "timeline %x of cluster %x up to index %d and time %d, for epoch %x"
                  .formatted(
                      mark.timeline(),
                      mark.clusterId(),
                      mark.index(),
                      mark.millis(),
                      mark.keeper()))
          .toList();
    }
  }

  /// The output of the commands for a member's backups, without ids and numbers.
  List<String> outputs(String endpoint) throws Exception {
    var at = List.of("--endpoints=" + endpoint);
    return Outputs.of(
        words -> KeptHistory.run(endpoint, Stream.concat(words.stream(), at.stream()).toList()),
        COMMANDS,
        (_, line) ->
            line.replace(saved().toString(), "SAVED").replaceAll("\\p{XDigit}{12,}|\\d+", "N"));
  }
}
