package compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The data directory of a member with its continuous archive, and the commands that read their
/// past. [KeepRelease] runs them with a release, and [ReleasedDataTest] with this build.
///
/// The directory has `m1` with the data, `saved` with the archive, the file `time`, and the key
/// pair of an encrypted archive. Keys, leases and users were changed both before and after that
/// time, and the first revisions are compacted.
record KeptHistory(Path directory) {

  /// A user with the role root. Its password is ASCII, which a command line has in every locale.
  static final String ADMIN = "admin:secret";

  static final long LAST_REVISION = 15;

  /// Without `--from`, the times are those of the store. The last command writes.
  private static final String COMMANDS =
      """
      snapshot status SAVED
      snapshot status SAVED -w json
      history app/ ROOT
      history app/ -w json ROOT
      history app/ --since TIME ROOT
      history app/ --from SAVED ROOT
      get app/ --prefix --at TIME ROOT
      get app/ --prefix --at 5 --from SAVED ROOT
      undo app/ --to 5 --from SAVED --dry-run ROOT
      undo app/ --to TIME --revert-changed --remove-newer --yes -w json ROOT
      """;

  private static final Pattern TIME =
      Pattern.compile("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+(Z|[+-]\\d\\d:\\d\\d)");

  Path saved() {
    return directory.resolve("saved");
  }

  Path identity() {
    return directory.resolve("identity");
  }

  Path recipient() {
    return directory.resolve("recipient");
  }

  Path time() {
    return directory.resolve("time");
  }

  /// The flags of a member that writes the archive.
  String[] flags() throws IOException {
    var flags = new ArrayList<>(List.of("--backup-dir=" + saved(), "--backup-continuous"));
    if (Files.exists(recipient())) {
      flags.add("--backup-recipient=" + Files.readString(recipient()));
    }
    return flags.toArray(String[]::new);
  }

  /// Replaces `SAVED`, `TIME` and `ROOT` in the words of a command.
  List<String> expand(List<String> words) throws IOException {
    var all = new ArrayList<String>();
    for (String word : words) {
      all.add(
          switch (word) {
            case "SAVED" -> saved().toString();
            case "TIME" -> Files.readString(time());
            case "ROOT" -> "--user=" + ADMIN;
            default -> word;
          });
    }
    if (words.contains("SAVED") && Files.exists(identity())) {
      all.add("--identity=" + identity());
    }
    return all;
  }

  /// The command that restores the archive with its revisions.
  ///
  /// @param to `--to` and `TIME`, or nothing for the newest state
  List<String> restore(Path data, String... to) throws IOException {
    var words =
        Stream.of("snapshot", "restore", "SAVED", "--bump-revision=0", "--data-dir=" + data);
    return expand(Stream.concat(words, Stream.of(to)).toList());
  }

  /// The output of the commands, with times in UTC and without the widths of columns.
  ///
  /// @param program runs a command for a member that has the data, and does not write the archive
  List<String> outputs(Outputs.Program program) throws Exception {
    return Outputs.of(
        words -> program.run(expand(words)),
        COMMANDS,
        (_, line) ->
            TIME.matcher(line.replace(saved().toString(), "SAVED").replaceAll(" +", " "))
                .replaceAll(time -> OffsetDateTime.parse(time.group()).toInstant().toString()));
  }
}
