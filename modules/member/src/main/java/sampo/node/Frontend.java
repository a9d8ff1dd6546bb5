package sampo.node;

import actors.Lessor;
import actors.LessorState;
import actors.peers.JoinRequests;
import actors.peers.RemotePeers;
import actors.peers.RemovedFromCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import sampo.api.EventLoops;
import sampo.api.MemberServices;
import sampo.api.pekko.AskServer;
import sampo.autobackup.MemberBackups;
import sampo.backup.file.EtcdBackup;
import sampo.components.CloseStack;
import sampo.components.MemberAuth;
import sampo.components.MemberComponents;
import sampo.config.InvalidSettings;
import sampo.config.ThreadCount;
import sampo.datadir.StoredAges;
import sampo.etcd.etcdserverpb.AlarmRequest;
import sampo.etcd.etcdserverpb.Member;
import sampo.health.ImpairmentChecks;
import sampo.health.WaitingMembers;
import sampo.monitoring.insight.Delays;
import sampo.monitoring.metrics.ProcessMetrics;
import sampo.monitoring.metrics.PromotionMetrics;
import sampo.node.observe.ClientCertificates;
import sampo.node.observe.ClusterEvents;
import sampo.node.observe.EtcdLog;
import sampo.node.observe.InsightMetrics;
import sampo.node.observe.MemberInsight;
import sampo.node.observe.MemberMetrics;
import sampo.node.tasks.DiskCompaction;
import sampo.node.tasks.RequiredAuth;
import sampo.node.tasks.RootPasswordCheck;
import sampo.node.tasks.RootUser;
import sampo.node.tasks.SelfPublication;
import sampo.raft.MemberId;
import sampo.raft.proposal.wire.Proposal;
import sampo.service.CorruptionWatch;
import sampo.service.LeaderTransfers;
import sampo.service.Leases;
import sampo.service.Maintenance;
import sampo.service.Members;
import sampo.service.request.MemberContext;
import sampo.service.request.RaftRequests;
import sampo.service.request.RequestTimeouts;
import sampo.service.space.Compactor;
import sampo.service.space.Space;
import sampo.service.space.SpaceGuard;
import sampo.state.apply.RefusedEntries;
import sampo.state.auth.Passwords;
import sampo.state.watch.Hub;
import sampo.util.threads.Threads;
import sampo.util.threads.Worker;

/// The running services of a member, with their threads and ports.
public final class Frontend {

  /// Time between two checks for requests that have timed out.
  private static final Duration TIMEOUT_CHECKS = Duration.ofMillis(100);

  /// The time by which the ages of cached events and values are counted.
  private static final Duration CACHE_PERIOD = Duration.ofSeconds(10);

  private final MemberServices services;
  private final ClientPorts ports;
  private final Readiness readiness;
  private final CloseStack open;

  private Frontend(
      MemberServices services, ClientPorts ports, Readiness readiness, CloseStack open) {
    this.services = services;
    this.ports = ports;
    this.readiness = readiness;
    this.open = open;
  }

  /// Starts the services of a member, then opens its ports.
  ///
  /// @throws IOException if an address cannot be bound
  public static Frontend open(Core core) throws IOException {
    var open = new CloseStack();
    try {
      var frontend = open(core, open);
      frontend.threads().forEach(threads -> threads.broken().exceptionally(core::end));
      return frontend;
    } catch (IOException | RuntimeException | Error failed) {
      open.close();
      throw failed;
    }
  }

  private static Frontend open(Core core, CloseStack open) throws IOException {
    var parts = core.parts();
    var passwords = open.add(startPasswords(parts));
    var member = parts.context(startBulkReads(parts, open));
    var compaction = DiskCompaction.of(parts);
    var space = spaceGuard(core, member, compaction, open);
    var requests = requests(core, member, space);
    var transfers = new LeaderTransfers(member, core.actors().raft()::tell, parts.time()::nanoTime);
    var hub = hub(parts, member);
    var maintenance = maintenance(parts, member.clusterId(), transfers, compaction);
    var services =
        MemberServices.of(
            new MemberServices.Context(
                member,
                requests,
                core.actors()::swept,
                parts.instruments().applied(),
                hub,
                parts.settings().service().watch().progressNotifyInterval(),
                startLessor(core, requests),
                members(parts),
                memberRules(parts),
                maintenance,
                passwords,
                parts.settings().service().backups().absoluteLocation()));
    open.add(services.watches());
    var timeouts = open.add(startTimeouts(core, requests, services, transfers));
    timeouts.with("the return of disk space", compaction::tick);
    releaseCaches(parts, hub, timeouts);
    var insight = observe(parts, hub, delays(member, requests, hub, passwords), space, timeouts);
    open.add(requests::stop);
    core.checks().startPeriodicChecks(alarms(parts, member, requests));
    startBackups(parts, member, requests, services, open);
    timeouts.with("the quota", () -> space.tick(requests)); // compactions wait for the archive
    requireRootUser(core, member, services, passwords, timeouts);
    serveRemoting(core.actors().system(), member, services, insight.waiting());
    register(parts, member, requests, maintenance.size(), services.maintenance(), hub);
    var ports = open.add(ClientPorts.open(parts, member, services, certificates(parts, timeouts)));
    return new Frontend(services, ports, becomeReady(core, member, requests, timeouts), open);
  }

  private static ExecutorService startBulkReads(MemberComponents parts, CloseStack open) {
    var pool = Threads.pool("bulk-reads", ThreadCount.BULK_READS.in(parts.config().file()));
    open.add(pool::shutdown);
    return pool;
  }

  private static Hub hub(MemberComponents parts, MemberContext member) {
    var catchUp = member.bulkReads().background();
    return new Hub(parts.state().store(), parts.config().watch(), catchUp, member.memory());
  }

  /// A cache that kept all that fits would take most of the heap of an ordinary member.
  private static void releaseCaches(MemberComponents parts, Hub hub, RequestTimeouts timeouts) {
    timeouts
        .every("the release of old events", CACHE_PERIOD, hub::releaseOldEvents)
        .every("the release of unread values", CACHE_PERIOD, parts.state().store()::ageValueCache);
  }

  private static SpaceGuard spaceGuard(
      Core core, MemberContext member, DiskCompaction files, CloseStack open) {
    var parts = core.parts();
    var config = parts.config();
    var store = parts.state().store();
    var archive =
        new Compactor.Archive() {
          @Override
          public long restorable() {
            return store.tail().restorable();
          }

          @Override
          public void expedite(long revision) {
            store.tail().expedite(revision);
          }
        };
    var ages = new StoredAges(config.memberDir());
    var thread = open.add(Worker.start("auto-compaction", parts.time()));
    return new SpaceGuard(
        member,
        parts.quota(member),
        new Space(config.quota(), config.memory().indexLimit(), parts.state().leases()::memory),
        parts.settings().service().space(),
        new Compactor.Sources(store, core.actors()::swept, archive, files.on(parts), ages, thread));
  }

  private static RaftRequests requests(Core core, MemberContext member, SpaceGuard space) {
    var parts = core.parts();
    var requests = new RaftRequests(member, parts.replies(), core.actors().raft()::tell, space);
    parts.status().whenFailed(requests::stop);
    core.failures().raiseThrough(requests);
    return requests;
  }

  private static void requireRootUser(
      Core core,
      MemberContext member,
      MemberServices services,
      Passwords passwords,
      RequestTimeouts timeouts) {
    var parts = core.parts();
    var root =
        RootUser.of(
            parts.settings().security().auth(),
            parts.config().file(),
            services.auth(),
            member.permissions());
    String ifDisabled = parts.settings().security().auth().ifDisabled();
    if (root != null) {
      timeouts.with("enabling authentication", root::tick);
    } else if (!ifDisabled.isEmpty()) {
      var check =
          new RequiredAuth(
              services.auth(),
              member.permissions(),
              () -> core.end(new InvalidSettings(ifDisabled)));
      timeouts.with("checking authentication", check::tick);
    }
    String file = parts.settings().security().auth().effectivePasswordFile(parts.config().file());
    if (!file.isEmpty()) {
      var check = new RootPasswordCheck(Path.of(file), member.permissions(), passwords);
      parts.instruments().checks().add(check);
    }
  }

  private static ClientCertificates certificates(MemberComponents parts, RequestTimeouts timeouts) {
    var clients = new ClientCertificates(parts, members(parts));
    timeouts.every("the renewals of clients", ClientCertificates.INTERVAL, clients::tick);
    return clients;
  }

  private static Readiness becomeReady(
      Core core, MemberContext member, RaftRequests requests, RequestTimeouts timeouts) {
    var parts = core.parts();
    var publication =
        new SelfPublication(
            parts.settings(),
            parts.state().members(),
            parts.state().store()::lineage,
            requests,
            parts.time()::nanoTime);
    var table = parts.state().members();
    var self = new MemberId(member.memberId());
    BooleanSupplier isServing =
        () ->
            (!member.isLearner() || table.isLearner(self)) && member.permissions().servesClients();
    var readiness =
        new Readiness(
            () -> publication.isComplete() && isServing.getAsBoolean(), requests::confirm);
    timeouts
        .with("the publication of client URLs", publication::tick)
        .with("the first linearizable read", readiness::tick);
    var events = ClusterEvents.of(parts, members(parts));
    var _ = readiness.whenReady().thenRun(events::begin);
    timeouts.with("the events of the cluster", events::tick);
    if (parts.config().file().getBoolean("sampo.log.etcd-lines")) {
      timeouts.with("the lines of etcd's log", etcdLog(core, publication)::tick);
    }
    return readiness;
  }

  private static EtcdLog etcdLog(Core core, SelfPublication publication) {
    var parts = core.parts();
    var store = parts.state().store();
    return new EtcdLog(
        parts.settings(),
        new EtcdLog.State(
            parts.status()::status,
            members(parts),
            parts.leaderHistory()::isConnected,
            parts.state().alarms()::raised,
            publication::isComplete,
            () -> parts.state().members().isRemoved(parts.settings().memberId()),
            () -> store.view().compactRevision(),
            core.actors()::swept));
  }

  /// Serves the processes that reach this member by Pekko remoting, but are no members.
  private static void serveRemoting(
      ActorSystem<?> system,
      MemberContext member,
      MemberServices services,
      WaitingMembers waiting) {
    AskServer.start(system, services, member.memory().calls(), waiting::accept);
    JoinRequests.start(system, services.members()::join);
  }

  /// Starts the thread that saves backups by schedule, if there is a folder for them.
  private static void startBackups(
      MemberComponents parts,
      MemberContext member,
      RaftRequests requests,
      MemberServices services,
      CloseStack open) {
    if (parts.settings().service().backups().location() != null) {
      var self = SelfPublication.of(parts.settings());
      var backups = open.add(MemberBackups.start(parts, member, requests, self, members(parts)));
      services.history().saveBackupsWith(backups::request);
    }
  }

  private static Delays delays(
      MemberContext member, RaftRequests requests, Hub hub, Passwords passwords) {
    return new Delays(
        Map.of(
            Delays.Queue.PROPOSALS, requests::backlog,
            Delays.Queue.BULK_READS, member.bulkReads()::backlog,
            Delays.Queue.WATCH_CATCH_UP, hub::catchUpBacklog,
            Delays.Queue.RESPONSE_MEMORY, member.memory().calls()::backlog,
            Delays.Queue.REQUEST_MEMORY, member.memory().requests().budget()::backlog,
            Delays.Queue.PASSWORDS, passwords::backlog),
        member.time()::nanoTime);
  }

  /// Begins to measure the load of the member, for its reports and metrics.
  private static MemberInsight observe(
      MemberComponents parts, Hub hub, Delays delays, SpaceGuard space, RequestTimeouts timeouts) {
    InsightMetrics.register(parts, delays);
    var insight = new MemberInsight(parts, hub, delays, members(parts), space::prefixes);
    insight.addTo(parts.instruments().reports());
    parts.instruments().checks().add(space::addTo);
    timeouts.with("the history of the load", insight::tick);
    return insight;
  }

  private static Passwords startPasswords(MemberComponents parts) {
    return MemberAuth.startPasswords(parts.settings().security().auth(), parts.config().file());
  }

  private static Supplier<List<Member>> members(MemberComponents parts) {
    var first = parts.settings().initialCluster().membership();
    return () -> parts.state().members().list(first);
  }

  private static Members.Rules memberRules(MemberComponents parts) {
    var settings = parts.settings().service().membership();
    return new Members.Rules(
        settings.strictReconfigCheck(),
        settings.maxLearners(),
        member -> parts.status().status().voters().contains(member),
        parts.leaderHistory()::isConnected,
        parts.time()::millis,
        new PromotionMetrics(parts.instruments().registry()));
  }

  private static void register(
      MemberComponents parts,
      MemberContext member,
      RaftRequests requests,
      Maintenance.StoreSize size,
      Maintenance maintenance,
      Hub hub) {
    var metrics = parts.instruments().registry();
    MemberMetrics.register(metrics, member, requests, parts.replies());
    MemberMetrics.register(metrics, size, parts::indexBytes, parts.config().memory().indexLimit());
    MemberMetrics.register(metrics, maintenance);
    MemberMetrics.register(metrics, hub);
    MemberMetrics.register(metrics, parts.settings().service().integrity());
    ProcessMetrics.register(metrics);
  }

  private static Maintenance.Context maintenance(
      MemberComponents parts,
      long clusterId,
      LeaderTransfers transfers,
      DiskCompaction compaction) {
    var store = parts.state().store();
    long started = store.appliedIndex();
    var size =
        new Maintenance.StoreSize(
            parts::bytesOnDisk, () -> store.view().liveBytes(), parts.config().quota());
    return new Maintenance.Context(
        size,
        parts.state().alarms()::raised,
        parts.state().alarms()::effective,
        () -> problems(parts, started),
        transfers,
        () -> new EtcdBackup(store, clusterId),
        parts.config().file().getDuration("sampo.limits.snapshot-patience"),
        parts.instruments().applied(),
        compaction);
  }

  /// The problems besides the alarms: missing votes and refused entries.
  private static List<String> problems(MemberComponents parts, long started) {
    var all = new ArrayList<>(parts.status().errors());
    all.addAll(RefusedEntries.after(parts.state().store(), started));
    return all;
  }

  /// Starts the actor that renews and expires leases.
  private static Leases.Context startLessor(Core core, RaftRequests requests) {
    var parts = core.parts();
    var actors = core.actors();
    var leases = parts.state().leases();
    var context =
        new LessorState.Context(
            parts.status()::status,
            leases,
            parts.instruments().leases(),
            RemotePeers.of(actors.system(), parts.peers(), Lessor.PATH),
            requests::confirm,
            actors.raft()::tell,
            parts.time()::nanoTime,
            parts.replies()::newPositiveId);
    var limits = parts.config().leases();
    var lessor = Lessor.start(actors.system(), self -> new LessorState(context, limits, self));
    leases.onChange(ids -> lessor.tell(new Lessor.Changed(ids)));
    return new Leases.Context(
        leases,
        lessor::tell,
        parts.replies()::newPositiveId,
        parts.config().file().getInt("sampo.lease.max-waiting-per-stream"));
  }

  /// Starts the thread that ends requests after their timeout. Other periodic work runs on it too.
  private static RequestTimeouts startTimeouts(
      Core core, RaftRequests requests, MemberServices services, LeaderTransfers transfers) {
    var parts = core.parts();
    var self = parts.settings().memberId();
    return RequestTimeouts.start(requests, parts.leaderHistory(), TIMEOUT_CHECKS)
        .with("the check for impairments", new ImpairmentChecks(parts, core.actors())::tick)
        .with("the transfer of leadership", transfers::observe)
        .with(
            "the end of stalled snapshots",
            () -> services.maintenance().tick(parts.time().nanoTime()))
        .with("the logins without a leader", () -> services.auth().tick(parts.time().nanoTime()))
        .with("the removal of this member", () -> endIfRemoved(core, self));
  }

  /// Ends a member that was removed, a second later, so that its clients still get their answers
  /// (as etcd does).
  private static void endIfRemoved(Core core, MemberId self) {
    if (core.parts().state().members().isRemoved(self)) {
      var _ =
          core.parts()
              .time()
              .schedule(
                  Duration.ofSeconds(1),
                  ForkJoinPool.commonPool(),
                  () -> core.end(new RemovedFromCluster(self)));
    }
  }

  private static CorruptionWatch.Alarms alarms(
      MemberComponents parts, MemberContext member, RaftRequests requests) {
    return new CorruptionWatch.Alarms(
        member::isLeader,
        () -> parts.state().alarms().isDamaged(parts.settings().memberId().value()),
        parts.state().alarms()::raised,
        request -> requests.propose(proposal(request), Function.identity()));
  }

  /// An alarm that names no member forbids all members to write.
  private static Proposal.Builder proposal(AlarmRequest request) {
    return request.getMemberID() == 0
        ? Proposal.newBuilder().setFoundAlarm(request)
        : Proposal.newBuilder().setDamagedMember(request);
  }

  /// The services of the member, to be called without a network.
  public MemberServices services() {
    return services;
  }

  /// Completes when the member has a leader and a quorum, and its client URLs are in the cluster's
  /// member list. Never completes if the member stops before.
  public CompletableFuture<Void> whenReady() {
    return readiness.whenReady();
  }

  /// The addresses at which gRPC is served, such as `127.0.0.1:2379`.
  public List<String> addresses() {
    return ports.addresses();
  }

  /// The threads of the ports.
  List<EventLoops> threads() {
    return ports.threads();
  }

  /// Closes the ports, then stops the services.
  ///
  /// @param grace how long calls in flight may take
  public void close(Duration grace) {
    ports.shutdown(grace);
    open.close();
  }
}
