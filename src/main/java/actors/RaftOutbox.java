package actors;

import actors.runtime.EventLoopDispatcher;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/// The way from the applier to the Raft actor. Messages arrive in the order in which they are sent.
///
/// To wake a thread costs more than most messages do. So one that can wait does not wake the event
/// loop of the Raft actor. It arrives with the next message or timer, a heartbeat at the latest.
public final class RaftOutbox {

  private final ActorRef<Raft.Message> raft;
  private final @Nullable EventLoopDispatcher loop;

  private RaftOutbox(ActorRef<Raft.Message> raft, @Nullable EventLoopDispatcher loop) {
    this.raft = raft;
    this.loop = loop;
  }

  /// To be called on the thread of the Raft actor. If that is no event loop, no message waits.
  public static RaftOutbox of(ActorRef<Raft.Message> raft) {
    return new RaftOutbox(raft, EventLoopDispatcher.current());
  }

  void tell(Raft.Message message) {
    if (loop == null) {
      raft.tell(message);
    } else {
      loop.execute(() -> raft.tell(message));
    }
  }

  void tellWhenAwake(Raft.Message message) {
    if (loop == null) {
      raft.tell(message);
    } else {
      loop.executeWhenAwake(() -> raft.tell(message));
    }
  }
}
