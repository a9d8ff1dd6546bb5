package sampo.client;

import static org.assertj.core.api.Assertions.assertThat;

import actors.ChildJvm;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import sampo.api.grpc.ClientPort;

/// The clients of a process that gets SIGTERM.
@Tag("process")
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class ShutdownHookTest {

  /// No actor system could start with these settings.
  private static final String FOREIGN =
      """
      pekko.actor.provider = "shop.MissingProvider"
      pekko.extensions = ["shop.MissingExtension"]
      pekko.loggers = ["shop.MissingLogger"]
      sampo.client.user = ${MISSING_VARIABLE}
      """;

  private final List<Process> started = new CopyOnWriteArrayList<>();

  /// Also ends a test that has timed out while it reads the output.
  @AfterEach
  void stop() {
    started.forEach(Process::destroyForcibly);
  }

  /// One process shows all of this, because its startup is expensive.
  @Test
  void clientsHaveFewThreadsIgnoreForeignSettingsAndWorkInHooks(@TempDir Path directory)
      throws Exception {
    try (var port = new ClientPort();
        var cluster = new TinyCluster()) {
      var command =
          ChildJvm.of(HookedService.class, "127.0.0.1:" + port.port(), cluster.start().address());
      command
          .command()
          .addAll(
              1,
              List.of(
                  "-XX:ActiveProcessorCount=2",
                  "-Dconfig.file=" + Files.writeString(directory.resolve("shop.conf"), FOREIGN),
                  "-Dpekko.actor.provider=shop.MissingProvider"));
      var service = command.redirectErrorStream(true).start();
      started.add(service);
      var lines = new ArrayList<String>();
      try (var output = service.inputReader()) {
        for (String line = output.readLine(); line != null; line = output.readLine()) {
          lines.add(line);
          if (line.equals("ready")) {
            // SIGTERM. Process.destroy would also close the output.
            service.toHandle().destroy();
          }
        }
        assertThat(lines)
            .contains(
                "connect has worked in the hook",
                "builder has worked in the hook",
                "configOf has worked in the hook",
                "ClientSystem has worked in the hook");
        assertThat(service.waitFor()).isEqualTo(128 + 15);
      }
    }
  }
}
