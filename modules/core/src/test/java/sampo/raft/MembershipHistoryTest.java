package sampo.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import org.junit.jupiter.api.Test;
import sampo.fixture.Defaults;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;

final class MembershipHistoryTest {

  private final MembershipHistory history = new MembershipHistory(voters(1, 2, 3));

  private static Membership voters(long... ids) {
    return Defaults.membership(Arrays.stream(ids).mapToObj(MemberId::new).toList());
  }

  private void add(long index, Membership next) {
    add(index, MemberChange.newBuilder().addAllMembers(next.encode()));
  }

  private void add(long index, MemberChange.Builder change) {
    var proposal = Proposal.newBuilder().setMemberChange(change).build();
    history.add(Entry.membership(index, 1, proposal.toByteString()));
  }

  @Test
  void onlyAnOperatorMayChangeTwoVotersAtOnce() {
    add(5, voters(1, 2, 3));
    assertThatThrownBy(() -> add(6, voters(1, 2, 4))).hasMessageContaining("more than one voter");
    add(
        6,
        MemberChange.newBuilder()
            .setKind(MemberChange.Kind.FORCE)
            .addAllMembers(voters(1).encode()));
    assertThat(history.latest().voters()).isEqualTo(voters(1).voters());
  }

  @Test
  void theMembershipBeforeAReplacedEntryCountsAgain() {
    add(5, voters(1, 2));
    add(7, voters(1));
    history.truncateFrom(8);
    assertThat(history.latestIndex()).isEqualTo(7);
    history.truncateFrom(7);
    assertThat(history.latestIndex()).isEqualTo(5);
    history.truncateFrom(0);
    assertThat(history.latest()).isEqualTo(voters(1, 2, 3));
  }

  @Test
  void aRemovedMemberMayBeAVoterUntilItsRemovalIsCommitted() {
    var removed = new MemberId(3);
    add(5, voters(1, 2));
    history.compactTo(4);
    assertThat(history.mayBeVoter(removed, 4)).isTrue();
    assertThat(history.mayBeVoter(removed, 5)).isFalse();
    history.compactTo(5);
    assertThat(history.mayBeVoter(removed, 4)).isFalse();
  }
}
