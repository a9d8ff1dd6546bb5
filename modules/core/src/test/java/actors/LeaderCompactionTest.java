package actors;

import static actors.TestMember.B;
import static actors.TestMember.SELF;
import static actors.TestMember.entries;
import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft.LeaderTimer;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.raft.EntryId;
import sampo.raft.HardState;

/// A leader whose log no longer has the entries that a peer needs.
final class LeaderCompactionTest {

  private static final long TERM = 5;
  private static final EntryId BASE = new EntryId(10, 3);

  /// Its log has the entries 11/3 and 12/4 after the base, and its no-op 13/5.
  private final TestMember member = leader(BASE, BASE, 3, 4);

  private static TestMember leader(EntryId base, EntryId start, long... terms) {
    var member = TestMember.recovering(3);
    member.tell(
        new Raft.Recovered(
            new HardState(TERM - 1, null),
            base,
            start,
            List.of(base.index() == 0 ? new EntryId(1, start.term()) : base),
            List.of(),
            entries(start.index() + 1, terms),
            start.index()));
    member.lead(TERM);
    member.sent();
    return member;
  }

  private static void reject(TestMember leader, long previousIndex, EntryId hint) {
    leader.tell(new Raft.AppendEntriesRejected(B, TERM, previousIndex, hint));
  }

  private static void beat(TestMember leader) {
    leader.tell(new Raft.HeartbeatReply(B, TERM, 0));
    leader.fire(LeaderTimer.HEARTBEAT_TICK);
  }

  private static Raft.Rpc offer(EntryId base) {
    return new Raft.InstallSnapshot(SELF, TERM, base);
  }

  private static List<Raft.Rpc> offers(TestMember leader) {
    return leader.sentTo(B).stream().filter(Raft.InstallSnapshot.class::isInstance).toList();
  }

  @Test
  void offersASnapshotToAPeerThatNeedsCompactedEntries() {
    reject(member, 12, new EntryId(9, 3));

    assertThat(member.sentTo(B)).containsExactly(offer(BASE));
  }

  @Test
  void offersASnapshotToAPeerWhoseEntriesAreOfAnEarlierTerm() {
    reject(member, 12, new EntryId(11, 2));

    assertThat(member.sentTo(B)).containsExactly(offer(BASE));
  }

  @Test
  void needsNoSnapshotForAPeerThatHasTheBase() {
    reject(member, 12, BASE);

    assertThat(member.sentTo(B))
        .containsExactly(new Raft.AppendEntries(SELF, TERM, BASE, entries(11, 3, 4), 10));
  }

  @Test
  void repeatsTheOfferWithHeartbeats() {
    reject(member, 12, EntryId.ZERO);
    member.sent();

    for (int i = 0; i < 3; i++) {
      beat(member);
      assertThat(offers(member)).containsExactly(offer(BASE));
    }
  }

  @Test
  void sendsNoEntriesWhileThePeerFetchesTheSnapshot() {
    reject(member, 12, EntryId.ZERO);
    member.sent();

    member.tell(TestMember.propose(TestMember.data(1)));

    assertThat(member.sentTo(B)).isEmpty();
  }

  @Test
  void goesOnWithTheEntriesAfterTheSnapshot() {
    reject(member, 12, EntryId.ZERO);
    member.sent();

    member.tell(new Raft.AppendEntriesAccepted(B, TERM, 11));

    assertThat(member.sentTo(B))
        .first()
        .satisfies(rpc -> {
          var append = (Raft.AppendEntries) rpc;
          assertThat(append.previous()).isEqualTo(new EntryId(11, 3));
          assertThat(append.entries().getFirst().id()).isEqualTo(new EntryId(12, 4));
        });
    beat(member);
    assertThat(offers(member)).isEmpty();
  }

  // The snapshot may be older than the base, if the log was compacted in the meantime.
  @Test
  void offersAnotherSnapshotIfTheFirstOneDoesNotReachTheBase() {
    reject(member, 12, EntryId.ZERO);
    member.sent();

    member.tell(new Raft.AppendEntriesAccepted(B, TERM, 9));

    assertThat(member.sentTo(B)).containsExactly(offer(BASE));
  }

  // The journal does not answer a read of entries that were compacted before it arrived.
  @Test
  void offersASnapshotIfEntriesAreCompactedWhileTheyAreRead() {
    var start = new EntryId(11, 1);
    var leader = leader(EntryId.ZERO, start, 1);
    reject(leader, 12, new EntryId(4, 1));
    leader.tell(new Raft.AppendEntriesAccepted(B, TERM, 4));
    assertThat(leader.journal()).contains(new Journal.Read(5, 70));
    leader.sent();

    var base = new EntryId(8, 1);
    leader.tell(new Raft.LogCompacted(base));
    beat(leader);

    assertThat(offers(leader)).containsExactly(offer(base));
    leader.tell(new Raft.EntriesRead(entries(5, 1, 1)));
    assertThat(leader.sentTo(B)).isEmpty();
  }

  @Test
  void goesOnReadingIfOnlyEarlierEntriesAreCompacted() {
    var leader = leader(EntryId.ZERO, new EntryId(11, 1), 1);
    reject(leader, 12, new EntryId(4, 1));
    leader.tell(new Raft.AppendEntriesAccepted(B, TERM, 4));
    leader.sent();

    leader.tell(new Raft.LogCompacted(new EntryId(4, 1)));
    leader.tell(new Raft.EntriesRead(entries(5, 1, 1)));

    assertThat(leader.sentTo(B))
        .first()
        .extracting(rpc -> ((Raft.AppendEntries) rpc).entries())
        .isEqualTo(entries(5, 1, 1));
  }

  @Test
  void keepsTheEntriesAfterASnapshotUntilItsReceiverHasThem() {
    member.journal();
    member.tell(new Raft.SnapshotBegun(B, 11));
    member.tell(new Raft.StoreSynced(12));
    member.tell(new Raft.AppendEntriesAccepted(B, TERM, 10));
    member.tell(new Raft.StoreSynced(12));
    member.tell(new Raft.AppendEntriesAccepted(B, TERM, 11));
    member.tell(new Raft.StoreSynced(12));

    assertThat(member.journal())
        .containsExactly(
            new Journal.Compact(11, 0), new Journal.Compact(11, 0), new Journal.Compact(12, 0));
  }

  @Test
  void keepsTheEntriesThatAPeerLacksAfterItsSnapshotWhileItComesCloser() {
    var leader = leader(EntryId.ZERO, new EntryId(11, 1), 1);
    leader.tell(new Raft.SnapshotBegun(B, 4));
    leader.tell(new Raft.AppendEntriesAccepted(B, TERM, 4));
    leader.journal();

    leader.tell(new Raft.StoreSynced(12));
    leader.tell(new Raft.AppendEntriesAccepted(B, TERM, 6));
    leader.tell(new Raft.SnapshotSent(B));
    for (int i = 0; i <= SnapshotsInUse.MAX_STALLS; i++) {
      leader.tell(new Raft.StoreSynced(12));
    }

    assertThat(leader.journal())
        .filteredOn(Journal.Compact.class::isInstance)
        .extracting(message -> ((Journal.Compact) message).upTo())
        .hasSize(SnapshotsInUse.MAX_STALLS + 3)
        .startsWith(4L, 6L)
        .endsWith(6L, 12L);
  }
}
