package release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The builds of a release: the jars, twice, and the packages and the chart.
///
/// The tag gives the same jars again with the same JDK and Maven, the options of `buildJars`, and
/// `umask 022`. The packages and the chart are not reproducible: they have time stamps, and the
/// packages have AOT caches. The packages are for the architecture of the machine.
///
/// @param progress receives the name of each step before it begins
record Artifacts(Version version, Consumer<String> progress) implements Release.Build {

  private static final String PROGRAM = "target/sampo.jar";
  private static final String REPOSITORY = "target/maven";

  @Override
  public void run(Checkout first, Checkout second, Path directory) throws IOException {
    progress.accept("building the jars: " + log(first));
    buildJars(first, "UTC");
    progress.accept("building them again in another directory and time zone: " + log(second));
    buildJars(second, "Asia/Tokyo");
    requireEqualJars(first.root(), second.root());
    progress.accept("building the packages and the chart");
    Files.move(first.root().resolve(REPOSITORY), directory.resolve("maven"));
    addPackages(first, directory);
    first.run(log(first), "helm", "package", "ops/helm/sampo", "--destination", "" + directory);
    progress.accept("checking the version of the packages and the chart");
    checkVersions(first, directory);
  }

  private static Path log(Checkout checkout) {
    return Path.of(checkout.root() + ".log");
  }

  /// The tests run the static checks, and otherwise use the same build as this one.
  private static void buildJars(Checkout checkout, String timeZone) throws IOException {
    Path repository = checkout.root().resolve(REPOSITORY);
    checkout.run(
        log(checkout),
        "env",
        "TZ=" + timeZone,
        "mvn",
        "--batch-mode",
        "--no-transfer-progress",
        "-Dfast",
        "-Dmaven.test.skip",
        "-Dmaven.install.skip",
        "-DaltDeploymentRepository=release::" + repository.toUri(),
        "deploy");
    // A list of versions belongs to the repository that receives the files, and has the time. The
    // jar of the tests' fixtures is empty.
    for (Path file : filesBelow(repository)) {
      if (file.getFileName().toString().matches("(maven-metadata\\.xml|.*-tests\\.jar).*")) {
        Files.delete(repository.resolve(file));
      }
    }
  }

  /// Compares the program, and all jars and poms for Maven, in two checkouts. Maven's
  /// `artifact:compare` would copy the first build into the user's local repository, and compare a
  /// later attempt with that copy.
  static void requireEqualJars(Path first, Path second) throws IOException {
    var names = new TreeSet<>(List.of(Path.of(PROGRAM)));
    for (Path root : List.of(first, second)) {
      filesBelow(root.resolve(REPOSITORY)).stream()
          .filter(file -> file.toString().matches(".*\\.(jar|pom)"))
          .forEach(file -> names.add(Path.of(REPOSITORY).resolve(file)));
    }
    var different = new TreeSet<Path>();
    for (Path name : names) {
      Path one = first.resolve(name);
      Path other = second.resolve(name);
      if (!Files.exists(one) || !Files.exists(other) || Files.mismatch(one, other) >= 0) {
        different.add(name);
      }
    }
    if (!different.isEmpty()) {
      throw new Failure("two builds differ: compare %s in %s and %s", different, first, second);
    }
  }

  private void addPackages(Checkout checkout, Path directory) throws IOException {
    // Without this file, ops/package would replace the jar that was compared.
    Files.writeString(checkout.root().resolve("target/.built"), "");
    if (!checkout.passes("ops/package")) {
      throw new Failure("ops/package has failed in %s", checkout.root());
    }
    Path packages = checkout.root().resolve("target/packages");
    for (String pattern : List.of("*.tar.gz", "*.deb")) {
      Path file = find(packages, pattern);
      Files.move(file, directory.resolve(file.getFileName()));
    }
    Path unpacked = Files.createDirectory(checkout.root().resolve("target/unpacked"));
    Path archive = find(directory, "sampo-" + version + "-linux-*.tar.gz");
    checkout.output("tar", "-xzf", "" + archive, "--strip-components=1", "-C", "" + unpacked);
    Files.copy(
        unpacked.resolve("lib/sampo.cdx.json"),
        directory.resolve("sampo-" + version + ".cdx.json"));
  }

  /// The program runs as a user gets it: from the archive, with its own runtime.
  private void checkVersions(Checkout checkout, Path directory) throws IOException {
    requireLine("sampo version: ", checkout, "target/unpacked/bin/sampo", "version");
    requireLine("", checkout, "dpkg-deb", "--field", "" + find(directory, "*.deb"), "Version");
    String chart = find(directory, "sampo-" + version + ".tgz").toString();
    requireLine("appVersion: ", checkout, "helm", "show", "chart", chart);
  }

  private void requireLine(String label, Checkout checkout, String... words) throws IOException {
    String output = checkout.output(words);
    if (output.lines().noneMatch((label + version)::equals)) {
      throw new Failure("%s does not report %s:%n%s", String.join(" ", words), version, output);
    }
  }

  private static Path find(Path directory, String glob) throws IOException {
    try (var files = Files.newDirectoryStream(directory, glob)) {
      var found = files.iterator();
      if (!found.hasNext()) {
        throw new Failure("the build has left no %s in %s", glob, directory);
      }
      return found.next();
    }
  }

  /// The sorted paths of all files in a directory and below it, relative to it.
  static List<Path> filesBelow(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.filter(Files::isRegularFile).map(directory::relativize).sorted().toList();
    }
  }
}
