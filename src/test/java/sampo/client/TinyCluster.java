package sampo.client;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.LongStream;
import process.fixture.Ports;
import sampo.api.ask.WatchPoll;
import sampo.fixture.JvmCluster;
import sampo.fixture.JvmMember;
import sampo.fixture.ManualTime;
import sampo.memory.ClientMemory;
import sampo.raft.MemberId;
import sampo.raft.proposal.wire.Proposal;
import sampo.raft.proposal.wire.RegisterWriter;
import sampo.state.mvcc.Store;
import sampo.state.watch.Hub;

/// A [JvmCluster] whose members clients reach by remoting ([TinyMember]). Their ids count from 1,
/// and leases only end when a test revokes them.
public final class TinyCluster implements AutoCloseable {

  /// The most writers that a store remembers.
  private static final int MAX_WRITERS = 8_192;

  final List<TinyMember> members = new CopyOnWriteArrayList<>();
  final ClientMemory memory;
  private final JvmCluster raft;

  /// The store and the watchers of member 1.
  public final Store store;

  final Hub hub;
  private long lastId;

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
    this.memory = memory;
    raft = new JvmCluster(new JvmCluster.Options(id, new MemberId(1), memory, new ManualTime()));
    store = raft.first().store();
    hub = raft.first().hub();
  }

  /// Starts a member with the next id. Its port stays free after it is closed.
  public TinyMember start() {
    var member = new TinyMember(this, lastId + 1, TinyMember.config("remote", Ports.free()));
    members.add(member);
    return member;
  }

  /// Lists a member at a URL, and adds it if it is new.
  JvmMember publish(long id, String url) {
    lastId = Math.max(lastId, id);
    var known = raft.member(new MemberId(id));
    known.ifPresent(member -> raft.move(member, url));
    return known.orElseGet(() -> raft.add(new MemberId(id), url));
  }

  /// Adds a member whose port is the test's to open.
  public void addAt(String url) {
    publish(lastId + 1, url);
  }

  /// Closes the port of a member and opens it again.
  TinyMember restart(TinyMember old) {
    old.close();
    var member = new TinyMember(this, old.id, TinyMember.config("remote", old.port()));
    members.set(members.indexOf(old), member);
    return member;
  }

  void remove(TinyMember member) {
    member.close();
    members.remove(member);
    raft.remove(member(member.id));
  }

  /// Makes member `id` the leader of a later term.
  void elect(long id) {
    raft.elect(member(id));
  }

  /// Advances the time of the members, which is not that of their clients.
  void advance(Duration duration) {
    raft.first().time().advance(duration);
  }

  /// Makes member 1 respond to the polls of watches that wait for events, if there are any.
  public void endPolls() {
    if (hub.watchers() > 0) {
      advance(WatchPoll.MAX_WAIT);
    }
  }

  void loseLeader() {
    raft.loseLeader();
  }

  /// Takes no proposals and no linearizable reads from the queues until the result is run.
  Runnable pause() {
    return raft.fallSilent();
  }

  /// Registers so many writers that the members forget all earlier ones.
  void forgetWriters() {
    var requests = raft.first().raftRequests();
    LongStream.rangeClosed(1, MAX_WRITERS)
        .mapToObj(id -> RegisterWriter.newBuilder().setWriter(id))
        .map(writer -> Proposal.newBuilder().setRegisterWriter(writer))
        .map(proposal -> requests.propose(proposal, Function.identity()))
        .toList()
        .forEach(CompletableFuture::join);
  }

  JvmMember member(long id) {
    return raft.member(new MemberId(id)).orElseThrow();
  }

  @Override
  public void close() {
    members.forEach(TinyMember::close);
    raft.close();
  }
}
