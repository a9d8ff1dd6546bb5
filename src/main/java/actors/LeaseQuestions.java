package actors;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.raft.MemberId;
import sampo.state.lease.LeaseAnswer;
import sampo.state.lease.LeaseQuestion;

/// The lease questions of this member's own clients that have no answer yet. Each question is in
/// one of four states:
///
/// - *waiting*: it can be answered next.
/// - *in a round*: this member is the leader, and waits until a quorum confirms that.
/// - *asked*: another member is the leader, and was sent the question.
/// - *busy*: the leader answered that a proposal about this lease must be applied first.
///
/// A question whose round fails waits again until its timeout. A message without a response is sent
/// again with the same id, so that a response to any of its copies counts, however long the link
/// is.
final class LeaseQuestions {

  /// The maximum number of questions in one message.
  private static final int MAX_ASKED = 10_000;

  /// @param answer completed with the answer, or with an error
  /// @param sinceNanos the time at which the question arrived
  private record Waiting(
      LeaseQuestion question, CompletableFuture<LeaseAnswer> answer, long sinceNanos) {}

  /// The questions that were sent to another member, in one message.
  ///
  /// @param atNanos the time of the last attempt
  private record Asked(long askId, MemberId leader, List<Waiting> questions, long atNanos) {}

  /// Sends questions to the leader.
  interface Sender {
    void send(long askId, List<LeaseQuestion> questions);
  }

  private final LessorState.Limits limits;
  private final LongSupplier askIds;
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private final List<Waiting> busy = new ArrayList<>();
  private List<Waiting> inRound = List.of();
  private @Nullable Asked asked;

  /// @param askIds returns ids that this member has never used before, so that an answer from
  ///   before a restart is not taken for the answer to a later question
  LeaseQuestions(LessorState.Limits limits, LongSupplier askIds) {
    this.limits = limits;
    this.askIds = askIds;
  }

  void add(Lessor.Ask ask, long nowNanos) {
    int sent = asked == null ? 0 : asked.questions().size();
    if (waiting.size() + busy.size() + inRound.size() + sent >= limits.maxWaiting()) {
      ask.answer().completeExceptionally(EtcdError.TOO_MANY_REQUESTS.exception());
    } else {
      waiting.add(new Waiting(ask.question(), ask.answer(), nowNanos));
    }
  }

  /// Whether no question waits for anything.
  boolean isEmpty() {
    return waiting.isEmpty() && busy.isEmpty() && inRound.isEmpty() && asked == null;
  }

  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  // -- while this member is the leader

  /// Moves all waiting questions to the round that begins now.
  void beginRound() {
    inRound = List.copyOf(waiting);
    waiting.clear();
  }

  /// Lets the questions of the round wait again, because no quorum has confirmed the leader.
  void failRound() {
    waitAgain(inRound);
    inRound = List.of();
  }

  /// Answers the questions of the round, because a quorum has confirmed the leader. If that fails,
  /// [#refuseAll] still finds them in the round.
  void endRound(Function<LeaseQuestion, LeaseAnswer> answers) {
    for (Waiting one : inRound) {
      if (!one.answer().isDone()) {
        complete(one, answers.apply(one.question()));
      }
    }
    inRound = List.of();
  }

  /// Adds the ids of the leases that waiting questions will renew.
  void addRenewals(Set<Long> ids) {
    for (Waiting one : waiting) {
      addRenewal(one.question(), ids);
    }
  }

  /// Adds the ids of the leases that `questions` will renew.
  static void addRenewals(List<LeaseQuestion> questions, Set<Long> ids) {
    questions.forEach(question -> addRenewal(question, ids));
  }

  private static void addRenewal(LeaseQuestion question, Set<Long> ids) {
    if (question.kind() == LeaseQuestion.Kind.RENEW) {
      ids.add(question.id());
    }
  }

  // -- while another member is the leader

  /// Sends the waiting questions to the leader, unless earlier ones have no answer yet. Retries
  /// those if it is time.
  void ask(MemberId leader, long nowNanos, Sender sender) {
    if (asked == null && !waiting.isEmpty()) {
      List<Waiting> questions = new ArrayList<>();
      while (!waiting.isEmpty() && questions.size() < MAX_ASKED) {
        questions.add(waiting.removeFirst());
      }
      send(new Asked(askIds.getAsLong(), leader, questions, nowNanos), sender);
    } else if (asked != null
        && asked.leader().equals(leader)
        && nowNanos - asked.atNanos() > limits.retryInterval().toNanos()) {
      send(new Asked(asked.askId(), leader, asked.questions(), nowNanos), sender);
    }
  }

  private void send(Asked message, Sender sender) {
    asked = message;
    sender.send(message.askId(), message.questions().stream().map(Waiting::question).toList());
  }

  /// Completes the questions of the message `askId`. Ignores an answer that comes too late.
  void answered(long askId, List<LeaseAnswer> answers) {
    if (asked == null || asked.askId() != askId || answers.size() != asked.questions().size()) {
      return;
    }
    List<Waiting> questions = asked.questions();
    asked = null;
    for (int i = 0; i < answers.size(); i++) {
      complete(questions.get(i), answers.get(i));
    }
  }

  /// Lets the questions of the message `askId` wait again, because its receiver is not the leader.
  ///
  /// @return false if they had no need to, because that answer came too late
  boolean refused(long askId) {
    boolean current = asked != null && asked.askId() == askId;
    if (current) {
      takeBack();
    }
    return current;
  }

  /// Lets the questions that were sent to another member wait again.
  void takeBack() {
    if (asked != null) {
      waitAgain(asked.questions());
      asked = null;
    }
  }

  // -- time

  /// Fails the questions that have waited too long. Lets questions wait again that were sent to an
  /// earlier leader, or together with one that fails.
  ///
  /// @param leader the leader now; null if none is known
  void tick(long nowNanos, @Nullable MemberId leader) {
    if (asked != null
        && (!asked.leader().equals(leader)
            || asked.questions().stream().anyMatch(one -> isOverdue(one, nowNanos)))) {
      takeBack();
    }
    wakeBusy();
    EtcdError error = leader == null ? EtcdError.NO_LEADER : EtcdError.TIMEOUT;
    Iterator<Waiting> all = waiting.iterator();
    while (all.hasNext()) {
      Waiting one = all.next();
      if (isOverdue(one, nowNanos)) {
        one.answer().completeExceptionally(error.exception());
      }
      if (one.answer().isDone()) {
        all.remove();
      }
    }
  }

  private boolean isOverdue(Waiting one, long nowNanos) {
    return nowNanos - one.sinceNanos() > limits.requestTimeout().toNanos();
  }

  /// Fails all questions, whatever they wait for.
  void refuseAll(EtcdError error) {
    takeBack();
    waitAgain(inRound);
    inRound = List.of();
    wakeBusy();
    waiting.forEach(one -> one.answer().completeExceptionally(error.exception()));
    waiting.clear();
  }

  /// Lets the busy questions wait again, because leases have changed.
  void wakeBusy() {
    waiting.addAll(busy);
    busy.clear();
  }

  private void waitAgain(List<Waiting> questions) {
    questions.reversed().forEach(waiting::addFirst);
  }

  private void complete(Waiting one, LeaseAnswer answer) {
    switch (answer) {
      case LeaseAnswer.Busy.BUSY -> busy.add(one);
      case LeaseAnswer.Alive _, LeaseAnswer.Gone _ -> one.answer().complete(answer);
    }
  }
}
