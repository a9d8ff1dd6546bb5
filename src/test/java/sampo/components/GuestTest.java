package sampo.components;

import static org.assertj.core.api.Assertions.assertThat;

import actors.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Member;
import process.fixture.Processes;
import sampo.SampoNode;

/// A member in a fresh JVM, which [HostApplication] compares before, during and after its run.
@Tag("process")
final class GuestTest {

  private static final List<String> PROPERTIES =
      List.of(
          "-Dpekko.persistence.journal.plugin=pekko.persistence.journal.inmem",
          "-Dpekko.persistence.journal.leveldb.event-adapters.shop=shop.Missing",
          "-Dpekko.actor.serializers.shop=shop.Missing",
          "-Dpekko.cluster.seed-nodes.0=pekko://shop@127.0.0.1:1",
          "-Dpekko.extensions.0=shop.Missing",
          "-Dleveldb.mmap=true");

  private static final String APPLICATION =
      """
      shop.password = ${SUPPLIED_BY_CODE}
      sampo.client.user = ${SUPPLIED_BY_CODE}
      pekko.loggers = ["shop.Missing"]
      sampo.actor-system {
        persistence.journal.leveldb.class = "shop.Missing"
        persistence.snapshot-store.plugin = "pekko.persistence.no-snapshot-store"
        actor.serializers.sampo-journal = "shop.Missing"
      }
      """;

  private static final String LIBRARY =
      """
      pekko {
        library-extensions += "shop.Missing"
        actor.typed.extensions = ["shop.Missing"]
        actor.serializers.library = "shop.Missing"
        actor.serialization-bindings."java.lang.Record" = library
        persistence.journal-plugin-fallback.event-adapters.library = "shop.Missing"
        persistence.snapshot-store.local.class = "shop.Missing"
      }
      """;

  @TempDir Path directory;

  /// One process shows all of this, because its startup is expensive.
  @Test
  void aMemberChangesNothingInTheJvmAndTakesNoPekkoSettingsFromIt() throws Exception {
    var command = ChildJvm.of(HostApplication.class, directory.toString()).command();
    int classPath = command.indexOf("-cp") + 1;
    command.set(classPath, shaded(command.get(classPath)));
    command.add(1, "--add-opens=java.base/java.lang=ALL-UNNAMED");
    command.addAll(1, PROPERTIES);
    var result = Processes.run(Map.of(), "", command, Member.TIMEOUT.multipliedBy(3));
    assertThat(result.exitCode()).as("%s", result).isZero();
    assertThat(result.toString())
        .contains("sampo.actor-system.persistence.journal.leveldb.class", "is ignored");
  }

  /// As in a shaded jar, the application's `application.conf` takes the place of Sampo's.
  private String shaded(String classPath) throws Exception {
    var sampo =
        Path.of(SampoNode.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    var shaded = Files.createDirectory(directory.resolve("classes"));
    Files.writeString(shaded.resolve("application.conf"), APPLICATION);
    Files.writeString(shaded.resolve("reference.conf"), LIBRARY);
    linkMissing(sampo, shaded);
    var others =
        List.of(classPath.split(File.pathSeparator, -1)).stream()
            .filter(
                entry -> !Path.of(entry).toAbsolutePath().normalize().equals(sampo.normalize()));
    return shaded + File.pathSeparator + String.join(File.pathSeparator, others.toList());
  }

  private static void linkMissing(Path from, Path to) throws IOException {
    try (var files = Files.list(from)) {
      for (Path file : files.toList()) {
        var link = to.resolve(file.getFileName());
        if (Files.notExists(link)) {
          Files.createSymbolicLink(link, file);
        }
      }
    }
  }
}
