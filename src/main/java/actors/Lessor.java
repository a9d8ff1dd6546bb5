package actors;

import actors.Lessor.Message;
import actors.peers.PeerMessage;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import sampo.etcd.EtcdError;
import sampo.raft.MemberId;
import sampo.state.lease.LeaseAnswer;
import sampo.state.lease.LeaseQuestion;

/// The actor that renews and expires leases while its member is the leader. On other members it
/// forwards the questions of clients to the lessor of the leader. This class defines its messages;
/// [LessorState] handles them.
public final class Lessor extends AbstractMatchingBehavior<Message> {

  /// The name of this actor below `/system`. Other members send to it.
  private static final String NAME = "lessor";

  /// The path of this actor in the actor system of every member.
  public static final String PATH = "/system/" + NAME;

  private static final Duration TICK = Duration.ofMillis(100);

  /// The time between two ticks while nothing waits for them.
  private static final Duration IDLE_TICK = Duration.ofMillis(500);

  /// The error for questions that a restart of this actor has lost. Clients repeat them, as after a
  /// change of leaders.
  private static final EtcdError RESTARTED = EtcdError.LEADER_CHANGED;

  private final LessorState state;
  private final TimerScheduler<Message> timers;
  private boolean idle;

  /// The messages of this actor.
  public sealed interface Message permits Rpc, Local {}

  /// The messages between members. Any of them may be lost: unanswered questions are sent again.
  public sealed interface Rpc extends Message, PeerMessage.Body {

    /// The id of the [Questions], which the response repeats. A member never uses an id for other
    /// questions, not even after a restart.
    long askId();
  }

  /// Questions to the leader. Safe to repeat.
  public record Questions(MemberId from, long askId, List<LeaseQuestion> questions)
      implements Rpc {}

  /// Answers all [Questions] of one message, in their order.
  public record Answers(MemberId from, long askId, List<LeaseAnswer> answers) implements Rpc {}

  /// Refuses [Questions], because their receiver is not the leader.
  public record NotLeading(MemberId from, long askId) implements Rpc {}

  /// The messages from this member itself.
  public sealed interface Local extends Message {}

  /// The question of a client.
  ///
  /// @param answer completed with [LeaseAnswer.Alive] or [LeaseAnswer.Gone], or with the error
  ///   NO_LEADER, TIMEOUT, TOO_MANY_REQUESTS, LEADER_CHANGED or STOPPED
  public record Ask(LeaseQuestion question, CompletableFuture<LeaseAnswer> answer)
      implements Local {}

  /// A client's request for the ids of all leases in this member's store.
  ///
  /// @param answer completed with the ids, the lease that expires first at the front. Only the
  ///   leader knows this order exactly
  public record AskAll(CompletableFuture<List<Long>> answer) implements Local {}

  /// Leases were granted, changed or deleted in the store.
  public record Changed(Set<Long> ids) implements Local {}

  /// A round has ended (see [LessorState]).
  ///
  /// @param by the state that has begun the round. After a restart of this actor, it is no longer
  ///   the state of the actor.
  /// @param term the term in which it began
  /// @param confirmed whether a quorum has confirmed a leader, which need not be this member
  record RoundEnded(LessorState by, long term, boolean confirmed) implements Local {}

  /// The timers of this actor.
  public enum Timer implements Local {
    TICK
  }

  private Lessor(ActorContext<Message> context, LessorState state, TimerScheduler<Message> timers) {
    super(context);
    this.state = state;
    this.timers = timers;
  }

  /// The behavior of this actor. After a failure it refuses all waiting questions, and restarts
  /// with a new state. Like a new leader, it then gives every lease its full time again.
  ///
  /// @param state creates the state, given a function that sends a message to this actor
  public static Behavior<Message> create(Function<Consumer<Message>, LessorState> state) {
    Behavior<Message> lessor =
        Behaviors.withTimers(timers -> {
          timers.startTimerWithFixedDelay(Timer.TICK, TICK);
          return Behaviors.setup(
              context -> new Lessor(context, state.apply(context.getSelf()::tell), timers));
        });
    return Behaviors.supervise(lessor).onFailure(SupervisorStrategy.restart());
  }

  /// Starts the lessor of the member in `system`. To be called once.
  ///
  /// @param state creates the state, given a function that sends a message to this actor
  public static ActorRef<Message> start(
      ActorSystem<?> system, Function<Consumer<Message>, LessorState> state) {
    return system.systemActorOf(create(state), NAME, Props.empty());
  }

  @Override
  public Behavior<Message> onMessage(Message message) {
    try {
      state.receive(message);
    } catch (RuntimeException | Error failure) {
      refuse(message);
      throw failure;
    }
    adaptTicks(message);
    return this;
  }

  /// Ticks seldom from a tick on that finds nothing to do, and often again from the first message
  /// that brings something.
  private void adaptTicks(Message message) {
    if (idle != state.isIdle() && (idle || message == Timer.TICK)) {
      idle = !idle;
      timers.startTimerWithFixedDelay(Timer.TICK, idle ? IDLE_TICK : TICK);
    }
  }

  /// Refuses the question that could not be handled.
  private static void refuse(Message message) {
    switch (message) {
      case Ask ask -> ask.answer().completeExceptionally(RESTARTED.exception());
      case AskAll ask -> ask.answer().completeExceptionally(RESTARTED.exception());
      case Changed _, RoundEnded _, Timer _, Rpc _ -> {}
    }
  }

  @Override
  public Behavior<Message> onSignal(Signal signal) {
    if (signal instanceof PreRestart) {
      state.refuseAll(RESTARTED);
    } else if (signal instanceof PostStop) {
      state.refuseAll(EtcdError.STOPPED);
    }
    return this;
  }
}
