package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static actors.TestMember.SELF;
import static actors.TestMember.entries;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.raft.EntryId;
import sampo.raft.HardState;

/// The remains of a former term, a stored term or a late message, must not count in a later one.
final class FormerTermsTest {

  /// A member that has installed a snapshot up to entry 10.
  private static TestMember afterSnapshot(HardState stored, long termOfSnapshot) {
    var base = new EntryId(10, termOfSnapshot);
    var member = TestMember.recovering(5);
    member.tell(new Raft.Recovered(stored, base, base, List.of(base), List.of(), List.of(), 10));
    return member;
  }

  /// The sender of a snapshot may have applied entries of terms that the receiver has not heard of.
  @Test
  void aSnapshotOfALaterTermMovesTheMemberIntoThatTerm() {
    var member = afterSnapshot(new HardState(4, B), 6);

    assertThat(member.term()).isEqualTo(6);
    assertThat(member.writes())
        .extracting(Journal.Write::hardState)
        .containsExactly(new HardState(6, null));
  }

  /// That leader would take the index of the snapshot for one of its own log.
  @Test
  void aSnapshotOfALaterTermIsNotAcknowledgedToADeposedLeader() {
    var member = afterSnapshot(new HardState(4, B), 6);

    member.tell(new Raft.AppendEntries(B, 4, new EntryId(5, 4), entries(6, 4), 5));
    member.flush();

    assertThat(member.sentTo(B)).containsExactly(new Raft.HeartbeatReply(SELF, 6, 0));
  }

  @Test
  void aSnapshotOfTheCurrentTermLeavesTheVote() {
    var member = afterSnapshot(new HardState(4, B), 4);

    member.tell(new Raft.RequestVote(C, 4, new EntryId(11, 4), false));
    member.flush();

    assertThat(member.sentTo(C)).containsExactly(new Raft.RequestVoteReply(SELF, 4, false));
  }

  /// The response carries the current term, so the current leader cannot tell that it is late.
  @Test
  void theResponseToAMessageOfAFormerTermMakesTheLeaderResendNothing() {
    var follower = TestMember.peer(B, 3, new HardState(5, SELF), 1, 1, 5);
    follower.tell(new Raft.AppendEntries(SELF, 3, new EntryId(1, 1), entries(2, 1), 1));
    var responses = follower.sentTo(SELF);
    assertThat(responses).hasSize(1);
    var leader = TestMember.establishedLeader(3, 5, 1, 1);
    leader.sent();

    responses.forEach(leader::tell);

    assertThat(leader.sentTo(B)).isEmpty();
  }

  /// Its commit index is that of its store, which may lack entries that a former term committed.
  @Test
  void theOnlyVoterServesNoReadBeforeAnEntryOfItsTermIsCommitted() {
    var member = TestMember.restarted(1, new HardState(4, SELF), 1, 4);
    member.tell(TestReads.read("x"));
    member.stand();
    assertThat(member.applier()).isEmpty();

    member.flush();

    assertThat(member.applier())
        .filteredOn(Applier.ReadAt.class::isInstance)
        .containsExactly(TestReads.servedAt(3, "x"));
  }
}
