package architecture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import process.fixture.Processes;
import process.fixture.Program;

/// Shell scripts pass ShellCheck, JavaScript passes ESLint and `tsc --checkJs`, Python passes Ruff
/// and mypy, and workflows pass actionlint, except for the older files in
/// `ops/dev/lint/exempt.txt`. Each tool also gets a file with a planted fault, so that a tool that
/// checks nothing fails the test.
@Tag("process")
@Tag("lint")
final class LintTest {

  private static final Path SETTINGS = Path.of("ops/dev/lint");
  private static final Path CLIENTS = Path.of("src/test/clients");
  private static final Path TOOLS = Path.of("target/lint");
  private static final List<String> ROOTS = List.of(".ci", ".github", "ops", "samples", "src");
  private static final Pattern SHELL = Pattern.compile("#!.*\\b(ba|da)?sh\\b");
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  @Test
  void exemptFilesExist() throws IOException {
    assertThat(exempt()).isNotEmpty().allMatch(Files::isRegularFile);
  }

  @Test
  void shellScriptsPassShellCheck() throws IOException {
    assumeTrue(Program.onPath("shellcheck"), "shellcheck is not installed");
    var planted = plant("planted.sh", "#!/bin/sh\nrm $1\n");
    var scripts = new ArrayList<>(List.of(planted));
    for (Path file : checkedFiles()) {
      if (isShell(file)) {
        scripts.add(file);
      }
    }
    assertThat(run(scripts, "shellcheck", "--norc", "--external-sources", "--format=gcc").lines())
        .singleElement()
        .asString()
        .contains(planted.toString(), "SC2086");
  }

  /// Only Go installs actionlint, so the stage `vet` runs it.
  @Test
  @Tag("vet")
  void workflowsPassActionlint() throws IOException {
    assumeTrue(Program.onPath("actionlint"), "actionlint is not installed: it needs Go");
    var workflows =
        checkedFiles().stream().filter(file -> file.startsWith(".github/workflows")).toList();
    assertThat(workflows).isNotEmpty();
    var planted =
        plant("planted.yml", "on: push\njobs:\n  a:\n    steps:\n      - run: ops/test\n");
    var files = Stream.concat(Stream.of(planted), workflows.stream()).toList();
    assertThat(run(files, "actionlint", "-oneline", "-no-color").lines())
        .singleElement()
        .asString()
        .contains("planted.yml", "\"runs-on\" section is missing");
  }

  @Test
  void javaScriptPassesEslintAndTheTypeChecker() throws IOException {
    assumeTrue(
        Files.exists(TOOLS.resolve("npm-installed")),
        "ops/dev/test-linters has not installed ESLint: it needs npm");
    var planted = plant("planted.js", "const unused = 1;\nexport const size = (1).length;\n");
    var modules =
        Stream.concat(Stream.of(planted), checkedFiles().stream())
            .filter(file -> file.toString().matches(".*\\.[cm]?js"))
            .toList();
    var lint = run(modules, tool("eslint"), "--config=" + TOOLS.resolve("eslint.config.js"));
    assertThat(lint.out()).as(lint.err()).contains("planted.js", "no-unused-vars", " 1 problem ");
    var forBrowsers = modules.stream().filter(file -> !file.startsWith(CLIENTS)).toList();
    // The type checker finds packages only above the file that imports them.
    var forNode = new ArrayList<>(List.of(planted));
    for (Path file : modules.stream().filter(module -> module.startsWith(CLIENTS)).toList()) {
      forNode.add(plant(file.getFileName().toString(), Files.readString(file)));
    }
    var node = " --module preserve --types node --typeRoots %1$s/@types";
    for (var errors :
        List.of(
            typeErrors(forBrowsers, ""),
            typeErrors(forNode, node.formatted(TOOLS.resolve("node_modules"))))) {
      assertThat(errors).singleElement().asString().contains("planted.js", "TS2339");
    }
  }

  /// The client libraries are not installed for this, so mypy does not know their types.
  @Test
  void pythonPassesRuffAndMypy() throws IOException {
    assumeTrue(
        Files.exists(TOOLS.resolve("pip-installed")),
        "ops/dev/test-linters has not installed Ruff: it needs python3-venv");
    var bin = TOOLS.resolve("python") + "/bin/";
    var files =
        Stream.concat(
                Stream.of(plant("planted.py", "import os\n\nsize: int = ''\n")),
                checkedFiles().stream())
            .filter(file -> file.toString().endsWith(".py"))
            .toList();
    var settings = SETTINGS.resolve("pyproject.toml");
    assertThat(
            run(files, bin + "ruff", "check", "-q", "--no-cache", "--config=" + settings).lines())
        .singleElement()
        .asString()
        .contains("planted.py", "imported but unused");
    assertThat(run(files, bin + "mypy", "--config-file=" + settings).lines())
        .singleElement()
        .asString()
        .contains("planted.py", "[assignment]");
  }

  /// The type checker follows imports, so its errors in exempt files are left out. The
  /// configuration of ESLint imports packages that are installed only below `target`.
  private static List<String> typeErrors(List<Path> modules, String more) throws IOException {
    var exempt = exempt();
    var options = "--allowJs --checkJs --strict --noEmit --skipLibCheck --target es2022" + more;
    var command = Stream.concat(Stream.of(tool("tsc")), Stream.of(options.split(" ")));
    var sources = modules.stream().filter(file -> !file.startsWith(SETTINGS)).toList();
    return run(sources, command.toArray(String[]::new)).lines().stream()
        .filter(line -> !line.startsWith(" "))
        .filter(line -> exempt.stream().noneMatch(file -> line.startsWith(file + "(")))
        .toList();
  }

  private static String tool(String name) {
    return TOOLS.resolve("node_modules/.bin").resolve(name).toString();
  }

  private static Path plant(String name, String text) throws IOException {
    return Files.writeString(Files.createDirectories(TOOLS).resolve(name), text);
  }

  private static Processes.Result run(List<Path> files, String... command) {
    var words = Stream.concat(Stream.of(command), files.stream().map(Path::toString));
    return Processes.run(Map.of(), "", words.toList(), TIMEOUT);
  }

  private static List<Path> exempt() throws IOException {
    return Files.readAllLines(SETTINGS.resolve("exempt.txt")).stream()
        .filter(line -> !line.startsWith("#"))
        .map(Path::of)
        .toList();
  }

  /// All files of the project that are not exempt. A link is checked as the file that it names.
  private static List<Path> checkedFiles() throws IOException {
    var files = new ArrayList<Path>();
    for (String root : ROOTS) {
      try (var found = Files.find(Path.of(root), 20, (_, kind) -> kind.isRegularFile())) {
        found.filter(file -> !file.toString().contains("/target/")).forEach(files::add);
      }
    }
    files.removeAll(exempt());
    return files;
  }

  private static boolean isShell(Path file) throws IOException {
    try (var in = Files.newInputStream(file)) {
      return file.toString().endsWith(".sh")
          || SHELL.matcher(new String(in.readNBytes(64), ISO_8859_1)).lookingAt();
    }
  }
}
