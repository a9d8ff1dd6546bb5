package sampo.startup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import sampo.api.ask.AskProtocol.NotStarted.Intent;
import sampo.config.flags.Configuration;

/// The evidence that a startup keeps from one round to the next.
final class StartupTest {

  private static final Map<String, Standing> SILENT = Map.of("a:1", new Standing.Silent());

  /// The survivor `b`, which is told that silent members are gone. It has no backup location.
  private static Startup survivor() {
    var settings =
        Configuration.parse(
                "--name=b",
                "--initial-advertise-peer-urls=http://b:1",
                "--initial-cluster=a=http://a:1,b=http://b:1",
                "--initial-cluster-state=auto",
                "--continue-from=b@7:ignore-silent")
            .settings();
    var results = Map.of("replicas", Set.of(), "readBackups", BackupDirContents.NONE);
    var machine =
        (StartupEnvironment)
            java.lang.reflect.Proxy.newProxyInstance(
                StartupEnvironment.class.getClassLoader(),
                new Class<?>[] {StartupEnvironment.class},
                (_, method, _) -> results.get(method.getName()));
    var disk = new Disk.Inspected(new DataState(7, 9, 9, 2, 5, 5, 100, 0), true, Set.of());
    return new Startup(StartupFlags.of(settings), disk, machine);
  }

  private static Decision afterSilence(Startup startup) throws Exception {
    Decision step = startup.step(SILENT);
    for (int round = 0; round < 100 && !(step instanceof Decision.Resume); round++) {
      step = startup.step(SILENT);
    }
    return step;
  }

  @Test
  void aMemberThatHasNeverRespondedCanCountAsGone() throws Exception {
    assertThat(afterSilence(survivor())).isEqualTo(new Decision.Resume());
  }

  /// It is silent while it loads the store that it has restored.
  @Test
  void aMemberThatHasRespondedDoesNot() throws Exception {
    var startup = survivor();
    var _ = startup.step(Map.of("a:1", new Standing.Waiting(Intent.RESTORES, 0, "", null)));
    var wait = (Decision.Wait) afterSilence(startup);
    assertThat(startup.remedies(wait.cause(), wait.members()))
        .singleElement()
        .asString()
        .doesNotContain("gone for good");
  }
}
