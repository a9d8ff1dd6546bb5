package sampo.client.transport;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.PromiseActorRef;
import org.apache.pekko.util.Timeout;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol.Announcement;
import sampo.api.ask.FrameLimit;
import sampo.remoting.OlderReleases;
import sampo.remoting.Receiver;
import sampo.remoting.SchedulerTime;

/// Sends questions to actors of other processes. Each answer reaches the question that it belongs
/// to, or none. Thread-safe.
///
/// Pekko's ask pattern names the receiver of an answer by a counter, which begins again with each
/// process. A process that restarts at the same address would therefore take a late answer to its
/// predecessor for the answer to a question of its own. Here the names have a random part too.
final class Asker {

  private static final Duration NEVER = Duration.ofDays(20);

  private final ExtendedActorSystem system;
  private final SystemThreads host;
  private final ClientThreads threads;
  private final String prefix = "asker-" + Long.toHexString(new SecureRandom().nextLong());
  private final int chunkBytes;

  Asker(ActorSystem<?> system) {
    this.chunkBytes = Math.min(FrameLimit.of(system).maxPayload(), Receiver.MAX_CHUNK_BYTES);
    this.system = (ExtendedActorSystem) Adapter.toClassic(system);
    this.host = SystemThreads.of(system);
    this.threads = host.threads();
  }

  /// Sends a question to an actor whose present incarnation is known.
  ///
  /// @param takesReceiver whether the question may have a [Receiver]; otherwise it gets null
  /// @param question creates the question, given the receiver of the answer and its properties
  /// @return the answer; fails with an [TimeoutException] after `timeout`
  CompletionStage<Object> ask(
      ActorRef to,
      boolean takesReceiver,
      BiFunction<ActorRef, @Nullable Receiver, Object> question,
      Duration timeout) {
    var properties = new Receiver(timeout, chunkBytes);
    String name = takesReceiver ? prefix : prefix + OlderReleases.nameSuffix(properties);
    var answer = receiver(to, name, timeout);
    to.tell(question.apply(answer, takesReceiver ? properties : null), answer);
    return host.stageOf(answer.result().future());
  }

  /// Asks for the present incarnation of an actor, and for the [Announcement] of its process.
  ///
  /// After another process has stopped in good order, remoting drops all messages to its address,
  /// also after its restart, except those to a selection.
  ///
  /// @param path the path of the actor, with its address
  /// @return the answer; fails with an [TimeoutException] after `timeout`
  CompletionStage<ActorIdentity> identify(String path, Duration timeout) {
    var answer = receiver(path, prefix, timeout);
    system.actorSelection(path).tell(new Identify(Announcement.REQUESTED), answer);
    return host.stageOf(answer.result().future()).thenApply(ActorIdentity.class::cast);
  }

  /// A receiver always has a timer at Pekko's scheduler. Only another time needs a second one.
  private PromiseActorRef receiver(Object to, String name, Duration timeout) {
    if (threads.time() instanceof SchedulerTime) {
      return promise(to, name, timeout);
    }
    var receiver = promise(to, name, NEVER);
    var timer = threads.after(timeout, () -> receiver.result().tryFailure(new TimeoutException()));
    host.stageOf(receiver.result().future()).whenComplete((answer, failure) -> timer.cancel());
    return receiver;
  }

  private PromiseActorRef promise(Object to, String name, Duration timeout) {
    return PromiseActorRef.apply(
        system.provider(),
        Timeout.create(timeout),
        to,
        "question",
        name,
        ActorRef.noSender(),
        PromiseActorRef.apply$default$7());
  }
}
