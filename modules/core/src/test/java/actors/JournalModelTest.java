package actors;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.persistence.testkit.PersistenceTestKitPlugin;
import org.apache.pekko.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;
import org.apache.pekko.persistence.testkit.javadsl.SnapshotTestKit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.journal.JournalEvent;

/// The real journal, above a simulated plugin, and the journal of the simulator answer the same
/// random messages: writes of entries of all sizes, some of which replace others, reads of all
/// parts of the log, compactions and restarts. The simulator therefore tests members with the
/// journal that they have.
final class JournalModelTest {

  private static final int SEEDS = Integer.getInteger("journal.seeds", 40);
  private static final int STEPS = 60;

  @TempDir Path directory;

  private static Map<String, Object> simulatedPlugin() {
    var config = new HashMap<String, Object>();
    for (var plugin :
        List.of(
            PersistenceTestKitPlugin.getInstance().config(),
            PersistenceTestKitSnapshotPlugin.config())) {
      config.putAll(
          plugin.entrySet().stream()
              .collect(Collectors.toMap(Map.Entry::getKey, one -> one.getValue().unwrapped())));
    }
    return config;
  }

  @Test
  void answersWithTheLogThatWasWritten() {
    var node = JournalNode.start(directory, 0, simulatedPlugin());
    try {
      for (long seed = 1; seed <= SEEDS; seed++) {
        PersistenceTestKit.create(node.kit.system()).clearAll();
        SnapshotTestKit.create(node.kit.system()).clearAll();
        var run = new Run(node.restart(0), seed);
        for (int step = 0; step < STEPS; step++) {
          run.step();
        }
        node = run.node;
      }
    } finally {
      node.close();
    }
  }

  /// The messages of one seed.
  private static final class Run {

    private final TestInbox<Journal.Message> simulated = TestInbox.create();
    private final SimulatedJournalStore model;
    private final Random random;
    private final long seed;
    private JournalNode node;
    private final List<Entry> log = new ArrayList<>();
    private HardState hardState = HardState.INITIAL;
    private EntryId base = EntryId.ZERO;

    Run(JournalNode node, long seed) {
      this.node = node;
      this.model = new SimulatedJournalStore(List.of(), node.settings, new Disk(), listener());
      this.seed = seed;
      this.random = new Random(seed);
      assertRecovered(0);
    }

    private static final class Disk implements SimulatedJournalStore.Disk {

      @Override
      public void write(JournalEvent event, Runnable durable) {
        durable.run();
      }

      @Override
      public void delete(long lastNumber) {}
    }

    private SimulatedJournalStore.Listener listener() {
      return new SimulatedJournalStore.Listener() {

        @Override
        public void stored(List<Entry> entries) {}

        @Override
        public void compacted(EntryId newBase) {
          base = newBase;
        }
      };
    }

    void step() {
      switch (random.nextInt(11)) {
        case 0 -> {
          long applied = random.nextInt(log.size() + 1);
          node = node.restart(applied);
          assertRecovered(applied);
        }
        case 10 -> compact();
        case 1, 2, 3 -> read();
        case 4 -> {
          read();
          write();
        }
        default -> write();
      }
    }

    private void assertRecovered(long applied) {
      long tailBytes = node.settings.tailBytes();
      for (Raft.Recovered recovered : List.of(node.recovered(), recovered(applied))) {
        int start = (int) recovered.start().index();
        assertThat(recovered)
            .as("seed %d", seed)
            .isEqualTo(
                new Raft.Recovered(
                    hardState,
                    base,
                    start == 0 ? EntryId.ZERO : log.get(start - 1).id(),
                    termsOf(log.subList(Math.max(0, (int) base.index() - 1), start)),
                    List.of(),
                    log.subList(start, log.size()),
                    applied));
        assertThat(fits(recovered.entries(), tailBytes)).isTrue();
      }
    }

    private Raft.Recovered recovered(long applied) {
      var found = new ArrayList<Raft.Recovered>();
      var last = new EntryId(applied, 0);
      model.recover(new JournalStore.Applied(last, false, null), found::add);
      return found.getFirst();
    }

    /// Compacts a part of the log that can be committed, because later writes do not replace it.
    private void compact() {
      EntryId before = base;
      var compact = new JournalStore.Compact(Math.max(0, log.size() - 12 - random.nextInt(40)), 0);
      model.receive(compact);
      node.store.tell(compact);
      if (!base.equals(before)) {
        node.raft.expectMessage(new Raft.LogCompacted(base));
      }
    }

    private static List<EntryId> termsOf(List<Entry> entries) {
      var terms = new TreeMap<Long, EntryId>();
      entries.forEach(entry -> terms.putIfAbsent(entry.term(), entry.id()));
      return List.copyOf(terms.values());
    }

    private static boolean fits(List<Entry> entries, long maxBytes) {
      return entries.size() <= 1 || Entry.sizeOf(entries) <= maxBytes;
    }

    private void write() {
      if (log.isEmpty() || random.nextInt(8) == 0) {
        hardState = new HardState(hardState.term() + 1, null);
        log.subList(Math.max(0, log.size() - random.nextInt(12)), log.size()).clear();
      }
      var entries = new ArrayList<Entry>();
      for (int count = 1 + random.nextInt(6); count > 0; count--) {
        int bytes = random.nextInt(1 << random.nextInt(1, 14));
        long index = log.size() + entries.size() + 1;
        entries.add(JournalNode.entry(index, hardState.term(), bytes));
      }
      log.addAll(entries);
      node.write(hardState, entries);
      model.receive(new JournalStore.Persist(hardState, entries, simulated.getRef()));
      simulated.expectMessage(new Journal.Stored());
    }

    private void read() {
      if (log.isEmpty()) {
        return;
      }
      long from = base.index() + 1 + random.nextInt(log.size() - (int) base.index());
      int maxBytes = 1 + random.nextInt(12_000);
      model.receive(new JournalStore.Read(from, maxBytes, simulated.getRef()));
      var simulatedRead = ((Journal.EntriesFound) simulated.receiveMessage()).entries();
      for (List<Entry> read : List.of(node.read(from, maxBytes), simulatedRead)) {
        assertThat(read)
            .as("seed %d, from entry %d, %d bytes", seed, from, maxBytes)
            .isNotEmpty()
            .isEqualTo(log.subList((int) from - 1, (int) from - 1 + read.size()));
        assertThat(fits(read, maxBytes)).isTrue();
      }
    }
  }
}
