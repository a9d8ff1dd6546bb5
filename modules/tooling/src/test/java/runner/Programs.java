package runner;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/// The programs that the tests of this module run.
public final class Programs {

  private Programs() {}

  /// Skips the test if a program is not installed.
  public static void assumeOnPath(String name) {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .anyMatch(directory -> Files.isExecutable(Path.of(directory, name))),
        name + " is not on the PATH");
  }
}
