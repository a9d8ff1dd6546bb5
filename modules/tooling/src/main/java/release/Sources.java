package release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// The places where the files of a checkout name their version.
///
/// No list of files is needed, because only a snapshot version is ever replaced, and no library has
/// one. The number of a release is also that of some libraries, so the sources for the next release
/// are derived from those before the release.
record Sources(Checkout checkout) {

  private static final String CHANGELOG = "CHANGELOG.md";
  private static final String RELEASES = "docs/reference/compatibility.md";
  private static final String UNRELEASED = "## Unreleased";

  /// The files of earlier releases. They keep their versions, as the changelog does.
  private static final String RELEASED = "src/test/resources/released";

  private static final Pattern POM_VERSION = Pattern.compile("(?m)^  <version>(.*)</version>");
  private static final Pattern RELEASE = Pattern.compile("(?m)^## (" + Version.FORM + ")$");
  private static final Pattern CHANGES =
      Pattern.compile("(?m)^" + UNRELEASED + "\n\\s*+(?!## )\\S");

  /// The version of the root pom.
  String version() throws IOException {
    return POM_VERSION
        .matcher(read("pom.xml"))
        .results()
        .findFirst()
        .orElseThrow(() -> new Failure("pom.xml has no version: restore its line <version>"))
        .group(1);
  }

  /// The newest release in the changelog. The first releases have no tags.
  Optional<Version> lastRelease() throws IOException {
    var headings = RELEASE.matcher(read(CHANGELOG)).results();
    return headings.map(found -> Version.parse(found.group(1))).max(Comparator.naturalOrder());
  }

  /// The commit of an earlier release: its tag, or the one that the manual names.
  String commitOf(Version release) throws IOException {
    if (!checkout.git("tag", "--list", release.tag()).isEmpty()) {
      return release.tag();
    }
    String row = "(?m)^\\| %s \\| `(\\p{XDigit}+)`".formatted(Pattern.quote(release.toString()));
    var found = Pattern.compile(row).matcher(read(RELEASES));
    if (!found.find()) {
      throw new Failure(
          "release %s has no tag %s, and no row in %s: git fetch --tags",
          release, release.tag(), RELEASES);
    }
    return found.group(1);
  }

  boolean hasUnreleasedChanges() throws IOException {
    return CHANGES.matcher(read(CHANGELOG)).find();
  }

  /// Turns the sources of a snapshot into those of the release.
  void setRelease(Version release) throws IOException {
    replace(release.toString(), "## " + release);
  }

  /// Turns the sources of a snapshot into those that follow the release.
  void setSnapshotAfter(Version release) throws IOException {
    replace(release.nextSnapshot(), UNRELEASED + "\n\n## " + release);
  }

  private void replace(String version, String headings) throws IOException {
    String old = version();
    // A full stop may follow the version. A digit or a dot before it belongs to another one.
    var whole = Pattern.compile("(?<![0-9.])" + Pattern.quote(old));
    String files =
        checkout.git("grep", "--no-color", "-lIFz", old, "--", ":!" + CHANGELOG, ":!" + RELEASED);
    for (String file : files.split("\0", 0)) {
      edit(file, text -> whole.matcher(text).replaceAll(version));
    }
    edit(CHANGELOG, text -> text.replaceFirst("(?m)^" + UNRELEASED + "$", headings));
  }

  private void edit(String file, UnaryOperator<String> change) throws IOException {
    Files.writeString(path(file), change.apply(read(file)), ISO_8859_1);
  }

  /// This character set preserves all bytes.
  private String read(String file) throws IOException {
    return Files.readString(path(file), ISO_8859_1);
  }

  private Path path(String file) {
    return checkout.root().resolve(file);
  }
}
