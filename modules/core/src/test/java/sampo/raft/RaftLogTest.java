package sampo.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.fixture.Defaults;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;

/// The rules for `log[]` of Figure 2.
final class RaftLogTest {

  static final Membership ALONE = Defaults.membership(List.of(new MemberId(1)));

  /// The size of each entry in this test.
  private static final int SIZE = 35;

  private final RaftLog log = log(1, 1, 2, 2, 4);

  private static RaftLog log(long... terms) {
    return new RaftLog(EntryId.ZERO, EntryId.ZERO, List.of(), ALONE, List.of(), entries(1, terms));
  }

  private static List<Entry> entries(long first, long... terms) {
    var entries = new ArrayList<Entry>();
    for (long term : terms) {
      entries.add(Entry.proposal(first + entries.size(), term, ByteString.copyFromUtf8("abc")));
    }
    return entries;
  }

  private static EntryId id(long index, long term) {
    return new EntryId(index, term);
  }

  /// The log of a new member.
  static RaftLog empty() {
    return new RaftLog(EntryId.ZERO, EntryId.ZERO, List.of(), ALONE, List.of(), List.of());
  }

  @Test
  void aNewLogEndsBeforeTheFirstEntry() {
    assertThat(empty().last()).isEqualTo(EntryId.ZERO);
    assertThat(empty().contains(EntryId.ZERO)).isTrue();
    assertThat(empty().contains(id(1, 1))).isFalse();
  }

  @Test
  void knowsItsEntriesByIndexAndTerm() {
    assertThat(log.contains(EntryId.ZERO)).isTrue();
    assertThat(log.contains(id(3, 2))).isTrue();
    assertThat(log.contains(id(3, 1))).isFalse();
    assertThat(log.contains(id(6, 4))).isFalse();
    assertThat(log.last()).isEqualTo(id(5, 4));
  }

  @Test
  void knowsTheTermOfEveryIndex() {
    assertThat(log.termAt(0)).isZero();
    assertThat(log.termAt(2)).isEqualTo(1);
    assertThat(log.termAt(5)).isEqualTo(4);
    assertThatThrownBy(() -> log.termAt(6)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void appendsOnlyTheNextIndexAndNoLowerTerm() {
    assertThatThrownBy(() -> log.append(entries(7, 4).getFirst()))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> log.append(entries(6, 3).getFirst()))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void appendsOnlyTheMissingEntries() {
    assertThat(log.takeOver(entries(4, 2, 4, 4), 0)).isEqualTo(entries(6, 4));
    assertThat(log.lastIndex()).isEqualTo(6);
  }

  // Rule 3 of AppendEntries removes entries only after a conflict. So a late message with few
  // entries removes nothing.
  @Test
  void keepsEntriesAfterTheMatchingOnes() {
    assertThat(log.takeOver(entries(1, 1, 1), 0)).isEmpty();
    assertThat(log.lastIndex()).isEqualTo(5);
  }

  @Test
  void replacesFromTheFirstConflictOn() {
    assertThat(log.takeOver(entries(3, 2, 3), 2)).isEqualTo(entries(4, 3));
    assertThat(log.last()).isEqualTo(id(4, 3));
    assertThat(log.bytes()).isEqualTo(4 * SIZE);
  }

  @Test
  void neverReplacesACommittedEntry() {
    assertThatThrownBy(() -> log.takeOver(entries(4, 3), 4))
        .isInstanceOf(IllegalStateException.class);
    assertThat(log.takeOver(entries(5, 5), 4)).hasSize(1);
  }

  @Test
  void returnsAtLeastOneEntryAndAtMostTheMaximumSize() {
    assertThat(log.from(2, 0)).isEqualTo(entries(2, 1));
    assertThat(log.from(2, 2 * SIZE)).isEqualTo(entries(2, 1, 2));
    assertThat(log.from(4, 1000)).isEqualTo(entries(4, 2, 4));
    assertThatThrownBy(() -> log.from(6, 1000)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void evictsTheOldestEntriesButKeepsTheirTerms() {
    log.evict(4, 2 * SIZE);

    assertThat(log.start()).isEqualTo(id(3, 2));
    assertThat(log.isInMemory(3)).isFalse();
    assertThat(log.isInMemory(4)).isTrue();
    assertThat(log.contains(id(2, 1))).isTrue();
    assertThat(log.bytes()).isEqualTo(2 * SIZE);
    assertThatThrownBy(() -> log.from(3, 1)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void neverEvictsEntriesThatAreNotApplied() {
    log.evict(2, 0);

    assertThat(log.start()).isEqualTo(id(2, 1));
  }

  @Test
  void appendsAfterAllEntriesAreEvicted() {
    log.evict(5, 0);
    assertThat(log.last()).isEqualTo(id(5, 4));

    log.append(entries(6, 4).getFirst());
    assertThat(log.from(6, 1)).isEqualTo(entries(6, 4));
  }

  @Test
  void refusesEntriesThatDoNotFollowItsStart() {
    assertThatThrownBy(() ->
            new RaftLog(EntryId.ZERO, id(3, 2), List.of(id(1, 1)), ALONE, List.of(), List.of()))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() ->
            new RaftLog(EntryId.ZERO, EntryId.ZERO, List.of(), ALONE, List.of(), entries(2, 1)))
        .isInstanceOf(IllegalStateException.class);
  }

  // The leader can then skip a whole conflicting term (paper §5.3).
  @Test
  void findsTheLastEntryThatAnotherLogMayHaveInCommon() {
    assertThat(log.lastNotAfter(9, 9)).isEqualTo(id(5, 4));
    assertThat(log.lastNotAfter(5, 3)).isEqualTo(id(4, 2));
    assertThat(log.lastNotAfter(4, 1)).isEqualTo(id(2, 1));
    assertThat(log.lastNotAfter(4, 0)).isEqualTo(EntryId.ZERO);
  }

  // -- compaction

  @Test
  void aCompactedLogBeginsAfterItsBase() {
    log.compactTo(id(3, 2));

    assertThat(log.base()).isEqualTo(id(3, 2));
    assertThat(log.contains(id(3, 2))).isTrue();
    assertThat(log.contains(id(2, 1))).isFalse();
    assertThat(log.contains(EntryId.ZERO)).isFalse();
    assertThat(log.termAt(3)).isEqualTo(2);
    assertThatThrownBy(() -> log.termAt(2)).isInstanceOf(IllegalArgumentException.class);
    assertThat(log.from(4, 1000)).isEqualTo(entries(4, 2, 4));
    assertThat(log.bytes()).isEqualTo(2 * SIZE);
  }

  @Test
  void theBaseNeverMovesBack() {
    log.compactTo(id(3, 2));
    log.compactTo(id(2, 1));

    assertThat(log.base()).isEqualTo(id(3, 2));
  }

  @Test
  void refusesABaseThatItDoesNotContain() {
    assertThatThrownBy(() -> log.compactTo(id(6, 4))).isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> log.compactTo(id(3, 1))).isInstanceOf(IllegalStateException.class);
  }

  @Test
  void appendsAfterAllEntriesAreCompacted() {
    log.compactTo(id(5, 4));
    assertThat(log.last()).isEqualTo(id(5, 4));

    log.append(entries(6, 4).getFirst());
    assertThat(log.takeOver(entries(6, 5), 5)).isEqualTo(entries(6, 5));
    assertThat(log.last()).isEqualTo(id(6, 5));
  }

  // The leader then knows that the other log needs compacted entries.
  @Test
  void namesAnIndexBeforeTheBaseIfTheCommonEntryMayBeCompacted() {
    log.compactTo(id(3, 2));

    assertThat(log.lastNotAfter(4, 2)).isEqualTo(id(4, 2));
    assertThat(log.lastNotAfter(4, 1)).isEqualTo(id(2, 0));
    assertThat(log.lastNotAfter(1, 1)).isEqualTo(id(1, 0));
  }

  @Test
  void theMembersOfAReplacedEntryCountNoLonger() {
    var two = ALONE.with(new MemberId(2), Membership.Standing.VOTER, List.of());
    var change = MemberChange.newBuilder().addAllMembers(two.encode());
    var data = Proposal.newBuilder().setMemberChange(change).build().toByteString();
    log.append(Entry.membership(6, 4, data));
    assertThat(log.membership().voters()).hasSize(2);

    log.takeOver(entries(6, 5), 0);

    assertThat(log.membership()).isEqualTo(ALONE);
  }

  @Test
  void replacesEntriesThatHaveLeftTheMemory() {
    log.evict(4, 0);

    log.takeOver(entries(3, 5, 5), 2);

    assertThat(log.last()).isEqualTo(id(4, 5));
    assertThat(log.from(3, 1000)).isEqualTo(entries(3, 5, 5));
  }
}
