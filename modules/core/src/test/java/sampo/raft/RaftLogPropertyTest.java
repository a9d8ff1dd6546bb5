package sampo.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/// Compares [RaftLog] with a model that keeps all entries in a list.
final class RaftLogPropertyTest {

  private sealed interface Step {

    /// This member is the leader and appends entries, in a later or the same term.
    record Append(int count, boolean laterTerm) implements Step {}

    /// Another leader sends entries that follow an earlier position of the log.
    record TakeOver(int back, int count, boolean laterTerm) implements Step {}

    /// Entries are applied, and old ones are evicted.
    record Evict(int apply, int keepEntries) implements Step {}

    /// The member restarts and reads the end of its journal into memory.
    record Restart(int keepEntries) implements Step {}
  }

  @Provide
  Arbitrary<List<Step>> steps() {
    var count = Arbitraries.integers().between(1, 4);
    var later = Arbitraries.of(true, false);
    Arbitrary<Step> append = Combinators.combine(count, later).as(Step.Append::new);
    Arbitrary<Step> takeOver =
        Combinators.combine(Arbitraries.integers().between(0, 5), count, later)
            .as(Step.TakeOver::new);
    Arbitrary<Step> evict =
        Combinators.combine(
                Arbitraries.integers().between(0, 6), Arbitraries.integers().between(0, 5))
            .as(Step.Evict::new);
    Arbitrary<Step> restart = Arbitraries.integers().between(0, 9).map(Step.Restart::new);
    return Arbitraries.oneOf(List.of(append, append, takeOver, evict, restart))
        .list()
        .ofMaxSize(40);
  }

  /// The expected log, next to the log under test.
  private static final class Model {
    private final List<Entry> all = new ArrayList<>();
    private RaftLog log = RaftLogTest.empty();
    private long applied;
    private long term = 1;
    private int written;

    void run(Step step) {
      switch (step) {
        case Step.Append append -> append(append);
        case Step.TakeOver takeOver -> takeOver(takeOver);
        case Step.Evict evict -> {
          applied = Math.min(all.size(), applied + evict.apply());
          log.evict(applied, evict.keepEntries() * 40L);
        }
        case Step.Restart restart -> restart(Math.max(0, all.size() - restart.keepEntries()));
      }
    }

    private Entry fresh(long index) {
      return Entry.proposal(index, term, ByteString.copyFromUtf8("%08d".formatted(written++)));
    }

    private void append(Step.Append step) {
      term += step.laterTerm() ? 1 : 0;
      for (int i = 0; i < step.count(); i++) {
        all.add(fresh(all.size() + 1));
        log.append(all.getLast());
      }
    }

    private void takeOver(Step.TakeOver step) {
      int keep = (int) Math.max(applied, all.size() - step.back());
      int from = (int) Math.max(0, keep - 2L);
      var sent = new ArrayList<>(all.subList(from, keep));
      // Without a later term this is an old message, which neither adds nor removes entries.
      term += step.laterTerm() ? 1 : 0;
      List<Entry> news = new ArrayList<>();
      for (int i = 0; step.laterTerm() && i < step.count(); i++) {
        news.add(fresh(keep + i + 1));
      }
      sent.addAll(news);
      assertThat(log.takeOver(sent, applied)).isEqualTo(news);
      if (!news.isEmpty()) {
        all.subList(keep, all.size()).clear();
        all.addAll(news);
      }
    }

    private void restart(int from) {
      EntryId start = from == 0 ? EntryId.ZERO : all.get(from - 1).id();
      var terms = new ArrayList<EntryId>();
      for (Entry entry : all.subList(0, (int) start.index())) {
        if (terms.isEmpty() || terms.getLast().term() != entry.term()) {
          terms.add(entry.id());
        }
      }
      log =
          new RaftLog(
              EntryId.ZERO,
              start,
              terms,
              RaftLogTest.ALONE,
              List.of(),
              all.subList((int) start.index(), all.size()));
    }

    void check() {
      long last = all.size();
      assertThat(log.lastIndex()).isEqualTo(last);
      assertThat(log.last()).isEqualTo(all.isEmpty() ? EntryId.ZERO : all.getLast().id());
      assertThat(all.stream().map(entry -> log.termAt(entry.index())).toList())
          .isEqualTo(all.stream().map(Entry::term).toList());
      assertThat(all).allMatch(entry -> log.contains(entry.id()));
      assertThat(all)
          .noneMatch(entry -> log.contains(new EntryId(entry.index(), entry.term() + 1)));
      int start = (int) log.start().index();
      List<Entry> inMemory = all.subList(start, all.size());
      assertThat(log.bytes()).isEqualTo(inMemory.stream().mapToLong(Entry::size).sum());
      if (!inMemory.isEmpty()) {
        assertThat(log.from(start + 1L, last, Long.MAX_VALUE)).isEqualTo(inMemory);
        assertThat(log.from(start + 1L, start + 1L, Long.MAX_VALUE)).hasSize(1);
        assertThat(log.from(start + 1L, Long.MAX_VALUE)).isEqualTo(inMemory);
      }
      for (long most = 0; most <= term; most++) {
        assertThat(log.lastNotAfter(last, most)).isEqualTo(lastNotAfter(most));
      }
    }

    private EntryId lastNotAfter(long most) {
      return all.reversed().stream()
          .map(Entry::id)
          .filter(id -> id.term() <= most)
          .findFirst()
          .orElse(EntryId.ZERO);
    }
  }

  @Property(tries = 200)
  void equalsAPlainListThroughTruncationEvictionAndRecovery(@ForAll("steps") List<Step> steps) {
    var model = new Model();
    for (Step step : steps) {
      model.run(step);
      model.check();
    }
  }
}
