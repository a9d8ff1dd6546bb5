import com.google.googlejavaformat.java.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Runs google-java-format over every Java file below `src`, `modules` and `ops`.
///
/// The formatter reads source with the compiler of the JVM it runs in, so that one must be as new
/// as the source. The Maven plugins for it stay in Maven's own JVM; this is started on the
/// toolchain's. `mvn -Dformat validate` passes `replace`, and `mvn verify` passes `check`.
final class Format {

  static void main(String[] mode) throws Exception {
    var arguments =
        new ArrayList<>(
            mode[0].equals("replace")
                ? List.of("--replace")
                : List.of("--dry-run", "--set-exit-if-changed"));
    for (String root : List.of("src", "modules", "ops")) {
      addJavaFiles(Path.of(root), arguments);
    }
    PrintWriter out = new PrintWriter(System.out, true);
    PrintWriter err = new PrintWriter(System.err, true);
    Main formatter = new Main(out, err, System.in);
    int status = formatter.format(arguments.toArray(String[]::new));
    if (status != 0) {
      err.println("The files above are not formatted: mvn -Dformat validate");
    }
    out.flush();
    System.exit(status);
  }

  /// It does not enter the output of builds, which may be running.
  private static void addJavaFiles(Path path, List<String> files) throws IOException {
    if (path.toString().endsWith(".java")) {
      files.add(path.toString());
    } else if (Files.isDirectory(path) && !path.endsWith("target")) {
      try (Stream<Path> children = Files.list(path)) {
        for (Path child : children.sorted().toList()) {
          addJavaFiles(child, files);
        }
      }
    }
  }
}
