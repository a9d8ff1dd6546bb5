package release;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A run of `ops/release`. Its exit code is 0 for a release, 1 for a failure, and 2 for a wrong
/// command line. The steps:
///
/// 1. Check the [Preconditions].
/// 2. Commit the version, and then the next snapshot version, on no branch.
/// 3. Build the commit of the release in two new working trees.
/// 4. Run the benchmarks in the first one, and then the tests in the second one. They take longest,
///    so they follow the builds.
/// 5. Write the checksums.
/// 6. Tag the release, and move the user's branch to the next snapshot version.
///
/// Only the last step changes a branch, a tag or a file of the user. So a run that has failed or
/// was killed leaves nothing to undo. The next one begins by deleting its working trees, or with
/// `--continue` goes on at step 4, if they are those of the same commit and version.
///
/// @param progress receives the lines for the user
record Release(Checkout checkout, Request request, Consumer<String> progress) {

  /// Fills a directory from two checkouts of the commit of the release.
  interface Build {
    void run(Checkout first, Checkout second, Path directory) throws IOException;
  }

  private static final String UNTESTED = "No test has run: ops/release --skip-tests";

  static void main(String[] arguments) throws IOException {
    if (List.of(arguments).contains("--help") || List.of(arguments).contains("-h")) {
      System.out.print(Request.USAGE);
      return;
    }
    Runnable terminate =
        () -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroy);
    Runtime.getRuntime().addShutdownHook(new Thread(terminate));
    try {
      var request = Request.parse(arguments);
      if (request.isEmpty()) {
        System.err.print(Request.USAGE);
        System.exit(2);
      }
      Preconditions.requireTools(System.getenv("PATH"));
      var checkout = new Checkout(Path.of("").toAbsolutePath());
      new Release(checkout, request.orElseThrow(), System.out::println)
          .run(new Artifacts(request.orElseThrow().version(), System.out::println));
    } catch (Failure failure) {
      System.err.println("release: " + failure.getMessage());
      System.exit(1);
    }
  }

  private Version version() {
    return request.version();
  }

  void run(Build build) throws IOException {
    Preconditions.requireCleanCheckout(checkout);
    Preconditions.requireNew(version(), checkout);
    var benchmarks = benchmarks();
    Path releases = Files.createDirectories(checkout.root().resolve("target/release"));
    try (var file = FileChannel.open(releases.resolve(".lock"), CREATE, WRITE);
        var lock = file.tryLock()) {
      if (lock == null) {
        throw new Failure("another release is running in this checkout: wait for its end");
      }
      var work = new Work(releases.resolve("work"), checkout.git("rev-parse", "HEAD"), version());
      if (request.continues() && Files.exists(work.built())) {
        progress.accept("continuing with the builds in " + work.directory());
      } else {
        build(build, work);
      }
      for (var arguments : benchmarks) {
        benchmark(work, arguments);
      }
      if (!request.skipsTests()) {
        test(work);
      }
      finish(work, releases.resolve(version().toString()));
    }
  }

  /// The places of a release in progress.
  ///
  /// @param origin the commit of the user's branch
  private record Work(Path directory, String origin, Version version) {

    Path files() {
      return directory.resolve("files");
    }

    Checkout first() {
      return new Checkout(directory.resolve("first"));
    }

    Checkout second() {
      return new Checkout(directory.resolve("second"));
    }

    /// Exists once step 3 is complete, and holds the commit of the next snapshot version.
    Path built() {
      return directory.resolve("built-" + version + "-from-" + origin);
    }
  }

  private void build(Build build, Work work) throws IOException {
    checkout.output("rm", "-rf", work.directory().toString());
    Files.createDirectories(work.files());
    progress.accept(
        "setting the version " + version() + (request.skipsTests() ? ". " + UNTESTED : ""));
    var first = checkout.addWorktree(work.first().root(), work.origin());
    String next = commitVersions(first);
    var second = checkout.addWorktree(work.second().root(), first.git("rev-parse", "HEAD"));
    build.run(first, second, work.files());
    Path written = Files.writeString(work.directory().resolve("next"), next);
    Files.move(written, work.built(), StandardCopyOption.ATOMIC_MOVE);
  }

  private void finish(Work work, Path result) throws IOException {
    String next = Files.readString(work.built());
    Files.delete(work.built());
    String note = request.maySkip().map(names -> "\n\nAllowed to be skipped: " + names).orElse("");
    if (request.skipsBenchmarks()) {
      note += "\n\nNo benchmark was required: ops/release --skip-benchmarks";
    }
    if (request.skipsTests()) {
      Files.writeString(work.files().resolve("UNTESTED"), UNTESTED + "\n");
      note = "\n\n" + UNTESTED;
    }
    writeChecksums(work.files());
    checkout.output("rm", "-rf", result.toString());
    Files.move(work.files(), result);
    String tag = version().tag();
    String released = work.first().git("rev-parse", "HEAD");
    checkout.git("tag", "--annotate", "--message=Sampo " + version() + note, tag, released);
    for (var tree : List.of(work.first(), work.second())) {
      checkout.git("worktree", "remove", "--force", tree.root().toString());
    }
    advanceBranch(next);
    progress.accept(
        "released %s%s, with the tag %s: %s"
            .formatted(version(), request.skipsTests() ? " WITHOUT TESTS" : "", tag, result));
    progress.accept("nothing was uploaded; docs/internals/releasing.md has the next steps");
  }

  /// Leaves the tree at the commit of the release, and returns the commit that follows it.
  private String commitVersions(Checkout tree) throws IOException {
    var sources = new Sources(tree);
    sources.setRelease(version());
    String released =
        tree.commit("Release " + version(), "The jars, packages and chart report this version.");
    tree.git("checkout", "--quiet", "HEAD^", "--", ".");
    sources.setSnapshotAfter(version());
    String next =
        tree.commit("Begin " + version().nextSnapshot(), "Later builds are not " + version() + ".");
    tree.git("checkout", "--quiet", "--detach", released);
    return next;
  }

  /// The arguments of each run of `ops/bench`. No test measures speed, because others run beside
  /// it.
  private List<List<String>> benchmarks() throws IOException {
    if (request.skipsTests() || request.skipsBenchmarks()) {
      return List.of();
    }
    var sources = new Sources(checkout);
    var last = sources.lastRelease();
    var check = List.of("--check-perf");
    return last.isEmpty()
        ? List.of(check)
        : List.of(check, List.of("--against", sources.commitOf(last.get())));
  }

  private void benchmark(Work work, List<String> arguments) throws IOException {
    Path passed = work.directory().resolve("passed" + arguments.getFirst());
    if (Files.exists(passed)) {
      return;
    }
    var words = Stream.concat(Stream.of("ops/bench"), arguments.stream()).toArray(String[]::new);
    progress.accept("running " + String.join(" ", words) + "; leave the machine idle");
    if (!work.first().passes(words)) {
      throw new Failure(
          "%1$s has not passed in %2$s. Commit a fix to your branch, and run ops/release %3$s"
              + " again. If it is undecided or the machine was busy, run ops/release %3$s"
              + " --continue; to accept the figures, add --skip-benchmarks",
          String.join(" ", words), work.first().root(), version());
    }
    Files.createFile(passed);
  }

  private void test(Work work) throws IOException {
    var tree = work.second();
    if (!tree.git("rev-parse", "HEAD").equals(work.first().git("rev-parse", "HEAD"))) {
      throw new Failure("%s is not at the commit that was built: omit --continue", tree.root());
    }
    // A new tree has nothing to continue. The option also rejects a tree whose files were edited.
    var words = new ArrayList<>(List.of("ops/test", "--release", "--continue"));
    request.maySkip().ifPresent(names -> words.add("--may-skip=" + names));
    progress.accept("running " + String.join(" ", words) + " in " + tree.root());
    if (!tree.passes(words.toArray(String[]::new))) {
      throw new Failure(
          "tests have failed in %1$s. Commit a fix to your branch, and run ops/release %2$s again."
              + " If the cause was this machine, run ops/release %2$s --continue",
          tree.root(), version());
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
      progress.accept("the branch is now at " + version().nextSnapshot());
    } else {
      progress.accept("the checkout has changed meanwhile. To get the release: git merge " + next);
    }
  }
}
