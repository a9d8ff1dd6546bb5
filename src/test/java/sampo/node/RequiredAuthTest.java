package sampo.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import sampo.SampoNode;
import sampo.config.flags.Flags;
import sampo.fixture.Nodes;

/// A member with data that must not serve everybody, and has no password.
@Tag("slow")
final class RequiredAuthTest {

  private static SampoNode restartDemanding(Nodes nodes) throws InterruptedException {
    nodes.nodes.getFirst().close();
    var settings = Flags.parse(nodes.flags(0).words().toArray(String[]::new));
    nodes.nodes.set(0, SampoNode.start(settings.requiringAuthentication("set a password")));
    return nodes.nodes.getFirst();
  }

  @Test
  void itStopsUntilItsClusterHasAuthentication() throws Exception {
    try (var nodes = new Nodes()) {
      nodes.startCluster(1);
      var open = restartDemanding(nodes);
      assertThatThrownBy(() -> open.whenStopped().toCompletableFuture().get(1, TimeUnit.MINUTES))
          .hasMessageContaining("set a password");
      assertThat(open.whenReady()).isCompletedExceptionally();

      var password = Files.writeString(nodes.directory.resolve("password"), "secret");
      nodes.restart(0, "--auth-root-password-file=" + password);
      Nodes.awaitReady(restartDemanding(nodes));
    }
  }
}
