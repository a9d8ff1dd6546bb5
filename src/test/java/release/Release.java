package release;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// A run of `ops/release`. Its exit code is 0 for a release, 1 for a failure, and 2 for a wrong
/// command line. The steps:
///
/// 1. Check the [Preconditions].
/// 2. Commit the version, and then the next snapshot version, on no branch.
/// 3. Build the commit of the release in two new working trees.
/// 4. Run the tests in the second one. They take longest, so they follow the builds.
/// 5. Write the checksums.
/// 6. Tag the release, and move the user's branch to the next snapshot version.
///
/// Only the last step changes a branch, a tag or a file of the user. So a run that has failed or
/// was killed leaves nothing to undo, and the next one begins by deleting its working trees.
///
/// @param progress receives the lines for the user
record Release(Checkout checkout, Version version, boolean skipsTests, Consumer<String> progress) {

  /// Fills a directory from two checkouts of the commit of the release.
  interface Build {
    void run(Checkout first, Checkout second, Path directory) throws IOException;
  }

  private static final String SKIP_TESTS = "--skip-tests";
  private static final String UNTESTED = "No test has run: ops/release " + SKIP_TESTS;

  private static final String USAGE =
      """
      Releases the current commit into target/release/VERSION. Uploads and pushes nothing.

        ops/release VERSION                 such as 1.2.0; takes over two hours
        ops/release VERSION --skip-tests    without ops/test --release; the tag and a file say so

      It adds two commits to the branch: the release, with the tag vVERSION, and the next snapshot
      version. A failure leaves the branch as it was. See docs/internals/releasing.md.
      """;

  static void main(String[] arguments) throws IOException {
    var words = new ArrayList<>(List.of(arguments));
    if (words.contains("--help") || words.contains("-h")) {
      System.out.print(USAGE);
      return;
    }
    boolean skipsTests = words.remove(SKIP_TESTS);
    if (words.size() != 1 || words.getFirst().startsWith("-")) {
      System.err.print(USAGE);
      System.exit(2);
    }
    Runnable terminate =
        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroy);
    Runtime.getRuntime().addShutdownHook(new Thread(terminate));
    try {
      var version = Version.parse(words.getFirst());
      Preconditions.requireTools(System.getenv("PATH"));
      var checkout = new Checkout(Path.of("").toAbsolutePath());
      new Release(checkout, version, skipsTests, System.out::println)
          .run(new Artifacts(version, System.out::println));
    } catch (Failure failure) {
      System.err.println("release: " + failure.getMessage());
      System.exit(1);
    }
  }

  void run(Build build) throws IOException {
    Preconditions.requireCleanCheckout(checkout);
    Preconditions.requireNew(version, checkout);
    Path releases = Files.createDirectories(checkout.root().resolve("target/release"));
    try (var file = FileChannel.open(releases.resolve(".lock"), CREATE, WRITE);
        var lock = file.tryLock()) {
      if (lock == null) {
        throw new Failure("another release is running in this checkout: wait for its end");
      }
      run(build, releases.resolve("work"), releases.resolve(version.toString()));
    }
  }

  private void run(Build build, Path work, Path result) throws IOException {
    checkout.output("rm", "-rf", work.toString());
    Path directory = Files.createDirectories(work.resolve("files"));
    progress.accept("setting the version " + version + (skipsTests ? ". " + UNTESTED : ""));
    var first = checkout.addWorktree(work.resolve("first"), "HEAD");
    String next = commitVersions(first);
    String released = first.git("rev-parse", "HEAD");
    var second = checkout.addWorktree(work.resolve("second"), released);
    build.run(first, second, directory);
    test(second, directory);
    writeChecksums(directory);

    checkout.output("rm", "-rf", result.toString());
    Files.move(directory, result);
    String message = "Sampo " + version + (skipsTests ? "\n\n" + UNTESTED : "");
    checkout.git("tag", "--annotate", "--message=" + message, version.tag(), released);
    for (var tree : List.of(first, second)) {
      checkout.git("worktree", "remove", "--force", tree.root().toString());
    }
    advanceBranch(next);
    progress.accept(
        "released %s%s, with the tag %s: %s"
            .formatted(version, skipsTests ? " WITHOUT TESTS" : "", version.tag(), result));
    progress.accept("nothing was uploaded; docs/internals/releasing.md has the next steps");
  }

  /// Leaves the tree at the commit of the release, and returns the commit that follows it.
  private String commitVersions(Checkout tree) throws IOException {
    var sources = new Sources(tree);
    sources.setRelease(version);
    String released =
        tree.commit("Release " + version, "The jars, packages and chart report this version.");
    tree.git("checkout", "--quiet", "HEAD^", "--", ".");
    sources.setSnapshotAfter(version);
    String next =
        tree.commit("Begin " + version.nextSnapshot(), "Later builds are not " + version + ".");
    tree.git("checkout", "--quiet", "--detach", released);
    return next;
  }

  private void test(Checkout tree, Path directory) throws IOException {
    if (skipsTests) {
      Files.writeString(directory.resolve("UNTESTED"), UNTESTED + "\n");
      return;
    }
    progress.accept("running ops/test --release in " + tree.root());
    if (!tree.passes("ops/test", "--release")) {
      throw new Failure(
          "tests have failed in %s. Commit a fix to your branch, and run ops/release %s again",
          tree.root(), version);
    }
  }

  private static void writeChecksums(Path directory) throws IOException {
    var words = new ArrayList<>(List.of("sha256sum", "--"));
    Artifacts.filesBelow(directory).forEach(file -> words.add(file.toString()));
    String sums = new Checkout(directory).output(words.toArray(String[]::new));
    Files.writeString(directory.resolve("SHA256SUMS"), sums + "\n");
  }

  /// The user may have worked on the branch during the tests. The release is complete all the same.
  private void advanceBranch(String next) throws IOException {
    if (checkout.passesQuietly("git", "merge", "--ff-only", next)) {
      progress.accept("the branch is now at " + version.nextSnapshot());
    } else {
      progress.accept("the checkout has changed meanwhile. To get the release: git merge " + next);
    }
  }
}
