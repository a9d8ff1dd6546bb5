package sampo.client;

import actors.Lessor;
import actors.Raft;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import sampo.etcd.EtcdException;
import sampo.etcd.etcdserverpb.Member;
import sampo.memory.ClientMemory;
import sampo.raft.proposal.PendingReplies;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.apply.AlarmMachine;
import sampo.state.apply.AuthMachine;
import sampo.state.apply.MemberTable;
import sampo.state.apply.StateMachine;
import sampo.state.apply.WriterTable;
import sampo.state.auth.AuthStore;
import sampo.state.lease.LeaseAnswer;
import sampo.state.lease.LeaseListener;
import sampo.state.lease.LeaseTable;
import sampo.state.mvcc.EventHistory;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreLimits;
import sampo.state.watch.Hub;
import sampo.state.watch.WatchLimits;
import sampo.storage.MemoryBackend;

/// Members that share one store in memory, so they agree without Raft. The test chooses the leader
/// and the term.
public final class TinyCluster implements AutoCloseable {

  final List<TinyMember> members = new CopyOnWriteArrayList<>();
  final LeaseTable leases = new LeaseTable(LeaseListener.NONE);
  public final Store store = Store.open(new MemoryBackend(), StoreLimits.defaults(), leases);
  final Hub hub =
      new Hub(store, new WatchLimits(new EventHistory.Bounds(1, 1), 1, 1, 1), Runnable::run);
  final AuthStore authStore = AuthStore.fresh();
  private volatile StateMachine machine = machine(WriterTable.of(store));
  private final ExecutorService applier = Executors.newSingleThreadExecutor();
  final long id;
  final ClientMemory memory;
  private long index;
  volatile long term = 1;
  volatile long leader = 1;

  public TinyCluster() {
    this(77);
  }

  TinyCluster(long id) {
    this(id, ClientMemory.unlimited());
  }

  TinyCluster(ClientMemory memory) {
    this(77, memory);
  }

  private TinyCluster(long id, ClientMemory memory) {
    this.id = id;
    this.memory = memory;
  }

  /// Takes no proposals and no linearizable reads from the queues until the result is run.
  Runnable pause() {
    var resumed = new CompletableFuture<Void>();
    applier.execute(resumed::join);
    return () -> resumed.complete(null);
  }

  private StateMachine machine(WriterTable writers) {
    return new StateMachine(
        leases,
        new AlarmMachine(),
        new MemberTable(),
        AuthMachine.restore(store, authStore),
        writers);
  }

  void forgetWriters() {
    machine =
        machine(WriterTable.of(Store.open(new MemoryBackend(), StoreLimits.defaults(), leases)));
  }

  /// Starts a member with the next id.
  public TinyMember start() {
    return start("remote");
  }

  /// Starts a member with the next id, with Pekko's `remote` or `cluster`.
  TinyMember start(String provider) {
    var member = new TinyMember(this, members.size() + 1, TinyMember.config(provider, 0));
    members.add(member);
    return member;
  }

  /// Stops a member and starts it again.
  TinyMember restart(TinyMember old) {
    old.close();
    var member = new TinyMember(this, old.id, TinyMember.config("remote", old.port()));
    members.set(members.indexOf(old), member);
    return member;
  }

  /// Makes member `id` the leader of the next term.
  void elect(long id) {
    term++;
    leader = id;
  }

  List<Member> list() {
    return members.stream().map(TinyMember::listed).toList();
  }

  /// Answers requests for leases, as the lessor of a leader. Leases only end when a test says so.
  void hear(Lessor.Local message) {
    if (message instanceof Lessor.Ask(var question, var answer)) {
      var lease = leases.get(question.id());
      answer.complete(
          lease == null ? LeaseAnswer.Gone.GONE : new LeaseAnswer.Alive(lease.ttl(), lease.ttl()));
    }
  }

  void hear(Raft.Local message, PendingReplies replies) {
    applier.execute(
        () -> {
          switch (message) {
            case Raft.Propose(var source) ->
                source.get().awaited().forEach(one -> apply(one, replies));
            case Raft.Read(var source) -> source.get().serve();
            default -> throw new IllegalArgumentException(message.toString());
          }
        });
  }

  private void apply(ByteString encoded, PendingReplies replies) {
    var proposal = parse(encoded);
    var batch = store.begin();
    try {
      var response = machine.apply(batch, proposal);
      index++;
      batch.commit(index, term);
      machine.committed();
      replies.complete(proposal, response);
    } catch (EtcdException refused) {
      replies.fail(proposal, refused);
    }
  }

  private static Proposal parse(ByteString encoded) {
    try {
      return Proposal.parseFrom(encoded);
    } catch (InvalidProtocolBufferException malformed) {
      throw new IllegalArgumentException(malformed);
    }
  }

  @Override
  public void close() {
    members.forEach(TinyMember::close);
    applier.shutdownNow();
  }
}
