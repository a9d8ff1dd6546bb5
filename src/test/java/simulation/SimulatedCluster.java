package simulation;

import static java.util.stream.Collectors.toMap;

import actors.ElectionCause;
import actors.Lessor;
import actors.LessorState;
import actors.Raft;
import actors.RaftStatus;
import actors.RoleName;
import actors.peers.PeerAddresses;
import actors.peers.PeerMessage;
import checkers.Checker;
import checkers.CommittedOnQuorum;
import checkers.DiskFirst;
import checkers.ElectionSafety;
import checkers.LeaderAppendOnly;
import checkers.LeaderCompleteness;
import checkers.LogMatching;
import checkers.Logs;
import checkers.OneVote;
import checkers.Property;
import checkers.StateMachineSafety;
import checkers.StatesAgree;
import checkers.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import sampo.fixture.Defaults;
import sampo.raft.Entry;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.service.request.RequestLimits;
import sampo.state.mvcc.Digests;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.StoreLimits;

/// The members of a cluster, the network between them, and the checkers that observe them.
final class SimulatedCluster {

  static final long CLUSTER_ID = 7;

  /// The greatest number of members in a run, one after the other.
  static final int MAX_MEMBERS = 20;

  private final BehaviorPool behaviors;
  private final EventQueue eventQueue = new EventQueue();
  private final Weather weather;
  private final Chance chance;
  private final Tally tally = new Tally();
  private final Trace trace;
  private final Map<MemberId, SimulatedMember> members = new TreeMap<>();
  private final PeerAddresses peers;
  private final SimulatedNetwork network;
  private final SimulatedFences fences = new SimulatedFences();
  private final Logs logs;
  private final StateMachineSafety stateMachineSafety = new StateMachineSafety();
  private Consumer<SimulatedMember> onElected = _ -> {};
  private Consumer<SimulatedMember> onVote = _ -> {};
  private Consumer<SimulatedMember> onCommit = _ -> {};
  private BiConsumer<MemberId, ElectionCause> onCause = (_, _) -> {};
  private RequestLimits limits;
  private long lastCommit;
  private Membership membership;
  private long membershipIndex;
  private int removalsInFlight;
  private @Nullable Throwable failure;
  private final StatesAgree statesAgree = new StatesAgree();
  private final List<Checker> checkers =
      new ArrayList<>(
          List.of(
              new OneVote(),
              new ElectionSafety(),
              new LeaderAppendOnly(),
              new LogMatching(),
              new LeaderCompleteness(),
              stateMachineSafety,
              new CommittedOnQuorum()));
  private LessorState.@Nullable Limits leases;
  private StoreLimits storeLimits = Defaults.storeLimits();

  SimulatedCluster(BehaviorPool behaviors, Weather weather, Chance chance, Trace trace) {
    this.behaviors = behaviors;
    this.weather = weather;
    this.limits = weather.limits();
    this.chance = chance;
    this.trace = trace;
    this.network = new SimulatedNetwork(eventQueue, weather, chance.network(), tally);
    var ids = LongStream.rangeClosed(1, weather.members()).mapToObj(MemberId::new).toList();
    this.membership = Defaults.membership(ids);
    this.logs = new Logs(membership);
    checkers.add(new DiskFirst(logs));
    this.peers =
        new PeerAddresses(
            CLUSTER_ID,
            LongStream.rangeClosed(1, MAX_MEMBERS)
                .mapToObj(MemberId::new)
                .collect(toMap(id -> id, id -> "")));
    ids.forEach(id -> create(id, membership));
  }

  private SimulatedMember create(MemberId id, Membership known) {
    var drift = (chance.members().nextDouble() * 2 - 1) * weather.processes().clockDrift();
    var created = new SimulatedMember(id, known, this, 1 + drift);
    members.put(id, created);
    return created;
  }

  /// The members of the cluster, according to the last applied entry.
  Membership membership() {
    return membership;
  }

  /// The members that have not been removed. Removed ones go on running.
  List<SimulatedMember> current() {
    return members.values().stream().filter(one -> membership.contains(one.id())).toList();
  }

  /// The members that vote, according to the last applied entry.
  List<SimulatedMember> voters() {
    return members.values().stream().filter(one -> membership.isVoter(one.id())).toList();
  }

  /// Says that up to `count` voters may be removed at any moment.
  void expectRemovals(int count) {
    removalsInFlight = count;
  }

  /// The voters that may be removed at any moment, because a request for that is on its way.
  int removalsInFlight() {
    return removalsInFlight;
  }

  /// Starts the process of a new member some time after a leader has added it.
  private void prepare(Entry entry) {
    if (entry.kind() == Entry.Kind.MEMBERSHIP) {
      var named = Membership.of(entry);
      for (var id : named.members()) {
        if (!members.containsKey(id)) {
          restartLater(create(id, named));
        }
      }
    }
  }

  /// Follows a change of the members.
  private void follow(Entry entry) {
    if (entry.kind() != Entry.Kind.MEMBERSHIP || entry.index() <= membershipIndex) {
      return;
    }
    var named = Membership.of(entry);
    if (!named.voters().equals(membership.voters())
        || !named.members().equals(membership.members())) {
      note("the members are " + named);
    }
    membershipIndex = entry.index();
    membership = named;
  }

  /// Lets the members expire leases. To be called before [#start].
  ///
  /// @param more checkers for leases, added to the others
  void keepLeases(LessorState.Limits limits, List<Checker> more) {
    leases = limits;
    checkers.addAll(more);
  }

  /// Adds a checker. To be called before [#start].
  void addChecker(Checker checker) {
    checkers.add(checker);
  }

  /// Sets the memory limits of the stores. To be called before [#start].
  void limitStores(StoreLimits limits) {
    storeLimits = limits;
  }

  StoreLimits storeLimits() {
    return storeLimits;
  }

  /// The limits of the lessors; null in runs without leases.
  LessorState.@Nullable Limits leases() {
    return leases;
  }

  /// Sets the listener for members that have been elected.
  void onElected(Consumer<SimulatedMember> listener) {
    onElected = listener;
  }

  /// Sets the listener for members that have voted for another member.
  void onVote(Consumer<SimulatedMember> listener) {
    onVote = listener;
  }

  /// Sets the listener for leaders that have advanced the commit index.
  void onCommit(Consumer<SimulatedMember> listener) {
    onCommit = listener;
  }

  /// Sets the listener for members that cause an election.
  void onCause(BiConsumer<MemberId, ElectionCause> listener) {
    onCause = listener;
  }

  BehaviorPool behaviors() {
    return behaviors;
  }

  EventQueue eventQueue() {
    return eventQueue;
  }

  Weather weather() {
    return weather;
  }

  RequestLimits limits() {
    return limits;
  }

  /// Sets the limits for requests. To be called before [#start].
  void limit(RequestLimits other) {
    limits = other;
  }

  Chance chance() {
    return chance;
  }

  /// The randomness of a Raft actor.
  CoarseRandom electionDice() {
    return new CoarseRandom(chance.members(), weather.processes().electionTimeouts());
  }

  Tally tally() {
    return tally;
  }

  Trace trace() {
    return trace;
  }

  SimulatedNetwork network() {
    return network;
  }

  SimulatedFences fences() {
    return fences;
  }

  Logs logs() {
    return logs;
  }

  StateMachineSafety stateMachineSafety() {
    return stateMachineSafety;
  }

  List<SimulatedMember> members() {
    return List.copyOf(members.values());
  }

  SimulatedMember member(MemberId id) {
    var found = members.get(id);
    if (found == null) {
      throw new IllegalArgumentException("no member " + id);
    }
    return found;
  }

  /// Records a failure for [#throwFailure], for places where an exception would be caught.
  void fail(Throwable broken) {
    failure = failure == null ? broken : failure;
  }

  private void throwFailure() {
    if (failure instanceof Violation violation) {
      throw violation;
    } else if (failure != null) {
      throw new IllegalStateException(failure);
    }
  }

  /// The leader of the latest term among the running members; null if there is none.
  @Nullable SimulatedMember leader() {
    SimulatedMember leader = null;
    var term = -1L;
    for (var member : members.values()) {
      var status = member.status();
      if (status != null && status.role() == RoleName.LEADER && status.term() > term) {
        leader = member;
        term = status.term();
      }
    }
    return leader;
  }

  void start() {
    members.values().forEach(SimulatedMember::start);
  }

  /// Lets virtual time pass.
  ///
  /// @throws Violation if a checker has found one
  void runFor(long nanos) {
    eventQueue.runUntil(eventQueue.now() + nanos);
    throwFailure();
  }

  /// Ends the process of a member after a failed write, and restarts it later.
  void stop(SimulatedMember member) {
    member.crash(true);
    restartLater(member);
  }

  void restartLater(SimulatedMember member) {
    eventQueue.after(
        Chance.exponential(weather.processes().restart().toNanos(), chance.faults()),
        member::start);
  }

  /// Whether all members are running, follow one leader, and have applied the same log.
  boolean hasConverged() {
    RaftStatus first = null;
    for (var member : current()) {
      var status = member.status();
      if (status == null
          || status.leader() == null
          || status.lastApplied() != status.lastIndex()
          || (first != null && !isSame(first, status))) {
        return false;
      }
      first = status;
    }
    return first != null;
  }

  /// The state of each member, for the trace.
  String states() {
    return current().stream()
        .map(member -> member + ": " + member.status())
        .collect(Collectors.joining("\n  "));
  }

  /// Compares what the stores have beside the keys, once the members have converged.
  ///
  /// @throws Violation if two members have different rows
  void compareTables() {
    for (var table : List.of("alarms", "auth", "leases", "members")) {
      var contents =
          current().stream()
              .map(SimulatedMember::store)
              .filter(Objects::nonNull)
              .map(store -> store.rows(table))
              .distinct()
              .count();
      if (contents > 1) {
        throw Property.STATES_AGREE.violation("the members have different " + table);
      }
    }
  }

  private static boolean isSame(RaftStatus one, RaftStatus two) {
    return one.term() == two.term()
        && one.lastIndex() == two.lastIndex()
        && one.leader() != null
        && one.leader().equals(two.leader());
  }

  // -- events of the members

  void send(MemberId to, Raft.Rpc message) {
    checkers.forEach(checker -> checker.sends(to, message));
    if (message instanceof Raft.RequestVoteReply reply && reply.voteGranted()) {
      grantsVote(reply, to);
    }
    if (to.equals(message.from())) {
      member(to).receive(message);
    } else {
      tally.add("Raft messages between members");
      trace.sent(eventQueue.now(), message.from(), to, message);
      send(fences.envelope(peers.clusterId(), to, message));
    }
  }

  void send(MemberId to, Lessor.Rpc message) {
    trace.sent(eventQueue.now(), message.from(), to, message);
    send(fences.envelope(peers.clusterId(), to, message));
  }

  private void send(PeerMessage message) {
    network.send(message, () -> arrives(message.to(), message));
  }

  /// Delivers a message, unless the member that gets it refuses its sender.
  void arrives(MemberId at, PeerMessage message) {
    if (peers.isOfPeer(message, at) && members.containsKey(at)) {
      switch (message.body()) {
        case Raft.Rpc rpc ->
            member(at)
                .receive(message.claim() == null ? rpc : new Raft.Claimed(rpc, message.claim()));
        case Lessor.Rpc rpc -> {
          if (fences.of(at).admits(rpc.from(), message.claim())) {
            member(at).receive(rpc);
          }
        }
        default -> throw new IllegalArgumentException("not simulated: " + message);
      }
    }
  }

  private void grantsVote(Raft.RequestVoteReply reply, MemberId candidate) {
    checkers.forEach(checker -> checker.votes(reply.from(), reply.term(), candidate));
    if (!candidate.equals(reply.from())) {
      onVote.accept(member(reply.from()));
    }
  }

  void note(String what) {
    trace.note(eventQueue.now(), what);
  }

  void handles(MemberId member, String receiver, Object message) {
    if (message instanceof Raft.Recovered found) {
      logs.recovered(member, found);
    }
    checkers.forEach(checker -> checker.handles(member, message));
    fences.requireOneHistory(member);
    tally.add("handled");
    tally.add("pair " + receiver + " " + Trace.kind(message));
    trace.handled(eventQueue.now(), member, message);
  }

  void appends(MemberId member, List<Entry> entries) {
    checkers.forEach(checker -> checker.appends(member, entries, logs));
    logs.appended(member, entries);
    entries.forEach(this::prepare);
  }

  void enters(MemberId member, RoleName role, long term, String what) {
    trace.note(eventQueue.now(), member + " " + role + "@" + term + ": " + what);
    checkers.forEach(checker -> checker.entered(member, role, term, logs));
    logs.entered(member, role);
    if (role == RoleName.LEADER) {
      tally.add("elections won");
      onElected.accept(member(member));
    }
  }

  void causesElection(MemberId member, ElectionCause cause) {
    onCause.accept(member, cause);
  }

  void commits(MemberId member, long term, long commitIndex) {
    checkers.forEach(checker -> checker.reports(member(member).status()));
    checkers.forEach(checker -> checker.committed(member, term, commitIndex, logs));
    if (logs.isLeader(member) && commitIndex > lastCommit) {
      lastCommit = commitIndex;
      onCommit.accept(member(member));
    }
  }

  void proposesAsLeader(MemberId member, Raft.Local message) {
    if (message instanceof Raft.ProposeAsLeader(long term, var proposals)) {
      checkers.forEach(checker -> checker.proposesAsLeader(member, term, proposals));
    }
  }

  void applies(MemberId member, List<Entry> entries) {
    checkers.forEach(checker -> checker.applies(member, entries));
    entries.forEach(this::follow);
  }

  void applied(MemberId member, Store store) {
    var view = store.view();
    statesAgree.applied(
        member,
        store.appliedIndex(),
        new StatesAgree.State(view.revision(), view.compactRevision(), Digests.of(view)));
    long compacted = view.compactRevision();
    statesAgree.compacted(member, compacted, () -> view.hash(compacted));
    checkers.forEach(checker -> checker.applied(member, store));
  }

  /// Ends all faults of networks, disks and processes, and starts the members that are down.
  /// Damaged disks stay damaged.
  void heal() {
    note("all faults end");
    network.heal();
    for (var member : new ArrayList<>(members.values())) {
      member.disk().heal();
      member.setSlowness(1);
      member.wake();
      member.start();
    }
  }
}
