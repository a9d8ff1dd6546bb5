package release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A release finds the version in the real files of Sampo, and changes nothing else in them.
final class SourcesTest {

  @TempDir Path directory;

  @Test
  void onlyTheVersionAndTheHeadingOfTheChangelogChange() throws IOException {
    var copy = copyOfSampo();
    var sources = new Sources(copy);
    String snapshot = sources.version();
    var version = Version.parse(snapshot.replace(Version.SNAPSHOT, ""));

    sources.setRelease(version);

    assertThat(sources.version()).isEqualTo(version.toString());
    assertThat(sources.lastRelease()).contains(version);
    assertThat(copy.passesQuietly("git", "grep", "-F", snapshot, "--", ":!CHANGELOG.md")).isFalse();
    assertThat(
            copy.passesQuietly(
                "git", "grep", "-E", "[0-9][-~]SNAPSHOT", "--", "*.md", ":!CHANGELOG.md"))
        .as("a snapshot that the release has not replaced, such as one with Debian's tilde")
        .isFalse();
    assertThat(copy.git("diff", "--name-only").lines())
        .contains("modules/server/pom.xml", "samples/ask/pom.xml", "ops/helm/sampo/Chart.yaml")
        .noneMatch(file -> file.endsWith(".java") || file.endsWith("go.mod"));
    assertThat(copy.git("diff", "--summary")).as("changes of permissions").isEmpty();
    assertChanged(copy, snapshot, version.toString(), List.of("## " + version));

    copy.git("checkout", "--", ".");
    sources.setSnapshotAfter(version);

    assertThat(sources.version()).isEqualTo(version.nextSnapshot());
    assertThat(sources.lastRelease()).contains(version);
    assertThat(sources.hasUnreleasedChanges()).isFalse();
    assertChanged(copy, snapshot, version.nextSnapshot(), List.of("## " + version));
  }

  private static void assertChanged(Checkout copy, String from, String to, List<String> headings)
      throws IOException {
    assertThat(changed(copy, "-", ":!CHANGELOG.md"))
        .allMatch(line -> line.contains(from))
        .map(line -> line.replace(from, to))
        .isEqualTo(changed(copy, "+", ":!CHANGELOG.md"));
    assertThat(changed(copy, "+", "CHANGELOG.md")).isEqualTo(headings);
  }

  /// The removed or the added lines that are not empty.
  private static List<String> changed(Checkout copy, String sign, String files) throws IOException {
    return copy.git("diff", "--no-color", "--no-ext-diff", "--unified=0", "--", files)
        .lines()
        .filter(line -> line.startsWith(sign) && !line.startsWith(sign.repeat(3) + " "))
        .map(line -> line.substring(1))
        .filter(line -> !line.isEmpty())
        .toList();
  }

  /// The files of the last commit. A release runs this test too, and then they are its parent's.
  private Checkout copyOfSampo() throws IOException {
    var copy = Repositories.create(directory.resolve("copy"));
    var sampo = new Checkout(Path.of("").toAbsolutePath());
    assumeTrue(Files.exists(sampo.root().resolve(".git")), "this is no checkout of Git");
    String commit = new Sources(sampo).version().endsWith(Version.SNAPSHOT) ? "HEAD" : "HEAD^";
    Path archive = directory.resolve("sampo.tar");
    sampo.git("archive", "--output=" + archive, commit);
    copy.output("tar", "-xf", archive.toString());
    copy.git("-c", "core.compression=0", "add", "--force", ".");
    return copy;
  }
}
