package sampo.components;

import actors.Applier;
import actors.DiskWriter;
import actors.Guardian;
import actors.Lessor;
import actors.Raft;
import actors.RaftContext;
import actors.exchange.HashProtocol;
import actors.exchange.ReportProtocol;
import actors.peers.Handshake;
import actors.peers.JoinRequests;
import actors.snapshot.CommitLatency;
import actors.snapshot.SnapshotTransfer;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.random.RandomGeneratorFactory;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import sampo.api.ask.AskProtocol;
import sampo.config.HttpUrl;
import sampo.config.InvalidSettings;
import sampo.datadir.DataDirectory;
import sampo.peerport.InboundFilter;
import sampo.peerport.PeerContacts;
import sampo.peerport.PeerTraffic;
import sampo.peerport.RemotingClients;
import sampo.peerport.UnansweredHeartbeats;
import sampo.raft.MemberId;
import sampo.remoting.StalledConnections;

/// The running actor system of a member.
public record MemberActors(
    ActorSystem<Guardian.Message> system,
    ActorRef<Raft.Message> raft,
    ActorRef<Applier.Message> applier,
    PeerContacts contacts,
    StoreTransfers transfers) {

  /// How long a failed startup waits for its actors to stop.
  private static final Duration TERMINATION = Duration.ofSeconds(10);

  /// Starts the actors and the connections to peers. Recovery of the journal begins; it has ended
  /// once the status of the member says so.
  ///
  /// @param folder takes a snapshot of another member's store, if this member needs one
  /// @param assembled see [Guardian.Context]
  /// @param onFailure takes the actor system, for the caller to close if this or a later step fails
  public static MemberActors start(
      MemberComponents parts,
      DataDirectory folder,
      CompletionStage<?> assembled,
      CloseStack onFailure) {
    var config = parts.config();
    var heartbeats = unanswered(parts);
    var inboundFilter = inboundFilter(parts);
    var started = new CompletableFuture<Guardian.Started>();
    var transfer = new CompletableFuture<StoreTransfers>();
    var commits = new CommitLatency(parts.time()::nanoTime);
    Consumer<MemberId> fetchSnapshot =
        from -> transfer.thenAccept(transfers -> transfers.fetch(from));
    ActorSystem<Guardian.Message> system =
        ActorSystem.create(
            Guardian.create(
                identity(parts, folder),
                context(parts, heartbeats, commits, fetchSnapshot, started, assembled)),
            NodeConfig.SYSTEM,
            parts.certificates().setup(config, parts.peers()).withSetup(inboundFilter));
    onFailure.add(() -> stop(system));
    StalledConnections.abortAtEndOf(system);
    var actors = await(started, system, parts.status());
    transfer.complete(new StoreTransfers(parts, system, actors, folder.received(), commits));
    var contacts = PeerContacts.of(system);
    registerMetrics(parts, system, inboundFilter, heartbeats);
    parts
        .state()
        .files()
        .onStall(lasts -> {
          parts.status().noteStall(DiskWriter.STORE, lasts);
          actors.raft().tell(new Raft.DiskStall(DiskWriter.STORE, lasts));
        });
    return new MemberActors(system, actors.raft(), actors.applier(), contacts, transfer.join());
  }

  private static void registerMetrics(
      MemberComponents parts,
      ActorSystem<?> system,
      InboundFilter inboundFilter,
      UnansweredHeartbeats heartbeats) {
    RemotingClients.of(system).register(parts.instruments().registry());
    inboundFilter.refusals().register(parts.instruments().registry());
    PeerTraffic.of(system)
        .register(
            parts.instruments().registry(),
            () ->
                parts.peers().members().entrySet().stream()
                    .collect(Collectors.toMap(Map.Entry::getValue, Map.Entry::getKey)),
            heartbeats);
  }

  private static void stop(ActorSystem<Guardian.Message> system)
      throws ExecutionException, InterruptedException, TimeoutException {
    system.tell(Guardian.Message.STOP);
    system.getWhenTerminated().toCompletableFuture().get(TERMINATION.toSeconds(), TimeUnit.SECONDS);
  }

  private static Guardian.Started await(
      CompletableFuture<Guardian.Started> started, ActorSystem<?> system, MemberStatus status) {
    status.whenFailed(() -> started.cancel(false));
    var _ = system.getWhenTerminated().whenComplete((_, _) -> started.cancel(false));
    try {
      return started.join();
    } catch (CancellationException ended) {
      throw new InvalidSettings(status.explainFailure());
    }
  }

  /// The messages that the actors of this member take from other processes.
  private static InboundFilter inboundFilter(MemberComponents parts) {
    return new InboundFilter(
        parts.peers(),
        parts.settings().memberId(),
        parts.state().members()::isRemoved,
        () ->
            parts.status().hasNoEntry()
                || (parts.status().hasReplayed() && parts.state().members().areFirst()),
        Map.of(
            Guardian.RAFT_PATH, Raft.Rpc.class,
            Handshake.PATH, Handshake.Rpc.class,
            Lessor.PATH, Lessor.Rpc.class,
            HashProtocol.PATH, HashProtocol.Rpc.class,
            ReportProtocol.PATH, ReportProtocol.Rpc.class,
            SnapshotTransfer.PATH, SnapshotTransfer.Rpc.class),
        Map.of(
            AskProtocol.PATH,
            AskProtocol::isRequest,
            JoinRequests.PATH,
            JoinRequests.Join.class::isInstance));
  }

  private static UnansweredHeartbeats unanswered(MemberComponents parts) {
    return new UnansweredHeartbeats(parts.time()::nanoTime, parts.settings().electionTimeout());
  }

  private static Guardian.Identity identity(MemberComponents parts, DataDirectory folder) {
    var config = parts.config();
    return new Guardian.Identity(
        parts.settings().memberId(),
        parts.state().membership(parts.settings().initialCluster()),
        parts.peers(),
        config.raft(),
        config.journal(),
        new RaftContext.Bootstrap(
            true,
            config.file().getBoolean("sampo.raft.rejoin-after-loss"),
            folder.hasLostJournal(),
            parts.settings().service().membership().forceNewCluster(),
            parts.state().members()::hasJoined,
            parts.settings().initialAdvertisePeerUrls().stream().map(HttpUrl::text).toList()),
        RandomGeneratorFactory.of("L64X128MixRandom").create(new SecureRandom().nextLong()));
  }

  private static Guardian.Context context(
      MemberComponents parts,
      UnansweredHeartbeats heartbeats,
      CommitLatency commits,
      Consumer<MemberId> fetchSnapshot,
      CompletableFuture<Guardian.Started> started,
      CompletionStage<?> assembled) {
    var state = parts.state();
    var status = parts.status();
    var instruments = parts.instruments();
    instruments.applied().afterCommit(() -> commits.applied(state.store().appliedIndex()));
    return new Guardian.Context(
        new Guardian.State(
            state.store(),
            state.machine(parts.auth().store()),
            parts.replies(),
            state.members().membership()),
        new Guardian.Listeners(
            status,
            heartbeats::sent,
            instruments.applied(),
            (lastIndex, bytes, nanos) -> {
              instruments.disk().logged(bytes, nanos / 1e9);
              parts.insight().journal().written(lastIndex, nanos);
              commits.written(lastIndex, bytes, nanos);
            }),
        status::leader,
        fetchSnapshot,
        parts::stake,
        started::complete,
        assembled,
        status::fail);
  }

  /// Completes once the rows that compactions have removed so far are deleted from the disk.
  public CompletionStage<Void> swept() {
    var done = new CompletableFuture<Void>();
    applier.tell(new Applier.WhenSwept(() -> done.complete(null)));
    return done;
  }
}
