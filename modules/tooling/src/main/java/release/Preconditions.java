package release;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// The checks before a release changes anything. Each throws a [Failure].
final class Preconditions {

  /// A program that a release needs, and how to get it.
  private record Tool(String name, String source) {}

  /// The launcher finds the JDK and Maven. Without `dpkg-deb`, `ops/package` would omit a package.
  private static final List<Tool> TOOLS =
      List.of(
          new Tool("git", "apt install git"),
          new Tool("dpkg-deb", "apt install dpkg"),
          new Tool("sha256sum", "apt install coreutils"),
          new Tool("helm", "version 3 or later; conda-forge has it as kubernetes-helm"));

  private Preconditions() {}

  /// @param path the value of the variable `PATH`
  static void requireTools(String path) {
    var missing =
        TOOLS.stream()
            .filter(tool ->
                Stream.of(path.split(File.pathSeparator))
                    .noneMatch(place -> Files.isExecutable(Path.of(place, tool.name()))))
            .map(tool -> "%s (%s)".formatted(tool.name(), tool.source()))
            .toList();
    if (!missing.isEmpty()) {
      throw new Failure("install these programs on the PATH: %s", String.join(", ", missing));
    }
  }

  static void requireCleanCheckout(Checkout checkout) throws IOException {
    if (!Files.exists(checkout.root().resolve(".git"))) {
      throw new Failure("%s is no checkout of Git: release from a clone", checkout.root());
    }
    String changes = checkout.git("status", "--porcelain", "--untracked-files=normal");
    if (!changes.isEmpty()) {
      throw new Failure(
          "a release is built from the last commit: commit or remove these changes:%n%s", changes);
    }
    if (checkout.git("rev-parse", "--is-shallow-repository").equals("true")) {
      throw new Failure("the tests of upgrades need the whole history: git fetch --unshallow");
    }
    if (!checkout.passesQuietly("git", "var", "GIT_COMMITTER_IDENT")) {
      throw new Failure("a release commits: set user.name and user.email with git config");
    }
  }

  static void requireNew(Version version, Checkout checkout) throws IOException {
    var sources = new Sources(checkout);
    var last = sources.lastRelease();
    if (last.isPresent() && version.compareTo(last.get()) <= 0) {
      throw new Failure("the last release is %s: give a later version", last.get());
    }
    if (!checkout.git("tag", "--list", version.tag()).isEmpty()) {
      throw new Failure(
          "the tag %1$s exists: give a later version or, if it is unpublished, git tag -d %1$s",
          version.tag());
    }
    if (!sources.version().endsWith(Version.SNAPSHOT)) {
      throw new Failure(
          "this is the commit of release %s: switch to a branch with a snapshot version",
          sources.version());
    }
    if (!sources.hasUnreleasedChanges()) {
      throw new Failure("describe the changes in CHANGELOG.md, below \"## Unreleased\"");
    }
  }
}
