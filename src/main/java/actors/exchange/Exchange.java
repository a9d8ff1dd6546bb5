package actors.exchange;

import actors.peers.PeerMessage;
import actors.peers.Peers;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import sampo.raft.MemberId;

/// Asks other members for reports, and responds to their questions. A member has one such actor for
/// each [Protocol], at a path of its own.
///
/// 1. A component sends an [Ask]. The exchange sends a [Question] to the exchange of the other
///    member. If it has a retry interval, it retries until the response or the end of the [Ask].
/// 2. The other exchange waits until its protocol is ready for the question.
/// 3. It computes the report on another thread, because that may read the whole store.
/// 4. It sends an [Answer], which completes the [Ask].
///
/// For each member and subject, an exchange computes one report at a time, and keeps only the
/// newest question and those that share its report.
///
/// @param <R> the type of the reports
public final class Exchange<R> {

  /// The most questions that one report responds to. Further ones are dropped.
  private static final int MAX_WAITING = 16;

  /// The messages of this actor.
  public sealed interface Message<R> {}

  /// The messages between members. Any of them may be lost, and a member of an older release does
  /// not respond at all.
  public sealed interface Rpc<R> extends Message<R>, PeerMessage.Body {

    /// The id of the question. The response carries the same id.
    long askId();
  }

  /// Requests a report. Safe to retry.
  public sealed interface Question<R> extends Rpc<R>
      permits HashProtocol.HashQuestion, ReportProtocol.ReportQuestion {

    /// The name of the report. Questions about different subjects do not wait for each other.
    String subject();

    /// Whether the report for an earlier question about the subject also responds to this one.
    /// Otherwise this one replaces it.
    boolean sharesReportWith(Question<R> earlier);
  }

  /// Responds to a [Question].
  public sealed interface Answer<R> extends Rpc<R>
      permits HashProtocol.HashAnswer, ReportProtocol.ReportAnswer {
    R report();
  }

  /// Requests a report of another member.
  ///
  /// @param question creates the question from its id
  /// @param answer completed with the report; the sender completes it when it stops waiting
  public record Ask<R>(
      MemberId member, LongFunction<Question<R>> question, CompletableFuture<R> answer)
      implements Message<R> {}

  /// Sends all open questions again.
  record Retry<R>() implements Message<R> {}

  /// The protocol is ready for a question that it has deferred.
  private record Ready<R>(Topic topic) implements Message<R> {}

  private record Computed<R>(Topic topic, Job<R> job, R report) implements Message<R> {}

  /// The reports of one kind.
  public interface Protocol<R> {

    /// Returns false if the report can be computed now. Otherwise it runs `ready` later.
    default boolean defers(Question<R> question, Runnable ready) {
      return false;
    }

    /// Computes a report, outside of the actor. It must not throw.
    R report(Question<R> question);

    Answer<R> answer(MemberId from, long askId, R report);
  }

  /// The surroundings of this actor.
  ///
  /// @param others whether a member gets responses
  /// @param worker computes the reports
  /// @param askIds returns ids that this member has never used before, not even before a restart
  public record Context<R>(
      MemberId self,
      Predicate<MemberId> others,
      Peers<Rpc<R>> peers,
      Protocol<R> protocol,
      Executor worker,
      LongSupplier askIds) {}

  private record Topic(MemberId asker, String subject) {}

  /// A report to compute, and the ids of the questions that wait for it. Only the actor uses these.
  private record Job<R>(Question<R> question, Set<Long> askIds) {}

  private final Context<R> context;
  private final Consumer<Message<R>> self;

  /// The requests of this member, by the id of their question.
  private final Map<Long, Ask<R>> asked = new HashMap<>();

  /// The newest job of each topic for which a question is deferred or a report is being computed.
  private final Map<Topic, Job<R>> jobs = new HashMap<>();

  /// @param self sends a message to this actor, from any thread
  Exchange(Context<R> context, Consumer<Message<R>> self) {
    this.context = context;
    this.self = self;
  }

  /// Starts the actor of the member in `system`. To be called once for each protocol.
  ///
  /// @param path below `/system`; members of other releases send to it
  /// @param retry the interval at which open questions are sent again; null for never
  public static <R> ActorRef<Message<R>> start(
      ActorSystem<?> system, String path, @Nullable Duration retry, Context<R> context) {
    Behavior<Message<R>> behavior =
        Behaviors.withTimers(timers -> {
          if (retry != null) {
            timers.startTimerWithFixedDelay(new Retry<>(), retry);
          }
          return Behaviors.setup(actor -> {
            var exchange = new Exchange<R>(context, actor.getSelf()::tell);
            return Behaviors.receiveMessage(message -> {
              exchange.receive(message);
              return Behaviors.same();
            });
          });
        });
    return system.systemActorOf(
        Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart()),
        path.substring("/system/".length()),
        Props.empty());
  }

  void receive(Message<R> message) {
    switch (message) {
      case Ask<R> ask -> onAsk(ask);
      case Answer<R> answer -> onAnswer(answer);
      case Retry<R> _ -> onRetry();
      case Question<R> question -> onQuestion(question);
      case Ready<R> ready -> continueWith(ready.topic());
      case Computed<R> computed -> onComputed(computed);
    }
  }

  // -- questions of this member

  private void onAsk(Ask<R> ask) {
    asked.values().removeIf(earlier -> earlier.answer().isDone());
    long id = context.askIds().getAsLong();
    asked.put(id, ask);
    send(id, ask);
  }

  private void send(long id, Ask<R> ask) {
    context.peers().tell(ask.member(), ask.question().apply(id));
  }

  private void onAnswer(Answer<R> answer) {
    Ask<R> ask = asked.get(answer.askId());
    if (ask != null && ask.member().equals(answer.from())) {
      asked.remove(answer.askId());
      ask.answer().complete(answer.report());
    }
  }

  private void onRetry() {
    asked.values().removeIf(ask -> ask.answer().isDone());
    asked.forEach(this::send);
  }

  // -- questions of other members

  private void onQuestion(Question<R> question) {
    if (!context.others().test(question.from())) {
      return;
    }
    var topic = new Topic(question.from(), question.subject());
    Job<R> earlier = jobs.get(topic);
    Job<R> job =
        earlier != null && question.sharesReportWith(earlier.question())
            ? earlier
            : new Job<>(question, new LinkedHashSet<>());
    if (job.askIds().size() < MAX_WAITING) {
      job.askIds().add(question.askId());
    }
    jobs.put(topic, job);
    if (earlier == null) {
      continueWith(topic);
    }
  }

  private void continueWith(Topic topic) {
    Job<R> job = jobs.get(topic);
    var protocol = context.protocol();
    if (job == null || protocol.defers(job.question(), () -> self.accept(new Ready<>(topic)))) {
      return;
    }
    try {
      context
          .worker()
          .execute(() -> self.accept(new Computed<>(topic, job, protocol.report(job.question()))));
    } catch (RejectedExecutionException stopping) {
      jobs.remove(topic);
    }
  }

  private void onComputed(Computed<R> computed) {
    Topic topic = computed.topic();
    for (long id : computed.job().askIds()) {
      var answer = context.protocol().answer(context.self(), id, computed.report());
      context.peers().tell(topic.asker(), answer);
    }
    jobs.remove(topic, computed.job());
    continueWith(topic);
  }
}
