package actors;

import static actors.TestMember.B;
import static actors.TestMember.C;
import static actors.TestMember.SELF;
import static actors.TestMember.entries;
import static org.assertj.core.api.Assertions.assertThat;

import actors.Raft.LeaderTimer;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.Progress;

/// A leader makes the logs of its peers equal to its own (§5.3).
final class LeaderReplicationTest {

  private static final long TERM = 5;

  /// Its log is 1 1 2 2 5; the last is its no-op, which no peer has acknowledged.
  private final TestMember member = TestMember.leader(3, TERM, 1, 1, 2, 2);

  private void accept(long matchIndex) {
    member.tell(new Raft.AppendEntriesAccepted(B, TERM, matchIndex));
  }

  private void reject(long previousIndex, EntryId hint) {
    member.tell(new Raft.AppendEntriesRejected(B, TERM, previousIndex, hint));
  }

  private void propose(int count) {
    for (int i = 0; i < count; i++) {
      member.tell(TestMember.propose(TestMember.data(1)));
    }
  }

  private List<Raft.AppendEntries> appended() {
    return member.sentTo(B).stream()
        .filter(Raft.AppendEntries.class::isInstance)
        .map(Raft.AppendEntries.class::cast)
        .toList();
  }

  private static List<Long> firstIndexes(List<Raft.AppendEntries> messages) {
    return messages.stream().map(message -> message.previous().index() + 1).toList();
  }

  // -- looking for the last common entry

  // "After a rejection, the leader decrements nextIndex and retries the AppendEntries RPC."
  @Test
  void triesFurtherDownAfterARejection() {
    reject(4, new EntryId(3, 2));

    assertThat(appended())
        .singleElement()
        .satisfies(rpc -> {
          assertThat(rpc.previous()).isEqualTo(new EntryId(3, 2));
          assertThat(rpc.entries().getFirst()).isEqualTo(entries(4, 2).getFirst());
        });
  }

  // "the leader can decrement nextIndex to bypass all of the conflicting entries in that term"
  @Test
  void passesOverAWholeTermThatThePeerLacks() {
    reject(4, new EntryId(4, 1));

    assertThat(appended())
        .singleElement()
        .extracting(Raft.AppendEntries::previous)
        .isEqualTo(new EntryId(2, 1));
  }

  @Test
  void goesBackToTheFirstEntryForAnEmptyPeer() {
    reject(4, EntryId.ZERO);

    assertThat(appended())
        .singleElement()
        .satisfies(rpc -> {
          assertThat(rpc.previous()).isEqualTo(EntryId.ZERO);
          assertThat(rpc.entries()).isEqualTo(entries(1, 1, 1));
        });
  }

  @Test
  void sendsOneProbeAtATime() {
    propose(3);
    assertThat(appended()).isEmpty();

    reject(4, new EntryId(2, 1));
    assertThat(appended()).hasSize(1);
  }

  @Test
  void takesARejectionOnce() {
    reject(4, new EntryId(2, 1));
    appended();
    reject(4, new EntryId(2, 1));

    assertThat(appended()).isEmpty();
  }

  // "Eventually nextIndex will reach a point where the leader and follower logs match."
  @Test
  void sendsAllThatFollowsOnceThePeerAgrees() {
    reject(4, EntryId.ZERO);
    appended();
    accept(2);

    assertThat(appended())
        .extracting(Raft.AppendEntries::previous)
        .containsExactly(new EntryId(2, 1), new EntryId(4, 2));
  }

  // -- many messages in flight

  @Test
  void splitsWhatAPeerLacksIntoMessagesOfBoundedSize() {
    reject(4, EntryId.ZERO);
    accept(2);

    assertThat(appended())
        .allSatisfy(rpc ->
            assertThat(rpc.entries().stream().mapToInt(Entry::size).sum()).isLessThanOrEqualTo(70));
  }

  /// Otherwise writes on a long link would wait for a second round trip.
  @Test
  void sendsManySmallMessagesBeforeItIsAnsweredButNotWithoutEnd() {
    accept(5);
    member.sent();
    propose(Progress.Replicating.MAX_IN_FLIGHT + 4);
    assertThat(firstIndexes(appended()))
        .hasSize(Progress.Replicating.MAX_IN_FLIGHT)
        .startsWith(6L, 7L);

    accept(6);
    // the entries that waited go in one message
    assertThat(appended()).singleElement().extracting(rpc -> rpc.entries().size()).isEqualTo(2);
  }

  // -- lost messages: Raft "retries AppendEntries RPCs indefinitely"

  @Test
  void repeatsALostProbe() {
    member.fire(LeaderTimer.HEARTBEAT_TICK);
    assertThat(appended()).as("a peer that does not answer is only beaten").isEmpty();

    member.tell(new Raft.HeartbeatReply(B, TERM, 0));
    member.fire(LeaderTimer.HEARTBEAT_TICK);

    assertThat(firstIndexes(appended())).containsExactly(5L);
  }

  /// On a slow link, heartbeats are answered long before a large probe has arrived.
  @Test
  void doesNotRepeatLargeEntriesWithEachProbe() {
    var leader =
        TestMember.recovering(3, TestSettings.withMaxAppendBytes(TestMember.SETTINGS, 512 << 10));
    leader.tell(
        new Raft.Recovered(
            HardState.INITIAL, EntryId.ZERO, EntryId.ZERO, List.of(), List.of(), List.of(), 0));
    leader.lead(1);
    leader.tell(TestMember.propose(ByteString.copyFrom(new byte[9000])));
    leader.sent();

    leader.tell(new Raft.HeartbeatReply(B, 1, 0));
    leader.fire(LeaderTimer.HEARTBEAT_TICK);

    assertThat(leader.sentTo(B))
        .filteredOn(Raft.AppendEntries.class::isInstance)
        .singleElement()
        .matches(probe -> ((Raft.AppendEntries) probe).entries().isEmpty());
  }

  @Test
  void asksWhatAPeerHasThatAnswersButIsBehind() {
    accept(5);
    member.sent();
    propose(1);
    member.sent();

    member.fire(LeaderTimer.HEARTBEAT_TICK);

    assertThat(appended())
        .containsExactly(new Raft.AppendEntries(SELF, TERM, new EntryId(6, TERM), List.of(), 5));
    // the peer answers that it lacks the entry
    reject(6, new EntryId(5, TERM));
    assertThat(firstIndexes(appended())).containsExactly(6L);
  }

  @Test
  void asksNothingOfAPeerThatHasEverything() {
    accept(5);
    member.sent();
    member.fire(LeaderTimer.HEARTBEAT_TICK);

    assertThat(member.sentTo(B)).containsExactly(new Raft.Heartbeat(SELF, TERM, 5, 0));
  }

  @Test
  void aHeartbeatSaysNoMoreThanThePeerHasAcknowledged() {
    accept(5);
    member.sent();
    member.fire(LeaderTimer.HEARTBEAT_TICK);

    assertThat(member.sentTo(C)).containsExactly(new Raft.Heartbeat(SELF, TERM, 0, 0));
  }

  // -- a leader with nothing to tell

  /// With a heartbeat of 100 ms and an election timeout of 1 s, five heartbeats of an idle leader
  /// are left in an election timeout.
  @Test
  void anIdleLeaderSendsEverySecondHeartbeat() {
    accept(5);
    member.tell(new Raft.AppendEntriesAccepted(C, TERM, 5));
    assertThat(heartbeatsOf(5)).containsExactly(1, 0, 1, 0, 1);

    propose(1);
    assertThat(heartbeatsOf(3)).as("while an entry is not stored everywhere").containsOnly(1);
  }

  private List<Integer> heartbeatsOf(int intervals) {
    var counts = new ArrayList<Integer>();
    for (int i = 0; i < intervals; i++) {
      member.sent();
      member.fire(LeaderTimer.HEARTBEAT_TICK);
      counts.add((int) member.sentTo(C).stream().filter(Raft.Heartbeat.class::isInstance).count());
    }
    return counts;
  }

  // -- entries that only the journal holds

  /// A leader of term 3 that had evicted all but the last of twelve entries of term 1 when it came
  /// back; its no-op is the thirteenth. B has acknowledged the first `matched`.
  private static TestMember forgetful(long matched) {
    var member = TestMember.recovering(3);
    var terms = List.of(new EntryId(1, 1));
    member.tell(
        new Raft.Recovered(
            new HardState(2, null),
            EntryId.ZERO,
            new EntryId(11, 1),
            terms,
            List.of(),
            entries(12, 1),
            11));
    member.lead(3);
    member.sent();
    member.tell(new Raft.AppendEntriesRejected(B, 3, 12, new EntryId(matched, 1)));
    member.sent();
    member.tell(new Raft.AppendEntriesAccepted(B, 3, matched));
    member.sent();
    return member;
  }

  @Test
  void probesWithoutEntriesWhereTheyAreNotInMemory() {
    var leader = TestMember.recovering(3);
    leader.tell(
        new Raft.Recovered(
            new HardState(2, null),
            EntryId.ZERO,
            new EntryId(11, 1),
            List.of(new EntryId(1, 1)),
            List.of(),
            entries(12, 1),
            11));
    leader.lead(3);
    leader.sent();

    leader.tell(new Raft.AppendEntriesRejected(B, 3, 12, new EntryId(4, 1)));

    assertThat(leader.sentTo(B))
        .containsExactly(new Raft.AppendEntries(SELF, 3, new EntryId(4, 1), List.of(), 11));
  }

  @Test
  void readsBackWhatIsNoLongerInMemory() {
    var leader = forgetful(4);
    assertThat(leader.journal()).containsExactly(new Journal.Read(5, 70));

    leader.tell(new Raft.EntriesRead(entries(5, 1, 1)));

    assertThat(leader.sentTo(B))
        .containsExactly(new Raft.AppendEntries(SELF, 3, new EntryId(4, 1), entries(5, 1, 1), 11));
    assertThat(leader.journal()).containsExactly(new Journal.Read(7, 70));
  }

  @Test
  void goesOnFromMemoryWhereTheJournalWasOnlyNeededBefore() {
    var leader = forgetful(10);
    leader.journal();
    leader.tell(new Raft.EntriesRead(entries(11, 1)));

    assertThat(leader.sentTo(B))
        .extracting(rpc -> ((Raft.AppendEntries) rpc).previous().index())
        .containsExactly(10L, 11L, 12L);
  }

  // The request may come from an earlier term of leadership, and the entries may have been
  // replaced.
  @Test
  void sendsNothingOfTheJournalThatIsNotInItsLog() {
    var leader = forgetful(11 - 1);
    leader.journal();
    leader.tell(new Raft.EntriesRead(entries(11, 1, 1, 2)));

    var sent = new ArrayList<Entry>();
    for (Raft.Rpc rpc : leader.sentTo(B)) {
      sent.addAll(((Raft.AppendEntries) rpc).entries());
    }
    assertThat(sent)
        .extracting(Entry::id)
        .containsExactly(new EntryId(11, 1), new EntryId(12, 1), new EntryId(13, 3));
  }

  // A peer that is far behind is not sent the whole journal before it acknowledges a part.
  @Test
  void readsBackNoFasterThanThePeerAcknowledges() {
    var leader = forgetful(1);
    var large = ByteString.copyFrom(new byte[2 * TestMember.SETTINGS.maxAppendBytes()]);
    long next = 2;
    for (; next <= 9 && !leader.journal().isEmpty(); next++) {
      leader.tell(new Raft.EntriesRead(List.of(new Entry(next, 1, Entry.Kind.PROPOSAL, large))));
    }
    assertThat(next).isEqualTo(4);

    leader.tell(new Raft.AppendEntriesAccepted(B, 3, 2));

    assertThat(leader.journal()).containsExactly(new Journal.Read(4, 70));
  }

  @Test
  void limitsTheBytesInFlight() {
    accept(5);
    member.sent();
    for (int i = 0; i < 100; i++) {
      member.tell(TestMember.propose(ByteString.copyFrom(new byte[60])));
    }

    long window = TestMember.SETTINGS.maxInFlightBytes();
    assertThat(appended().size() * 60L).isBetween(window / 2, window + 60);
  }

  @Test
  void anAnswerOfTheJournalNobodyWaitsForIsForgotten() {
    var leader = forgetful(4);
    leader.tell(new Raft.EntriesRead(entries(9, 1)));

    assertThat(leader.sent()).isEmpty();
  }
}
