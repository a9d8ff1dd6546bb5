package process.availability;

import static org.assertj.core.api.Assertions.assertThat;

import build.Modules;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import process.availability.app.Node;
import process.fixture.Program;
import process.fixture.ReleasedJar;

/// The jars of the application, which have no setting of the tests, and the command that runs it.
record Build(Path directory) {

  /// The lines that every setup has.
  static final String COMMON_SETTINGS =
      """
      pekko {
        actor { allow-java-serialization = on, warn-about-java-serializer-usage = off }
        coordinated-shutdown.exit-jvm = on
        log-dead-letters = off
        logger-startup-timeout = 60 s
        remote.artery.bind.bind-timeout = 60 s
        cluster.sharding {
          number-of-shards = 20
          remember-entities = on
          distributed-data.durable.keys = []
        }
      }
      sampo.client.pekko.logger-startup-timeout = 60 s
      """;

  private static final String LOGBACK =
      """
      <configuration>
        <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
          <encoder><pattern>%d{HH:mm:ss.SSS} %level %logger{0} %msg%n%ex{3}</pattern></encoder>
        </appender>
        <root level="INFO"><appender-ref ref="OUT"/></root>
      </configuration>
      """;

  /// Modules of Pekko that only the tests have, partly in older versions.
  private static final Pattern UNUSED =
      Pattern.compile("pekko-(discovery|management|http|[\\w-]*testkit)[^/]*\\.jar$");

  /// The JVM archives only the classes of jars.
  void create() throws IOException {
    Files.writeString(directory.resolve("logback.xml"), LOGBACK);
    var app = Node.class.getPackageName().replace('.', '/');
    jar("app.jar", Modules.find("target/test-classes"), app);
    for (int i = 0; i < Modules.CLASSES.size(); i++) {
      jar("sampo-%d.jar".formatted(i), Modules.CLASSES.get(i), ".");
    }
  }

  private void jar(String name, Path content, String part) {
    String[] words = {
      "--create", "--no-compress", "--file=" + directory.resolve(name), "-C", "" + content, part
    };
    assertThat(ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, words))
        .isZero();
  }

  static void writeSecret(Path trial) throws IOException {
    Files.writeString(trial.resolve("secret"), "5f".repeat(8) + "0123456789abcdef".repeat(3));
  }

  private String classPath(boolean isReleased) {
    var paths = new ArrayList<>(List.of(directory.resolve("app.jar").toString()));
    if (isReleased) {
      paths.add(Program.of(ReleasedJar.last()).libraries());
    } else {
      for (int i = 0; i < Modules.CLASSES.size(); i++) {
        paths.add(directory.resolve("sampo-%d.jar".formatted(i)).toString());
      }
    }
    Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(Modules::isLibrary)
        .filter(UNUSED.asPredicate().negate())
        .forEach(paths::add);
    return String.join(File.pathSeparator, paths);
  }

  private Path archive(Setup setup) {
    return directory.resolve(setup == Setup.RELEASED ? "released.jsa" : "classes.jsa");
  }

  /// Runs the node with the file `node.conf` of its working directory.
  List<String> command(Setup setup) {
    return command(setup, "-XX:SharedArchiveFile=" + archive(setup));
  }

  private List<String> command(Setup setup, String archive) {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        archive,
        "-Xmx384m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-XX:-UsePerfData",
        "--enable-native-access=ALL-UNNAMED",
        "--sun-misc-unsafe-memory-access=allow",
        "-Djava.io.tmpdir=.",
        "-Dconfig.file=node.conf",
        "-Dlogback.configurationFile=" + directory.resolve("logback.xml"),
        "-cp",
        classPath(setup == Setup.RELEASED),
        Node.class.getName());
  }

  /// Archives the classes of a node once, so that a startup leaves the cores to the other nodes.
  void rehearse(Setup setup) throws InterruptedException {
    if (Files.exists(archive(setup))) {
      return;
    }
    try {
      Path node = Files.createTempDirectory(directory, "rehearsal-");
      writeSecret(directory);
      Files.writeString(
          node.resolve("node.conf"),
          Setup.SAMPO.settings(List.of("127.0.0.1"))
              + COMMON_SETTINGS
              + "pekko.remote.artery.canonical.hostname = \"127.0.0.1\"");
      var command = new ArrayList<>(command(setup, "-XX:ArchiveClassesAtExit=" + archive(setup)));
      command.add("rehearsal");
      var builder = new ProcessBuilder(command).directory(node.toFile()).redirectErrorStream(true);
      var _ = builder.redirectOutput(node.resolve("log").toFile()).start().waitFor();
      assertThat(archive(setup)).as("see %s", node).exists();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }
}
