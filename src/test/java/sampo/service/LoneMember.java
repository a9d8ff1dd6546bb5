package sampo.service;

import actors.Lessor;
import actors.LessorState;
import actors.Raft;
import actors.RaftStatus;
import actors.RoleName;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import sampo.api.MemberServices;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.AlarmMember;
import sampo.etcd.etcdserverpb.Member;
import sampo.memory.ClientMemory;
import sampo.metrics.Metrics;
import sampo.metrics.PromotionMetrics;
import sampo.raft.MemberId;
import sampo.raft.proposal.PendingReplies;
import sampo.raft.proposal.ReadBatch;
import sampo.raft.proposal.RequestIds;
import sampo.raft.proposal.wire.Proposal;
import sampo.service.locks.Elections;
import sampo.service.locks.Locks;
import sampo.service.request.BulkReads;
import sampo.service.request.LeaderHistory;
import sampo.service.request.MemberContext;
import sampo.service.request.Permissions;
import sampo.service.request.Quota;
import sampo.service.request.RaftRequests;
import sampo.service.request.RequestLimits;
import sampo.service.request.RequestTimeouts;
import sampo.state.apply.AlarmMachine;
import sampo.state.apply.AuthMachine;
import sampo.state.apply.MemberTable;
import sampo.state.apply.StateMachine;
import sampo.state.apply.WriterTable;
import sampo.state.auth.AuthStore;
import sampo.state.auth.Passwords;
import sampo.state.backup.EtcdBackup;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.lease.LeaseTimes;
import sampo.state.mvcc.EventHistory;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreLimits;
import sampo.state.watch.Hub;
import sampo.state.watch.WatchLimits;
import sampo.storage.MemoryBackend;

/// A member for unit tests. Its log is a single thread that applies proposals immediately to a real
/// store. [#fallSilent] simulates the loss of the quorum.
public final class LoneMember implements AutoCloseable {

  public static final long CLUSTER_ID = 0xcafe;
  public static final MemberId SELF = new MemberId(0xbeefL);

  /// The most large reads that may wait for a thread.
  static final int MAX_WAITING_READS = 1000;

  private static final long MAX_INDEX_BYTES = 1 << 30;

  static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(60);

  private final LeaseTable leases = new LeaseTable(LeaseListener.NONE);
  private final Store store = Store.open(new MemoryBackend(), StoreLimits.defaults(), leases);
  private final ScheduledExecutorService log = Executors.newSingleThreadScheduledExecutor();
  private final ExecutorService bulkReads = Executors.newSingleThreadExecutor();
  private final LinkedBlockingQueue<Raft.Local> held = new LinkedBlockingQueue<>();
  private final PendingReplies pending;
  private final RaftRequests raftRequests;
  private final RequestTimeouts timeouts;
  private final LessorState lessor;
  private final MemberContext context;
  private final Hub hub;
  private final MemberServices services;
  private long index;
  private final AlarmMachine switched = new AlarmMachine();
  private final AuthStore authStore = AuthStore.fresh();
  private final Passwords passwords = new Passwords(new Passwords.Limits(4, 1, 100, 100));
  private final StateMachine machine =
      new StateMachine(
          leases,
          switched,
          new MemberTable(),
          AuthMachine.restore(store, authStore),
          WriterTable.of(store));
  private final Quota quota;
  private final ConcurrentLinkedQueue<Raft.Local> told = new ConcurrentLinkedQueue<>();
  private volatile boolean silent;
  private volatile boolean readsAtOnce;
  private volatile long room = Long.MAX_VALUE;
  private volatile long indexFactor = 1;
  private volatile boolean hearsOthers;
  private volatile long skippedNanos;
  private final AtomicInteger tidied = new AtomicInteger();
  private volatile List<AlarmMember> alarms = List.of();
  private volatile CompletableFuture<Void> scrub = CompletableFuture.completedFuture(null);
  private volatile RaftStatus status;

  public LoneMember() {
    this(RequestLimits.defaults());
  }

  public LoneMember(RequestLimits limits) {
    this(limits, Quota.Bounds.NONE);
  }

  public LoneMember(RequestLimits limits, Quota.Bounds bounds) {
    this(limits, bounds, ClientMemory.unlimited());
  }

  public LoneMember(RequestLimits limits, Quota.Bounds bounds, ClientMemory memory) {
    status = status(SELF, List.of(SELF), 0, 0);
    context =
        new MemberContext(
            CLUSTER_ID,
            SELF.value(),
            () -> status,
            store::view,
            new BulkReads(this::readInBulk, MAX_WAITING_READS),
            limits,
            new Permissions(authStore, authStore.tokens()),
            memory);
    var window = new EventHistory.Bounds(1000, 128 << 10);
    hub = new Hub(store, new WatchLimits(window, limits.maxMessageBytes(), 4, 1000), bulkReads);
    var leaderHistory =
        new LeaderHistory(
            () -> status,
            LeaderHistory.Connections.UNKNOWN,
            limits.electionTimeout(),
            System::nanoTime);
    pending =
        new PendingReplies(
            new RequestIds(SELF.value(), System.currentTimeMillis()),
            limits.maxPending(),
            limits.requestTimeout(),
            leaderHistory,
            System::nanoTime);
    quota = quota(bounds, context);
    raftRequests = new RaftRequests(context, pending, this::tell, quota);
    var transfers = new LeaderTransfers(context, told::add, System::nanoTime);
    services = services(transfers);
    timeouts =
        RequestTimeouts.start(raftRequests, leaderHistory, Duration.ofMillis(10))
            .with("transfers", transfers::observe)
            .with("the quota", () -> quota.tick(raftRequests));
    lessor = lessor(limits);
    leases.onChange(ids -> tell(new Lessor.Changed(ids)));
    var _ =
        log.scheduleWithFixedDelay(
            () -> lessor.receive(Lessor.Timer.TICK), 10, 10, TimeUnit.MILLISECONDS);
  }

  private MemberServices services(LeaderTransfers transfers) {
    return MemberServices.of(
        new MemberServices.Context(
            context,
            raftRequests,
            () -> scrub,
            _ -> {},
            hub,
            Watches.MIN_PROGRESS_INTERVAL,
            new Leases.Context(leases, this::tell, pending::newPositiveId, 4),
            () -> List.of(member(-1, "last"), member(3, "first"), member(SELF.value(), "self")),
            new Members.Rules(
                false, 1, _ -> true, _ -> true, () -> 0, new PromotionMetrics(new Metrics())),
            new Maintenance.Context(
                new Maintenance.StoreSize(() -> 4096, () -> 1024, 2L << 30),
                () -> alarms.isEmpty() ? switched.raised() : alarms,
                () -> alarms.isEmpty() ? switched.effective() : alarms,
                List::of,
                transfers,
                () -> new EtcdBackup(store),
                SNAPSHOT_TIMEOUT,
                (_, _) -> {},
                tidied::incrementAndGet),
            passwords,
            ""));
  }

  private Quota quota(Quota.Bounds bounds, MemberContext member) {
    return new Quota(
        member,
        bounds,
        () -> store.view().liveBytes(),
        new Quota.IndexMemory(() -> store.view().indexBytes() * indexFactor, MAX_INDEX_BYTES),
        bytes -> bytes <= room,
        new Quota.Alarms(switched::raised, switched::foundByMembers),
        _ -> hearsOthers,
        () -> System.nanoTime() + skippedNanos);
  }

  private LessorState lessor(RequestLimits limits) {
    return new LessorState(
        new LessorState.Context(
            () -> status,
            leases,
            LeaseListener.NONE,
            (_, _) -> {},
            raftRequests::confirm,
            this::tell,
            System::nanoTime,
            pending::newPositiveId),
        new LessorState.Limits(
            LeaseTimes.defaults(limits.electionTimeout()),
            limits.requestTimeout(),
            Duration.ofMillis(50),
            1000),
        this::tell);
  }

  private void tell(Lessor.Message message) {
    log.execute(() -> lessor.receive(message));
  }

  public MemberContext context() {
    return context;
  }

  public RaftRequests raftRequests() {
    return raftRequests;
  }

  public PendingReplies pending() {
    return pending;
  }

  public MemberServices services() {
    return services;
  }

  public Kv kv() {
    return services.kv();
  }

  public Watches watches() {
    return services.watches();
  }

  public Hub hub() {
    return hub;
  }

  public Leases leases() {
    return services.leases();
  }

  public Locks locks() {
    return services.locks();
  }

  public Elections elections() {
    return services.elections();
  }

  public Members members() {
    return services.members();
  }

  public Auth auth() {
    return services.auth();
  }

  AuthStore authStore() {
    return authStore;
  }

  public Maintenance maintenance() {
    return services.maintenance();
  }

  /// From now on, applies no proposals and serves no linearizable reads.
  public synchronized void fallSilent() {
    silent = true;
  }

  /// Continues after [#fallSilent], beginning with the messages that have arrived since. Reads come
  /// last, so that their order does not depend on whether the lessor has begun one.
  public void goOn() {
    var reads = new ArrayList<Raft.Local>();
    synchronized (this) {
      silent = false;
      for (var message = held.poll(); message != null; message = held.poll()) {
        if (message instanceof Raft.Read) {
          reads.add(message);
        } else {
          tell(message);
        }
      }
    }
    reads.forEach(this::tell);
  }

  /// Loses the proposals that wait for [#goOn], and lets their requests time out.
  public void loseHeldProposals() {
    for (var message : List.copyOf(held)) {
      if (message instanceof Raft.Propose(var source) && held.remove(message)) {
        source
            .get()
            .awaited()
            .forEach(lost -> pending.fail(parse(lost), EtcdError.TIMEOUT.exception()));
      }
    }
  }

  public void loseLeader() {
    status = status(null, List.of(SELF), 0, 0);
  }

  public void becomeLearner() {
    status = status(new MemberId(1), List.of(new MemberId(1)), 0, 0);
  }

  /// Removes the member from the cluster. Its process has not ended yet.
  public void remove() {
    var others = List.of(new MemberId(1));
    status =
        new RaftStatus(SELF, RoleName.FOLLOWER, 4, null, 0, 0, 0, 1, others, false, false, false);
  }

  /// From now on, the disk completes no write.
  public void stallDisk() {
    status =
        new RaftStatus(
            SELF, RoleName.LEADER, 4, SELF, 0, 0, 0, 1, List.of(SELF), true, false, true);
  }

  public void fallBehind(long committed) {
    status = status(SELF, List.of(SELF), committed, 0);
  }

  public void follow(MemberId leader) {
    status = status(leader, List.of(SELF, leader), 0, 0);
  }

  public void leadWith(MemberId other) {
    status = status(SELF, List.of(SELF, other), 0, 0);
  }

  /// From now on, the disk has room for this many bytes only.
  public void leaveRoom(long bytes) {
    room = bytes;
  }

  /// Deletes all compacted revisions from the store.
  public void scrub() {
    CompletableFuture.runAsync(
            () -> {
              while (store.compactSlice(100)) {}
            },
            log)
        .join();
  }

  /// Blocks the thread for bulk reads until `until` completes.
  public void occupyBulkReads(CompletableFuture<Void> until) {
    bulkReads.execute(until::join);
  }

  /// Checks the quota now.
  public void tendQuota() {
    quota.tick(raftRequests);
  }

  /// Checks the quota as if the member had started so much earlier.
  public void tendQuotaAfter(Duration time) {
    skippedNanos = time.toNanos();
    tendQuota();
  }

  /// Gives the index of keys only this many bytes of memory.
  public void limitIndexMemory(long bytes) {
    indexFactor = MAX_INDEX_BYTES / bytes;
  }

  /// Connects the other members, or disconnects them.
  public void hearOthers(boolean connected) {
    hearsOthers = connected;
  }

  public Store store() {
    return store;
  }

  /// The messages to the Raft actor, except proposals and reads.
  public List<Raft.Local> told() {
    return List.copyOf(told);
  }

  /// How many times the member was asked to free disk space.
  public int tidied() {
    return tidied.get();
  }

  public void raise(AlarmMember... raised) {
    alarms = List.of(raised);
  }

  public void scrubUntil(CompletableFuture<Void> done) {
    scrub = done;
  }

  /// The number of messages that wait for [#goOn].
  public int heldMessages() {
    return held.size();
  }

  /// The number of notifications about new proposals that wait for [#goOn]. Notifications about
  /// reads do not count, because the lessor can send one at any time.
  public long heldProposals() {
    return held.stream().filter(Raft.Propose.class::isInstance).count();
  }

  @Override
  public void close() {
    timeouts.close();
    services.watches().close();
    raftRequests.stop();
    log.shutdown();
    bulkReads.shutdown();
    passwords.close();
  }

  /// From now on each read is done before its caller goes on, as a fast member may do.
  public void readAtOnce() {
    readsAtOnce = true;
  }

  private void readInBulk(Runnable read) {
    if (readsAtOnce) {
      read.run();
    } else {
      bulkReads.execute(read);
    }
  }

  private void tell(Raft.Local message) {
    if (readsAtOnce && message instanceof Raft.Read read) {
      read.source().get().serve();
      return;
    }
    if (holds(message)) {
      return;
    }
    log.execute(
        () -> {
          switch (message) {
            case Raft.Propose propose -> apply(propose.source().get().awaited());
            case Raft.ProposeAsLeader propose -> apply(propose.proposals());
            case Raft.Read read -> takeUnlessSilent(read).ifPresent(ReadBatch::serve);
            default -> throw new IllegalArgumentException("unexpected " + message);
          }
        });
  }

  private synchronized boolean holds(Raft.Local message) {
    return silent && held.add(message);
  }

  /// A notification from before [#fallSilent] must not serve the reads that have begun since.
  private synchronized Optional<ReadBatch> takeUnlessSilent(Raft.Read read) {
    return holds(read) ? Optional.empty() : Optional.of(read.source().get());
  }

  private void apply(List<ByteString> proposals) {
    for (var encoded : proposals) {
      var proposal = parse(encoded);
      var batch = store.begin();
      try {
        var response = machine.apply(batch, proposal);
        batch.commit(++index, 1);
        machine.committed();
        pending.complete(proposal, response);
      } catch (EtcdException refused) {
        batch.commit(++index, 1);
        pending.fail(proposal, refused);
      }
    }
  }

  private static Proposal parse(ByteString encoded) {
    try {
      return Proposal.parseFrom(encoded);
    } catch (InvalidProtocolBufferException broken) {
      throw new IllegalStateException(broken);
    }
  }

  private static RaftStatus status(
      @Nullable MemberId leader, List<MemberId> voters, long committed, long applied) {
    return new RaftStatus(
        SELF,
        RoleName.LEADER,
        4,
        leader,
        committed,
        applied,
        committed,
        1,
        voters,
        true,
        false,
        false);
  }

  private static Member member(long id, String name) {
    return Member.newBuilder().setID(id).setName(name).build();
  }
}
