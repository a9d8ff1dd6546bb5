package sampo.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import org.junit.jupiter.api.Test;
import sampo.raft.proposal.wire.Proposal;

final class RequestIdsTest {

  /// Two members whose ids share their low 16 bits, with the same numbers.
  private final RequestIds ids = new RequestIds(0x1234_5678_9abc_0001L, 5, 100);

  private final RequestIds others = new RequestIds(0x4321_8765_cba9_0001L, 5, 100);

  private static Proposal signed(RequestIds by) {
    var proposal = Proposal.newBuilder();
    by.sign(proposal, by.next());
    return proposal.build();
  }

  @Test
  void aProcessKnowsItsOwnProposals() {
    assertThat(ids.isOwn(signed(ids))).isTrue();
  }

  @Test
  void proposalsOfAnotherMemberWithTheSameNumbersAreNotOwn() {
    var foreign = signed(others);
    assertThat(foreign.getId()).isEqualTo(signed(ids).getId());
    assertThat(ids.isOwn(foreign)).isFalse();
  }

  @Test
  void proposalsOfTheProcessBeforeARestartAreNotOwn() {
    var before = signed(new RequestIds(0x1234_5678_9abc_0001L, 4, 100));
    assertThat(ids.isOwn(before)).isFalse();
  }

  /// The entry of a release that wrote numbers only.
  @Test
  void proposalsWithoutAnIdentityAreNotOwn() {
    assertThat(ids.isOwn(Proposal.newBuilder().setId(101).build())).isFalse();
  }

  @Test
  void noNumberIsUsedTwice() {
    var seen = new HashSet<Long>();
    for (int i = 0; i < 10_000; i++) {
      assertThat(seen.add(ids.next())).isTrue();
    }
  }
}
