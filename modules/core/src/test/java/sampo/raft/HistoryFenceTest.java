package sampo.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.fixture.Defaults;

/// The fence with what old and upgraded stores know. `actors.HistoriesTest` has it with the roles.
final class HistoryFenceTest {

  private static final MemberId PEER = new MemberId(2);

  /// The marks of terms with ten entries each.
  private static TermMarks marks(int first, int last, long id) {
    var marks = TermMarks.NONE;
    for (long term = first; term <= last; term++) {
      marks = marks.plus(new TermMark(term * 10 - 9, term, term - 1, id));
    }
    return marks;
  }

  private static HistoryFence at(long term, TermMarks marks, Lineage lineage) {
    return new HistoryFence(7, true, new EntryId(term * 10, term), marks, () -> lineage);
  }

  private static HistoryFence knowing(int first, int last, long id) {
    return at(last, marks(first, last, id), Lineage.NONE);
  }

  private static HistoryFence unmarked(long timeline, long bornMillis, Lineage.Origin... origins) {
    return at(1, TermMarks.NONE, new Lineage(timeline, bornMillis, List.of(origins), List.of(), 2));
  }

  private static boolean agree(HistoryFence one, HistoryFence other) {
    return one.admits(PEER, other.claimFor(PEER)) && other.admits(PEER, one.claimFor(PEER));
  }

  @Test
  void missingMarksAreNoContradiction() {
    var old = knowing(1, 2100, 5);
    assertThat(agree(old, knowing(1, 3, 5))).isTrue();
    assertThat(agree(old, knowing(2000, 2050, 5))).isTrue();
    assertThat(agree(old, at(2200, marks(1, 3, 5), Lineage.NONE))).isTrue();
    assertThat(agree(old, knowing(1, 3, 6))).isFalse();
  }

  @Test
  void onlyTheSameUniqueMarkOfTheLastTermProvesOneHistory() {
    var untagged = new TermMark(11, 2, 1, TermMark.UNTAGGED);
    var one = at(2, marks(1, 1, 5).plus(untagged), Lineage.NONE);
    assertThat(agree(one, at(2, marks(1, 1, 6).plus(untagged), Lineage.NONE))).isFalse();
    var other = new HistoryFence(8, true, new EntryId(20, 3), marks(1, 1, 5), () -> Lineage.NONE);
    assertThat(agree(other, at(2, marks(1, 1, 5), Lineage.NONE))).isFalse();
  }

  @Test
  void aMemberThatCannotCompareTheHistoriesWaitsForTheFindingOfItsPeer() {
    var ahead = knowing(1, 9, 5);
    var behind = knowing(3, 4, 6);
    assertThat(behind.admits(PEER, ahead.claimFor(PEER))).isTrue();
    assertThat(behind.isUndecided(ahead.claimFor(PEER))).isTrue();
    assertThat(knowing(3, 8, 5).isUndecided(ahead.claimFor(PEER))).isFalse();

    assertThat(ahead.admits(PEER, behind.claimFor(PEER))).isFalse();
    assertThat(behind.isUndecided(ahead.claimFor(PEER))).isFalse();
    assertThat(behind.admits(PEER, ahead.claimFor(PEER))).isFalse();
    var emptied = new HistoryFence(8, true, EntryId.ZERO, TermMarks.NONE, () -> Lineage.NONE);
    assertThat(emptied.admits(PEER, ahead.claimFor(PEER))).isTrue();
  }

  /// The summary after a start with a log that has the entries after `base`, from `start` on in
  /// memory. The terms 1, 2 and 3 begin at 1, 11 and 21; entry 22 says that 12 is committed.
  private static LogSummary restarted(
      TermMarks stored, EntryId base, int start, long term, Entry... memberships) {
    var fence = new HistoryFence(5, true, base, stored, () -> Lineage.NONE);
    var entries = new ArrayList<Entry>();
    for (int index = start + 1; index <= 22; index++) {
      var entry = Entry.noOp(index, (index + 9) / 10);
      entries.add(index % 10 == 1 ? fence.tagFirst(entry) : fence.tagCommitted(entry, index - 10));
    }
    var last = new EntryId(start, (start + 9) / 10);
    var terms = base.index() > 0 ? List.of(base) : List.of(new EntryId(1, 1), new EntryId(11, 2));
    var alone = Defaults.membership(List.of(PEER));
    var log = new RaftLog(base, last, start == 0 ? List.of() : terms, alone, List.of(), entries);
    entries.addAll(0, List.of(memberships));
    fence.recover(log, entries, base.index(), term);
    return fence.claimFor(PEER).log();
  }

  @Test
  void aRestartFindsTheMarksAndTheCommitIndexThatOnlyTheLogHas() {
    assertThat(restarted(TermMarks.NONE, EntryId.ZERO, 0, 2))
        .isEqualTo(new LogSummary(new EntryId(12, 2), 2, 0, marks(1, 3, 5)));
    assertThat(restarted(TermMarks.NONE, EntryId.ZERO, 0, 1).committedIn())
        .isEqualTo(LogSummary.UNKNOWN_TERM);
    var first = marks(1, 1, 5).newest();
    var third = marks(3, 3, 5).newest();
    assertThat(restarted(marks(1, 1, 5), EntryId.ZERO, 11, 3).marks().all())
        .containsExactly(first, new TermMark(11, 2, 1, TermMark.UNKNOWN), third);

    var base = new EntryId(12, 2);
    var bootstrap = EntryTags.withId(Entry.membership(1, 1, ByteString.EMPTY), 5);
    assertThat(restarted(TermMarks.NONE, base, 12, 3, bootstrap).marks().all())
        .containsExactly(first, third);
    var later = Entry.membership(3, 1, ByteString.EMPTY);
    assertThat(restarted(TermMarks.NONE, base, 12, 3, later).marks().all()).containsExactly(third);
  }

  /// Leader Completeness. A follower or a deposed leader may have such entries as a stale tail.
  @Test
  void aLeaderThatLacksAnEntryCommittedBeforeItsTermIsOfAnotherHistory() {
    var survivor = knowing(1, 1, 5);
    var branch = marks(1, 1, 5).plus(new TermMark(6, 2, 1, 6));
    var other = new HistoryFence(8, true, new EntryId(3, 1), branch, () -> Lineage.NONE);
    survivor.committed(new EntryId(10, 1), 1);
    assertThat(agree(survivor, other)).isTrue();

    other.leads(2);
    assertThat(other.admits(PEER, survivor.claimFor(PEER))).isFalse();
    survivor.committed(new EntryId(10, 1), 2);
    assertThat(other.admits(PEER, survivor.claimFor(PEER))).isFalse();

    survivor.committed(new EntryId(10, 1), 3);
    assertThat(other.admits(PEER, survivor.claimFor(PEER))).isTrue();
  }

  private static LogSummary log(long committedIndex, long committedTerm, TermMark... marks) {
    var committed = new EntryId(committedIndex, committedTerm);
    return new LogSummary(committed, LogSummary.UNKNOWN_TERM, 0, new TermMarks(List.of(marks)));
  }

  private static void assertContradict(LogSummary one, LogSummary other) {
    assertThat(one.contradicts(other)).isTrue();
    assertThat(other.contradicts(one)).isTrue();
  }

  /// Election Safety.
  @Test
  void aTermBeginsAtOnePlaceOnly() {
    var own = log(0, 0, new TermMark(5, 3, 1, TermMark.UNKNOWN));
    assertContradict(own, log(0, 0, new TermMark(6, 3, 1, 9)));
    assertContradict(own, log(0, 0, new TermMark(5, 3, 2, 9)));
    assertThat(own.contradicts(log(0, 0, new TermMark(5, 3, 1, 9)))).isFalse();
  }

  /// State Machine Safety.
  @Test
  void committedEntriesFitIntoOneLog() {
    var mark = new TermMark(5, 3, 1, 9);
    assertContradict(log(10, 2), log(10, 1));
    assertContradict(log(20, 4, mark), log(5, 4));
    assertContradict(log(20, 4, mark), log(20, 4, new TermMark(5, 2, 1, 8)));
    assertContradict(log(5, 3, mark), log(4, 2));

    var committed = new LogSummary(new EntryId(20, 4), 4, 0, marks(2, 2, 8));
    var tail = log(4, 1, new TermMark(11, 3, 1, 9));
    assertThat(tail.contradicts(committed) || committed.contradicts(tail)).isFalse();
    assertContradict(committed, new LogSummary(tail.committed(), 5, 5, tail.marks()));
  }

  @Test
  void theMarkOfReplacedEntriesIsForgotten() {
    var fence = new HistoryFence(8, true, EntryId.ZERO, marks(1, 2, 5), () -> Lineage.NONE);
    fence.appended(List.of(Entry.noOp(11, 1)), 1);
    assertThat(fence.claimFor(PEER).log().marks()).isEqualTo(marks(1, 1, 5));
  }

  @Test
  void timelinesCountOnlyIfBothWereSeenToBeginFromTheSameOrigin() {
    assertThat(agree(unmarked(3, 100), unmarked(5, 200))).isFalse();
    assertThat(agree(unmarked(3, 100), unmarked(5, 0))).isTrue();
    assertThat(agree(unmarked(3, 100), unmarked(5, 200, new Lineage.Origin(0, 3, 3, 9)))).isTrue();
  }

  @Test
  void aStoppedPeerIsForgottenAndAnOlderReleaseIsAdmitted() {
    var fence = knowing(1, 1, 5);
    assertThat(agree(fence, knowing(1, 1, 6))).isFalse();
    for (int second = 0; second <= 10; second++) {
      assertThat(fence.divergedPeers()).containsExactly(PEER);
      fence.age();
    }
    assertThat(fence.divergedPeers()).isEmpty();
    assertThat(fence.admits(PEER, null)).isTrue();
  }

  @Test
  void anEmptyMemberFollowsOneLeaderOfATerm() {
    var empty = at(0, TermMarks.NONE, Lineage.NONE);
    assertThat(empty.mayFollow(PEER, knowing(1, 1, 5).claimFor(PEER))).isTrue();
    assertThat(empty.mayFollow(PEER, knowing(1, 1, 6).claimFor(PEER))).isFalse();
    for (int second = 0; second <= 10; second++) {
      assertThat(empty.divergedPeers()).containsExactly(PEER);
      empty.age();
    }
    assertThat(empty.divergedPeers()).isEmpty();
    assertThat(empty.mayFollow(PEER, knowing(1, 2, 5).claimFor(PEER))).isTrue();
    assertThat(empty.mayFollow(PEER, knowing(1, 2, 6).claimFor(PEER))).isFalse();
  }

  @Test
  void aClaimIsSmallAndSurvivesItsEncoding() {
    var claim = knowing(1, 100, -5).claimFor(PEER);
    var buffer = ByteBuffer.allocate(90);
    claim.write(buffer);
    assertThat(HistoryClaim.read(buffer.flip())).isEqualTo(claim);
    assertThat(HistoryClaim.read(buffer.slice(0, 20))).isNull();
  }

  @Test
  void marksShareARowWithTheLineage() throws IOException {
    var row = marks(1, 2, 5).appendTo(Lineage.NONE.toBytes());
    assertThat(TermMarks.atEndOf(row)).isEqualTo(marks(1, 2, 5));
    assertThat(Lineage.of(row)).isEqualTo(Lineage.NONE);
    assertThat(TermMarks.atEndOf(Lineage.NONE.toBytes())).isEqualTo(TermMarks.NONE);
  }
}
