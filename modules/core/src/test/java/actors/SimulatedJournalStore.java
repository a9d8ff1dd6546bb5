package actors;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.journal.JournalDamaged;
import sampo.raft.journal.JournalEvent;
import sampo.raft.journal.JournalIndex;
import sampo.raft.journal.JournalSettings;

/// A [JournalStore] for simulations. It has the same messages, events and checks, but a simulated
/// disk instead of Pekko Persistence and LevelDB.
public final class SimulatedJournalStore {

  /// The simulated disk.
  public interface Disk {

    /// Appends an event. The next one is appended only when this one is durable.
    ///
    /// @param durable called once the event is durable; never if the write fails
    void write(JournalEvent event, Runnable durable);

    /// Deletes the events up to `lastNumber` some time later. A crash may prevent it.
    void delete(long lastNumber);
  }

  /// Listens to the changes of the log on the disk.
  public interface Listener {

    /// Called with the entries of each write that is durable.
    void stored(List<Entry> entries);

    /// Called when the entries up to `base` were compacted.
    void compacted(EntryId base);
  }

  private final JournalSettings settings;
  private final Disk disk;
  private final Listener listener;
  private final JournalIndex index;

  /// The entries of the log by their index.
  private final TreeMap<Long, Entry> log = new TreeMap<>();

  /// The messages that have arrived during a write. An event-sourced actor stashes them.
  private final Deque<JournalStore.Message> stashed = new ArrayDeque<>();

  private boolean writing;

  /// @param events the events that are on the disk at the start
  /// @throws JournalDamaged if an event is missing or damaged
  public SimulatedJournalStore(
      List<JournalEvent> events, JournalSettings settings, Disk disk, Listener listener) {
    this.settings = settings;
    this.index = new JournalIndex(settings.indexInterval());
    this.disk = disk;
    this.listener = listener;
    events.forEach(this::append);
    var _ = index.pastLostEvents(1, -1, null);
  }

  /// Prepares the message for the Raft actor when the member starts.
  ///
  /// @param applied what the key-value store has applied
  /// @param recovered called with the message
  /// @throws JournalDamaged if the key-value store has applied more than the log contains
  public void recover(JournalStore.Applied applied, Consumer<Raft.Recovered> recovered) {
    if (applied.replaces(index)) {
      var start = index.replacement(applied.last(), applied.membership());
      write(
          index.next(start),
          () -> {
            recovered.accept(recovered(applied));
            disk.delete(start.lastObsolete());
          });
    } else {
      recovered.accept(recovered(applied));
    }
  }

  private Raft.Recovered recovered(JournalStore.Applied applied) {
    long lastApplied = applied.last().index();
    if (lastApplied > index.last().index()) {
      throw new JournalDamaged(
          "the store has applied entry " + lastApplied + ", the log ends at " + index.last());
    }
    var start = index.idAt(startOfTail(settings.tailBytes()));
    return new Raft.Recovered(
        index.hardState(),
        index.base(),
        start,
        index.termsUpTo(start.index()),
        index.membershipsUpTo(start.index()),
        List.copyOf(log.tailMap(start.index(), false).values()),
        lastApplied);
  }

  private long startOfTail(long tailBytes) {
    var tail = index.tail(tailBytes);
    long first = tail.isEmpty() ? 0 : tail.getFirst().firstIndex() - 1;
    long last = index.last().index();
    long start = last;
    long bytes = 0;
    while (start > first) {
      bytes += log.get(start).size();
      if (bytes > tailBytes && start < last) {
        break;
      }
      start--;
    }
    return start;
  }

  public void receive(JournalStore.Message message) {
    if (writing) {
      stashed.add(message);
      return;
    }
    switch (message) {
      case JournalStore.Persist persist ->
          write(
              index.next(persist.hardState(), persist.entries()),
              () -> persist.replyTo().tell(new Journal.Stored()));
      case JournalStore.Compact compact -> compact(compact);
      case JournalStore.Read read when index.contains(read.fromIndex()) ->
          read.replyTo().tell(new Journal.EntriesFound(read(read.fromIndex(), read.maxBytes())));
      case JournalStore.Read _ -> {}
      case JournalStore.Message other ->
          throw new IllegalArgumentException("not for the disk: " + other);
    }
  }

  private void compact(JournalStore.Compact compact) {
    var start = index.compaction(compact.upTo(), settings.keepBytes(), compact.lostNumber());
    if (start != null) {
      write(
          index.next(start),
          () -> {
            listener.compacted(start.base());
            disk.delete(start.lastObsolete());
          });
    }
  }

  private void write(JournalEvent event, Runnable durable) {
    writing = true;
    disk.write(
        event,
        () -> {
          append(event);
          listener.stored(event.entries());
          writing = false;
          durable.run();
          unstash();
        });
  }

  private void unstash() {
    while (!writing && !stashed.isEmpty()) {
      receive(stashed.remove());
    }
  }

  private void append(JournalEvent event) {
    index.append(event);
    if (event.start() != null) {
      log.headMap(index.base().index(), true).clear();
    }
    if (!event.entries().isEmpty() || event.start() != null) {
      log.tailMap(event.previous().index(), false).clear();
    }
    event.entries().forEach(entry -> log.put(entry.index(), entry));
  }

  private List<Entry> read(long fromIndex, int maxBytes) {
    var found = new ArrayList<Entry>();
    long bytes = 0;
    for (long i = fromIndex; i <= index.segmentOf(fromIndex).lastIndex(); i++) {
      Entry entry = log.get(i);
      bytes += entry.size();
      if (!found.isEmpty() && bytes > maxBytes) {
        break;
      }
      found.add(entry);
    }
    return List.copyOf(found);
  }
}
