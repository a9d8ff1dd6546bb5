package sampo.junit;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds a JDK that can run a member.
final class Jdks {

  private static final String VARIABLE = "JAVA25_HOME";

  /// Other variables that may name such a JDK. GitHub's runners set the last two.
  private static final List<String> OTHER_VARIABLES =
      List.of("JAVA_HOME", "JAVA_HOME_25_X64", "JAVA_HOME_25_ARM64");

  /// The directories in which package managers, version managers, IDEs and `ops/sampo` install
  /// JDKs. Relative ones are below the home directory.
  private static final List<String> DIRECTORIES =
      List.of(
          "/usr/lib/jvm",
          "/usr/lib64/jvm",
          "/usr/java",
          "/opt",
          "/opt/java",
          "/Library/Java/JavaVirtualMachines",
          "/Program Files/Java",
          "/Program Files/Eclipse Adoptium",
          "/Program Files/Microsoft",
          "/Program Files/Amazon Corretto",
          "/Program Files/Zulu",
          "Library/Java/JavaVirtualMachines",
          ".sdkman/candidates/java",
          ".jdks",
          ".gradle/jdks",
          ".asdf/installs/java",
          ".local/share/mise/installs/java",
          ".local/share/sampo/tools");

  private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d{1,4})");

  private Jdks() {}

  /// The home of this JVM if it can run a member, and otherwise that of another JDK.
  ///
  /// @throws IllegalStateException if there is none
  static Path forMember() {
    if (Runtime.version().feature() >= TestMember.JAVA) {
      return Path.of(System.getProperty("java.home"));
    }
    var home = Path.of(System.getProperty("user.home"));
    return find(System.getenv(), DIRECTORIES.stream().map(home::resolve).toList());
  }

  /// The JDK that [#VARIABLE] names, or else the oldest one that is new enough.
  static Path find(Map<String, String> environment, List<Path> directories) {
    var named = environment.getOrDefault(VARIABLE, "");
    if (!named.isEmpty()) {
      if (version(Path.of(named)) < TestMember.JAVA) {
        throw new IllegalStateException(
            "%s is %s, which is not a JDK %d: set it to the directory that has bin/java and release"
                .formatted(VARIABLE, named, TestMember.JAVA));
      }
      return Path.of(named);
    }
    return Stream.concat(
            OTHER_VARIABLES.stream().map(environment::get).filter(Objects::nonNull).map(Path::of),
            directories.stream().flatMap(Jdks::homesIn))
        .filter(home -> version(home) >= TestMember.JAVA)
        .min(Comparator.comparingInt(Jdks::version))
        .orElseThrow(() ->
            new IllegalStateException(
                ("the member of @Sampo needs a JDK %d, and the tests run on Java %d. Install"
                        + " one, and set the environment variable %s to its directory unless"
                        + " it is in one of %s")
                    .formatted(
                        TestMember.JAVA, Runtime.version().feature(), VARIABLE, directories)));
  }

  private static Stream<Path> homesIn(Path directory) {
    File[] entries = directory.toFile().listFiles();
    return Stream.ofNullable(entries)
        .flatMap(Stream::of)
        .sorted()
        .map(File::toPath)
        .flatMap(entry -> Stream.of(entry, entry.resolve("Contents/Home")));
  }

  /// The feature version of the JDK in a directory; 0 if it has none.
  private static int version(Path home) {
    if (Stream.of("bin/java", "bin/java.exe").map(home::resolve).noneMatch(Files::isExecutable)) {
      return 0;
    }
    try {
      var version = VERSION.matcher(Files.readString(home.resolve("release")));
      return version.find() ? Integer.parseInt(version.group(1)) : 0;
    } catch (IOException unreadable) {
      return 0;
    }
  }
}
