package sampo.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.RuntimeVersion;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.concurrent.TimeoutException;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The rules of the check. `src/test/sh/samples` starts members with real libraries of other
/// versions.
final class LibrariesTest {

  @TempDir Path directory;

  /// The libraries of this build, behind jars of these names.
  private Libraries with(String... jars) throws IOException {
    var urls = new ArrayList<URL>();
    for (String name : jars) {
      var jar = directory.resolve(name);
      new JarOutputStream(Files.newOutputStream(jar), new Manifest()).close();
      urls.add(jar.toUri().toURL());
    }
    for (String entry : System.getProperty("java.class.path").split(":", -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    try (var loader = new URLClassLoader(urls.toArray(URL[]::new), null)) {
      return Libraries.of(loader);
    }
  }

  @Test
  void theLibrariesOfTheBuildPassAndAreAllKnownByTheirNames() throws IOException {
    assertThat(with().errors()).isEmpty();
    assertThat(with().doubts()).isEmpty();
    assertThat(Library.ALL.stream().flatMap(library -> library.artifacts().stream()))
        .allMatch(name ->
            System.getProperty("java.class.path")
                .replace("_2.13/", "/")
                .contains("/" + name + "/"));
  }

  @Test
  void theOldestProtobufIsThatOfTheGeneratedClasses() {
    var build = RuntimeVersion.MAJOR + "." + RuntimeVersion.MINOR + "." + RuntimeVersion.PATCH;
    assertThat(Library.ALL)
        .anyMatch(library -> library.name().equals("protobuf") && library.oldest().equals(build));
  }

  @ParameterizedTest
  @CsvSource({
    "netty-common-4.1.135.Final.jar, Netty 4.2.5, netty-common 4.1.135, sampo-bom",
    "netty-transport-native-epoll-4.2.4.Final-linux-x86_64.jar, Netty, epoll 4.2.4, sampo-bom",
    "protobuf-java-3.25.8.jar, protobuf 4., protobuf-java 3.25.8, sampo-bom",
    "pekko-actor_2.13-1.1.0-M1.jar, Pekko 1., pekko-actor_2.13 1.1.0, pekko-bom",
    "pekko-actor_3-1.2.1.jar, Pekko 1., pekko-actor_3 1.2.1, pekko-bom_3",
    "prometheus-metrics-core-1.2.1.jar, Prometheus, core 1.2.1, prometheus-metrics-bom"
  })
  void anOldLibraryIsNamedWithTheVersionNeededAndTheRemedy(
      String jar, String needed, String found, String remedy) throws IOException {
    assertThat(with(jar).errors()).singleElement().asString().contains(needed, found, remedy);
  }

  @Test
  void otherArtifactsWithSimilarNamesAreIgnored() throws IOException {
    var libraries =
        with(
            "netty-3.10.6.Final.jar",
            "grpc-netty-shaded-1.50.0.jar",
            "grpc-kotlin-stub-1.5.0.jar",
            "protobuf-java-format-1.4.jar",
            "pekko-http_2.13-1.0.1.jar",
            "guava-retrying-2.0.0.jar",
            "gson.jar");
    assertThat(libraries).isEqualTo(with());
  }

  @Test
  void aLibraryInAJarWithoutItsNameIsKnownByAMissingClass() throws IOException {
    try (var empty = new URLClassLoader(new URL[0], null)) {
      assertThat(Libraries.of(empty).errors())
          .anyMatch(error -> error.contains("Netty") && error.contains("SingleThreadIoEventLoop"));
    }
  }

  /// An application that does not use the affected features keeps running.
  @ParameterizedTest
  @CsvSource({
    "gson-2.10.1.jar, gson 2.11.0",
    "grpc-core-1.9.0.jar, needs gRPC 1.68.1",
    "pekko-actor_3-1.7.0.jar, one version of Scala",
    "grpc-core-1.83.1.jar, grpc-core=1.83.1"
  })
  void aDoubtfulLibraryIsOnlyBlamedForAFailure(String jar, String named) throws IOException {
    var libraries = with(jar);
    assertThat(libraries.errors()).isEmpty();
    assertThat(libraries.doubts()).singleElement().asString().contains(named);
    var timeout = new TimeoutException();
    assertThat(libraries.explained(timeout)).hasMessageContaining(named).hasCause(timeout);
    var portTaken = new InvalidSettings("taken");
    assertThat(libraries.explained(portTaken)).isSameAs(portTaken);
  }

  @Test
  void aLinkageErrorGetsARemedy() throws IOException {
    assertThat(with().explained(new NoSuchMethodError("a.B.c()")))
        .hasMessageContainingAll("a.B.c()", "sampo-bom");
  }
}
