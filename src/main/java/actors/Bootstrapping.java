package actors;

import actors.Raft.BootstrapTimer;
import actors.Raft.Message;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ExtensibleBehavior;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.raft.journal.LostData;

/// A member without votes that finds out whether it is new. A member that has lost its data may
/// have voted and acknowledged entries before, so it must not take part as if it were new. (An etcd
/// member asks the same when it starts with `--initial-cluster-state=new`, and ends if it is not.)
///
/// 1. It asks every peer whether this member has joined the cluster before, and repeats the request
///    at every heartbeat interval. Answers to an earlier process do not count: the member may have
///    joined since.
/// 2. If all peers say no, the member is new.
/// 3. If only some peers answer, none of them says yes, and they form a quorum with this member,
///    the others have one election timeout to answer. Then the member is taken for new.
/// 4. If a peer says yes, or if the member knows that its journal was lost, it has lost its data.
///    It waits until all peers have answered, and begins a term that is later than all of theirs,
///    so that no vote of its earlier life counts any more ([RaftState#startAfterLoss]). The peers
///    elect a leader of a later term without its vote, and this member follows it.
///    [RaftState#mayVote] says from when on it takes part in elections.
///
/// Step 3 is a guard, not a proof. The member takes itself for new if all peers that know it are
/// down or lagging, or if they saw only its first votes and acknowledgements and have restarted
/// since. etcd continues even if nobody responds. A member whose flags name only itself has nobody
/// to ask, and bootstraps at once (`SecondCluster`).
///
/// Next: [Follower], or the end of the member.
final class Bootstrapping extends ExtensibleBehavior<Message> {

  /// The terms that a member skips after a loss. Its last election before may have begun terms that
  /// no peer has heard of yet, though a request for a vote may still arrive. One election timeout
  /// passes between two of them, so there are never so many.
  private static final long TERMS_SKIPPED = 1000;

  private final RaftContext raftContext;
  private final TimerScheduler<Message> timers;
  private final Raft.Recovered recovered;
  private final Membership membership;
  private final List<Raft.Local> early;
  private final Set<MemberId> silent;
  private final long askId;
  private final Set<MemberId> answered = new HashSet<>();

  /// The members that the logs of the peers name which know this member.
  private final Set<MemberId> named = new HashSet<>();

  /// The highest term of the peers that have answered.
  private long highestTerm;

  /// Whether the member has been in the cluster before.
  private boolean hasLostData;

  private Bootstrapping(
      RaftContext raftContext,
      TimerScheduler<Message> timers,
      Raft.Recovered recovered,
      List<Raft.Local> early) {
    this.raftContext = raftContext;
    this.timers = timers;
    this.recovered = recovered;
    this.membership = recovered.membership(raftContext.membership());
    this.hasLostData = hasLostJournal(raftContext, recovered);
    this.early = new ArrayList<>(early);
    this.silent = new HashSet<>(membership.peersOf(raftContext.self()));
    this.askId = raftContext.randomId();
  }

  /// @param recovered the journal, which has no term
  /// @param early requests of this member's clients that arrived before
  static Behavior<Message> begin(
      RaftContext raftContext,
      TimerScheduler<Message> timers,
      Raft.Recovered recovered,
      List<Raft.Local> early) {
    var bootstrapping = new Bootstrapping(raftContext, timers, recovered, early);
    if (bootstrapping.hasLostData && !raftContext.bootstrap().rejoins()) {
      throw LostData.ofJournal(recovered.lastApplied());
    }
    bootstrapping.publish(
        bootstrapping.hasLostData
            ? "has lost its %s, and waits until all others have answered"
                .formatted(recovered.lastApplied() == 0 ? "data" : "journal")
            : "has no data, asks the others");
    timers.startTimerWithFixedDelay(
        BootstrapTimer.ASK_TICK,
        BootstrapTimer.ASK_TICK,
        raftContext.settings().heartbeatInterval());
    bootstrapping.ask();
    return bootstrapping;
  }

  /// Whether this member has lost its journal. Its data folder knows so, or the store, which has
  /// entries of a leader.
  static boolean hasLostJournal(RaftContext raftContext, Raft.Recovered recovered) {
    return recovered.hasLostJournal()
        || (recovered.hasNoTerm() && raftContext.bootstrap().hasLostJournal());
  }

  private void publish(String what) {
    raftContext.listener().transition(raftContext.self(), RoleName.BOOTSTRAPPING, 0, what);
    raftContext.listener().lostData(hasLostData);
    raftContext
        .listener()
        .status(
            new RaftStatus(
                raftContext.self(),
                RoleName.BOOTSTRAPPING,
                0,
                null,
                0,
                0,
                0,
                0,
                membership.voters(),
                true,
                false,
                false));
  }

  private Behavior<Message> ask() {
    var question = new Raft.IsBootstrapped(raftContext.self(), 0, askId);
    silent.forEach(peer -> raftContext.peers().tell(peer, question));
    return this;
  }

  @Override
  public Behavior<Message> receive(TypedActorContext<Message> context, Message message) {
    return switch (message) {
      case Raft.Claimed(var rpc, var claim) ->
          raftContext.fence().admits(rpc.from(), claim) ? receive(context, rpc) : this;
      case Raft.IsBootstrapped question -> answer(question);
      case Raft.IsBootstrappedReply reply -> onReply(context, reply);
      case Raft.Propose propose -> keep(propose);
      case Raft.Read read -> keep(read);
      case BootstrapTimer.ASK_TICK -> ask();
      case BootstrapTimer.ANSWER_TIMEOUT -> follow(context);
      case Raft.Rpc _,
          Raft.Recovered _,
          Raft.Written _,
          Raft.DiskStall _,
          Raft.Applied _,
          Raft.EntriesRead _,
          Raft.Compaction _,
          Raft.ForLeader _,
          Raft.Timer _ ->
          this;
    };
  }

  /// Answers another member without data.
  private Behavior<Message> answer(Raft.IsBootstrapped question) {
    tell(raftContext, 0, membership, question, false);
    return this;
  }

  /// Answers whether the sender of the request has been a member before.
  ///
  /// @param membership the members that this one knows
  /// @param hasTakenPart whether this member has seen the sender vote or acknowledge entries
  static void tell(
      RaftContext raftContext,
      long term,
      Membership membership,
      Raft.IsBootstrapped question,
      boolean hasTakenPart) {
    boolean known = hasTakenPart || raftContext.bootstrap().known().test(question.from());
    raftContext
        .peers()
        .tell(
            question.from(),
            new Raft.IsBootstrappedReply(
                raftContext.self(), term, question.askId(), known, membership.members()));
  }

  private Behavior<Message> keep(Raft.Local message) {
    early.add(message);
    return this;
  }

  private Behavior<Message> onReply(
      TypedActorContext<Message> context, Raft.IsBootstrappedReply reply) {
    if (reply.askId() != askId) {
      return this;
    }
    highestTerm = Math.max(highestTerm, reply.term());
    answered.add(reply.from());
    if (reply.bootstrapped()) {
      onKnown(reply);
    }
    silent.remove(reply.from());
    if (silent.isEmpty()) {
      return follow(context);
    }
    if (hasLostData) {
      return this;
    }
    int heard = membership.peersOf(raftContext.self()).size() - silent.size();
    if (membership.quorum().isReachedBy(heard + 1)
        && !timers.isTimerActive(BootstrapTimer.ANSWER_TIMEOUT)) {
      timers.startSingleTimer(
          BootstrapTimer.ANSWER_TIMEOUT,
          BootstrapTimer.ANSWER_TIMEOUT,
          raftContext.settings().electionTimeout());
    }
    return this;
  }

  /// The flags of this member may name others than the cluster has now. The log of a peer that
  /// knows this member names the members whose answers it must wait for.
  private void onKnown(Raft.IsBootstrappedReply reply) {
    if (!raftContext.bootstrap().rejoins()) {
      throw LostData.knownTo(reply.from(), raftContext.self());
    }
    if (named.isEmpty()) {
      silent.clear();
    }
    named.addAll(reply.members());
    silent.addAll(named);
    silent.removeAll(answered);
    silent.remove(raftContext.self());
    if (!hasLostData) {
      hasLostData = true;
      timers.cancel(BootstrapTimer.ANSWER_TIMEOUT);
      publish("has lost its data, and waits until all others have answered");
    }
  }

  private Behavior<Message> follow(TypedActorContext<Message> context) {
    timers.cancel(BootstrapTimer.ASK_TICK);
    timers.cancel(BootstrapTimer.ANSWER_TIMEOUT);
    var state = new RaftState(raftContext, timers, recovered);
    if (hasLostData) {
      state.startAfterLoss(highestTerm + TERMS_SKIPPED);
    }
    return Recovering.follow(context, state, early);
  }

  /// The actors of a member stop together.
  @Override
  public Behavior<Message> receiveSignal(TypedActorContext<Message> context, Signal signal) {
    return FailTogether.onSignal(signal);
  }
}
