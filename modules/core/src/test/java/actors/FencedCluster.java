package actors;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.HistoryClaim;
import sampo.raft.HistoryFence;
import sampo.raft.Lineage;
import sampo.raft.MemberId;
import sampo.raft.TermMarks;

/// The roles of three members, whose messages have claims and arrive at once, and whose disks can
/// be copied.
final class FencedCluster {

  /// @param log all entries from index 1 on, also the compacted ones
  /// @param base the last compacted index
  record Disk(HardState hardState, List<Entry> log, int base, int applied) {

    static final Disk EMPTY = new Disk(HardState.INITIAL, List.of(), 0, 0);
    static final Disk RESTORED = new Disk(HardState.INITIAL, List.of(Entry.noOp(1, 0)), 1, 1);

    Disk compacted() {
      return new Disk(hardState, log, applied, applied);
    }

    Disk withoutStore() {
      return new Disk(hardState, log, base, 0);
    }

    private EntryId idAt(int index) {
      return index == 0 ? EntryId.ZERO : log.get(index - 1).id();
    }

    private TermMarks marks() {
      var marks = TermMarks.NONE;
      for (int i = 0; i < applied; i++) {
        marks = marks.after(log.get(i), idAt(i).term());
      }
      return marks;
    }

    private Raft.Recovered recovered() {
      var start = idAt(base);
      var named = log.stream().limit(base).filter(entry -> entry.kind() == Entry.Kind.MEMBERSHIP);
      List<EntryId> terms = base == 0 ? List.of() : List.of(start);
      return new Raft.Recovered(
          hardState, start, start, terms, named.toList(), log.subList(base, log.size()), applied);
    }
  }

  /// A process of a member.
  final class Node {
    final MemberId id;
    final HistoryFence fence;
    final TestMember roles;
    private final List<Entry> log;
    private final int base;
    private HardState hardState;

    private Node(MemberId id, Disk disk) {
      this.id = id;
      log = new ArrayList<>(disk.log());
      base = disk.base();
      hardState = disk.hardState();
      var applied = disk.idAt(disk.applied());
      fence = new HistoryFence(++processes, true, applied, disk.marks(), () -> Lineage.NONE);
      roles = new TestMember(id, 3, SETTINGS, bootstrap, fence);
      roles.tell(disk.recovered());
    }

    Disk disk() {
      return new Disk(hardState, List.copyOf(log), base, (int) roles.commitIndex());
    }

    /// @return whether anything has happened
    private boolean step() {
      var writes = roles.writes();
      for (var write : writes) {
        hardState = write.hardState() == null ? hardState : write.hardState();
        if (!write.entries().isEmpty()) {
          log.subList((int) write.entries().getFirst().index() - 1, log.size()).clear();
          log.addAll(write.entries());
        }
        roles.makeDurable(write);
      }
      var sent = roles.sent();
      for (var each : sent) {
        var to = connected.get(each.to());
        if (to != null) {
          to.roles.tell(claimed(each.message(), fence.claimFor(each.to())));
        }
      }
      return !writes.isEmpty() || !sent.isEmpty();
    }

    /// Fires those of some timers that run, and delivers all messages after each.
    void fire(Raft.Timer... timers) {
      for (var timer : timers) {
        if (roles.timers().containsKey(timer)) {
          roles.fire(timer);
          settle();
        }
      }
    }

    void put(int count) {
      for (int i = 0; i < count; i++) {
        roles.tell(TestMember.propose(TestMember.put("k" + processes)));
        settle();
        fire(Raft.LeaderTimer.HEARTBEAT_TICK);
      }
    }
  }

  private static final RaftSettings SETTINGS = roomy(TestMember.SETTINGS);

  private final Map<MemberId, Node> connected = new TreeMap<>();
  private final RaftContext.Bootstrap bootstrap;
  private long processes = 1;

  FencedCluster(RaftContext.Bootstrap bootstrap) {
    this.bootstrap = bootstrap;
  }

  private static RaftSettings roomy(RaftSettings small) {
    int bytes = 1 << 20;
    return new RaftSettings(
        small.heartbeatInterval(),
        small.electionTimeout(),
        small.leaderTimeout(),
        small.firstElection(),
        small.readRetryInterval(),
        small.maxHoldBack(),
        bytes,
        bytes,
        bytes,
        bytes,
        bytes,
        bytes,
        bytes);
  }

  /// Starts a process in place of the member's last one.
  Node start(long id, Disk disk) {
    return connect(new Node(new MemberId(id), disk));
  }

  Node connect(Node node) {
    connected.put(node.id, node);
    return node;
  }

  Node node(long id) {
    return connected.get(new MemberId(id));
  }

  Node disconnect(long id) {
    return connected.remove(new MemberId(id));
  }

  /// Ends the current leadership, and lets a member stand for election.
  Node elect(long id) {
    settle();
    for (var node : connected.values()) {
      node.fire(
          Raft.LeaderTimer.QUORUM_TIMEOUT,
          Raft.LeaderTimer.QUORUM_TIMEOUT,
          Raft.FollowerTimer.LEADER_SILENT);
    }
    node(id).fire(Raft.ElectionTimer.ELECTION_TIMEOUT);
    return node(id);
  }

  void settle() {
    for (boolean isBusy = true; isBusy; ) {
      isBusy = false;
      for (var node : connected.values()) {
        isBusy |= node.step();
      }
    }
  }

  /// A message as the peer port delivers it.
  ///
  /// @param claim null if the sender has made none
  static Raft.Message claimed(Raft.Rpc rpc, @Nullable HistoryClaim claim) {
    return claim == null ? rpc : new Raft.Claimed(rpc, claim);
  }
}
