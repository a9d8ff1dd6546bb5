package sampo.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;

/// The epochs decide which backups belong to a store, so all its members must derive the same.
final class LineageTest {

  private static Proposal.Builder proposalOf(long process) {
    return Proposal.newBuilder().setProposerLife(process).setAppendTime(100 + process);
  }

  private final Lineage founded = Lineage.NONE.after(2, 1, proposalOf(1).build(), 1);

  @Test
  void copiesShareOnlyTheEntriesBeforeTheirElections() {
    var one = founded.after(10, 2, proposalOf(2).build(), 5);
    var copy = founded.after(10, 2, proposalOf(3).build(), 5);

    assertThat(one.timeline()).isEqualTo(founded.open().id());
    assertThat(one.bornMillis()).isEqualTo(101);
    assertThat(one.isComplete()).isTrue();
    assertThat(one.after(20, 3, Proposal.getDefaultInstance(), 9).open()).isNull();
    assertThat(one.contains(founded.open().id(), 9)).isTrue();
    assertThat(one.contains(founded.open().id(), 10)).isFalse();
    assertThat(one.contains(copy.open().id(), 5)).isFalse();
    assertThat(one.contains(one.child(7, 9).origins().getFirst())).isTrue();
    assertThat(one.contains(founded.child(7, 5).origins().getFirst())).isTrue();
    assertThat(one.contains(founded.child(7, 6).origins().getFirst())).isFalse();
    assertThat(one.contains(copy.child(7, 5).origins().getFirst())).isFalse();
  }

  @Test
  void entriesThatAreAppliedAgainChangeNothing() {
    var later = founded.after(10, 2, proposalOf(2).build(), 5);
    assertThat(later.after(2, 1, proposalOf(1).build(), 1)).isEqualTo(later);
  }

  @Test
  void anUpgradedMemberSharesAnEpochWithTheOthersOnceItPublishesItself() {
    var write = proposalOf(2).build();
    var publication = proposalOf(3);
    publication.getPublishMemberBuilder();
    var upgraded = Lineage.NONE.after(9, 1, write, 5).after(10, 1, publication.build(), 6);

    assertThat(founded.after(9, 1, write, 5)).isEqualTo(founded);
    assertThat(upgraded.open()).isEqualTo(founded.after(10, 1, publication.build(), 6).open());
    assertThat(upgraded.isComplete()).isFalse();
  }

  @Test
  void aForcedClusterBeginsATimelineThatDescendsFromTheOldOne() throws IOException {
    var force = Proposal.newBuilder();
    force.getMemberChangeBuilder().setKind(MemberChange.Kind.FORCE);
    var forced =
        founded
            .after(10, 2, force.build(), 5)
            .after(11, 3, force.build(), 5)
            .after(12, 4, Proposal.getDefaultInstance(), 5);
    assertThat(forced.timeline()).isZero();

    var written = forced.after(13, 4, proposalOf(2).build(), 5);
    assertThat(written.timeline()).isEqualTo(written.open().id());
    assertThat(written.origins()).isEqualTo(founded.child(0, 5).origins());
    assertThat(Lineage.of(written.toBytes())).isEqualTo(written);
  }
}
