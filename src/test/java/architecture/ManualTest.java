package architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every reference to the manual leads somewhere: the links of the documents, and the pages and
/// sections that messages, alerts, scripts and comments name.
final class ManualTest {
  private static final Path DOCS = Path.of("docs");
  private static final Path THIS = Path.of("src/test/java/architecture/ManualTest.java");

  private static final Pattern LINK = Pattern.compile("]\\(([^)#\\s]*)(?:#([^)\\s]+))?\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
  private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```");

  /// A page with its path, but not in a URL; and the section that the text names with it.
  private static final Pattern PAGE =
      Pattern.compile(
          "(?:\"(?<before>[A-Z][^\"\n]+)\" in )?(?<![\\w.]/)(?<page>docs/[\\w/-]+\\.md)"
              + "(?:#(?<anchor>[\\w-]+)|, \"(?<after>[A-Z][^\"\n]+)\")?");

  @Test
  void linksLeadToFilesAndHeadings() {
    var pages =
        Stream.concat(
                list(Path.of(".")),
                Stream.of("docs", "ops", "samples", "src/test/go", "src/test/java")
                    .map(Path::of)
                    .flatMap(ManualTest::files))
            .filter(ManualTest::isPage)
            .toList();
    assertThat(pages).contains(Path.of("README.md"), DOCS.resolve("README.md"));
    assertThat(pages.stream().flatMap(page -> brokenLinks(page).stream())).isEmpty();
  }

  @Test
  void sourcesNamePagesAndSectionsThatExist() {
    var broken =
        Stream.of("pom.xml", "modules", "ops", "samples", "src")
            .map(Path::of)
            .flatMap(ManualTest::files)
            // Released files name the pages of their release.
            .filter(file -> !file.startsWith("src/test/resources") && !file.equals(THIS))
            .flatMap(file -> brokenNames(read(file)).stream().map(name -> file + ": " + name));
    assertThat(broken).isEmpty();
  }

  /// Members of a release go on printing these, whatever today's sources say.
  @Test
  void thePagesAndSectionsThatReleasedMessagesNameStay() {
    var released =
        """
        docs/guides/disasters.md, "All data are lost"
        docs/guides/disasters.md, "Most members are lost"
        docs/guides/disasters.md, "There are two histories"
        docs/guides/init.md, "A machine with another member"
        docs/guides/init.md, "Without systemd"
        docs/guides/java.md
        docs/guides/kubernetes.md, "Moving from Bitnami's chart"
        docs/guides/maintenance.md
        docs/guides/restoring.md, "From a data directory"
        docs/guides/security.md, "Text in the secret file"
        docs/operations.md, "The peer port"
        docs/operations.md, "When a member has lost its data"
        docs/operations.md, "When a member is corrupt"
        docs/operations.md, "When files are missing"
        docs/reference/startup.md, "Why a member waits"
        docs/start/moving.md
        """;
    assertThat(brokenNames(released)).isEmpty();
  }

  @Test
  void theIndexListsEveryPage() {
    var index = DOCS.resolve("README.md");
    var listed = LINK.matcher(read(index)).results().map(link -> DOCS.resolve(link.group(1)));
    assertThat(files(DOCS).filter(ManualTest::isPage).filter(page -> !page.equals(index)))
        .isSubsetOf(listed.toList());
  }

  /// Words are counted as by `wc -w`. CONTRIBUTING.md says where details belong instead.
  @Test
  void theManualStaysShort() {
    var pages = files(DOCS).filter(ManualTest::isPage).map(ManualTest::read);
    assertThat(pages.mapToInt(page -> page.split("\\s+", 0).length).sum()).isBetween(1, 50_000);
  }

  @Test
  void theRulesFindBrokenReferences(@TempDir Path directory) throws IOException {
    var page =
        Files.writeString(
            directory.resolve("a.md"),
            "# The `a` (1)\n[](#the-a-1) [](a.md#b) [](b.md) [](https://b)\n```\n# B\n```\n");
    assertThat(brokenLinks(page)).containsExactly(page + ": ](a.md#b)", page + ": ](b.md)");
    assertThat(brokenNames("docs/README.md, \"Start\" docs/README.md#start a.io/docs/b.md"))
        .isEmpty();
    assertThat(brokenNames("docs/b.md docs/README.md#b \\\"B b\\\" in\"\n + \" docs/README.md"))
        .hasSize(3);
  }

  private static List<String> brokenLinks(Path page) {
    var broken = new ArrayList<String>();
    for (var link = LINK.matcher(prose(page)); link.find(); ) {
      var file = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
      if (!link.group(1).contains("://") && !exists(file, Stream.of(link.group(2)))) {
        broken.add(page + ": " + link.group());
      }
    }
    return broken;
  }

  private static List<String> brokenNames(String source) {
    var broken = new ArrayList<String>();
    if (source.contains("docs/")) {
      var text = source.replaceAll("\"\\s+\\+ \"", "").replace("\\\"", "\"");
      for (var name = PAGE.matcher(text); name.find(); ) {
        var sections = Stream.of("before", "anchor", "after").map(name::group);
        if (!exists(Path.of(name.group("page")), sections)) {
          broken.add(name.group());
        }
      }
    }
    return broken;
  }

  /// @param sections titles or anchors; null for one that was not named
  private static boolean exists(Path file, Stream<String> sections) {
    return Files.exists(file)
        && sections
            .flatMap(Stream::ofNullable)
            .allMatch(section ->
                HEADING
                    .matcher(prose(file))
                    .results()
                    .anyMatch(heading -> anchor(heading.group(1)).equals(anchor(section))));
  }

  /// The anchor that GitHub gives a heading.
  private static String anchor(String heading) {
    return heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w -]", "").replace(' ', '-');
  }

  private static String prose(Path page) {
    return CODE.matcher(read(page)).replaceAll("");
  }

  private static boolean isPage(Path file) {
    return file.toString().endsWith(".md");
  }

  /// The files at or below `path`, without those of builds, which may be running.
  private static Stream<Path> files(Path path) {
    if (!Files.isDirectory(path)) {
      return Stream.of(path);
    }
    return path.endsWith("target") ? Stream.of() : list(path).flatMap(ManualTest::files);
  }

  private static Stream<Path> list(Path directory) {
    try (var files = Files.list(directory)) {
      return files.map(Path::normalize).toList().stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String read(Path file) {
    try {
      return new String(Files.readAllBytes(file), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
