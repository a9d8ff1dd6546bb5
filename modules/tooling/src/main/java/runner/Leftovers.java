package runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Finds processes and files of tests. Every JVM that tests start has its temporary directory below
/// `target`, and every member keeps its data there.
final class Leftovers {

  /// Follows `sampo-test-` in the names of this run's directories in memory, which all checkouts of
  /// a machine share. Tests get it as `-Dtest.run`.
  static final String RUN = ProcessHandle.current().pid() + "-";

  private Leftovers() {}

  /// @param memory the directory in which tests keep files in memory
  static List<String> find(Path target, Path memory) throws IOException {
    var found = new ArrayList<String>();
    for (var process : ProcessHandle.allProcesses().toList()) {
      String line = process.info().commandLine().orElse("");
      if (Stream.of("-Djava.io.tmpdir=", "-data-dir=", "-data-dir ")
          .anyMatch(flag -> line.contains(flag + target + "/"))) {
        found.add("process " + process.pid() + " (" + process.info().command().orElse("") + ")");
      }
    }
    addFiles(found, target.resolve("process"), "*");
    addFiles(found, target, "cluster-*");
    addFiles(found, memory, "sampo-test-" + RUN + "*");
    return found;
  }

  private static void addFiles(List<String> found, Path directory, String glob) throws IOException {
    if (Files.isDirectory(directory)) {
      try (var files = Files.newDirectoryStream(directory, glob)) {
        files.forEach(file -> found.add(file.toString()));
      }
    }
  }
}
