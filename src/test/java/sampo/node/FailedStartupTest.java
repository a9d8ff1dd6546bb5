package sampo.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.SampoNode;
import sampo.config.Settings;
import sampo.config.flags.Flags;
import sampo.fixture.Nodes;

/// An application lives on after its embedded member has failed to start. This class finds a port,
/// a lock or an actor system that such a member keeps, by starting it again in the same JVM.
@Tag("slow")
@Timeout(300)
final class FailedStartupTest {

  private final Nodes nodes = new Nodes();

  FailedStartupTest() throws IOException {}

  @BeforeEach
  void createTheData() throws InterruptedException {
    nodes.startCluster(1);
    nodes.nodes.getFirst().close();
  }

  @AfterEach
  void close() {
    nodes.close();
  }

  /// Each is read by another step of the startup, the first although only the end needs it.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "limits.stop-grace",
        "raft.busy-snapshot-speed",
        "integrity.retry-interval",
        "integrity.scan-interval"
      })
  void aMalformedSettingIsNamedAndLeavesNothingOpen(String setting) throws InterruptedException {
    System.setProperty("sampo." + setting, "7 sec");
    try {
      assertThatThrownBy(() -> nodes.start(0))
          .hasMessageContaining(setting.substring(setting.indexOf('.') + 1));
    } finally {
      System.clearProperty("sampo." + setting);
      ConfigFactory.invalidateCaches();
    }

    nodes.restart(0);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "datadir.DirectoryRepair",
        "state.apply.AlarmMachine",
        "components.StoreTransfers",
        "health.FileChecks",
        "api.http.HttpPorts"
      })
  void aMissingClassLeavesNothingOpen(String name) throws Exception {
    String missing = "sampo." + name;
    var own = Thread.currentThread().getContextClassLoader();
    try (var loader = without(missing)) {
      Thread.currentThread().setContextClassLoader(loader);
      var parse = loader.loadClass(Flags.class.getName()).getMethod("parse", String[].class);
      var start =
          loader
              .loadClass(SampoNode.class.getName())
              .getMethod("start", loader.loadClass(Settings.class.getName()));
      Object words = nodes.flags(0).words().toArray(String[]::new);
      Object settings = parse.invoke(null, words);

      assertThatThrownBy(() -> start.invoke(null, settings))
          .hasRootCauseInstanceOf(ClassNotFoundException.class)
          .hasRootCauseMessage(missing);
    } finally {
      Thread.currentThread().setContextClassLoader(own);
    }

    nodes.restart(0);
  }

  /// Loads the class path again, but for one class.
  private static URLClassLoader without(String missing) throws IOException {
    var urls = new ArrayList<URL>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
      @Override
      protected Class<?> findClass(String name) throws ClassNotFoundException {
        if (name.equals(missing)) {
          throw new ClassNotFoundException(name);
        }
        return super.findClass(name);
      }
    };
  }
}
