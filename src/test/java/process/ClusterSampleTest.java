package process;

import static org.assertj.core.api.Assertions.assertThat;

import build.Modules;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import process.fixture.Folders;
import process.fixture.Processes;
import process.shop.ShopRun;
import torture.Sandbox;

/// `samples/cluster` as processes, through the faults of [ShopRun]. This class finds an entity that
/// runs twice or loses its state, a node that is downed needlessly, and a warning at a normal
/// restart, in a Pekko cluster whose store fails together with its nodes.
@Tag("process")
final class ClusterSampleTest {

  private static final Path SAMPLE = Path.of("samples/cluster/src/main").toAbsolutePath();

  /// Modules of Pekko that only the tests have, partly in older versions.
  private static final Pattern UNUSED =
      Pattern.compile("pekko-(discovery|management|http|[\\w-]*testkit)[^/]*\\.jar$");

  @Test
  @Timeout(960)
  void nothingRunsTwiceAndNoAcknowledgedStateIsLost() throws IOException {
    Assumptions.assumeTrue(Sandbox.isAllowed(), "no network namespaces on this machine");
    Path directory = Folders.create("ClusterSample-");
    var classPath = compile(directory);

    var command = Sandbox.command(ShopRun.class, List.of(directory.toString(), classPath));
    var run = Processes.run(Map.of(), "", command, Duration.ofMinutes(15));

    System.out.println(run);
    assertThat(run.exitCode()).as("%s, logs in %s", run, directory).isZero();
    Folders.delete(directory);
  }

  /// @return the class path of the sample, which has no class or setting of the tests
  private static String compile(Path directory) throws IOException {
    var paths = new ArrayList<>(List.of(jar(SAMPLE.resolve("resources"), directory)));
    for (Path own : Modules.CLASSES) {
      paths.add(jar(own, directory));
    }
    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(Modules::isLibrary)
        .filter(UNUSED.asPredicate().negate())
        .forEach(paths::add);
    String libraries = String.join(File.pathSeparator, paths);
    Path classes = directory.resolve("classes");
    var words = new ArrayList<>(List.of("-proc:none", "-cp", libraries, "-d", classes.toString()));
    try (var sources = Files.list(SAMPLE.resolve("java/sample"))) {
      sources.forEach(source -> words.add(source.toString()));
    }
    run("javac", words.toArray(String[]::new));
    return jar(classes, directory) + File.pathSeparator + libraries;
  }

  /// The JVM archives only the classes of jars.
  private static String jar(Path content, Path directory) throws IOException {
    String jar = Files.createTempFile(directory, "", ".jar").toString();
    run("jar", "--create", "--no-compress", "--file", jar, "-C", content.toString(), ".");
    return jar;
  }

  private static void run(String tool, String... words) {
    assertThat(ToolProvider.findFirst(tool).orElseThrow().run(System.out, System.err, words))
        .isZero();
  }
}
