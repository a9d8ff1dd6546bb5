package sampo.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;
import process.fixture.Processes;

/// `sampo` has every command, alias and flag of etcdctl and etcdutl 3.7, except those in the table
/// of `docs/reference/commands.md`, which has no others.
///
/// The real programs name them: commands and fixed arguments in their completion, aliases and flags
/// in their help, and etcdctl's global flags, which its help hides, in `etcdctl options`. Each flag
/// is then given to the parser of `sampo`, with its value as a separate word.
@Tag("process")
final class CompletenessTest {

  private static final Path TABLE = Path.of("docs/reference/commands.md");
  private static final String HEADING = "## What only etcdctl and etcdutl have";

  /// A line of help: ` -w, --write-out string set the format`.
  private static final Pattern FLAG =
      Pattern.compile("(?m)^ +(?:(-\\w), )?(--[\\w-]+)( [a-zA-Z0-9]+)?(?:\\[=\\S+])?(?: {2,}|$)");

  private static final Pattern ALIASES = Pattern.compile("(?m)^Aliases:\\n +(.+)$");

  private final Set<String> missing = new TreeSet<>();
  private final CommandLine sampo =
      Main.commandLine(Map.of()).setErr(new PrintWriter(Writer.nullWriter()));
  private String program = "";
  private boolean isEtcdctl;
  private int checked;

  private record Flag(String name, boolean takesValue) {}

  @ParameterizedTest
  @ValueSource(strings = {"etcdctl", "etcdutl"})
  void onlyWhatTheManualListsIsMissing(String name) throws IOException {
    program = System.getProperty("process.newest-" + name, "");
    assumeTrue(
        !program.isEmpty() && Files.isExecutable(Path.of(program)),
        "-Dprocess.newest-%s names no program".formatted(name));
    assertThat(run(List.of(), "version")).contains("version: 3.7");
    isEtcdctl = name.equals("etcdctl");
    var global = flags(run(List.of(), isEtcdctl ? "options" : "--help"));
    assertThat(global).contains(new Flag("-w", true), new Flag("--write-out", true));
    visit(List.of(), global);
    assertThat(checked).as("flags that were tried").isGreaterThan(isEtcdctl ? 1000 : 25);
    assertThat(missing.stream().map(words -> name + " " + words))
        .containsExactlyInAnyOrderElementsOf(listed(name));
  }

  private void visit(List<String> path, List<Flag> global) {
    if (!hasCommand(path)) {
      missing.add(String.join(" ", path));
      return;
    }
    var help = run(path, "--help");
    var aliases = ALIASES.matcher(help);
    if (aliases.find()) {
      for (var alias : aliases.group(1).split(", ", -1)) {
        var other = with(path.subList(0, path.size() - 1), alias);
        if (!hasCommand(other)) {
          missing.add(String.join(" ", other));
        }
      }
    }
    boolean isGroup = help.contains(" [command]\n");
    var next =
        path.equals(List.of("help"))
            ? List.<String>of()
            : run(with(List.of("__complete"), path.toArray(String[]::new)), "")
                .lines()
                .filter(line -> line.matches("\\w.*"))
                .map(line -> line.replaceFirst("\t.*", ""))
                .toList();
    if (isGroup) {
      assertThat(next).as("commands of " + path).isNotEmpty();
      next.forEach(word -> visit(with(path, word), global));
      return;
    }
    next.stream()
        .filter(word -> sampo.execute(with(path, word).toArray(String[]::new)) != 0)
        .forEach(word -> missing.add(String.join(" ", with(path, word))));
    for (var flag : Stream.concat(global.stream(), flags(help).stream()).distinct().toList()) {
      if (!hasFlag(path, flag)) {
        // A global flag is listed without a command if even get lacks it.
        boolean everywhere = global.contains(flag) && isEtcdctl && !hasFlag(List.of("get"), flag);
        missing.add(everywhere ? flag.name() : String.join(" ", with(path, flag.name())));
      }
    }
  }

  private boolean hasCommand(List<String> path) {
    var command = sampo;
    for (var word : path) {
      command = command == null ? null : command.getSubcommands().get(word);
    }
    return command != null;
  }

  /// Whether the parser takes a flag, and its value if it has one: the unknown flag that follows
  /// must be the first thing that it does not know.
  private boolean hasFlag(List<String> path, Flag flag) {
    checked++;
    var end = "--end-of-the-test";
    var words =
        flag.takesValue() ? with(path, flag.name(), "--value", end) : with(path, flag.name(), end);
    try {
      var _ = sampo.parseArgs(words.toArray(String[]::new));
      return false;
    } catch (UnmatchedArgumentException unknown) {
      return unknown.getUnmatched().equals(List.of(end));
    } catch (ParameterException wrongValue) {
      return false;
    }
  }

  private static List<Flag> flags(String help) {
    var flags = new ArrayList<Flag>();
    FLAG.matcher(help)
        .results()
        .forEach(line -> {
          flags.add(new Flag(line.group(2), line.group(3) != null));
          if (line.group(1) != null) {
            flags.add(new Flag(line.group(1), line.group(3) != null));
          }
        });
    return flags;
  }

  /// The entries in the first column of the table, of the rows that give a reason.
  private static List<String> listed(String name) throws IOException {
    var entry = Pattern.compile("`(" + name + " [^`]+)`");
    return Files.readAllLines(TABLE).stream()
        .dropWhile(line -> !line.equals(HEADING))
        .skip(1)
        .takeWhile(line -> !line.startsWith("#"))
        .filter(line -> line.matches("\\| `.*\\| \\S.{10,}\\|"))
        .flatMap(row -> entry.matcher(row.substring(0, row.indexOf('|', 1))).results())
        .map(found -> found.group(1))
        .toList();
  }

  private String run(List<String> words, String last) {
    var all = with(with(List.of(program), words.toArray(String[]::new)), last);
    var result = Processes.run(Map.of(), "", all);
    assertThat(result.exitCode()).as("%s: %s", all, result.err()).isZero();
    return result.out();
  }

  private static List<String> with(List<String> words, String... more) {
    return Stream.concat(words.stream(), Stream.of(more)).toList();
  }
}
