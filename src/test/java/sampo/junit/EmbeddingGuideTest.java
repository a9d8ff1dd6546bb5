package sampo.junit;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.Ports;
import sampo.SampoNode;
import sampo.client.SampoClient;
import sampo.config.flags.Flags;

/// Runs the example of `docs/guides/embedding.md`, which [GuideTextTest] compares with this source.
/// Only it finds that this example fails. The member and the client have their default timeouts.
@Tag("slow")
@Timeout(120)
final class EmbeddingGuideTest {

  @Test
  void aMemberServesItsApplication(@TempDir Path directory) throws InterruptedException {
    var clientUrl = "http://127.0.0.1:" + Ports.free();
    var peerUrl = "http://127.0.0.1:" + Ports.free();

    var flags =
        Flags.parse(
            "--name=m1",
            "--data-dir=" + directory,
            "--listen-client-urls=" + clientUrl,
            "--advertise-client-urls=" + clientUrl,
            "--listen-peer-urls=" + peerUrl,
            "--initial-advertise-peer-urls=" + peerUrl);
    try (var member = SampoNode.start(flags);
        var client = SampoClient.connect(clientUrl)) {
      member.whenReady().toCompletableFuture().join(); // it has a leader
      client.put("greeting", "hello").toCompletableFuture().join();
    }

    assertThat(directory).isNotEmptyDirectory();
  }
}
