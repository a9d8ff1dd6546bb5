package actors.exchange;

import actors.peers.PeerMessage;
import actors.peers.Peers;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Function;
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

/// Asks other members for their reports about themselves, so that the web page of one member shows
/// all of them.
///
/// 1. The page sends an [Ask]. The exchange sends a [ReportQuestion] to the exchange of the other
///    member.
/// 2. That one creates the report on a thread for reads, and sends a [ReportAnswer], which
///    completes the [Ask].
///
/// No message is repeated: the page asks again anyway, and gives up by itself.
public final class ReportExchange {

  /// The name of this actor below `/system`. Members of other releases send to it.
  private static final String NAME = "reports";

  /// The path of this actor in the actor system of every member.
  public static final String PATH = "/system/" + NAME;

  /// A larger report would not fit into one message.
  private static final int MAX_BYTES = 1 << 20;

  /// The most questions of a member that one report responds to. Further ones are dropped.
  private static final int MAX_WAITING = 16;

  private static final Logger LOGGER = LoggerFactory.getLogger(ReportExchange.class);

  /// The messages of this actor.
  public sealed interface Message permits Rpc, Local {}

  /// The messages between members. Any of them may be lost, and a member of an older release does
  /// not answer at all.
  public sealed interface Rpc extends Message, PeerMessage.Body {

    /// The id of the question. The answer carries the same id.
    long askId();
  }

  /// Requests a report.
  public record ReportQuestion(MemberId from, long askId, String name) implements Rpc {}

  /// Answers a [ReportQuestion].
  ///
  /// @param json the report; empty if there is none with this name
  public record ReportAnswer(MemberId from, long askId, ByteString json) implements Rpc {}

  /// The messages from this member itself.
  public sealed interface Local extends Message {}

  /// Requests a report of another member.
  ///
  /// @param answer completed with the JSON of the report; the sender completes it when it stops
  ///   waiting
  public record Ask(MemberId member, String name, CompletableFuture<ByteString> answer)
      implements Local {}

  /// A report is ready.
  private record Created(Work work, ByteString json) implements Local {}

  /// The surroundings of this actor.
  ///
  /// @param others whether a member gets answers
  /// @param reports returns the JSON of a report by its name; empty if there is none
  /// @param readers runs `reports`
  /// @param askIds returns ids that this member has never used before
  public record Context(
      MemberId self,
      Predicate<MemberId> others,
      Peers<Rpc> peers,
      Function<String, ByteString> reports,
      Executor readers,
      LongSupplier askIds) {}

  /// A report that is being created for a member.
  private record Work(MemberId asker, String name) {}

  private final Context context;
  private final Consumer<Message> self;
  private final Map<Long, Ask> asked = new HashMap<>();

  /// The ids of the questions that wait for each report.
  private final Map<Work, List<Long>> inProgress = new HashMap<>();

  /// @param self sends a message to this actor, from any thread
  ReportExchange(Context context, Consumer<Message> self) {
    this.context = context;
    this.self = self;
  }

  /// Starts the actor of the member in `system`. To be called once.
  public static ActorRef<Message> start(ActorSystem<?> system, Context context) {
    Behavior<Message> behavior =
        Behaviors.setup(
            actor -> {
              var exchange = new ReportExchange(context, actor.getSelf()::tell);
              return Behaviors.receiveMessage(
                  message -> {
                    exchange.receive(message);
                    return Behaviors.same();
                  });
            });
    return system.systemActorOf(
        Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart()), NAME, Props.empty());
  }

  void receive(Message message) {
    switch (message) {
      case Ask ask -> onAsk(ask);
      case ReportAnswer answer -> onAnswer(answer);
      case ReportQuestion question -> onQuestion(question);
      case Created created -> onCreated(created);
    }
  }

  private void onAsk(Ask ask) {
    asked.values().removeIf(earlier -> earlier.answer().isDone());
    long id = context.askIds().getAsLong();
    asked.put(id, ask);
    context.peers().tell(ask.member(), new ReportQuestion(context.self(), id, ask.name()));
  }

  private void onAnswer(ReportAnswer answer) {
    Ask ask = asked.get(answer.askId());
    if (ask != null && ask.member().equals(answer.from())) {
      asked.remove(answer.askId());
      ask.answer().complete(answer.json());
    }
  }

  /// Creates one report of each name at a time for a member, however often it asks. Questions that
  /// arrive meanwhile get the same report: without a response, this member would count as down.
  private void onQuestion(ReportQuestion question) {
    var work = new Work(question.from(), question.name());
    if (!context.others().test(question.from())) {
      return;
    }
    var waiting = inProgress.computeIfAbsent(work, _ -> new ArrayList<>());
    if (waiting.size() < MAX_WAITING) {
      waiting.add(question.askId());
    }
    if (waiting.size() > 1) {
      return;
    }
    try {
      context.readers().execute(() -> self.accept(new Created(work, report(work.name()))));
    } catch (RejectedExecutionException stopping) {
      inProgress.remove(work);
    }
  }

  private ByteString report(String name) {
    try {
      var json = context.reports().apply(name);
      return json.size() > MAX_BYTES ? ByteString.EMPTY : json;
    } catch (RuntimeException broken) {
      LOGGER.error("the report {} for another member failed", name, broken);
      return ByteString.EMPTY;
    }
  }

  private void onCreated(Created created) {
    var work = created.work();
    for (long id : inProgress.getOrDefault(work, List.of())) {
      context.peers().tell(work.asker(), new ReportAnswer(context.self(), id, created.json()));
    }
    inProgress.remove(work);
  }
}
