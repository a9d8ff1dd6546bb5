package actors;

import static org.assertj.core.api.Assertions.assertThat;

import actors.runtime.EventLoopDispatcher;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class RaftOutboxTest {

  @AutoClose
  private final EventLoopDispatcher loop = new EventLoopDispatcher(Thread.ofPlatform().factory());

  private final TestInbox<Raft.Message> raft = TestInbox.create();

  /// The log must not be compacted beyond the index that the Raft actor knows to be applied.
  @Test
  void aMessageThatWaitsIsNotOvertaken() throws Exception {
    var outbox = loop.submit(() -> RaftOutbox.of(raft.getRef())).get();
    var busy = new CompletableFuture<Void>();
    loop.execute(busy::join);

    outbox.tellWhenAwake(new Raft.Applied(7));
    outbox.tell(new Raft.StoreSynced(7));
    busy.complete(null);

    loop.submit(() -> {}).get();
    assertThat(raft.getAllReceived()).containsExactly(new Raft.Applied(7), new Raft.StoreSynced(7));
  }
}
