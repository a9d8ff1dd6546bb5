package actors.exchange;

import actors.peers.PeerMessage;
import actors.peers.Peers;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.raft.MemberId;
import sampo.state.integrity.StoreHashes;
import sampo.state.integrity.StoreReport;

/// Exchanges hashes of the store between members, so that corrupt data can be found.
///
/// 1. The member's corruption check sends an [Ask]. The exchange sends a [HashQuestion] to the
///    exchange of the other member, and repeats it until it is answered or given up.
/// 2. The other exchange waits until its store has applied the entry that the question names.
/// 3. It computes the hash on a thread of its own, because that reads the whole store.
/// 4. It sends a [HashAnswer], which completes the [Ask].
///
/// An exchange keeps only the newest question of each member, and computes one hash at a time for
/// each: a member that asks a new question no longer needs the answer to the one before.
public final class HashExchange {

  /// The name of this actor below `/system`. Members of other releases send to it.
  private static final String NAME = "inspector";

  /// The path of this actor in the actor system of every member.
  public static final String PATH = "/system/" + NAME;

  private static final Logger LOGGER = LoggerFactory.getLogger(HashExchange.class);

  /// The messages of this actor.
  public sealed interface Message permits Rpc, Local {}

  /// The messages between members. Any of them may be lost, and a member of an older release does
  /// not answer at all.
  public sealed interface Rpc extends Message, PeerMessage.Body {

    /// The id of the question. The answer carries the same id.
    long askId();
  }

  /// Requests a hash. Safe to repeat.
  ///
  /// @param appliedIndex the answer waits until this Raft entry is applied
  /// @param revision the hash covers the history up to this revision, at least 1
  /// @param compactRevision the compaction after which the hash is to be made; -1 for none
  public record HashQuestion(
      MemberId from, long askId, long appliedIndex, long revision, long compactRevision)
      implements Rpc {

    public HashQuestion {
      if (revision < 1) {
        throw new IllegalArgumentException("a hash at revision " + revision);
      }
    }
  }

  /// Answers a [HashQuestion].
  public record HashAnswer(MemberId from, long askId, StoreReport report) implements Rpc {}

  /// The messages from this member itself.
  public sealed interface Local extends Message {}

  /// Requests a hash of another member's store.
  ///
  /// @param answer completed with the report; the sender completes it when it stops waiting
  public record Ask(
      MemberId member,
      long appliedIndex,
      long revision,
      long compactRevision,
      CompletableFuture<StoreReport> answer)
      implements Local {}

  /// The store has applied the entry that the newest question of `asker` names.
  private record StoreApplied(MemberId asker) implements Local {}

  /// The hash for `question` is computed.
  private record HashComputed(HashQuestion question, StoreReport report) implements Local {}

  /// The timers of this actor.
  public enum Timer implements Local {
    /// Sends all unanswered questions again.
    RETRY
  }

  /// Tells when the store has applied an entry.
  @FunctionalInterface
  public interface Progress {
    /// Runs `then` once the store has applied the log up to `index`.
    void whenApplied(long index, Runnable then);
  }

  /// The surroundings of this actor.
  ///
  /// @param others whether a member gets answers
  /// @param scans runs the computations of hashes, which read the whole store
  /// @param askIds returns ids that this member has never used before, not even before a restart
  public record Context(
      MemberId self,
      Predicate<MemberId> others,
      Peers<Rpc> peers,
      StoreHashes hashes,
      Progress progress,
      Executor scans,
      LongSupplier askIds) {}

  private final Context context;
  private final Consumer<Message> self;

  /// The newest question of each member that is not answered yet.
  private final Map<MemberId, HashQuestion> newest = new HashMap<>();

  /// The members for which this actor waits for the store or computes a hash.
  private final Set<MemberId> inProgress = new HashSet<>();

  /// The requests of this member, by the id of their question.
  private final Map<Long, Ask> asked = new HashMap<>();

  /// @param self sends a message to this actor, from any thread
  HashExchange(Context context, Consumer<Message> self) {
    this.context = context;
    this.self = self;
  }

  /// Starts the actor of the member in `system`. To be called once.
  ///
  /// @param retry time after which an unanswered question is sent again
  public static ActorRef<Message> start(ActorSystem<?> system, Duration retry, Context context) {
    Behavior<Message> behavior =
        Behaviors.withTimers(
            timers -> {
              timers.startTimerWithFixedDelay(Timer.RETRY, retry);
              return Behaviors.setup(
                  actor -> {
                    var exchange = new HashExchange(context, actor.getSelf()::tell);
                    return Behaviors.receiveMessage(
                        message -> {
                          exchange.receive(message);
                          return Behaviors.same();
                        });
                  });
            });
    return system.systemActorOf(
        Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart()), NAME, Props.empty());
  }

  void receive(Message message) {
    switch (message) {
      case Ask ask -> onAsk(ask);
      case HashAnswer answer -> onAnswer(answer);
      case HashQuestion question -> onQuestion(question);
      case StoreApplied applied -> continueFor(applied.asker());
      case HashComputed computed -> onComputed(computed);
      case Timer.RETRY -> onRetry();
    }
  }

  // -- questions of this member

  private void onAsk(Ask ask) {
    long id = context.askIds().getAsLong();
    asked.put(id, ask);
    send(id, ask);
  }

  private void send(long id, Ask ask) {
    var question =
        new HashQuestion(
            context.self(), id, ask.appliedIndex(), ask.revision(), ask.compactRevision());
    context.peers().tell(ask.member(), question);
  }

  private void onAnswer(HashAnswer answer) {
    Ask ask = asked.get(answer.askId());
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

  private void onQuestion(HashQuestion question) {
    MemberId asker = question.from();
    if (!context.others().test(asker)) {
      return;
    }
    newest.put(asker, question);
    if (inProgress.add(asker)) {
      continueFor(asker);
    }
  }

  private void continueFor(MemberId asker) {
    HashQuestion question = newest.get(asker);
    if (question == null) {
      inProgress.remove(asker);
    } else if (context.hashes().now(null).appliedIndex() < question.appliedIndex()) {
      context
          .progress()
          .whenApplied(question.appliedIndex(), () -> self.accept(new StoreApplied(asker)));
    } else {
      compute(question);
    }
  }

  private void compute(HashQuestion question) {
    try {
      context.scans().execute(() -> self.accept(new HashComputed(question, report(question))));
    } catch (RejectedExecutionException stopping) {
      LOGGER.debug("{} is not answered any more", question);
    }
  }

  /// The report for `question`, without a hash if the store cannot be read. That error goes to the
  /// log of this member, not to the one that asked.
  private StoreReport report(HashQuestion question) {
    try {
      return context.hashes().report(question.revision(), question.compactRevision());
    } catch (RuntimeException | Error unreadable) {
      LOGGER.error(
          "the store cannot be read for a comparison with member {}: {}",
          question.from(),
          unreadable.toString());
      return context.hashes().now(null);
    }
  }

  private void onComputed(HashComputed computed) {
    HashQuestion question = computed.question();
    MemberId asker = question.from();
    context
        .peers()
        .tell(asker, new HashAnswer(context.self(), question.askId(), computed.report()));
    HashQuestion now = newest.get(asker);
    if (now != null && now.askId() == question.askId()) {
      newest.remove(asker);
    }
    continueFor(asker);
  }
}
