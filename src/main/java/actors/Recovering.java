package actors;

import actors.Raft.Message;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ExtensibleBehavior;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import sampo.raft.journal.LostData;

/// The first behaviour of the Raft actor: it waits for the journal to be read. The member does not
/// know its term yet, so it ignores the messages of other members. Requests of its own clients are
/// kept for the next behaviour.
///
/// Next: [Follower], or [Bootstrapping] if the journal is new or lost.
public final class Recovering extends ExtensibleBehavior<Message> {

  private final RaftContext raftContext;
  private final TimerScheduler<Message> timers;
  private final List<Raft.Local> early = new ArrayList<>();

  private Recovering(RaftContext raftContext, TimerScheduler<Message> timers) {
    this.raftContext = raftContext;
    this.timers = timers;
  }

  /// The Raft actor of a member.
  public static Behavior<Message> create(RaftContext raftContext) {
    return Behaviors.withTimers(timers -> new Recovering(raftContext, timers));
  }

  @Override
  public Behavior<Message> receive(TypedActorContext<Message> context, Message message) {
    return switch (message) {
      case Raft.Recovered recovered -> onRecovered(context, recovered);
      case Raft.Propose propose -> keep(propose);
      case Raft.Read read -> keep(read);
      case Raft.Rpc _, Raft.Written _, Raft.DiskStall _, Raft.Applied _ -> this;
      case Raft.EntriesRead _, Raft.Compaction _, Raft.Claimed _ -> this;
      case Raft.ForLeader _, Raft.Timer _ -> this;
    };
  }

  /// The actors of a member stop together.
  @Override
  public Behavior<Message> receiveSignal(TypedActorContext<Message> context, Signal signal) {
    return FailTogether.onSignal(signal);
  }

  private Behavior<Message> keep(Raft.Local message) {
    early.add(message);
    return this;
  }

  private Behavior<Message> onRecovered(
      TypedActorContext<Message> context, Raft.Recovered recovered) {
    var entries = recovered.entries();
    raftContext
        .listener()
        .recovered(entries.isEmpty() ? recovered.start() : entries.getLast().id());
    var membership = recovered.membership(raftContext.membership());
    boolean hasPeers = !membership.peersOf(raftContext.self()).isEmpty();
    if (recovered.hasLostJournal() && !hasPeers) {
      throw LostData.ofJournal(recovered.lastApplied());
    }
    if (raftContext.bootstrap().isForced()
        && !Bootstrapping.hasLostJournal(raftContext, recovered)) {
      var state = state(recovered);
      state.giveOthersUp(raftContext.bootstrap().peerUrls());
      return follow(context, state, early);
    }
    boolean mayHaveVoted =
        raftContext.bootstrap().asksFirst() || Bootstrapping.hasLostJournal(raftContext, recovered);
    if (recovered.hasNoTerm() && hasPeers && mayHaveVoted) {
      return Bootstrapping.begin(raftContext, timers, recovered, early);
    }
    return follow(context, state(recovered), early);
  }

  /// Invariant: no entry of the log has a later term than the member. A snapshot can bring one,
  /// because its sender may have entered a later term since it offered the snapshot. In its old
  /// term the member would acknowledge the snapshot to a deposed leader, whose log is different.
  private RaftState state(Raft.Recovered recovered) {
    var state = new RaftState(raftContext, timers, recovered);
    if (recovered.base().term() > state.term()) {
      state.startTerm(recovered.base().term(), null, List.of());
    }
    return state;
  }

  /// Enters the first role and hands it the requests that arrived before.
  static Behavior<Message> follow(
      TypedActorContext<Message> context, RaftState state, List<Raft.Local> early) {
    Role follower = Follower.afterRecovery(state);
    for (Raft.Local message : early) {
      follower.receive(context, message);
    }
    state.publish(follower.name(), follower.leader());
    return follower;
  }
}
