package sampo.raft.journal;

import static actors.JournalNode.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.MemberId;

final class JournalIndexTest {

  private static final int INTERVAL = 500;

  /// The history has random writes, of which some replace the end of the log.
  @Property(tries = 200)
  void findsEveryEntryInItsSegment(@ForAll long seed) {
    var history = new History(new Random(seed));
    history.write(60);

    assertThat(history.index.last()).isEqualTo(history.log.getLast().id());
    for (Entry expected : history.log) {
      var segment = history.index.segmentOf(expected.index());
      assertThat(history.written(segment, expected.index())).containsExactly(expected);
    }
  }

  /// An index that was restored from a checkpoint equals the one that has seen all events.
  @Property(tries = 50)
  void aCheckpointReplacesTheEventsBeforeIt(@ForAll long seed) {
    var history = new History(new Random(seed));
    history.write(30);
    JournalIndex restored = JournalIndex.restore(history.index.checkpoint(), INTERVAL);
    int checkpointAt = history.events.size();
    history.write(30);
    history.events.subList(checkpointAt, history.events.size()).forEach(restored::append);

    assertThat(restored.last()).isEqualTo(history.index.last());
    assertThat(restored.number()).isEqualTo(history.index.number());
    assertThat(restored.hardState()).isEqualTo(history.index.hardState());
    for (Entry expected : history.log) {
      assertThat(restored.idAt(expected.index())).isEqualTo(expected.id());
      assertThat(history.written(restored.segmentOf(expected.index()), expected.index()))
          .containsExactly(expected);
    }
  }

  @Property(tries = 100)
  void theTailContainsTheEndOfTheLog(@ForAll long seed) {
    var random = new Random(seed);
    var history = new History(random);
    history.write(60);
    int intervals = random.nextInt(10);

    List<JournalIndex.Segment> tail = history.index.tail((long) intervals * INTERVAL);
    assertThat(tail).hasSizeLessThanOrEqualTo(intervals + 1);
    assertThat(tail.size() > intervals || tail.getFirst().firstIndex() == 1).isTrue();
    assertThat(tail.getLast().lastIndex()).isEqualTo(history.log.size());
    assertThat(tail.getLast().lastNumber()).isEqualTo(history.index.number());
    for (int i = 1; i < tail.size(); i++) {
      assertThat(tail.get(i).firstIndex()).isEqualTo(tail.get(i - 1).lastIndex() + 1);
      assertThat(tail.get(i).firstNumber()).isEqualTo(tail.get(i - 1).lastNumber() + 1);
    }
  }

  @Property(tries = 100)
  void aCompactionKeepsAllLaterEntries(@ForAll long seed) {
    var random = new Random(seed);
    var history = new History(random);
    history.write(60);
    var index = history.index;
    long upTo = random.nextInt(history.log.size());
    var start = index.compaction(upTo, random.nextInt(3 * INTERVAL));
    if (start != null) {
      history.events.add(index.next(start));
      index.append(history.events.getLast());
    }

    assertThat(index.base().index()).isLessThanOrEqualTo(upTo);
    for (Entry entry : history.log) {
      assertThat(index.includes(entry.id())).isTrue();
      assertThat(index.includes(new EntryId(entry.index(), entry.term() + 1)))
          .isEqualTo(entry.index() < index.base().index());
      if (entry.index() > index.base().index()) {
        var segment = index.segmentOf(entry.index());
        assertThat(history.written(segment, entry.index())).containsExactly(entry);
        assertThat(start == null || segment.firstNumber() > start.lastObsolete()).isTrue();
      }
    }
    assertThat(index.includes(new EntryId(index.last().index() + 1, index.last().term())))
        .isFalse();
  }

  private static Entry members(long index, long term) {
    return Entry.membership(index, term, ByteString.EMPTY);
  }

  /// A log with a point at each of its entries, of which 1, 2, 4 and 5 name the members.
  private static JournalIndex withMemberships() {
    var index = new JournalIndex(1);
    var vote = new HardState(2, new MemberId(3));
    for (var one :
        List.of(members(1, 1), members(2, 1), entry(3, 1, 9), members(4, 1), members(5, 1))) {
      index.append(index.next(vote, List.of(one)));
    }
    return index;
  }

  @ParameterizedTest
  @ValueSource(longs = {2, 3})
  void aCompactionKeepsTheMembersThatCountAtItsBase(long upTo) {
    var index = withMemberships();
    var start = index.compaction(upTo, 0);
    assertThat(start.membership()).isEqualTo(members(2, 1));

    index.append(index.next(start));

    assertThat(index.membershipsUpTo(4)).containsExactly(members(2, 1), members(4, 1));
  }

  @Test
  void replacedEntriesNameNoMembers() {
    var index = withMemberships();
    index.append(index.next(null, List.of(entry(5, 2, 9))));
    assertThat(index.membershipsUpTo(9)).map(Entry::index).containsExactly(1L, 2L, 4L);

    index.append(index.next(index.replacement(new EntryId(3, 2), members(3, 2))));

    assertThat(index.membershipsUpTo(9)).containsExactly(members(3, 2));
  }

  @Test
  void aCheckpointKeepsTheVoteTheStartAndTheMembers() {
    var index = withMemberships();
    index.append(index.next(index.compaction(3, 0)));

    var restored = JournalIndex.restore(index.checkpoint(), 1);

    assertThat(restored.hardState()).isEqualTo(new HardState(2, new MemberId(3)));
    assertThat(restored.base()).isEqualTo(new EntryId(3, 1));
    assertThat(restored.membershipsUpTo(9)).map(Entry::index).containsExactly(2L, 4L, 5L);
  }

  @Test
  void lostEventsArePassedOnlyIfTheStoreHasTheirEntries() {
    var index = withMemberships();
    index.append(index.next(index.compaction(3, 0)));
    assertThat(index.pastLostEvents(4, 0, null)).isNull();
    assertThatThrownBy(() -> index.pastLostEvents(5, 3, null)).isInstanceOf(JournalDamaged.class);
    assertThat(index.pastLostEvents(5, 4, null).base().index()).isEqualTo(4);
  }

  /// Releases up to 0.6.0 write the term and the vote only when they change.
  @Test
  void lostEventsThatAloneHadTheVoteAreDamage() {
    var index = new JournalIndex(1);
    index.append(event(5, 4, 1, entry(5, 1, 9)));
    assertThatThrownBy(() -> index.pastLostEvents(5, 5, null)).hasMessageContaining("event 1 is");
    index.append(index.next(new HardState(1, new MemberId(3)), List.of()));
    assertThat(index.pastLostEvents(5, 5, null).base()).isEqualTo(new EntryId(4, 1));
    assertThatThrownBy(() -> index.pastLostEvents(5, 3, null)).hasMessageContaining("event 1 is");
  }

  @Test
  void refusesAnEventThatCannotFollow() {
    assertDamage(event(3, 0, 0), "event 2 is missing, found 3");
    assertDamage(event(2, 2, 5, entry(3, 5, 9)), "event 2 follows entry 2/5, the log ends at 1/5");
    assertDamage(event(2, 1, 4, entry(2, 5, 9)), "event 2 follows entry 1/4, the log ends at 1/5");
    assertDamage(event(2, 1, 5, entry(2, 4, 9)), "event 2 puts entry 2/4 after entry 1/5");
    assertDamage(
        new JournalEvent(2, new HardState(4, null), new EntryId(1, 5), List.of()),
        "event 2 goes back from term 5 to 4");
  }

  @Test
  void refusesToWriteEntriesThatAreNotContiguous() {
    var index = new JournalIndex(INTERVAL);
    assertThatThrownBy(() -> index.next(null, List.of(entry(2, 1, 9))))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> index.next(null, List.of(entry(1, 1, 9), entry(3, 1, 9))))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> index.segmentOf(1)).isInstanceOf(IllegalArgumentException.class);
  }

  private static void assertDamage(JournalEvent second, String what) {
    var index = new JournalIndex(INTERVAL);
    index.append(
        new JournalEvent(1, new HardState(5, null), EntryId.ZERO, List.of(entry(1, 5, 9))));
    assertThatThrownBy(() -> index.append(second))
        .isInstanceOf(JournalDamaged.class)
        .hasMessageContaining(what);
  }

  private static JournalEvent event(
      long number, long previousIndex, long previousTerm, Entry... entries) {
    return new JournalEvent(
        number, null, new EntryId(previousIndex, previousTerm), List.of(entries));
  }

  // -- compaction

  @Property(tries = 200)
  void aCompactionKeepsTheEntriesAfterItsBase(@ForAll long seed) {
    var history = new History(new Random(seed));
    history.writeAndCompact();

    history.assertEqual(history.index);
    assertThat(history.index.base().index()).isLessThanOrEqualTo(history.committed);
  }

  /// A crash may come before, during or after the deletion of the events.
  @Property(tries = 300)
  void aRestartFindsTheSameLogHoweverManyEventsAreDeleted(@ForAll long seed) {
    var random = new Random(seed);
    var history = new History(random);
    history.writeAndCompact();

    int deleted = random.nextInt(history.deletable() + 1);
    history.assertEqual(history.replay(new JournalIndex(INTERVAL), deleted));
    history.assertEqual(history.replay(new JournalIndex(INTERVAL), history.deletable()));
  }

  @Property(tries = 300)
  void aRestartFindsTheSameLogFromAnyCheckpoint(@ForAll long seed) {
    var random = new Random(seed);
    var history = new History(random);
    history.write(random.nextInt(40));
    history.compact();
    JournalCheckpoint checkpoint = history.index.checkpoint();
    history.writeAndCompact();

    int deleted = random.nextInt(history.deletable() + 1);
    history.assertEqual(history.replay(JournalIndex.restore(checkpoint, INTERVAL), deleted));
    history.assertEqual(
        history.replay(JournalIndex.restore(checkpoint, INTERVAL), history.deletable()));
  }

  @Property(tries = 300)
  void aRestartNeedsNoLostEventOnceTheStoreHasItsEntries(@ForAll long seed) {
    var random = new Random(seed);
    var history = new History(random);
    history.write(1 + random.nextInt(40));
    JournalCheckpoint checkpoint = history.index.checkpoint();
    history.writeAndCompact();
    int lost = history.events.size() - random.nextInt(Math.min(20, history.events.size()));

    history.compact(lost);
    assertThat(history.index.base().index()).isLessThanOrEqualTo(history.committed);
    history.committed = history.log.size();
    history.compact(lost);
    assertThat(history.deletable()).isGreaterThanOrEqualTo(lost);
    assertThat(history.index.compaction(history.committed, Integer.MAX_VALUE, lost)).isNull();

    history.write(random.nextInt(10));
    history.assertEqual(history.replay(new JournalIndex(INTERVAL), lost));
    history.assertEqual(history.replay(JournalIndex.restore(checkpoint, INTERVAL), lost));
  }

  @Property(tries = 100)
  void aMissingEventAfterTheStartIsDamage(@ForAll long seed) {
    var random = new Random(seed);
    var history = new History(random);
    history.writeAndCompact();
    int deletable = history.deletable();

    assertThatThrownBy(() -> history.replay(new JournalIndex(INTERVAL), deletable + 1))
        .isInstanceOf(JournalDamaged.class);
    int lost = deletable + random.nextInt(history.events.size() - 1 - deletable);
    history.events.remove(lost);
    assertThatThrownBy(() -> history.replay(new JournalIndex(INTERVAL), deletable))
        .isInstanceOf(JournalDamaged.class);
  }

  @Test
  void aSnapshotReplacesTheLogButNotTheVote() {
    var history = new History(new Random(1));
    history.write(30);
    HardState hardState = history.index.hardState();
    var base = new EntryId(1000, 40);
    JournalEvent replacement = history.index.next(history.index.replacement(base, null));
    history.index.append(replacement);
    JournalEvent next = history.index.next(null, List.of(entry(1001, 41, 9)));
    history.index.append(next);

    var restarted = new JournalIndex(INTERVAL);
    restarted.append(replacement);
    restarted.append(next);
    assertThat(restarted.pastLostEvents(1, -1, null)).isNull();
    for (JournalIndex index : List.of(history.index, restarted)) {
      assertThat(index.hardState()).isEqualTo(hardState);
      assertThat(index.base()).isEqualTo(base);
      assertThat(index.last()).isEqualTo(new EntryId(1001, 41));
      assertThat(index.termsUpTo(1001)).containsExactly(base, new EntryId(1001, 41));
      assertThat(index.contains(1000)).isFalse();
    }
  }

  /// The expected log, and the events that have written it.
  private static final class History {
    final JournalIndex index = new JournalIndex(INTERVAL);
    final List<JournalEvent> events = new ArrayList<>();
    final List<Entry> log = new ArrayList<>();
    private final Random random;
    private long term = 1;

    /// The number of entries that no later write replaces.
    private int committed;

    History(Random random) {
      this.random = random;
    }

    void write(int count) {
      for (int i = 0; i < count; i++) {
        int keep = log.size();
        if (random.nextInt(5) == 0) {
          term++;
          keep = Math.max(committed, log.size() - random.nextInt(20));
        }
        var entries = new ArrayList<Entry>();
        boolean none = !log.isEmpty() && random.nextInt(6) == 0;
        for (int j = 1; !none && j <= 1 + random.nextInt(8); j++) {
          entries.add(entry(keep + j, term, random.nextInt(90)));
        }
        var event = index.next(new HardState(term, null), entries);
        index.append(event);
        events.add(event);
        if (!entries.isEmpty()) {
          log.subList(keep, log.size()).clear();
          log.addAll(entries);
        }
      }
    }

    void compact() {
      committed = Math.max(committed, log.size() - random.nextInt(30));
      compact(0);
    }

    void compact(long lostNumber) {
      var start = index.compaction(committed, random.nextInt(4) * INTERVAL, lostNumber);
      if (start != null) {
        JournalEvent event = index.next(start);
        index.append(event);
        events.add(event);
      }
    }

    /// Writes and compacts several times.
    void writeAndCompact() {
      for (int i = 0; i < 4; i++) {
        write(random.nextInt(40));
        compact();
      }
      write(random.nextInt(10));
    }

    /// The number of events before the start of the journal, which may be deleted.
    int deletable() {
      return (int) index.checkpoint().start().number() - 1;
    }

    /// The index after a restart that finds the events from position `first` on.
    JournalIndex replay(JournalIndex from, int first) {
      events.stream().skip(Math.max(first, from.number())).forEach(from::append);
      assertThat(from.pastLostEvents(1, -1, null)).isNull();
      return from;
    }

    void assertEqual(JournalIndex other) {
      assertThat(other.checkpoint().start()).isEqualTo(index.checkpoint().start());
      assertThat(other.last()).isEqualTo(index.last());
      assertThat(other.number()).isEqualTo(index.number());
      assertThat(other.hardState()).isEqualTo(index.hardState());
      assertThat(other.termsUpTo(log.size())).isEqualTo(index.termsUpTo(log.size()));
      for (Entry expected : log.subList((int) index.base().index(), log.size())) {
        assertThat(other.idAt(expected.index())).isEqualTo(expected.id());
        assertThat(written(other.segmentOf(expected.index()), expected.index()))
            .containsExactly(expected);
      }
    }

    List<Entry> written(JournalIndex.Segment segment, long at) {
      assertThat(at).isBetween(segment.firstIndex(), segment.lastIndex());
      return events.subList((int) segment.firstNumber() - 1, (int) segment.lastNumber()).stream()
          .flatMap(event -> event.entries().stream())
          .filter(entry -> entry.index() == at)
          .toList();
    }
  }
}
