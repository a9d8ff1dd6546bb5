package simulation;

import actors.Applier;
import actors.ElectionCause;
import actors.Journal;
import actors.JournalStore;
import actors.Raft;
import actors.RaftContext;
import actors.RaftOutbox;
import actors.RaftSettings;
import actors.RaftStatus;
import actors.Recovering;
import actors.RoleName;
import actors.SimulatedJournalStore;
import actors.peers.Handshake;
import actors.peers.PeerAddresses;
import actors.peers.PeerMessage;
import actors.peers.RemovedFromCluster;
import actors.peers.SecondCluster;
import checkers.Property;
import com.google.common.collect.Maps;
import com.google.protobuf.MessageLite;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.jspecify.annotations.Nullable;
import sampo.api.ask.AskProtocol;
import sampo.config.ApplicationConf;
import sampo.config.Identity;
import sampo.etcd.etcdserverpb.MemberRemoveRequest;
import sampo.fixture.Defaults;
import sampo.history.ClockReading;
import sampo.memory.ClientMemory;
import sampo.monitoring.insight.DataIdentity;
import sampo.monitoring.insight.Insight;
import sampo.monitoring.metrics.Metrics;
import sampo.monitoring.metrics.PromotionMetrics;
import sampo.peerport.SimulatedPeerPort;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HistoryFence;
import sampo.raft.Lineage;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.raft.impairment.WithdrawalStatus;
import sampo.raft.journal.JournalEvent;
import sampo.raft.journal.LostData;
import sampo.raft.proposal.PendingReplies;
import sampo.raft.proposal.ProposalGate;
import sampo.raft.proposal.RequestIds;
import sampo.raft.proposal.TimeoutCause;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.PublishMember;
import sampo.service.Kv;
import sampo.service.Members;
import sampo.service.request.BulkReads;
import sampo.service.request.Caller;
import sampo.service.request.MemberContext;
import sampo.service.request.Permissions;
import sampo.service.request.RaftRequests;
import sampo.service.request.RequestLimits;
import sampo.startup.DataState;
import sampo.startup.Disk;
import sampo.startup.MemberRecord;
import sampo.startup.StartupFlags;
import sampo.state.apply.AlarmMachine;
import sampo.state.apply.AuthMachine;
import sampo.state.apply.MemberTable;
import sampo.state.apply.StateMachine;
import sampo.state.apply.WriterTable;
import sampo.state.auth.AuthStore;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.EventHistory;
import sampo.state.mvcc.RestoredRows;
import sampo.state.mvcc.RevisionBump;
import sampo.state.mvcc.Store;
import sampo.state.watch.Hub;
import sampo.state.watch.WatchLimits;

/// A running member in a [Life]: the shipped actors, store, peer filter and member service, wired
/// as in `MemberActors`. Unlike a [SimulatedMember], it is reached by its address, and has its ids
/// from its directory.
final class LifeMember implements SimulatedActor.Pace, RaftContext.Listener, Applier.Listener {

  private static final Weather CALM = Weather.calm(1, 1 << 20);
  private static final RequestLimits LIMITS =
      new RequestLimits(
          1 << 20,
          128,
          64,
          1 << 20,
          CALM.limits().minProposalWindow(),
          100,
          Duration.ofSeconds(5),
          Duration.ofSeconds(1));
  private static final WatchLimits WATCH_LIMITS =
      new WatchLimits(new EventHistory.Bounds(100, 1 << 16), 1 << 20, 2, 100);
  private static final PromotionMetrics PROMOTIONS = new PromotionMetrics(new Metrics());
  private static final String PEKKO = "pekko://sampo@";

  /// Few heartbeats, because they are most of the work.
  private static final RaftSettings RAFT =
      RaftSettings.of(
          ConfigFactory.parseString(
                  "sampo.raft { max-uncommitted-bytes = 1M, max-unapplied-bytes = 1M, log-memory ="
                      + " 1M }")
              .withFallback(ApplicationConf.load()),
          Duration.ofMillis(450),
          Duration.ofSeconds(1),
          RaftSettings.FirstElection.EARLY,
          1 << 20);

  final LifeDirectory directory;
  final Members members;
  final Kv kv;
  final Hub hub;
  RaftStatus status;
  boolean hasLostData;

  private final LifeHost host;
  private final Life life;
  private final MemberId id;
  private final StartupFlags flags;
  private final Identity.Basis basis;

  /// The time of a member without a peer port, for which its startup waits; else null.
  private final @Nullable EventQueue ownQueue;

  private final LeaseTable leases = new LeaseTable(LeaseListener.NONE);
  private final Store store;
  private final MemberTable table;
  private final PeerAddresses peers;
  private final SimulatedPeerPort port;
  private final PendingReplies replies;
  private final RaftRequests requests;
  private final SimulatedActor<Raft.Message> raft;
  private final SimulatedActor<Journal.Message> journal;
  private final SimulatedActor<Applier.Message> applier;
  private final SimulatedActor<Handshake.Message> handshake;
  private final TestInbox<JournalStore.Message> journalStore = TestInbox.create();
  private final SimulatedJournalStore events;
  private EntryId recoveredEnd = EntryId.ZERO;
  private Set<String> recorded = Set.of();
  private CompletableFuture<?> task = CompletableFuture.completedFuture(null);
  private boolean isFetching;
  private long archived;

  LifeMember(
      LifeHost host, StartupFlags flags, Identity.Basis basis, @Nullable EventQueue ownQueue) {
    this.host = host;
    this.life = host.life;
    this.flags = flags;
    this.basis = basis;
    this.ownQueue = ownQueue;
    directory = host.directory;
    id = directory.member;
    store = Store.open(directory.rows, Defaults.storeLimits(), leases);
    directory.revision = store.view().revision();
    table = MemberTable.of(store.rows(MemberTable.TABLE));
    var fence =
        new HistoryFence(
            life.random.nextLong() | 1, true, lastApplied(), store.termMarks(), store::lineage);
    peers = new PeerAddresses(directory.clusterId, addresses(stored()), fence);
    port = new SimulatedPeerPort(peers, id, table::isRemoved, table::areFirst);
    status =
        new RaftStatus(id, RoleName.RECOVERING, 0, null, 0, 0, 0, 0, List.of(), true, false, false);
    var behaviors = life.behaviors.of(host.slot);
    raft = new SimulatedActor<>(behaviors.raft(), this, this::collect);
    journal = new SimulatedActor<>(behaviors.journal(), this, this::collect);
    applier = new SimulatedActor<>(behaviors.applier(), this, this::collect);
    handshake = new SimulatedActor<>(life.behaviors.handshakeOf(host.slot), this, () -> {});
    var disk = new JournalDisk();
    events = new SimulatedJournalStore(directory.journal, CALM.journal(), disk, disk);
    var ids = new RequestIds(id.value(), life.random.nextLong() | 1, life.nextNumber() << 20);
    replies =
        new PendingReplies(ids, 64, LIMITS.requestTimeout(), TimeoutCause.UNKNOWN, life.queue::now);
    var context = context();
    requests = new RaftRequests(context, replies, raft::deliver);
    kv = new Kv(context, requests, () -> CompletableFuture.completedFuture(null));
    hub = new Hub(store, WATCH_LIMITS, this::nextTurn, ClientMemory.unlimited());
    var rules =
        new Members.Rules(
            true, 1, each -> status.voters().contains(each), this::runs, life::millis, PROMOTIONS);
    members = new Members(context, requests, () -> table.list(directory.first), rules);
  }

  private MemberContext context() {
    var time = new SimulatedTime(life.queue::now, this);
    return new MemberContext(
        directory.clusterId,
        id.value(),
        () -> status,
        store::view,
        new BulkReads(Runnable::run, 1, time),
        LIMITS,
        Permissions.open(),
        ClientMemory.unlimited(),
        Insight.off(),
        new WithdrawalStatus(),
        false,
        time);
  }

  private EntryId lastApplied() {
    return new EntryId(store.appliedIndex(), store.appliedTerm());
  }

  private Membership stored() {
    return table.membership() == null ? directory.first : Membership.of(table.membership());
  }

  private static Map<MemberId, String> addresses(Membership members) {
    return Maps.transformValues(
        members.peerUrls(), urls -> PEKKO + LifeDirectory.address(urls.getFirst()));
  }

  private boolean runs(MemberId peer) {
    return !host.cluster
        .those(each -> each.member != null && each.member.id.equals(peer))
        .isEmpty();
  }

  void start(boolean isForced) {
    leases.restore(store);
    var machine =
        new StateMachine(
            leases,
            AlarmMachine.of(List.of()),
            table,
            AuthMachine.restore(store, AuthStore.fresh()),
            WriterTable.of(store));
    journal.start(
        _ -> Journal.create(CALM.journal(), raft.ref(), this::send, journalStore.getRef()));
    var listeners = new Applier.Listeners(RaftOutbox.of(raft.ref()), replies, this);
    applier.start(_ -> Applier.create(store, machine, listeners));
    var context =
        new RaftContext(
            id,
            stored(),
            RAFT,
            this::send,
            journal.ref(),
            applier.ref(),
            this::fetchSnapshot,
            life.random,
            proposal -> ProposalGate.stamp(proposal, ClockReading.of(life.millis())),
            this,
            new RaftContext.Bootstrap(
                true, true, directory.hasLostJournal, isForced, table::hasJoined),
            peers.fence());
    raft.start(_ -> Recovering.create(context));
    var last = lastApplied();
    events.recover(
        new JournalStore.Applied(last, store.isAsInstalled(), table.membership()), raft::deliver);
    if (ownQueue == null) {
      handshake.start(_ ->
          Handshake.create(
              new Handshake.Context(id, peers, this::stake, () -> status.leader() != null),
              _ -> this::send));
      afterOwnTime(Life.SECOND / 4, this::tick);
    }
  }

  void close() {
    store.sync();
    directory.isRemoved |= table.isRemoved(id);
  }

  /// Reads the log and the store of a member, as `Core.startUnreachable` does.
  static LifeMember read(LifeHost host) {
    return runUntil(host, false, status -> status.role() != RoleName.RECOVERING);
  }

  /// Takes the steps of `ForcedCluster`.
  static void force(LifeHost host, long firstRevision, Runnable betweenSteps) {
    host.directory.clusterId = host.life.random.nextLong() | 1;
    runUntil(
        host,
        true,
        status -> status.role() == RoleName.LEADER && status.lastApplied() == status.lastIndex());
    betweenSteps.run();
    RevisionBump.apply(host.directory.rows, firstRevision);
    betweenSteps.run();
    read(host);
  }

  private static LifeMember runUntil(
      LifeHost host, boolean isForced, Predicate<RaftStatus> isDone) {
    var queue = new EventQueue();
    var member = new LifeMember(host, host.flags(), Identity.Basis.ASSUMED, queue);
    member.start(isForced);
    while (!isDone.test(member.status.withApplied(member.store.appliedIndex()))) {
      if (queue.now() > 10 * Life.SECOND) {
        throw Property.ADVICE_HELPS.violation(host + " does not continue alone: " + member.status);
      }
      queue.runUntil(queue.now() + Life.SECOND / 50);
    }
    member.close();
    return member;
  }

  // -- evidence

  private Handshake.Stake stake() {
    boolean isRead = status.role() != RoleName.RECOVERING;
    boolean hasNoEntry = isRead && status.lastIndex() == 0 && store.appliedIndex() == 0;
    return Handshake.Stake.of(
        basis == Identity.Basis.ASSUMED && hasNoEntry, isRead && status.term() == 0);
  }

  AskProtocol.@Nullable Answer respond() {
    return status.role() == RoleName.RECOVERING
        ? null
        : new AskProtocol.Done(members.membership().toByteString());
  }

  private boolean hasLog() {
    return status.lastIndex() > 0 && !hasLostData;
  }

  Disk.Inspected inspected() {
    var end = hasLog() ? recoveredEnd : lastApplied();
    var others = new TreeSet<String>();
    Maps.filterKeys(peers.named(), each -> !each.equals(id))
        .values()
        .forEach(each -> others.add(each.substring(PEKKO.length())));
    return new Disk.Inspected(
        end.index() == 0 ? null : stateAt(end, 0), directory.isComplete, others);
  }

  private DataState stateAt(EntryId end, long millis) {
    Lineage lineage = store.lineage();
    return new DataState(
        directory.clusterId,
        lineage.timeline(),
        lineage.bornMillis() > 0 ? lineage.timeline() : 0,
        end.term(),
        end.index(),
        store.view().revision(),
        lineage.bornMillis(),
        millis);
  }

  /// Empty before the first epoch.
  Optional<LifeLocation.Backup> backup() {
    var end = stateAt(lastApplied(), life.millis());
    return Optional.of(new LifeLocation.Backup(end, store.lineage(), directory.last))
        .filter(each -> !each.lineage().epochs().isEmpty());
  }

  boolean isReady() {
    return status.leader() != null && flags.name().equals(table.nameOf(id));
  }

  /// Whether a peer runs, and the two take each other's messages.
  boolean hears(MemberId peer) {
    return !peers.fence().divergedPeers().contains(peer)
        && !host.cluster
            .those(each ->
                each.member != null
                    && each.member.id.equals(peer)
                    && each.directory.clusterId == directory.clusterId)
            .isEmpty();
  }

  DataIdentity identity() {
    var diverged =
        peers.fence().divergedPeers().stream().map(each -> Long.toHexString(each.value()));
    return DataIdentity.of(store.lineage(), store.view().revision(), diverged.toList());
  }

  private boolean isDiverged() {
    return !peers.fence().divergedPeers().isEmpty();
  }

  // -- requests and tasks

  CompletableFuture<?> remove(MemberId member) {
    return members.remove(
        MemberRemoveRequest.newBuilder().setID(member.value()).build(),
        Caller.inside(Runnable::run));
  }

  private void tick() {
    afterOwnTime(Life.SECOND / 2, this::tick);
    requests.sweep();
    if (isDiverged()) {
      life.tally.add("reports of diverged peers");
      life.detail(() -> host + " reports diverged peers");
    }
    if (table.isRemoved(id)) {
      throw new RemovedFromCluster(id);
    }
    if (isReady()) {
      host.failure = null;
      if (flags.survivor() != null && flags.survivor().clusterId() == directory.clusterId) {
        directory.voided = flags.survivor().toString();
      }
      if (host.location != null && host.location.isWritable) {
        archive(host.location);
      }
    } else if (status.leader() != null && task.isDone()) {
      var self = PublishMember.newBuilder().setMemberId(id.value()).setName(flags.name());
      task = requests.propose(Proposal.newBuilder().setPublishMember(self), _ -> true);
    }
  }

  private void archive(LifeLocation location) {
    if (!recorded.isEmpty() && archived != store.appliedIndex()) {
      archived = store.appliedIndex();
      backup().ifPresent(location::add);
    }
    var now = LifeDirectory.addresses(directory.members);
    boolean isCurrent =
        recorded.equals(now)
            && location.records.stream()
                .anyMatch(each ->
                    each.clusterId() == directory.clusterId
                        && each.addresses().equals(now)
                        && each.unstarted().equals(unstarted()));
    if (task.isDone() && !isCurrent) {
      task = requests.confirm().thenRun(() -> record(location));
    }
  }

  private void record(LifeLocation location) {
    recorded = LifeDirectory.addresses(stored());
    long token = MemberRecord.hash(flags.cluster().token());
    location.add(
        new MemberRecord(
            directory.clusterId, token, recorded, unstarted(), directory.revision, life.millis()));
  }

  private Set<String> unstarted() {
    return members.list().stream()
        .filter(each -> each.getName().isEmpty())
        .map(each -> LifeDirectory.address(each.getPeerURLs(0)))
        .collect(Collectors.toSet());
  }

  // -- peers

  private void atPeer(MemberId to, Consumer<LifeMember> arrival) {
    String address = peers.members().get(to);
    if (address != null && ownQueue == null) {
      host.cluster.send(
          host,
          address.substring(PEKKO.length()),
          other -> Optional.ofNullable(other.member).ifPresent(arrival));
    }
  }

  private PeerMessage envelope(MemberId to, PeerMessage.Body body) {
    return new PeerMessage(peers.clusterId(), to, body).claiming(peers.fence().claimFor(to));
  }

  private boolean admits(PeerMessage message) {
    return peers.isOfPeer(message, id)
        && peers.fence().admits(message.body().from(), message.claim());
  }

  private void send(MemberId to, PeerMessage.Body body) {
    if (to.equals(id)) {
      raft.deliver((Raft.Rpc) body);
    } else {
      var message = envelope(to, body);
      atPeer(to, other -> other.receive(message, this));
    }
  }

  private void receive(PeerMessage message, LifeMember sender) {
    Object admitted = port.admit(message, refusal -> reply(sender, () -> sender.rejected(refusal)));
    if (admitted instanceof Raft.Message rpc) {
      raft.deliver(rpc);
    } else if (admitted instanceof Handshake.Message greeting) {
      handshake.deliver(greeting);
    } else {
      handshake.collect();
    }
  }

  private void reply(LifeMember to, Runnable arrival) {
    if (to.host.member == to) {
      host.cluster.send(host, to.host.address, _ -> arrival.run());
    }
  }

  private void rejected(Handshake.Refusal refusal) {
    life.tally.add("refusal " + refusal.reason());
    handshake.deliver(refusal);
  }

  private void fetchSnapshot(MemberId from) {
    if (!isFetching) {
      isFetching = true;
      afterOwnTime(Life.SECOND, () -> isFetching = false);
      var request = envelope(from, () -> id);
      atPeer(from, source -> source.sendStore(request, this));
    }
  }

  private void sendStore(PeerMessage request, LifeMember to) {
    if (admits(request)) {
      store.sync();
      var sent = directory.copy();
      long index = store.appliedIndex();
      var response = envelope(to.id, () -> id);
      reply(to, () -> to.install(response, sent, index));
    }
  }

  private void install(PeerMessage response, LifeDirectory sent, long index) {
    if (admits(response) && index > store.appliedIndex()) {
      life.count(host, "snapshots installed");
      host.cluster.checker.installs(host, sent.last);
      host.open(flags, null);
      var _ = new RestoredRows(sent.rows).adopt(index);
      directory.rows = sent.rows;
      directory.last = sent.last;
      directory.revision = sent.revision;
    }
  }

  // -- the actors

  @Override
  public void nextTurn(Runnable turn) {
    afterOwnTime(10_000, turn);
  }

  @Override
  public void afterOwnTime(long nanos, Runnable turn) {
    if (ownQueue != null) {
      ownQueue.after(nanos, turn);
    } else {
      host.after(nanos, () -> supervise(turn));
    }
  }

  private void supervise(Runnable turn) {
    try {
      turn.run();
    } catch (Handshake.RefusedByPeers | RemovedFromCluster | SecondCluster | LostData ended) {
      directory.isRemoved |= ended instanceof RemovedFromCluster;
      if (ended instanceof Handshake.RefusedByPeers && stake() == Handshake.Stake.NOTHING) {
        host.findCluster(flags);
      } else {
        host.exit(ended);
      }
    }
  }

  private void collect() {
    raft.collect();
    journal.collect();
    applier.collect();
    while (journalStore.hasMessages()) {
      events.receive(journalStore.receiveMessage());
      journal.collect();
    }
  }

  private final class JournalDisk
      implements SimulatedJournalStore.Disk, SimulatedJournalStore.Listener {
    @Override
    public void write(JournalEvent event, Runnable durable) {
      afterOwnTime(
          1_000_000,
          () -> {
            directory.journal.add(event);
            durable.run();
            collect();
          });
    }

    @Override
    public void delete(long lastNumber) {
      directory.journal.removeIf(event -> event.number() <= lastNumber);
    }

    @Override
    public void stored(List<Entry> entries) {}

    @Override
    public void compacted(EntryId base) {
      raft.deliver(new Raft.LogCompacted(base));
    }
  }

  @Override
  public void status(RaftStatus now) {
    status = now;
    boolean isRestored = store.appliedIndex() > 0 && store.appliedTerm() == 0;
    directory.isComplete = (hasLog() || isRestored) && !now.lacksSnapshot() && now.isMember();
  }

  @Override
  public void recovered(EntryId last) {
    recoveredEnd = last;
  }

  @Override
  public void lostData(boolean isLost) {
    hasLostData = isLost;
  }

  @Override
  public void members(Membership now) {
    peers.follow(addresses(now));
    directory.members = now;
  }

  @Override
  public void transition(MemberId member, RoleName role, long term, String what) {
    life.detail(() -> "%s %s@%d: %s".formatted(host, role, term, what));
    if (role == RoleName.LEADER) {
      host.cluster.checker.elected(host);
    }
  }

  @Override
  public void causesElection(long term, ElectionCause cause) {}

  @Override
  public void noVote(MemberId voter, MemberId candidate, long term, String why) {}

  @Override
  public void refused(MemberId from, Exception reason) {
    callbackFailed(reason);
  }

  @Override
  public void refused(EntryId entry, Throwable bug) {
    callbackFailed(bug);
  }

  @Override
  public void callbackFailed(Throwable cause) {
    life.fail(Property.NO_EXCEPTION, cause.toString());
  }

  @Override
  public void applied(Proposal proposal, @Nullable MessageLite response, long nanos) {
    if (proposal.hasPut()) {
      var value = proposal.getPut().getValue();
      directory.last = host.cluster.checker.applied(host, directory.last, value);
    }
  }

  @Override
  public void committed(long nanos) {
    directory.revision = store.view().revision();
  }
}
