package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static actors.TestMember.D;
import static actors.TestMember.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.MemberId;
import sampo.raft.proposal.wire.ClusterMember;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;

/// A restarted member whose log has membership changes that it does not know to be committed. It
/// counts votes and confirmations by the last of them, not by what it has applied (thesis §4.1).
final class UncommittedMembershipTest {

  private static Entry voters(long index, MemberId... voters) {
    var change = MemberChange.newBuilder().setKind(MemberChange.Kind.REMOVE);
    for (var voter : voters) {
      change.addMembers(ClusterMember.newBuilder().setId(voter.value()));
    }
    var proposal = Proposal.newBuilder().setMemberChange(change).build();
    return Entry.membership(index, 1, proposal.toByteString());
  }

  private static TestMember restarted(int firstVoters, Entry... log) {
    var member = TestMember.recovering(firstVoters);
    member.tell(
        new Raft.Recovered(
            new HardState(1, null),
            EntryId.ZERO,
            EntryId.ZERO,
            List.of(),
            List.of(),
            List.of(log),
            0));
    return member;
  }

  /// Two of the first three members are no quorum of five.
  @Test
  void anElectionNeedsAQuorumOfTheLastMembership() {
    var member = restarted(3, voters(1, SELF, B, C, D), voters(2, SELF, B, C, D, new MemberId(5)));
    member.stand();
    member.flush();

    member.tell(new Raft.RequestVoteReply(B, 2, true));
    assertThat(member.role()).isEqualTo("candidate");

    member.tell(new Raft.RequestVoteReply(D, 2, true));
    assertThat(member.role()).isEqualTo("leader");
  }

  /// The one remaining voter can elect itself and commit without this member.
  @Test
  void aLeaderThatIsNoVoterConfirmsNoReadAlone() {
    var member = restarted(2, voters(1, B));
    member.lead(2);
    assertThat(member.role()).isEqualTo("leader");

    member.tell(TestReads.read("x"));
    member.tell(new Raft.AppendEntriesAccepted(B, 2, 2));

    assertThat(member.commitIndex()).isEqualTo(2);
    assertThat(member.applier()).noneMatch(Applier.ReadAt.class::isInstance);
    assertThat(member.role()).isEqualTo("follower");
  }
}
