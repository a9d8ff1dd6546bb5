package actors;

import static org.assertj.core.api.Assertions.assertThat;

import actors.RaftSettings.FirstElection;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.Effect;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.jspecify.annotations.Nullable;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.fixture.Defaults;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.HistoryFence;
import sampo.raft.MemberId;
import sampo.raft.Membership;
import sampo.raft.RaftLog;
import sampo.raft.proposal.wire.Proposal;

/// The Raft actor of one member, driven step by step by a test. It records every message that the
/// actor sends. The test decides when a timer expires and when a write is durable.
///
/// By default it is member [#SELF] of the cluster `SELF, B, C, ...`.
final class TestMember {

  static final MemberId SELF = new MemberId(1);
  static final MemberId B = new MemberId(2);
  static final MemberId C = new MemberId(3);
  static final MemberId D = new MemberId(4);

  static final Duration ELECTION_TIMEOUT = Duration.ofMillis(1000);
  static final Duration MAX_HOLD_BACK = Duration.ofMillis(5);

  /// A message has room for two entries of three bytes, the memory for ten.
  static final RaftSettings SETTINGS =
      new RaftSettings(
          Duration.ofMillis(100),
          ELECTION_TIMEOUT,
          ELECTION_TIMEOUT,
          FirstElection.EARLY,
          Duration.ofMillis(500),
          Duration.ZERO,
          70,
          6,
          10_000,
          1_000,
          1_000,
          350,
          1 << 20);

  /// A message to another member.
  record Sent(MemberId to, Raft.Rpc message) {}

  private final TestInbox<Journal.Message> journal = TestInbox.create();
  private final TestInbox<Applier.Message> applier = TestInbox.create();
  private final List<Sent> sent = new ArrayList<>();
  private final List<MemberId> snapshotsFetched = new ArrayList<>();
  private final List<ElectionCause> causes = new ArrayList<>();
  private final List<String> transitions = new ArrayList<>();
  private final List<MemberId> refused = new ArrayList<>();
  private final List<String> missingVotes = new ArrayList<>();
  private final Map<Raft.Timer, Duration> timers = new LinkedHashMap<>();
  private final BehaviorTestKit<Raft.Message> kit;
  private final MemberId self;
  private final LoadedDice dice = new LoadedDice();
  private @Nullable RaftStatus status;

  private TestMember(MemberId self, int voters) {
    this(self, voters, SETTINGS);
  }

  private TestMember(MemberId self, int voters, RaftSettings settings) {
    this(self, voters, settings, RaftContext.Bootstrap.TRUSTING);
  }

  private TestMember(
      MemberId self, int voters, RaftSettings settings, RaftContext.Bootstrap bootstrap) {
    this(self, voters, settings, bootstrap, HistoryFence.none());
  }

  TestMember(
      MemberId self,
      int voters,
      RaftSettings settings,
      RaftContext.Bootstrap bootstrap,
      HistoryFence fence) {
    this.self = self;
    var ids = LongStream.rangeClosed(1, voters).mapToObj(MemberId::new).toList();
    var raftContext =
        new RaftContext(
            self,
            Defaults.membership(ids),
            settings,
            (to, message) -> sent.add(new Sent(to, message)),
            journal.getRef(),
            applier.getRef(),
            snapshotsFetched::add,
            dice,
            proposal -> proposal,
            listener(),
            bootstrap,
            fence);
    kit = BehaviorTestKit.create(Recovering.create(raftContext));
  }

  /// A member whose journal is still being read.
  static TestMember recovering(int voters) {
    return new TestMember(SELF, voters);
  }

  static TestMember recovering(int voters, RaftSettings settings) {
    return new TestMember(SELF, voters, settings);
  }

  /// The same, with a whole election timeout after the start.
  static TestMember recoveringPatiently(int voters) {
    return new TestMember(SELF, voters, settings(FirstElection.LATE, Duration.ZERO));
  }

  /// A member without others, whose first election needs no timeout.
  static TestMember recoveringAtOnce() {
    return new TestMember(SELF, 1, settings(FirstElection.AT_ONCE, Duration.ZERO));
  }

  /// A member of a new cluster; as a leader it holds small batches of entries and commit notices
  /// back.
  static TestMember freshAndThrifty(int voters) {
    var member = new TestMember(SELF, voters, settings(FirstElection.EARLY, MAX_HOLD_BACK));
    member.tell(
        new Raft.Recovered(
            HardState.INITIAL, EntryId.ZERO, EntryId.ZERO, List.of(), List.of(), List.of(), 0));
    return member;
  }

  /// A member whose journal is still being read; without data it asks the others first whether it
  /// is new.
  ///
  /// @param known the members that have joined the cluster according to its own store
  static TestMember recoveringWithDoubts(int voters, MemberId... known) {
    return recoveringWith(
        voters, new RaftContext.Bootstrap(true, false, false, false, List.of(known)::contains));
  }

  /// A member that takes its data from the others if it has lost them.
  static TestMember recoveringAfterLoss(int voters) {
    return recoveringWith(voters, new RaftContext.Bootstrap(true, true, false, false, _ -> false));
  }

  /// A member whose journal is still being read.
  static TestMember recoveringWith(int voters, RaftContext.Bootstrap bootstrap) {
    return new TestMember(SELF, voters, SETTINGS, bootstrap);
  }

  private static RaftSettings settings(FirstElection firstElection, Duration maxHoldBack) {
    return new RaftSettings(
        SETTINGS.heartbeatInterval(),
        SETTINGS.electionTimeout(),
        SETTINGS.leaderTimeout(),
        firstElection,
        SETTINGS.readRetryInterval(),
        maxHoldBack,
        SETTINGS.maxAppendBytes(),
        SETTINGS.maxForwardBytes(),
        SETTINGS.maxUncommittedBytes(),
        SETTINGS.maxUnappliedBytes(),
        SETTINGS.maxRequestBytes(),
        SETTINGS.logMemoryBytes(),
        SETTINGS.storeSyncBytes());
  }

  /// The members from which a snapshot was requested, in this order.
  List<MemberId> snapshotsFetched() {
    return snapshotsFetched;
  }

  /// A member of a new cluster.
  static TestMember fresh(int voters) {
    return restarted(voters, HardState.INITIAL);
  }

  /// A restarted member whose log has entries of these terms, from index 1 on; none is applied.
  static TestMember restarted(int voters, HardState hardState, long... terms) {
    return peer(SELF, voters, hardState, terms);
  }

  /// A new member that is not a voter.
  static TestMember outsider(int voters) {
    var member = new TestMember(new MemberId(99), voters);
    member.tell(
        new Raft.Recovered(
            HardState.INITIAL, EntryId.ZERO, EntryId.ZERO, List.of(), List.of(), List.of(), 0));
    return member;
  }

  /// Another restarted member whose log has entries of these terms; none is applied.
  static TestMember peer(MemberId self, int voters, HardState hardState, long... terms) {
    var member = new TestMember(self, voters);
    member.tell(
        new Raft.Recovered(
            hardState, EntryId.ZERO, EntryId.ZERO, List.of(), List.of(), entries(1, terms), 0));
    return member;
  }

  /// The leader of `term`, elected with B's vote on top of the entries of these terms. Its no-op is
  /// durable and sent. The messages until then are not recorded.
  static TestMember leader(int voters, long term, long... terms) {
    var member = restarted(voters, new HardState(term - 1, null), terms);
    member.lead(term);
    member.sent();
    return member;
  }

  /// The leader of a term, elected, with its no-op committed and every member's log equal.
  static TestMember establishedLeader(int voters, long term, long... terms) {
    var leader = leader(voters, term, terms);
    long last = leader.lastIndex();
    for (long peer = 2; peer <= voters; peer++) {
      leader.tell(new Raft.AppendEntriesAccepted(new MemberId(peer), term, last));
    }
    leader.flush();
    leader.sent();
    return leader;
  }

  /// Entries with these terms and three bytes of data, from index `first` on.
  static List<Entry> entries(long first, long... terms) {
    var entries = new ArrayList<Entry>();
    for (long term : terms) {
      long index = first + entries.size();
      entries.add(Entry.proposal(index, term, data(index)));
    }
    return entries;
  }

  static ByteString data(long index) {
    return ByteString.copyFromUtf8("%03d".formatted(index % 1000));
  }

  /// A proposal that a leader accepts from another member: a put of an empty value.
  static ByteString put(String key) {
    return Proposal.newBuilder()
        .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
        .build()
        .toByteString();
  }

  /// A message that brings proposals. Only the first take returns them.
  static Raft.Propose propose(ByteString... proposals) {
    var waiting = new ArrayList<>(List.of(proposals));
    return new Raft.Propose(() -> {
      var taken = List.copyOf(waiting);
      waiting.clear();
      return () -> taken;
    });
  }

  // -- driving the member

  void tell(Raft.Message message) {
    kit.run(message);
    noteTimers();
  }

  /// Lets a running timer expire.
  void fire(Raft.Timer timer) {
    assertThat(timers).containsKey(timer);
    if (timer != Raft.LeaderTimer.HEARTBEAT_TICK && timer != Raft.LeaderTimer.QUORUM_TIMEOUT) {
      timers.remove(timer);
    }
    tell(timer);
  }

  /// Sets the result of every later random draw, limited to the requested range.
  void draw(Duration drawn) {
    dice.next = drawn.toNanos();
  }

  /// Becomes a candidate whose pre-vote was granted. With a known leader this takes two timeouts.
  void stand() {
    if (timers.containsKey(Raft.FollowerTimer.LEADER_SILENT)) {
      fire(Raft.FollowerTimer.LEADER_SILENT);
    }
    fire(Raft.ElectionTimer.ELECTION_TIMEOUT);
    long term = term() + 1;
    if (role().equals("pre-candidate")) {
      tell(new Raft.RequestPreVoteReply(B, term, true));
      tell(new Raft.RequestPreVoteReply(C, term, true));
    }
  }

  /// Stands for election and wins `term`; its no-op is durable.
  void lead(long term) {
    stand();
    flush();
    tell(new Raft.RequestVoteReply(B, term, true));
    if (role().equals("candidate")) {
      tell(new Raft.RequestVoteReply(C, term, true));
    }
    flush();
  }

  /// The messages to the journal since the last call.
  List<Journal.Message> journal() {
    return journal.getAllReceived();
  }

  /// The writes to the journal since the last call; there must be no other message.
  List<Journal.Write> writes() {
    return journal().stream().map(Journal.Write.class::cast).toList();
  }

  /// Makes a write durable, and sends the notice and the messages that waited for it.
  void makeDurable(Journal.Write write) {
    if (!write.entries().isEmpty()) {
      tell(new Raft.Written(write.entries().getLast().id()));
    }
    for (Journal.Delivery delivery : write.whenDurable()) {
      if (delivery.to().equals(self)) {
        tell(delivery.message());
      } else {
        sent.add(new Sent(delivery.to(), delivery.message()));
      }
    }
  }

  /// Makes all writes durable, and the writes that follow from them. Reads get no answer.
  void flush() {
    while (journal.hasMessages()) {
      for (Journal.Message message : journal()) {
        if (message instanceof Journal.Write write) {
          makeDurable(write);
        }
      }
    }
  }

  /// Answers the reads since the last call from the log that the journal holds. Writes are ignored.
  void answerReads(List<Entry> log) {
    for (Journal.Message message : journal()) {
      if (message instanceof Journal.Read(long fromIndex, int maxBytes)) {
        var journaled =
            new RaftLog(
                EntryId.ZERO,
                EntryId.ZERO,
                List.of(),
                Defaults.membership(List.of(SELF)),
                List.of(),
                log);
        tell(new Raft.EntriesRead(journaled.from(fromIndex, maxBytes)));
      }
    }
  }

  /// The messages to the applier since the last call.
  List<Applier.Message> applier() {
    return applier.getAllReceived();
  }

  /// The entries for the applier since the last call; there must be no other message.
  List<Entry> handedToApplier() {
    return applier().stream()
        .flatMap(message -> ((Applier.Apply) message).entries().stream())
        .toList();
  }

  // -- observing the member

  /// The messages to other members since the last call.
  List<Sent> sent() {
    var all = List.copyOf(sent);
    sent.clear();
    return all;
  }

  /// The messages to one member since the last call of this method or of [#sent].
  List<Raft.Rpc> sentTo(MemberId to) {
    return sent().stream().filter(one -> one.to().equals(to)).map(Sent::message).toList();
  }

  /// The running timers.
  Map<Raft.Timer, Duration> timers() {
    return timers;
  }

  RaftStatus status() {
    if (status == null) {
      throw new AssertionError("no status was published");
    }
    return status;
  }

  boolean hasStatus() {
    return status != null;
  }

  String role() {
    return status().role().toString();
  }

  long term() {
    return status().term();
  }

  long commitIndex() {
    return status().commitIndex();
  }

  long lastIndex() {
    return status().lastIndex();
  }

  @Nullable MemberId leader() {
    return status().leader();
  }

  private void noteTimers() {
    for (Effect effect : kit.getAllEffects()) {
      switch (effect) {
        case Effect.TimerScheduled<?> started ->
            timers.put((Raft.Timer) started.key(), started.duration());
        case Effect.TimerCancelled cancelled -> timers.remove((Raft.Timer) cancelled.key());
        default -> {}
      }
    }
  }

  private RaftContext.Listener listener() {
    return new RaftContext.Listener() {
      @Override
      public void members(Membership now) {}

      @Override
      public void status(RaftStatus now) {
        status = now;
      }

      @Override
      public void transition(MemberId member, RoleName role, long term, String what) {
        transitions.add(role + "@" + term + ": " + what);
      }

      @Override
      public void causesElection(long term, ElectionCause cause) {
        causes.add(cause);
      }

      @Override
      public void refused(MemberId from, Exception reason) {
        refused.add(from);
      }

      @Override
      public void noVote(MemberId voter, MemberId candidate, long term, String why) {
        missingVotes.add(voter + " for " + candidate + "@" + term + ": " + why);
      }
    };
  }

  /// The votes that were not granted, by this member or to it, with the reasons.
  List<String> missingVotes() {
    return missingVotes;
  }

  /// The members whose forwarded proposals were refused, one for each proposal.
  List<MemberId> refused() {
    return refused;
  }

  /// The reasons for the elections that the member has caused, oldest first.
  List<ElectionCause> causes() {
    return causes;
  }

  /// The transitions of the member, oldest first.
  List<String> transitions() {
    return transitions;
  }
}
