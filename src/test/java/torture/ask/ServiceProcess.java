package torture.ask;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import process.fixture.Processes;
import sampo.client.SampoClient;

/// A JVM with a `torture.outside.Service`, whose lines go to a [ServiceHistory].
final class ServiceProcess {

  /// The libraries of `sampo-grpc`, and Logback, in a Maven repository.
  private static final Pattern LIBRARIES =
      Pattern.compile(
          "/(com/google/(protobuf|guava|api/grpc|code/gson)|com/typesafe/config"
              + "|io/(grpc|netty|perfmark)|org/(jspecify|slf4j)|ch/qos/logback)/|/pcollections-");

  private static final String LOG_SETTINGS =
      """
      <configuration>
        <appender name="err" class="ch.qos.logback.core.ConsoleAppender">
          <target>System.err</target>
          <encoder><pattern>%d %level %logger %msg%n</pattern></encoder>
        </appender>
        <root level="INFO"><appender-ref ref="err"/></root>
      </configuration>
      """;

  /// The compiled application.
  ///
  /// @param java17 the home of that JDK, if this machine has it
  record Build(Path directory, String classPath, Optional<String> java17) {

    private static final String OWN_JDK = System.getProperty("java.home");

    static Build in(Path directory) throws IOException {
      var classes = Files.createDirectories(directory.resolve("service"));
      Files.writeString(classes.resolve("logback.xml"), LOG_SETTINGS);
      var client = SampoClient.class.getProtectionDomain().getCodeSource().getLocation().getPath();
      var libraries =
          Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
              .filter(LIBRARIES.asPredicate());
      String path =
          Stream.concat(Stream.of(classes.toString(), client), libraries)
              .collect(Collectors.joining(File.pathSeparator));
      String source = "src/test/java/torture/outside/Service.java";
      run(
          OWN_JDK + "/bin/javac",
          "-J-XX:TieredStopAtLevel=1",
          "--release=17",
          "-proc:none",
          "-d",
          classes.toString(),
          "-cp",
          path,
          source);
      var found = run("bash", "-c", "source ops/lib.sh; find_jdk 17 || true").lines().findFirst();
      return new Build(directory, path, found);
    }
  }

  final String name;
  final boolean isVirtual;
  private final Process process;

  /// @param isVirtual whether it has virtual threads on this JDK, or platform threads on Java 17
  ServiceProcess(
      Build build, int number, boolean isVirtual, List<String> endpoints, ServiceHistory history) {
    String threads = isVirtual ? "virtual" : "platform";
    this.isVirtual = isVirtual;
    name = threads + number;
    String jdk = build.java17.filter(_ -> !isVirtual).orElse(Build.OWN_JDK);
    var words = new ArrayList<>(List.of(jdk + "/bin/java", "-XX:TieredStopAtLevel=1"));
    words.addAll(List.of("-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xmx128m"));
    words.addAll(List.of("-cp", build.classPath, "torture.outside.Service", threads));
    words.addAll(endpoints);
    var log = build.directory.resolve(name + ".log").toFile();
    try {
      process = new ProcessBuilder(words).redirectError(log).start();
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    Thread.ofPlatform()
        .daemon()
        .start(() -> process.inputReader().lines().forEach(line -> history.add(name, line)));
  }

  private static String run(String... words) {
    var result = Processes.run(Map.of(), "", List.of(words));
    if (result.exitCode() != 0) {
      throw new IllegalStateException(List.of(words) + ": " + result);
    }
    return result.out();
  }

  void tell(String line) {
    try {
      process.outputWriter().append(line).append('\n').flush();
    } catch (IOException ended) {
      throw new UncheckedIOException(name + " has ended", ended);
    }
  }

  void signal(String signal) {
    var _ = run("kill", "-" + signal, "" + process.pid());
  }

  boolean isRunning() {
    return process.isAlive();
  }

  /// Its last lines are still read.
  void kill() {
    var _ = process.toHandle().destroyForcibly();
    process.onExit().join();
  }
}
