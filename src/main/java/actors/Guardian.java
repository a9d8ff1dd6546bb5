package actors;

import actors.Guardian.Message;
import actors.peers.ClusterJoiner;
import actors.peers.Handshake;
import actors.peers.PeerAddresses;
import actors.peers.Peers;
import actors.peers.RemotePeers;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import sampo.history.WallClock;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.raft.journal.JournalSettings;
import sampo.raft.proposal.PendingReplies;
import sampo.raft.proposal.ProposalGate;
import sampo.state.apply.StateMachine;
import sampo.state.mvcc.Store;

/// The guardian of a member's actor system: starts the Raft actor with its children, and the
/// [ClusterJoiner].
///
/// When the Raft actor, the journal or the applier fails, all of them stop and the process ends.
/// None of them is restarted alone: a new Raft actor would receive confirmations of writes that an
/// earlier one has started. The next start of the process reads the state back from the disk.
public final class Guardian {

  /// The name of the Raft actor below the guardian.
  public static final String RAFT_NAME = "raft";

  /// The path of the Raft actor in the actor system of every member.
  public static final String RAFT_PATH = "/user/" + RAFT_NAME;

  private static final DispatcherSelector RAFT =
      DispatcherSelector.fromConfig("sampo.dispatchers.raft");
  private static final DispatcherSelector APPLIER =
      DispatcherSelector.fromConfig("sampo.dispatchers.applier");

  private Guardian() {}

  /// The messages of the guardian.
  public enum Message {
    /// Stops all actors of the member.
    STOP
  }

  /// The member, its cluster and its settings.
  ///
  /// @param dice the source of randomness for election timeouts
  public record Identity(
      MemberId self,
      Membership membership,
      PeerAddresses addresses,
      RaftSettings raft,
      JournalSettings journal,
      RaftContext.Bootstrap bootstrap,
      RandomGenerator dice) {}

  /// The replicated state that the applier changes, and the requests that wait for these changes.
  ///
  /// @param membership the last applied entry that names the members; null if none does
  public record State(
      Store store, StateMachine machine, PendingReplies replies, @Nullable Entry membership) {}

  /// The listeners of the actors. Each is called on the thread of its actor and must not block.
  ///
  /// @param sending called with each Raft message before it is sent
  public record Listeners(
      RaftContext.Listener raft,
      Peers<Raft.Rpc> sending,
      Applier.Listener applier,
      JournalStore.Listener journal) {}

  /// The connection between the actors and the rest of the process.
  ///
  /// @param leader the leader as this member knows it now; null while it knows none
  /// @param fetchSnapshot fetches a snapshot of a member's store, unless one is being fetched
  /// @param stake decides whether the member ends if peers reject it
  /// @param started called once, with the actors that receive requests from other threads
  /// @param assembled completes once the start creates no more actors. Until then the actor system
  ///   outlives a failure, so that the start gets far enough to repair its cause
  /// @param failed called with the reason when the member has to stop
  public record Context(
      State state,
      Listeners listeners,
      Supplier<@Nullable MemberId> leader,
      Consumer<MemberId> fetchSnapshot,
      Supplier<Handshake.Stake> stake,
      Consumer<Started> started,
      CompletionStage<?> assembled,
      Consumer<Throwable> failed) {}

  /// The actors that receive requests from other threads.
  public record Started(ActorRef<Raft.Message> raft, ActorRef<Applier.Message> applier) {}

  /// The behavior of the guardian.
  public static Behavior<Message> create(Identity identity, Context guardianContext) {
    return Behaviors.setup(context -> {
      var raft =
          context.spawn(
              FailTogether.part(
                  "the Raft actor", Raft.Message.class, raft(identity, guardianContext)),
              RAFT_NAME,
              RAFT);
      context.watch(raft);
      // On the thread of the sockets, its greetings wake no other one.
      context.watch(context.spawn(handshake(identity, guardianContext), Handshake.NAME, RAFT));
      var joiner = ClusterJoiner.create(identity.addresses(), guardianContext.leader());
      context.spawn(
          Behaviors.supervise(joiner).onFailure(SupervisorStrategy.restart()), "cluster-joiner");
      return Behaviors.receive(Message.class)
          .onMessageEquals(Message.STOP, Behaviors::stopped)
          .onSignal(
              ChildFailed.class,
              ended -> stop(context.getSelf(), guardianContext, ended.getCause()))
          .onSignal(
              Terminated.class,
              _ ->
                  stop(
                      context.getSelf(),
                      guardianContext,
                      new IllegalStateException("an actor of the member ended")))
          .build();
    });
  }

  private static Behavior<Message> stop(
      ActorRef<Message> self, Context guardianContext, Throwable reason) {
    guardianContext.failed().accept(reason);
    var _ = guardianContext.assembled().thenRun(() -> self.tell(Message.STOP));
    return Behaviors.same();
  }

  private static Behavior<Handshake.Message> handshake(Identity identity, Context member) {
    return Handshake.create(
        new Handshake.Context(
            identity.self(),
            identity.addresses(),
            member.stake(),
            () -> member.leader().get() != null));
  }

  private static Behavior<Raft.Message> raft(Identity identity, Context guardianContext) {
    return Behaviors.setup(context -> {
      var peers = peers(context, identity, guardianContext.listeners().sending());
      var applier = applier(context, guardianContext);
      guardianContext.started().accept(new Started(context.getSelf(), applier));
      return Recovering.create(
          new RaftContext(
              identity.self(),
              identity.membership(),
              identity.raft(),
              peers,
              journal(context, identity, peers, guardianContext),
              applier,
              guardianContext.fetchSnapshot(),
              identity.dice(),
              proposal -> ProposalGate.stamp(proposal, WallClock.SYSTEM.read()),
              guardianContext.listeners().raft(),
              identity.bootstrap(),
              identity.addresses().fence()));
    });
  }

  /// The Raft actors of all members, this one included. Messages to others are dropped.
  private static Peers<Raft.Rpc> peers(
      ActorContext<Raft.Message> raft, Identity identity, Peers<Raft.Rpc> sending) {
    var remote = RemotePeers.<Raft.Rpc>of(raft.getSystem(), identity.addresses(), RAFT_PATH);
    var self = raft.getSelf();
    identity.addresses().onBulkConnectionLost(to -> self.tell(new Raft.BulkConnectionLost(to)));
    return (to, message) -> {
      sending.tell(to, message);
      if (to.equals(identity.self())) {
        self.tell(message);
      } else {
        remote.tell(to, message);
      }
    };
  }

  private static ActorRef<Journal.Message> journal(
      ActorContext<Raft.Message> raft,
      Identity identity,
      Peers<Raft.Rpc> peers,
      Context guardianContext) {
    Store state = guardianContext.state().store();
    var last = new EntryId(state.appliedIndex(), state.appliedTerm());
    var membership = guardianContext.state().membership();
    var applied = new JournalStore.Applied(last, state.isAsInstalled(), membership);
    var listener = guardianContext.listeners().journal();
    var store =
        raft.spawn(
            JournalStore.create(identity.journal(), applied, raft.getSelf(), listener),
            "journal-store",
            RAFT);
    raft.watch(store);
    var journal =
        raft.spawn(
            FailTogether.part(
                JournalFailure.JOURNAL,
                Journal.Message.class,
                Journal.create(identity.journal(), raft.getSelf(), peers, store)),
            "journal",
            RAFT);
    raft.watch(journal);
    return journal;
  }

  private static ActorRef<Applier.Message> applier(
      ActorContext<Raft.Message> raft, Context guardianContext) {
    var state = guardianContext.state();
    var listeners =
        new Applier.Listeners(
            RaftOutbox.of(raft.getSelf()), state.replies(), guardianContext.listeners().applier());
    var applier =
        raft.spawn(
            FailTogether.part(
                "the applier",
                Applier.Message.class,
                Applier.create(state.store(), state.machine(), listeners)),
            "applier",
            APPLIER);
    raft.watch(applier);
    return applier;
  }
}
