package actors;

import static actors.TestMember.B;
import static actors.TestMember.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft.LeaderTimer;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;

/// Entries that are larger than a message, which has room for 70 bytes in these tests. The limit
/// for requests of this member is 1,000 bytes.
final class LargeEntriesTest {

  private static final long TERM = 5;

  private final TestMember leader = TestMember.leader(3, TERM);
  private final TestMember follower = TestMember.peer(B, 3, new HardState(TERM, null));

  private static ByteString put(int bytes) {
    return TestMember.put("k".repeat(bytes));
  }

  private List<Raft.Rpc> fromLeader() {
    return leader.sentTo(B);
  }

  /// The answers of the follower to some messages of the leader.
  private List<Raft.Rpc> answers(List<Raft.Rpc> messages) {
    messages.forEach(follower::tell);
    follower.flush();
    return follower.sentTo(SELF);
  }

  private static boolean isPart(Raft.Rpc message) {
    return message instanceof Raft.AppendPart;
  }

  private void exchange(int turns) {
    for (int turn = 0; turn < turns; turn++) {
      answers(fromLeader()).forEach(leader::tell);
      leader.flush();
    }
  }

  /// The first probe of the leader was lost.
  private void connect() {
    leader.tell(new Raft.AppendEntriesAccepted(B, TERM, 0));
    exchange(3);
    assertThat(leader.commitIndex()).isEqualTo(1);
  }

  @Test
  void arriveInPartsThatTheFollowerAcceptsTogether() {
    connect();
    leader.tell(TestMember.propose(put(300)));
    leader.flush();

    List<Raft.Rpc> parts = fromLeader();
    assertThat(parts).hasSizeGreaterThan(4).allMatch(LargeEntriesTest::isPart);
    List<Raft.Rpc> answers = answers(parts);
    assertThat(answers).hasSameSizeAs(parts);
    assertThat(answers.subList(0, answers.size() - 1))
        .allMatch(answer -> answer.equals(new Raft.HeartbeatReply(B, TERM, 0)));
    assertThat(answers.getLast()).isEqualTo(new Raft.AppendEntriesAccepted(B, TERM, 2));

    answers.forEach(leader::tell);
    assertThat(leader.commitIndex()).isEqualTo(2);
    exchange(1);
    assertThat(follower.handedToApplier()).last().isEqualTo(Entry.proposal(2, TERM, put(300)));
  }

  /// A lost part is sent again with the others, after the follower has answered a probe.
  @Test
  void areSentAgainWhenAPartWasLost() {
    connect();
    leader.tell(TestMember.propose(put(300)));
    leader.flush();
    var parts = new ArrayList<>(fromLeader());
    parts.remove(2);
    answers(parts).forEach(leader::tell);
    assertThat(leader.commitIndex()).isEqualTo(1);

    leader.fire(LeaderTimer.HEARTBEAT_TICK);
    exchange(4);
    assertThat(leader.commitIndex()).isEqualTo(2);
  }

  /// Probes are repeated with each heartbeat. Copies of a large entry would fill a slow network.
  @Test
  void areNotSentAsProbes() {
    leader.tell(TestMember.propose(put(300)));
    leader.tell(new Raft.AppendEntriesRejected(B, TERM, 0, EntryId.ZERO));
    for (int tick = 0; tick < 3; tick++) {
      leader.tell(new Raft.HeartbeatReply(B, TERM, 0));
      leader.fire(LeaderTimer.HEARTBEAT_TICK);
    }
    assertThat(fromLeader()).noneMatch(LargeEntriesTest::isPart);
  }

  /// The journal writes and reads each of its events as a whole.
  @Test
  void manyProposalsAreWrittenInPieces() {
    var small = TestMember.data(1);
    leader.tell(TestMember.propose(small, small, small, put(300), small, small));

    assertThat(leader.writes())
        .extracting(write -> write.entries().size())
        .containsExactly(2, 1, 1, 2);
  }

  /// The messages between members are small whatever `--max-request-bytes` is, which may differ.
  @Test
  void areForwardedInPartsThatTheLeaderAppendsTogether() {
    ByteString large = put(300);
    long last = leader.lastIndex();
    List<Raft.ForwardPart> parts = forwardedInParts(large);
    assertThat(parts).hasSizeGreaterThan(4).allMatch(part -> part.part().size() <= 6);

    parts.forEach(leader::tell);
    assertThat(leader.lastIndex()).isEqualTo(last + 1);
    assertThat(leader.writes().getLast().entries().getLast().data()).isEqualTo(large);

    parts.forEach(leader::tell);
    assertThat(leader.lastIndex()).as("after copies of the messages").isEqualTo(last + 1);
  }

  @Test
  void aLeaderRefusesAForwardedProposalAboveItsOwnLimitByItsFirstPart() {
    long last = leader.lastIndex();
    forwardedInParts(put(2_000)).forEach(leader::tell);

    assertThat(leader.lastIndex()).isEqualTo(last);
    assertThat(fromLeader()).filteredOn(Raft.ProposalTooLarge.class::isInstance).hasSize(1);
  }

  private List<Raft.ForwardPart> forwardedInParts(ByteString proposal) {
    follower.tell(new Raft.Heartbeat(SELF, TERM, 0, 0));
    follower.sent();
    follower.tell(TestMember.propose(proposal));
    return follower.sentTo(SELF).stream().map(message -> (Raft.ForwardPart) message).toList();
  }

  /// The limit of the member that appends a proposal counts, not that of the client's member.
  @Test
  void aLeaderRefusesAForwardedProposalAboveItsOwnLimit() {
    long last = leader.lastIndex();
    leader.tell(new Raft.ForwardProposals(B, TERM, 1, List.of(put(2_000), put(500))));

    assertThat(leader.lastIndex()).isEqualTo(last + 1);
    assertThat(leader.refused()).containsExactly(B);
    assertThat(fromLeader()).hasAtLeastOneElementOfType(Raft.ProposalTooLarge.class);
  }
}
