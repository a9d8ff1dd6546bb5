package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static actors.TestMember.entries;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;

/// A follower whose store is far behind its log. In these tests a piece has two entries.
final class ApplierFeedTest {

  private final TestMember member = TestMember.recovering(3);

  /// The log has entries 1 to 9 of term 1, of which only the last is in memory. None is applied.
  private void recover() {
    member.tell(
        new Raft.Recovered(
            new HardState(1, null),
            EntryId.ZERO,
            new EntryId(8, 1),
            List.of(new EntryId(1, 1)),
            List.of(),
            entries(9, 1),
            0));
  }

  private void commit(long index) {
    member.tell(new Raft.AppendEntries(B, 1, new EntryId(9, 1), List.of(), index));
  }

  @Test
  void readsWhatIsNotInMemoryInPieces() {
    recover();
    commit(9);
    assertThat(member.journal()).contains(new Journal.Read(1, 70));

    member.tell(new Raft.EntriesRead(entries(1, 1, 1)));
    assertThat(member.handedToApplier()).isEqualTo(entries(1, 1, 1));
    assertThat(member.journal()).containsExactly(new Journal.Read(3, 70));

    member.tell(new Raft.EntriesRead(entries(3, 1, 1, 1, 1, 1, 1)));
    assertThat(member.handedToApplier()).isEqualTo(entries(3, 1, 1, 1, 1, 1, 1, 1));
  }

  @Test
  void takesNoEntryThatIsNotCommittedOrThatWasReplaced() {
    recover();
    commit(2);
    member.journal();
    member.tell(new Raft.AppendEntries(C, 2, new EntryId(3, 1), entries(4, 2), 2));
    member.flush();

    member.tell(new Raft.EntriesRead(entries(1, 1, 1, 1, 1)));
    assertThat(member.handedToApplier()).isEqualTo(entries(1, 1, 1));

    member.tell(new Raft.Heartbeat(C, 2, 4, 0));
    member.tell(new Raft.EntriesRead(entries(3, 1, 1)));
    assertThat(member.handedToApplier()).isEqualTo(entries(3, 1, 2));
  }

  @Test
  void ignoresEntriesThatWereReadForAPeer() {
    recover();
    commit(9);
    member.tell(new Raft.EntriesRead(entries(5, 1, 1)));

    assertThat(member.handedToApplier()).isEmpty();
  }

  /// Eight pieces may wait for the applier.
  @Test
  void waitsForAnApplierThatIsBehind() {
    recover();
    long[] terms = new long[20];
    Arrays.fill(terms, 1);
    member.tell(new Raft.AppendEntries(B, 1, new EntryId(9, 1), entries(10, terms), 0));
    member.flush();
    member.tell(new Raft.Heartbeat(B, 1, 29, 0));
    assertThat(handedOverInTheEnd()).extracting(Entry::index).startsWith(1L).hasSize(16);

    member.tell(new Raft.Applied(6));
    assertThat(handedOverInTheEnd()).extracting(Entry::index).startsWith(17L).hasSize(6);
  }

  /// Other answers of the applier do not wake the Raft actor.
  @Test
  void awaitsTheFirstPieceOfATermAndThePieceAfterWhichThereIsNoRoom() {
    var follower = TestMember.fresh(3);
    long[] terms = new long[20];
    Arrays.fill(terms, 1);
    Arrays.fill(terms, 6, 20, 2);
    follower.tell(new Raft.AppendEntries(B, 2, EntryId.ZERO, entries(1, terms), 20));
    follower.flush();

    assertThat(follower.applier())
        .map(message -> ((Applier.Apply) message).isAwaited())
        .containsExactly(true, false, false, true, false, false, false, true);
  }

  /// The entries that are handed over until the member waits.
  private List<Entry> handedOverInTheEnd() {
    long[] terms = new long[29];
    Arrays.fill(terms, 1);
    for (int turn = 0; turn < terms.length; turn++) {
      member.answerReads(entries(1, terms));
    }
    return member.handedToApplier();
  }

  /// A leader may have read an entry for a peer that was replaced under the next leader.
  @Test
  void waitsForItsOwnReadIfAnEarlierOneHasReplacedEntries() {
    recover();
    long[] terms = new long[40];
    Arrays.fill(terms, 2);
    member.tell(new Raft.AppendEntries(C, 2, EntryId.ZERO, entries(1, terms), 0));
    member.flush();
    member.tell(new Raft.Heartbeat(C, 2, 40, 0));
    member.handedToApplier();
    member.tell(new Raft.Applied(2));
    assertThat(member.journal()).containsExactly(new Journal.Read(17, 70));

    member.tell(new Raft.EntriesRead(entries(17, 1, 1)));
    assertThat(member.handedToApplier()).isEmpty();
    member.tell(new Raft.EntriesRead(entries(17, 2, 2)));
    assertThat(member.handedToApplier()).isEqualTo(entries(17, 2, 2));
  }

  /// Entries that only the journal holds may be replaced, as long as they are not committed.
  @Test
  void replacesEntriesThatAreNotInMemory() {
    recover();
    member.tell(new Raft.AppendEntries(C, 2, new EntryId(4, 1), entries(5, 2, 2), 6));
    member.flush();

    assertThat(member.lastIndex()).isEqualTo(6);
    member.tell(new Raft.EntriesRead(entries(1, 1, 1, 1, 1, 1)));
    assertThat(member.handedToApplier()).isEqualTo(entries(1, 1, 1, 1, 1, 2, 2));
  }
}
