package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static actors.TestMember.SELF;
import static actors.TestMember.entries;
import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft.ElectionTimer;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;

/// A follower whose log no longer has its first entries.
final class FollowerCompactionTest {

  private static final long TERM = 4;
  private static final EntryId BASE = new EntryId(10, 3);

  /// Its log has the entries 11/3 and 12/4 after the base.
  private final TestMember member = restarted(10);

  private static TestMember restarted(long lastApplied) {
    var member = TestMember.recovering(3);
    member.tell(
        new Raft.Recovered(
            new HardState(TERM, null),
            BASE,
            BASE,
            List.of(BASE),
            List.of(),
            entries(11, 3, 4),
            lastApplied));
    return member;
  }

  private void append(EntryId previous, long... terms) {
    var entries = entries(previous.index() + 1, terms);
    member.tell(new Raft.AppendEntries(B, TERM, previous, entries, 0));
  }

  private List<Entry> written() {
    return member.writes().stream().flatMap(write -> write.entries().stream()).toList();
  }

  private static Raft.Rpc accepted(long matchIndex) {
    return new Raft.AppendEntriesAccepted(SELF, TERM, matchIndex);
  }

  // -- AppendEntries

  @Test
  void takesTheRestOfEntriesThatBeginBeforeItsBase() {
    append(new EntryId(8, 2), 3, 3, 3, 4, 4);

    var writes = member.writes();
    assertThat(writes).extracting(Journal.Write::entries).containsExactly(entries(13, 4));
    writes.forEach(member::makeDurable);
    assertThat(member.sentTo(B)).containsExactly(accepted(13));
  }

  @Test
  void takesEntriesThatFollowItsBase() {
    append(BASE, 3, 4, 4);

    assertThat(written()).isEqualTo(entries(13, 4));
  }

  @Test
  void acknowledgesItsBaseForEntriesThatLieWhollyBeforeIt() {
    append(new EntryId(5, 2), 2, 2);
    append(new EntryId(8, 2), 3, 3);
    append(new EntryId(3, 1));

    member.flush();
    assertThat(member.sentTo(B)).containsExactly(accepted(10), accepted(10), accepted(10));
    assertThat(member.lastIndex()).isEqualTo(12);
  }

  // -- InstallSnapshot

  @Test
  void needsNoSnapshotIfItsLogReachesThatOfTheLeader() {
    member.tell(new Raft.InstallSnapshot(B, TERM, new EntryId(12, 4)));
    member.tell(new Raft.InstallSnapshot(B, TERM, new EntryId(7, 2)));

    assertThat(member.sent()).as("before the log is durable").isEmpty();
    member.flush();
    assertThat(member.sentTo(B)).containsExactly(accepted(12), accepted(10));
    assertThat(member.snapshotsFetched()).isEmpty();
  }

  @Test
  void fetchesASnapshotIfItsLogEndsBeforeThatOfTheLeader() {
    member.tell(new Raft.InstallSnapshot(B, TERM, new EntryId(13, 4)));

    assertThat(member.snapshotsFetched()).containsExactly(B);
    member.flush();
    assertThat(member.sent()).isEmpty();
  }

  @Test
  void fetchesASnapshotIfItsLogHasAnotherEntryInThatPlace() {
    member.tell(new Raft.InstallSnapshot(B, TERM, new EntryId(11, 4)));

    assertThat(member.snapshotsFetched()).containsExactly(B);
    assertThat(member.leader()).isEqualTo(B);
  }

  // -- a store that lacks entries of the log

  @Test
  void fetchesASnapshotAtEachHeartbeatIfItsStoreLacksEntries() {
    var lacking = restarted(9);
    assertThat(lacking.status().lacksSnapshot()).isTrue();

    lacking.tell(new Raft.Heartbeat(B, TERM, 10, 1));
    lacking.tell(new Raft.Heartbeat(B, TERM, 10, 2));

    assertThat(lacking.snapshotsFetched()).containsExactly(B, B);
    assertThat(lacking.sentTo(B)).contains(new Raft.HeartbeatReply(SELF, TERM, 2));
  }

  @Test
  void fetchesNoSnapshotIfItsStoreHasAllEntriesUpToTheBase() {
    member.tell(new Raft.Heartbeat(B, TERM, 10, 1));

    assertThat(member.status().lacksSnapshot()).isFalse();
    assertThat(member.snapshotsFetched()).isEmpty();
  }

  @Test
  void appliesNothingWhileItsStoreLacksEntries() {
    var lacking = restarted(0);
    lacking.tell(new Raft.Heartbeat(B, TERM, 12, 1));

    assertThat(lacking.commitIndex()).isEqualTo(12);
    assertThat(lacking.applier()).isEmpty();
    assertThat(lacking.journal()).isEmpty();
  }

  @Test
  void doesNotStandForElectionWhileItsStoreLacksEntries() {
    var lacking = restarted(0);
    lacking.fire(ElectionTimer.ELECTION_TIMEOUT);
    assertThat(lacking.timers()).containsKey(ElectionTimer.ELECTION_TIMEOUT);

    lacking.tell(new Raft.TimeoutNow(B, TERM));

    assertThat(lacking.role()).isEqualTo("follower");
    assertThat(lacking.term()).isEqualTo(TERM);
    assertThat(lacking.sent()).isEmpty();
  }

  // Its log is as good as before, and the cluster may need it for a quorum.
  @Test
  void votesAndAcknowledgesWhileItsStoreLacksEntries() {
    var lacking = restarted(0);
    lacking.tell(new Raft.RequestVote(C, TERM, new EntryId(12, 4), false));
    lacking.tell(new Raft.AppendEntries(C, TERM, new EntryId(12, 4), entries(13, 4), 0));
    lacking.flush();

    assertThat(lacking.sentTo(C))
        .containsExactly(new Raft.RequestVoteReply(SELF, TERM, true), accepted(13));
  }

  // -- compaction

  @Test
  void removesWhatItsStoreHasDurably() {
    member.tell(new Raft.StoreSynced(11));

    assertThat(member.journal()).containsExactly(new Journal.Compact(11, 0));
  }

  /// Only the store has these entries then, so it must have them durably.
  @Test
  void givesLostEventsUpOnlyOnceItsStoreIsSynced() {
    member.tell(new Raft.EventsLost(7));
    assertThat(member.journal()).isEmpty();
    assertThat(member.applier()).hasAtLeastOneElementOfType(Applier.Sync.class);

    member.tell(new Raft.StoreSynced(11));

    assertThat(member.journal()).containsExactly(new Journal.Compact(11, 7));
  }

  @Test
  void keepsTheEntriesAfterEachSnapshotInUse() {
    member.tell(new Raft.SnapshotBegun(B, 11));
    member.tell(new Raft.SnapshotBegun(C, 10));
    member.tell(new Raft.StoreSynced(12));
    member.tell(new Raft.SnapshotSent(C));
    member.tell(new Raft.SnapshotSent(B));

    assertThat(member.journal())
        .containsExactly(
            new Journal.Compact(10, 0), new Journal.Compact(11, 0), new Journal.Compact(12, 0));
  }

  @Test
  void itsBaseMovesOnceTheJournalIsCompacted() {
    member.tell(new Raft.Heartbeat(B, TERM, 12, 1));
    member.tell(new Raft.LogCompacted(new EntryId(12, 4)));
    member.sent();
    append(BASE, 3);

    member.flush();
    assertThat(member.sentTo(B)).containsExactly(accepted(12));
  }
}
