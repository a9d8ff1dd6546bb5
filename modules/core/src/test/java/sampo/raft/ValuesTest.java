package sampo.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import sampo.fixture.Defaults;

/// The small classes of `sampo.raft`.
final class ValuesTest {

  private static final MemberId A = new MemberId(1);
  private static final MemberId B = new MemberId(2);
  private static final MemberId C = new MemberId(3);
  private static final Membership THREE = Defaults.membership(List.of(C, A, B));

  /// Another number would make a member that restarts take entries as committed that are not.
  @Test
  void theTagsOfAnEntryAreOnlyTheNumbersThatItWasGiven() {
    var plain = Entry.proposal(9, 2, ByteString.copyFrom(new byte[] {8, 7}));
    assertThat(EntryTags.commitIndexOf(plain)).isZero();
    assertThat(EntryTags.idOf(plain)).isEqualTo(TermMark.UNTAGGED);
    var tagged = EntryTags.withCommitIndex(EntryTags.withId(plain, 6), 5);
    assertThat(EntryTags.commitIndexOf(tagged)).isEqualTo(5);
    assertThat(EntryTags.idOf(tagged)).isEqualTo(6);
  }

  @Nested
  final class OfBallot {

    private final Ballot ballot = new Ballot(THREE);

    @Test
    void isOpenUntilAMajorityAgrees() {
      assertThat(ballot.outcome()).isEqualTo(Ballot.Outcome.OPEN);
      assertThat(ballot.count(A, true)).isEqualTo(Ballot.Outcome.OPEN);
      assertThat(ballot.count(B, false)).isEqualTo(Ballot.Outcome.OPEN);
      assertThat(ballot.count(C, true)).isEqualTo(Ballot.Outcome.WON);
    }

    @Test
    void isLostOnceAMajorityHasRefused() {
      assertThat(ballot.count(B, false)).isEqualTo(Ballot.Outcome.OPEN);
      assertThat(ballot.count(C, false)).isEqualTo(Ballot.Outcome.LOST);
    }

    @Test
    void countsAVoterOnceAndByItsFirstAnswer() {
      ballot.count(A, true);
      ballot.count(A, true);
      ballot.count(B, false);
      assertThat(ballot.count(B, true)).isEqualTo(Ballot.Outcome.OPEN);
    }

    @Test
    void ignoresVotesFromOutsideTheCluster() {
      ballot.count(A, true);
      assertThat(ballot.count(new MemberId(9), true)).isEqualTo(Ballot.Outcome.OPEN);
    }
  }

  @Nested
  final class OfTermStarts {

    private final TermStarts terms = new TermStarts(List.of(id(1, 1), id(4, 3), id(6, 7)));

    @Test
    void knowTheTermOfEveryIndex() {
      assertThat(LongStream.rangeClosed(0, 7).map(terms::termAt))
          .containsExactly(0L, 1L, 1L, 1L, 3L, 3L, 7L, 7L);
    }

    @Test
    void areTruncatedWithTheLog() {
      terms.truncateFrom(6);
      assertThat(terms.termAt(6)).isEqualTo(3);
      terms.truncateFrom(5);
      assertThat(terms.termAt(5)).isEqualTo(3);
    }

    @Test
    void onlyGrow() {
      assertThatThrownBy(() -> terms.add(id(6, 8))).isInstanceOf(IllegalStateException.class);
      assertThatThrownBy(() -> terms.add(id(7, 7))).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void findTheLastIndexOfATermNotGreater() {
      assertThat(terms.lastWithTermAtMost(9, 7)).isEqualTo(9);
      assertThat(terms.lastWithTermAtMost(9, 6)).isEqualTo(5);
      assertThat(terms.lastWithTermAtMost(2, 6)).isEqualTo(2);
      assertThat(terms.lastWithTermAtMost(9, 0)).isZero();
    }

    private static EntryId id(long index, long term) {
      return new EntryId(index, term);
    }
  }

  @Nested
  final class OfReplication {

    private final Replication replication = new Replication(A, THREE, 5);

    @Test
    void theQuorumIndexIsTheSecondHighestOfThree() {
      assertThat(replication.quorumIndex(9)).isZero();
      replication.update(B, progress -> progress.accepted(6));
      assertThat(replication.quorumIndex(9)).isEqualTo(6);
      assertThat(replication.quorumIndex(4)).as("the leader's disk is slow").isEqualTo(4);
      replication.update(C, progress -> progress.accepted(5));
      assertThat(replication.quorumIndex(0)).isEqualTo(5);
    }

    @Test
    void knowsOnlyThePeers() {
      assertThat(replication.peers()).containsExactly(B, C);
      assertThat(replication.hasPeer(A)).isFalse();
      assertThatThrownBy(() -> replication.of(A)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void findsThePeerWithTheHighestMatchIndex() {
      replication.update(B, progress -> progress.accepted(6));
      assertThat(replication.furthest(_ -> true)).isEqualTo(B);
    }

    @Test
    void aSingleMemberHasNobodyToLeadAfterIt() {
      var alone = new Replication(A, Defaults.membership(List.of(A)), 5);
      assertThat(alone.quorumIndex(5)).isEqualTo(5);
      assertThat(alone.furthest(_ -> true)).isNull();
    }
  }

  @Nested
  final class OfMembership {

    @Test
    void isSortedAndWithoutDuplicates() {
      assertThat(Defaults.membership(List.of(B, A, B)).voters()).containsExactly(A, B);
      assertThat(THREE.peersOf(B)).containsExactly(A, C);
    }

    @Test
    void needsAVoter() {
      assertThatThrownBy(() -> Defaults.membership(List.of()))
          .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void comparesIdsAsUnsignedNumbers() {
      assertThat(new MemberId(-1)).isGreaterThan(A).hasToString("ffffffffffffffff");
    }
  }

  @Test
  void aLogIsAsUpToDateByItsLastTermThenByItsLength() {
    assertThat(new EntryId(1, 3).isAtLeastAsUpToDateAs(new EntryId(9, 2))).isTrue();
    assertThat(new EntryId(9, 2).isAtLeastAsUpToDateAs(new EntryId(1, 3))).isFalse();
    assertThat(new EntryId(4, 2).isAtLeastAsUpToDateAs(new EntryId(4, 2))).isTrue();
    assertThat(new EntryId(3, 2).isAtLeastAsUpToDateAs(new EntryId(4, 2))).isFalse();
  }

  @Test
  void theCodesOfEntryKindsNeverChange() {
    assertThat(Entry.Kind.of(0)).isEqualTo(Entry.Kind.NO_OP);
    assertThat(Entry.Kind.of(1)).isEqualTo(Entry.Kind.PROPOSAL);
    assertThat(Entry.Kind.of(2)).isEqualTo(Entry.Kind.MEMBERSHIP);
    assertThatThrownBy(() -> Entry.Kind.of(3)).isInstanceOf(IllegalArgumentException.class);
    for (Entry.Kind kind : Entry.Kind.values()) {
      assertThat(Entry.Kind.of(kind.code())).isEqualTo(kind);
    }
  }

  @Test
  void anIdOfAMemberIsNewOnlyOnce() {
    var ids = new RecentIds();
    var one = new MemberId(1);
    assertThat(ids.isFirst(one, 5)).isTrue();
    assertThat(ids.isFirst(one, 5)).isFalse();
    assertThat(ids.isFirst(new MemberId(2), 5)).as("of another member").isTrue();
    LongStream.range(100, 100 + 4096).forEach(id -> ids.isFirst(one, id));
    assertThat(ids.isFirst(one, 5)).as("forgotten after many others").isFalse();
    assertThat(ids.isFirst(one, 50)).as("later than all forgotten ones").isTrue();
    assertThat(ids.isFirst(one, -1L << 50)).as("of another process").isTrue();
  }
}
