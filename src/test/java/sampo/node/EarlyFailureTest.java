package sampo.node;

import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.Patterns;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import process.fixture.MemberFlags;
import process.fixture.Ports;
import sampo.components.CloseStack;
import sampo.components.DiskSpace;
import sampo.components.MemberActors;
import sampo.components.MemberComponents;
import sampo.components.NodeConfig;
import sampo.config.flags.Flags;
import sampo.datadir.DataDirectory;
import sampo.health.CorruptionChecks;
import sampo.util.time.Time;

/// The Raft actor may fail, for example on a damaged journal, while the start of the member still
/// creates other actors. Only a start that gets to its end can repair the damage.
@Tag("process")
@Timeout(120)
final class EarlyFailureTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Test
  void theActorSystemOutlivesAFailureUntilTheStartHasCreatedAllActors(@TempDir Path data)
      throws Exception {
    var flags =
        new MemberFlags("m1", data.resolve("m1"), Ports.free(), Ports.free(), "", List.of());
    var words = flags.inCluster("m1=" + flags.peerUrl()).words().toArray(String[]::new);
    try (var folder = DataDirectory.claim(Flags.parse(words), Time.SYSTEM);
        var open = new CloseStack()) {
      var config = new NodeConfig(folder.settings());
      var disk = open.add(DiskSpace.open(config, Time.SYSTEM));
      var parts =
          MemberComponents.open(config, Time.SYSTEM, disk, (_, _) -> true, _ -> {}, open, open);
      var assembled = new CompletableFuture<Void>();
      var actors = MemberActors.start(parts, folder, assembled, new CloseStack());
      try {
        parts.status().awaitRecovery(TIMEOUT.toMillis());
        actors.raft().tell(new Raft.Applied(Long.MAX_VALUE));
        Awaitility.await().until(parts.status()::hasFailed);

        assertThat(isAlive(actors)).isTrue();
        open.add(CorruptionChecks.start(parts, actors));
      } finally {
        assembled.complete(null);
        actors.system().getWhenTerminated().toCompletableFuture().get();
      }
    }
  }

  /// Whether the guardian takes messages after it has handled the failure.
  private static boolean isAlive(MemberActors actors) {
    var guardian = Adapter.toClassic(actors.system()).actorSelection("/user");
    var answer = Patterns.ask(guardian, new Identify(1), TIMEOUT).toCompletableFuture().join();
    return ((ActorIdentity) answer).getActorRef().isPresent();
  }
}
