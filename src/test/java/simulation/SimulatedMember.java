package simulation;

import actors.Applier;
import actors.ElectionCause;
import actors.Journal;
import actors.JournalStore;
import actors.Lessor;
import actors.Raft;
import actors.RaftContext;
import actors.RaftOutbox;
import actors.RaftStatus;
import actors.Recovering;
import actors.RoleName;
import actors.SimulatedJournalStore;
import checkers.SnapshotsKept;
import com.google.protobuf.MessageLite;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.jspecify.annotations.Nullable;
import sampo.memory.ClientMemory;
import sampo.monitoring.insight.Insight;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.raft.impairment.WithdrawalStatus;
import sampo.raft.journal.JournalEvent;
import sampo.raft.proposal.PendingReplies;
import sampo.raft.proposal.RequestIds;
import sampo.raft.proposal.TimeoutCause;
import sampo.raft.proposal.wire.Proposal;
import sampo.service.Kv;
import sampo.service.Leases;
import sampo.service.request.BulkReads;
import sampo.service.request.MemberContext;
import sampo.service.request.Permissions;
import sampo.service.request.RaftRequests;
import sampo.service.request.RequestLimits;
import sampo.state.apply.AlarmMachine;
import sampo.state.apply.AuthMachine;
import sampo.state.apply.MemberTable;
import sampo.state.apply.StateMachine;
import sampo.state.apply.WriterTable;
import sampo.state.auth.AuthStore;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.BackupStream;
import sampo.state.mvcc.Store;
import sampo.storage.MemoryBackend;

/// A member: one [Process] after another on the same disk. A process runs the shipped actors and
/// services.
final class SimulatedMember implements SimulatedActor.Pace {

  /// The distance between the numbers of two processes that never meet.
  private static final long APART = 1L << 40;

  /// The message of an exception that a mutation raises while an entry is applied.
  static final String PLANTED = "planted";

  private final MemberId id;
  private final Membership membership;
  private final SimulatedCluster cluster;
  private final SimulatedDisk<JournalEvent> disk;
  private MemoryBackend rows = new MemoryBackend();
  private final double clockRate;
  final SimulatedWallClock wallClock = new SimulatedWallClock(this::ownTime);
  private final List<Runnable> missedTurns = new ArrayList<>();
  private @Nullable Process process;
  private int generation;

  /// The number of the next request of a new process. It lies a little before the last one of the
  /// process before, as if the clock had gone back.
  private long firstRequest;

  private boolean paused;
  private boolean lostDisk;

  /// The term in which the member has rejoined after the loss of its disk. A crash before that term
  /// is durable makes it rejoin again, in a later one.
  private long rejoinedInTerm;

  private boolean lacksStore;
  private long slowness = 1;

  SimulatedMember(MemberId id, Membership membership, SimulatedCluster cluster, double clockRate) {
    this.id = id;
    this.membership = membership;
    this.cluster = cluster;
    this.clockRate = clockRate;
    this.disk =
        new SimulatedDisk<>(cluster.eventQueue(), cluster.weather(), cluster.chance().disk());
  }

  MemberId id() {
    return id;
  }

  @Override
  public String toString() {
    return id.toString();
  }

  SimulatedDisk<JournalEvent> disk() {
    return disk;
  }

  boolean isUp() {
    return process != null;
  }

  /// Whether the disk is damaged or was lost, and the member has not all entries again.
  boolean isLost() {
    return disk.isDamaged() || lacksEntries();
  }

  /// Whether the member has lost its log or its store, and has not replaced it yet.
  boolean lacksData() {
    return isLost() || lacksStore;
  }

  /// A member that has lost its disk has all entries again when its log on disk reaches into a term
  /// that began after it had rejoined.
  private boolean lacksEntries() {
    lostDisk &= cluster.logs().lastOnDisk(id).term() <= rejoinedInTerm;
    return lostDisk;
  }

  /// Empties the disk of a member that is down.
  void loseDisk() {
    rows = new MemoryBackend();
    loseJournal();
  }

  /// Empties the journal of a member that is down. The store stays.
  private void loseJournal() {
    disk.clear();
    cluster.logs().lostJournal(id, openStore(new LeaseTable(LeaseListener.NONE)).appliedIndex());
    lostDisk = true;
    rejoinedInTerm = Long.MAX_VALUE;
  }

  private Store openStore(LeaseTable leases) {
    return Store.open(rows, cluster.storeLimits(), leases);
  }

  /// Whether the store is lost and not replaced yet, so that the member cannot lead.
  boolean lacksStore() {
    return lacksStore;
  }

  boolean isPaused() {
    return paused;
  }

  /// The last status of the Raft actor; null while the member is down.
  @Nullable RaftStatus status() {
    return process == null ? null : process.status;
  }

  /// The service for keys; null while the member is down.
  @Nullable Kv kv() {
    return process == null ? null : process.kv;
  }

  /// The service for leases; null while the member is down, and in runs without leases.
  @Nullable Leases leases() {
    return process == null || process.lessor == null ? null : process.lessor.service();
  }

  /// The users and roles; null while the member is down.
  @Nullable AuthStore users() {
    return process == null ? null : process.users;
  }

  /// The context of the services; null while it is down.
  @Nullable MemberContext context() {
    return process == null ? null : process.context;
  }

  /// The way of proposals into Raft; null while the member is down.
  @Nullable RaftRequests requests() {
    return process == null ? null : process.raftRequests;
  }

  /// Another way into Raft, behind a quota. The member must be up.
  RaftRequests requests(RaftRequests.SpaceCheck quota) {
    var up = Objects.requireNonNull(process);
    return new RaftRequests(up.context, up.replies, up.raft::deliver, quota);
  }

  AlarmMachine alarms() {
    return Objects.requireNonNull(process).alarms;
  }

  CompletableFuture<Void> swept() {
    var done = new CompletableFuture<Void>();
    Objects.requireNonNull(process)
        .applier
        .deliver(new Applier.WhenSwept(() -> done.complete(null)));
    return done;
  }

  /// Fails the requests that have timed out, as a real member does all the time. The actors only
  /// drop such a read, so a lessor would wait for its round for ever.
  void timeOutRequests() {
    if (process != null) {
      process.raftRequests.sweep();
    }
  }

  /// The true time in which the member's clock advances by a second, in seconds.
  double clockRate() {
    return clockRate;
  }

  /// The store; null while the member is down.
  @Nullable Store store() {
    return process == null ? null : process.store;
  }

  // -- starts and crashes

  void start() {
    if (process != null) {
      return;
    }
    generation++;
    if (disk.isDamaged()) {
      cluster.note(id + " finds its journal damaged");
      loseJournal();
    }
    process = new Process(disk.read());
    process.start();
  }

  /// Ends the process.
  ///
  /// @param torn whether a write in flight leaves a torn record
  void crash(boolean torn) {
    if (process == null) {
      return;
    }
    cluster.note(id + " crashes");
    var ended = process;
    process = null;
    paused = false;
    // A failed request may send another one, whose turn must end with this generation.
    ended.raftRequests.stop();
    generation++;
    missedTurns.clear();
    firstRequest = Math.max(0, ended.replies.newPositiveId() - 20);
    var kept = disk.crash(torn);
    if (kept != null && kept) {
      cluster.logs().stored(id, ended.inFlight);
    }
    rows.crash(cluster.chance().disk().nextInt(rows.unsyncedWrites() + 1));
    cluster.logs().lostMemory(id);
  }

  /// Ends the process and loses the store. The journal stays.
  void loseStore() {
    crash(false);
    rows = new MemoryBackend();
    lacksStore = true;
  }

  /// Starts the member again with a snapshot of another member's store, unless its own store has
  /// reached the same entry in the meantime.
  ///
  /// @param log the ids of the entries that the snapshot contains
  private void install(byte[] snapshot, List<EntryId> log) {
    if (process == null) {
      return;
    }
    boolean wasOvertaken = process.store.appliedIndex() >= log.size();
    crash(false);
    if (wasOvertaken) {
      start();
      return;
    }
    cluster.note(id + " installs a snapshot up to " + log.getLast());
    var received = new MemoryBackend();
    try {
      new BackupStream(new ByteArrayInputStream(snapshot)).install(received);
    } catch (IOException damaged) {
      throw new UncheckedIOException(damaged);
    }
    rows = received;
    cluster.logs().installed(id, log);
    cluster.tally().add("snapshots installed");
    start();
  }

  void pause() {
    paused = true;
  }

  void wake() {
    paused = false;
    var turns = List.copyOf(missedTurns);
    missedTurns.clear();
    turns.forEach(this::nextTurn);
  }

  /// Runs a task of a client now, or after the end of a [#pause].
  void whenAwake(Runnable task) {
    if (paused) {
      missedTurns.add(task);
    } else {
      task.run();
    }
  }

  void setSlowness(long factor) {
    slowness = factor;
  }

  // -- messages and time

  void receive(Raft.Message message) {
    if (process != null) {
      process.raft.deliver(message);
    }
  }

  void receive(Lessor.Rpc message) {
    if (process != null && process.lessor != null) {
      process.lessor.actor().deliver(message);
    }
  }

  void tellRaft(Raft.Local message) {
    receive(message);
  }

  /// The time on the member's own clock, in nanoseconds.
  private long ownTime() {
    return (long) (cluster.eventQueue().now() / clockRate);
  }

  /// Runs a task after a part of an election timeout, unless the member has crashed.
  private void afterSomeTime(Runnable task) {
    long most = cluster.weather().settings().electionTimeout().toNanos();
    afterOwnTime(cluster.chance().members().nextLong(most), task);
  }

  @Override
  public void nextTurn(Runnable turn) {
    var generationBefore = generation;
    cluster
        .eventQueue()
        .after(
            cluster.chance().members().nextInt(20_000) * slowness,
            () -> {
              if (generation == generationBefore) {
                if (paused) {
                  missedTurns.add(turn);
                } else {
                  turn.run();
                }
              }
            });
  }

  @Override
  public void afterOwnTime(long nanos, Runnable task) {
    var generationBefore = generation;
    cluster
        .eventQueue()
        .after(
            (long) (nanos * clockRate),
            () -> {
              if (generation == generationBefore) {
                task.run();
              }
            });
  }

  /// The state in memory, from a start of the member to its crash.
  private final class Process implements RaftContext.Listener, Applier.Listener {

    private final LeaseTable leases = new LeaseTable(LeaseListener.NONE);
    private final Store store = openStore(leases);
    private final AuthStore users = AuthStore.fresh();
    private final AlarmMachine alarms = AlarmMachine.of(store.rows(AlarmMachine.TABLE));
    private final StateMachine machine =
        new StateMachine(
            leases,
            alarms,
            MemberTable.of(store.rows(MemberTable.TABLE)),
            AuthMachine.restore(store, users),
            WriterTable.of(store));
    private final SimulatedJournalStore events;
    private final SimulatedActor<Raft.Message> raft;
    private final SimulatedActor<Journal.Message> journal;
    private final SimulatedActor<Applier.Message> applier;
    private final TestInbox<JournalStore.Message> journalStore = TestInbox.create();
    private final RaftRequests raftRequests;
    private final MemberContext context;
    private final Kv kv;
    private final PendingReplies replies;
    private final @Nullable SimulatedLessor lessor;
    private RaftStatus status;
    private List<Entry> inFlight = List.of();
    private boolean fetchesSnapshot;
    private final SnapshotsKept snapshotsKept = new SnapshotsKept();

    Process(List<JournalEvent> written) {
      var behaviors = cluster.behaviors().of(id);
      raft = new SimulatedActor<>(behaviors.raft(), SimulatedMember.this, this::collect);
      journal = new SimulatedActor<>(behaviors.journal(), SimulatedMember.this, this::collect);
      applier = new SimulatedActor<>(behaviors.applier(), SimulatedMember.this, this::collect);
      events =
          new SimulatedJournalStore(
              written,
              cluster.weather().journal(),
              new SimulatedJournalStore.Disk() {
                @Override
                public void write(JournalEvent event, Runnable durable) {
                  Process.this.write(event, durable);
                }

                @Override
                public void delete(long lastNumber) {
                  disk.deleteFirst(event -> event.number() <= lastNumber);
                }
              },
              new SimulatedJournalStore.Listener() {
                @Override
                public void stored(List<Entry> entries) {
                  cluster.logs().stored(id, entries);
                }

                @Override
                public void compacted(EntryId base) {
                  cluster.tally().add("compactions of a log");
                  raft.deliver(new Raft.LogCompacted(base));
                }
              });
      var all = membership.voters();
      status =
          new RaftStatus(id, RoleName.RECOVERING, 0, null, 0, 0, 0, 0, all, true, false, false);
      var limits = cluster.limits();
      replies =
          new PendingReplies(
              requestIds(),
              1 << 10,
              limits.requestTimeout(),
              TimeoutCause.UNKNOWN,
              cluster.eventQueue()::now);
      context = context(limits);
      raftRequests = new RaftRequests(context, replies, raft::deliver);
      kv = new Kv(context, raftRequests, SimulatedMember.this::swept);
      lessor = cluster.leases() == null ? null : lessor(context);
    }

    private MemberContext context(RequestLimits limits) {
      var time =
          new SimulatedTime(
              SimulatedMember.this::ownTime, wallClock::instant, SimulatedMember.this);
      return new MemberContext(
          1,
          id.value(),
          () -> status,
          store::view,
          new BulkReads(Runnable::run, 1, time),
          limits,
          Permissions.open(),
          ClientMemory.unlimited(),
          Insight.off(),
          new WithdrawalStatus(),
          false,
          time);
    }

    /// The requests of different processes have the same numbers, so that only their identity keeps
    /// their answers apart. In runs with leases the numbers differ, as in production: a grant is
    /// known by its number alone.
    private RequestIds requestIds() {
      long first =
          cluster.leases() == null ? firstRequest : (id.value() * 1000 + generation) * APART;
      return new RequestIds(id.value(), generation, first);
    }

    private SimulatedLessor lessor(MemberContext context) {
      var behavior = cluster.behaviors().of(id).lessor();
      return new SimulatedLessor(
          cluster,
          new SimulatedActor<>(behavior, SimulatedMember.this, this::collect),
          new SimulatedLessor.Context(
              context,
              raftRequests,
              leases,
              replies,
              raft::deliver,
              SimulatedMember.this::ownTime));
    }

    void start() {
      leases.restore(store);
      cluster.logs().lostMemory(id);
      cluster.stateMachineSafety().startsAt(id, store.appliedIndex());
      raft.onHandle(message -> observe(SimulatedFences.bare(message)));
      journal.onArrival(cluster.tally().<Journal.Message>adding("to journals", this::observe));
      applier.onArrival(cluster.tally().<Applier.Message>adding("to appliers", this::observe));
      journal.start(self ->
          Journal.create(
              cluster.weather().journal(), raft.ref(), cluster::send, journalStore.getRef()));
      var listeners = new Applier.Listeners(RaftOutbox.of(raft.ref()), replies, this);
      applier.start(_ -> Applier.create(store, machine, listeners));
      raft.start(self ->
          Recovering.create(
              new RaftContext(
                  id,
                  membership,
                  cluster.weather().settings(),
                  cluster::send,
                  journal.ref(),
                  applier.ref(),
                  this::fetchSnapshot,
                  cluster.electionDice(),
                  wallClock.stamps((int) id.value() * 1000 + generation),
                  this,
                  new RaftContext.Bootstrap(lostDisk, true, false, false, _ -> true),
                  cluster.fences().open(id, store))));
      var last = new EntryId(store.appliedIndex(), store.appliedTerm());
      var named = MemberTable.of(store.rows(MemberTable.TABLE)).membership();
      events.recover(new JournalStore.Applied(last, store.isAsInstalled(), named), raft::deliver);
      if (lessor != null) {
        lessor.start();
      }
    }

    /// Receives the store of another member as it is some time later, and installs it after some
    /// more time. Each of the two may fail in between.
    private void fetchSnapshot(MemberId from) {
      if (fetchesSnapshot) {
        return;
      }
      fetchesSnapshot = true;
      var source = cluster.member(from);
      afterSomeTime(() -> {
        Store sent = source.store();
        if (sent == null || source.isPaused()) {
          fetchesSnapshot = false;
          return;
        }
        byte[] snapshot = SimulatedNetwork.bytesOf(sent.snapshot());
        long last = sent.appliedIndex();
        var log = List.copyOf(cluster.logs().of(from).subList(0, (int) last));
        source.tellRaft(new Raft.SnapshotBegun(id, last));
        source.afterSomeTime(() -> source.tellRaft(new Raft.SnapshotSent(id)));
        afterSomeTime(() -> install(snapshot, log));
      });
    }

    /// Delivers the messages that the actors have sent to each other.
    private void collect() {
      raft.collect();
      journal.collect();
      applier.collect();
      while (journalStore.hasMessages()) {
        events.receive(journalStore.receiveMessage());
        journal.collect();
      }
      if (lessor != null) {
        lessor.actor().collect();
      }
    }

    private void observe(Raft.Message message) {
      cluster.handles(id, status.role().toString(), message);
      if (status.role() != RoleName.RECOVERING) {
        snapshotsKept.handles(message);
      }
    }

    private void observe(Journal.Message message) {
      snapshotsKept.sends(id, message);
      if (message instanceof Journal.Write write && !write.entries().isEmpty()) {
        cluster.appends(id, write.entries());
      }
    }

    private void observe(Applier.Message message) {
      if (message instanceof Applier.Apply apply) {
        cluster.applies(id, apply.entries());
      }
    }

    private void write(JournalEvent event, Runnable durable) {
      inFlight = event.entries();
      disk.write(
          event,
          result -> {
            switch (result) {
              case DURABLE -> {
                durable.run();
                collect();
              }
              case FAILED -> {
                cluster.note(id + " could not write");
                cluster.stop(SimulatedMember.this);
              }
            }
          });
    }

    @Override
    public void status(RaftStatus now) {
      collect();
      if (status.role() == RoleName.BOOTSTRAPPING && now.role() != RoleName.BOOTSTRAPPING) {
        rejoinedInTerm = now.term();
      }
      status = now;
      if (lostDisk && !lacksEntries()) {
        cluster.tally().add("members back after the loss of their disk");
      }
      lacksStore &= now.role() == RoleName.RECOVERING || now.lacksSnapshot();
      cluster.commits(id, now.term(), now.commitIndex());
    }

    @Override
    public void members(Membership now) {}

    @Override
    public void causesElection(long term, ElectionCause cause) {
      cluster.causesElection(id, cause);
    }

    @Override
    public void transition(MemberId member, RoleName role, long term, String what) {
      collect();
      cluster.enters(member, role, term, what);
    }

    @Override
    public void refused(MemberId from, Exception reason) {
      throw new IllegalStateException(from + " has forwarded what may not be proposed", reason);
    }

    @Override
    public void noVote(MemberId voter, MemberId candidate, long term, String why) {}

    /// Only a bug that a test has planted may make the members refuse an entry.
    @Override
    public void refused(EntryId entry, Throwable bug) {
      if (!PLANTED.equals(bug.getMessage())) {
        throw new IllegalStateException(bug);
      }
      cluster.tally().add("entries refused because of a planted bug");
    }

    @Override
    public void callbackFailed(Throwable cause) {
      throw new IllegalStateException(cause);
    }

    @Override
    public void applied(Proposal proposal, @Nullable MessageLite answer, long nanos) {}

    @Override
    public void committed(long nanos) {
      cluster.applied(id, store);
    }
  }
}
