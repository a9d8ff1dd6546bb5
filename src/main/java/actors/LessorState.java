package actors;

import actors.peers.Peers;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.raft.MemberId;
import sampo.state.lease.Deadlines;
import sampo.state.lease.Lease;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.lease.LeaseTimes;

/// The state of a [Lessor], and the handling of its messages. Not thread-safe.
///
/// While this member is the leader:
///
/// 1. Questions of its own clients and of other members wait for the next round.
/// 2. A round begins when questions wait, when leases have expired, and when this member has become
///    the leader. In a round, a quorum confirms the leader, as for a linearizable read.
/// 3. If this member was the leader in the same term before and after the round, it answers the
///    questions of the round. Otherwise they wait again, or are refused.
/// 4. It proposes the deletion of expired leases. The Raft actor appends these proposals only in
///    this term ([Raft.ProposeAsLeader]).
///
/// So a leader that was replaced, and does not know it yet, neither renews nor deletes a lease.
///
/// While another member is the leader, questions are collected and sent to its lessor, one message
/// at a time.
public final class LessorState {

  /// The surroundings of a lessor.
  ///
  /// @param peers the lessors of all members
  /// @param confirm begins a linearizable read without a key. The stage completes once a quorum has
  ///   confirmed the leader and this member has applied all that was committed before, and fails if
  ///   no quorum does
  /// @param raft sends a message to the Raft actor of this member
  /// @param nanoTime a clock like [System#nanoTime]
  /// @param askIds returns ids that this member has never used before, not even before a restart
  public record Context(
      Supplier<RaftStatus> status,
      LeaseTable table,
      LeaseListener leaseListener,
      Peers<Lessor.Rpc> peers,
      Supplier<? extends CompletionStage<?>> confirm,
      Consumer<Raft.Local> raft,
      LongSupplier nanoTime,
      LongSupplier askIds) {}

  /// The limits of a lessor.
  ///
  /// @param requestTimeout the time after which a question fails
  /// @param retryInterval the time after which an unanswered question is sent again
  /// @param maxWaiting the maximum number of waiting questions, for clients of this member and for
  ///   other members each
  public record Limits(
      LeaseTimes leases, Duration requestTimeout, Duration retryInterval, int maxWaiting) {

    public Limits {
      if (!requestTimeout.isPositive() || !retryInterval.isPositive() || maxWaiting < 1) {
        throw new IllegalArgumentException("limits of leases out of bounds");
      }
    }
  }

  /// The maximum number of proposals with checkpoints at each tick.
  private static final int CHECKPOINT_PROPOSALS = 10;

  /// The state of a leader.
  private record Leading(long term, Deadlines deadlines) {}

  private final Context context;
  private final Limits limits;
  private final Consumer<Lessor.Message> self;

  /// The questions of this member's own clients.
  private final LeaseQuestions own;

  /// The questions of other members that wait for the next round.
  private final List<Lessor.Questions> remote = new ArrayList<>();

  private int remoteCount;

  /// The questions of other members in the current round.
  private List<Lessor.Questions> remoteInRound = List.of();

  /// Null unless this member is the leader and a quorum has confirmed it in this term.
  private @Nullable Leading leading;

  private boolean inRound;

  /// Whether to wait for the next tick, because the last round or message has failed.
  private boolean pausing;

  /// @param self sends a message to this lessor, from any thread
  public LessorState(Context context, Limits limits, Consumer<Lessor.Message> self) {
    this.context = context;
    this.limits = limits;
    this.self = self;
    this.own = new LeaseQuestions(limits, context.askIds());
  }

  public void receive(Lessor.Message message) {
    RaftStatus status = context.status().get();
    observe(status);
    switch (message) {
      case Lessor.Ask ask -> own.add(ask, now());
      case Lessor.AskAll ask -> ask.answer().complete(all());
      case Lessor.Changed changed -> onChanged(changed.ids());
      case Lessor.RoundEnded ended -> onRoundEnded(status, ended);
      case Lessor.Timer.TICK -> onTick(status);
      case Lessor.Questions questions -> onQuestions(status, questions);
      case Lessor.Answers answers -> own.answered(answers.askId(), answers.answers());
      case Lessor.NotLeading refusal -> onNotLeading(refusal);
    }
    act(status);
  }

  /// Whether there is nothing that depends on the time, except that another member may become the
  /// leader.
  boolean isIdle() {
    return own.isEmpty()
        && remote.isEmpty()
        && !inRound
        && !pausing
        && (leading == null || context.table().all().isEmpty());
  }

  /// Refuses all questions of this member's clients, because this state ends. Other members repeat
  /// theirs.
  void refuseAll(EtcdError error) {
    own.refuseAll(error);
  }

  private long now() {
    return context.nanoTime().getAsLong();
  }

  private static boolean leads(RaftStatus status) {
    return status.self().equals(status.leader());
  }

  /// Removes the state of a leader if this member is no longer the leader in the same term. Refuses
  /// the questions of other members then, which ask the new leader. No question waits for the round
  /// of a former leader, which does not end while its disk stalls.
  private void observe(RaftStatus status) {
    if (leading != null && !(leads(status) && leading.term() == status.term())) {
      leading = null;
    }
    if (leading != null) {
      leading.deadlines().advance(now());
    }
    if (!leads(status)) {
      releaseRound(status);
      remote.forEach(questions -> refuse(status, questions));
      remote.clear();
      remoteCount = 0;
    }
  }

  /// Begins a round, or sends the waiting questions to the leader, if there is a reason to.
  private void act(RaftStatus status) {
    if (pausing || (inRound && leads(status))) {
      return;
    }
    MemberId leader = status.leader();
    if (leads(status)) {
      own.takeBack();
      if (leading == null || hasWork(leading)) {
        beginRound(status.term());
      }
    } else if (leader != null) {
      own.ask(
          leader,
          now(),
          (askId, questions) ->
              context.peers().tell(leader, new Lessor.Questions(status.self(), askId, questions)));
    }
  }

  private boolean hasWork(Leading now) {
    return own.hasWaiting() || !remote.isEmpty() || now.deadlines().hasDue();
  }

  // -- rounds

  private void beginRound(long term) {
    inRound = true;
    own.beginRound();
    remoteInRound = List.copyOf(remote);
    remote.clear();
    remoteCount = 0;
    context
        .confirm()
        .get()
        .whenComplete(
            (_, failure) -> self.accept(new Lessor.RoundEnded(this, term, failure == null)));
  }

  private void onRoundEnded(RaftStatus status, Lessor.RoundEnded ended) {
    if (ended.by() != this) {
      return;
    }
    inRound = false;
    if (!ended.confirmed() || !leads(status) || status.term() != ended.term()) {
      releaseRound(status);
      pausing = true;
      return;
    }
    Deadlines deadlines = lead(ended.term());
    own.endRound(deadlines::answer);
    for (Lessor.Questions questions : remoteInRound) {
      var answers = questions.questions().stream().map(deadlines::answer).toList();
      context
          .peers()
          .tell(questions.from(), new Lessor.Answers(status.self(), questions.askId(), answers));
    }
    remoteInRound = List.of();
    expire(ended.term(), deadlines);
    checkpoint(ended.term(), deadlines, 1);
  }

  private void releaseRound(RaftStatus status) {
    own.failRound();
    remoteInRound.forEach(questions -> refuse(status, questions));
    remoteInRound = List.of();
  }

  /// The deadlines of all leases, which start again when this member becomes the leader.
  private Deadlines lead(long term) {
    if (leading == null) {
      var deadlines =
          new Deadlines(context.table(), limits.leases(), context.leaseListener(), now());
      leading = new Leading(term, deadlines);
    }
    return leading.deadlines();
  }

  private void refuse(RaftStatus status, Lessor.Questions questions) {
    context.peers().tell(questions.from(), new Lessor.NotLeading(status.self(), questions.askId()));
  }

  // -- proposals

  /// Proposes the deletion of expired leases, except those that a waiting question will renew.
  private void expire(long term, Deadlines deadlines) {
    if (!deadlines.hasDue()) {
      return;
    }
    Set<Long> renewed = new HashSet<>();
    own.addRenewals(renewed);
    for (Lessor.Questions questions : remote) {
      LeaseQuestions.addRenewals(questions.questions(), renewed);
    }
    propose(term, LeaseProposals.expiries(deadlines.expire(renewed::contains)));
  }

  private void checkpoint(long term, Deadlines deadlines, int maxProposals) {
    propose(term, LeaseProposals.checkpoints(deadlines, maxProposals));
  }

  private void propose(long term, List<ByteString> proposals) {
    if (!proposals.isEmpty()) {
      context.raft().accept(new Raft.ProposeAsLeader(term, proposals));
    }
  }

  // -- messages

  private void onTick(RaftStatus status) {
    pausing = false;
    own.tick(now(), status.leader());
    if (leading != null) {
      checkpoint(leading.term(), leading.deadlines(), CHECKPOINT_PROPOSALS);
    }
  }

  private void onChanged(Set<Long> ids) {
    own.wakeBusy();
    if (leading != null) {
      ids.forEach(leading.deadlines()::changed);
    }
  }

  /// Drops questions beyond the limit. The other member sends them again.
  private void onQuestions(RaftStatus status, Lessor.Questions questions) {
    if (!leads(status)) {
      refuse(status, questions);
    } else if (remoteCount + questions.questions().size() <= limits.maxWaiting()) {
      remote.add(questions);
      remoteCount += questions.questions().size();
    }
  }

  private void onNotLeading(Lessor.NotLeading refusal) {
    if (own.refused(refusal.askId())) {
      pausing = true;
    }
  }

  private List<Long> all() {
    if (leading != null) {
      return leading.deadlines().byEnd();
    }
    return context.table().all().stream()
        .sorted(Comparator.comparingLong(Lease::ttl).thenComparingLong(Lease::id))
        .map(Lease::id)
        .toList();
  }
}
