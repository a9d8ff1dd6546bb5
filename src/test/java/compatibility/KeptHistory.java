package compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import sampo.cli.Commands;

/// The data directory of a member with its continuous archive, and the commands that read their
/// past. [KeepRelease] runs them with a release, and [ReleasedDataTest] with this build.
///
/// The directory has `m1` with the data, `saved` with the archive, the file `time`, and the key
/// pair of an encrypted archive. Keys, leases and users were changed both before and after that
/// time, and the first revisions are compacted.
///
/// In [#TIMELINES], the cluster was restored to that time. So `saved` has two timelines with
/// different writes at one revision, and the file `parent` has the id of the first.
record KeptHistory(Path directory) {

  /// A user with the role root. Its password is ASCII, which a command line has in every locale.
  static final String ADMIN = "admin:secret";

  static final String TIMELINES = "timelines";

  static final long REVISION_AT_TIME = 10;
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
      undo app/ --revision 14 --values --dry-run ROOT
      undo app/ --revision 14 --dry-run -w json ROOT
      undo app/ --to TIME --revert-changed --remove-newer --yes -w json ROOT
      """;

  private static final String COMMANDS_FOR_TIMELINES =
      """
      snapshot status SAVED
      snapshot status SAVED -w json
      history app/ --from SAVED ROOT
      get app/ --prefix --at 11 --from SAVED ROOT
      get app/ --prefix --at 11 --from SAVED --timeline PARENT ROOT
      snapshot timelines SAVED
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

  Path parent() {
    return directory.resolve("parent");
  }

  /// Runs a command in this JVM. One that reads only files must succeed.
  static Commands.Output run(String endpoint, List<String> words) throws Exception {
    return words.getFirst().equals("snapshot")
        ? new Commands.Output(0, Commands.run(words.toArray(String[]::new)))
        : Commands.output(endpoint, words);
  }

  /// The ids of the timelines in the output of a command.
  static List<String> timelines(String output) {
    var ids = Pattern.compile("(?<=timeline )\\p{XDigit}{16}").matcher(output).results();
    return ids.map(MatchResult::group).distinct().sorted().toList();
  }

  /// The flags of a member that writes the archive.
  String[] flags() throws IOException {
    var flags = new ArrayList<>(List.of("--backup-dir=" + saved(), "--backup-continuous"));
    if (Files.exists(recipient())) {
      flags.add("--backup-recipient=" + Files.readString(recipient()));
    }
    return flags.toArray(String[]::new);
  }

  /// Replaces `SAVED`, `TIME`, `PARENT` and `ROOT` in the words of a command.
  List<String> expand(List<String> words) throws IOException {
    var all = new ArrayList<String>();
    for (String word : words) {
      all.add(
          switch (word) {
            case "SAVED" -> saved().toString();
            case "TIME" -> Files.readString(time());
            case "PARENT" -> Files.readString(parent());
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
  /// @param to `--to TIME`, `--timeline PARENT`, or nothing for the newest state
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
        Files.exists(parent()) ? COMMANDS_FOR_TIMELINES : COMMANDS,
        (_, line) -> comparable(line));
  }

  private String comparable(String line) {
    String stable =
        line.replace(saved().toString(), "SAVED")
            .replaceAll(" +", " ")
            // Whether a timeline can be removed depends on its age.
            .replaceFirst("( files of its own, .*?): .*", "$1");
    return TIME.matcher(stable)
        .replaceAll(time -> OffsetDateTime.parse(time.group()).toInstant().toString());
  }
}
