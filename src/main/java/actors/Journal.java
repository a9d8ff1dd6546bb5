package actors;

import actors.peers.Peers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import sampo.raft.Entry;
import sampo.raft.HardState;
import sampo.raft.MemberId;
import sampo.raft.journal.JournalSettings;

/// Makes the log, the term and the vote durable, then sends the messages that depend on them.
///
/// 1. The Raft actor sends a [Write] with new entries, a new term or vote, and the messages to
///    other members that are true only once these are durable.
/// 2. If no write is in flight, the journal passes it to [JournalStore]. Otherwise the write waits.
///    All waiting writes are merged into the next one, up to a maximum size, so that a slow disk
///    gets fewer and larger writes.
/// 3. When [JournalStore] confirms the write, the journal sends [Raft.Written] to the Raft actor,
///    then the messages of step 1, in their order.
///
/// While a write takes longer than [JournalSettings#stallAfter], the Raft actor knows that the disk
/// stalls ([Raft.DiskStall]).
///
/// The journal and [JournalStore] are two actors because an event-sourced actor stashes all
/// messages while it persists an event. It could not merge the writes that arrive in that time.
public final class Journal {

  /// The messages of this actor.
  public sealed interface Message permits Write, Read, Compact, Stored, Overdue, EntriesFound {}

  /// Makes changes durable, then sends [Raft.Written] if there were entries, then the messages.
  ///
  /// @param hardState the new term and vote; null if unchanged
  /// @param entries contiguous; they replace all entries from their first index on
  /// @param whenDurable the messages to send, in this order, once this write is durable
  public record Write(
      @Nullable HardState hardState, List<Entry> entries, List<Delivery> whenDurable)
      implements Message {}

  /// Reads entries that are no longer in memory. The Raft actor receives [Raft.EntriesRead].
  ///
  /// @param fromIndex the index of the first entry
  /// @param maxBytes the maximum size of the result, which has at least one entry
  public record Read(long fromIndex, int maxBytes) implements Message {}

  /// Removes the beginning of the log, except for what slow followers may still need. The Raft
  /// actor receives [Raft.LogCompacted] if there was something to remove.
  ///
  /// @param upTo the last index that may be removed
  /// @param lostNumber as in [Raft.EventsLost]; 0 for none
  public record Compact(long upTo, long lostNumber) implements Message {}

  /// [JournalStore] has made the last write durable.
  record Stored() implements Message {}

  /// The write in flight takes too long.
  enum Overdue implements Message {
    WRITE
  }

  /// The result of a [Read].
  record EntriesFound(List<Entry> entries) implements Message {}

  /// A message that waits until a write is durable.
  ///
  /// @param to the receiver; this member itself for the vote that a candidate gives itself
  public record Delivery(MemberId to, Raft.Rpc message) {}

  private final ActorRef<Message> self;
  private final ActorRef<Raft.Message> raft;
  private final Peers<Raft.Rpc> peers;
  private final ActorRef<JournalStore.Message> store;
  private final TimerScheduler<Message> timers;
  private final Duration stallAfter;
  private final int maxBytes;
  private boolean stalls;
  private final Deque<Write> waiting = new ArrayDeque<>();

  private Journal(
      ActorRef<Message> self,
      ActorRef<Raft.Message> raft,
      Peers<Raft.Rpc> peers,
      ActorRef<JournalStore.Message> store,
      TimerScheduler<Message> timers,
      JournalSettings settings) {
    this.self = self;
    this.raft = raft;
    this.peers = peers;
    this.store = store;
    this.timers = timers;
    this.stallAfter = settings.stallAfter();
    this.maxBytes = settings.maxEventBytes();
  }

  /// The behavior of a journal without a write in flight.
  ///
  /// @param peers the Raft actors of all members, this one included
  public static Behavior<Message> create(
      JournalSettings settings,
      ActorRef<Raft.Message> raft,
      Peers<Raft.Rpc> peers,
      ActorRef<JournalStore.Message> store) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new Journal(context.getSelf(), raft, peers, store, timers, settings).idle()));
  }

  private Behavior<Message> idle() {
    return Behaviors.receiveMessage(message ->
        switch (message) {
          case Write write -> {
            waiting.add(write);
            yield writeNext();
          }
          case Read read -> onRead(read);
          case Compact compact -> onCompact(compact);
          case EntriesFound found -> onFound(found);
          case Stored _, Overdue _ -> Behaviors.unhandled();
        });
  }

  private Behavior<Message> writing(Write inFlight) {
    return Behaviors.receiveMessage(message ->
        switch (message) {
          case Write write -> {
            waiting.add(write);
            yield Behaviors.same();
          }
          case Read read -> onRead(read);
          case Compact compact -> onCompact(compact);
          case EntriesFound found -> onFound(found);
          case Stored _ -> {
            timers.cancel(Overdue.WRITE);
            noteStall(false);
            yield onStored(inFlight);
          }
          case Overdue _ -> {
            noteStall(true);
            yield Behaviors.same();
          }
        });
  }

  private void noteStall(boolean lasts) {
    if (stalls != lasts) {
      stalls = lasts;
      raft.tell(new Raft.DiskStall(lasts));
    }
  }

  private Behavior<Message> onStored(Write durable) {
    if (!durable.entries().isEmpty()) {
      raft.tell(new Raft.Written(durable.entries().getLast().id()));
    }
    for (Delivery delivery : durable.whenDurable()) {
      peers.tell(delivery.to(), delivery.message());
    }
    return writeNext();
  }

  private Behavior<Message> writeNext() {
    if (waiting.isEmpty()) {
      return idle();
    }
    Write next = merge(waiting, maxBytes);
    if (next.hardState() == null && next.entries().isEmpty()) {
      return onStored(next);
    }
    store.tell(new JournalStore.Persist(next.hardState(), next.entries(), self));
    timers.startSingleTimer(Overdue.WRITE, Overdue.WRITE, stallAfter);
    return writing(next);
  }

  private Behavior<Message> onRead(Read read) {
    store.tell(new JournalStore.Read(read.fromIndex(), read.maxBytes(), self));
    return Behaviors.same();
  }

  private Behavior<Message> onCompact(Compact compact) {
    store.tell(new JournalStore.Compact(compact.upTo(), compact.lostNumber()));
    return Behaviors.same();
  }

  private Behavior<Message> onFound(EntriesFound found) {
    raft.tell(new Raft.EntriesRead(found.entries()));
    return Behaviors.same();
  }

  /// Removes the first write and the next ones that fit into `maxBytes`, and merges them.
  private static Write merge(Deque<Write> waiting, int maxBytes) {
    Write first = waiting.remove();
    long bytes = Entry.sizeOf(first.entries());
    Write second = waiting.peek();
    if (second == null || bytes + Entry.sizeOf(second.entries()) > maxBytes) {
      return first;
    }
    HardState hardState = first.hardState();
    var entries = new ArrayList<>(first.entries());
    var deliveries = new ArrayList<>(first.whenDurable());
    for (Write next = second; next != null; next = waiting.peek()) {
      bytes += Entry.sizeOf(next.entries());
      if (bytes > maxBytes) {
        break;
      }
      waiting.remove();
      hardState = next.hardState() != null ? next.hardState() : hardState;
      appendTo(entries, next.entries());
      deliveries.addAll(next.whenDurable());
    }
    return new Write(hardState, entries, deliveries);
  }

  /// Appends `later` to `entries`. Entries from the first index of `later` on are replaced, and
  /// never reach the disk.
  private static void appendTo(List<Entry> entries, List<Entry> later) {
    if (later.isEmpty()) {
      return;
    }
    if (!entries.isEmpty()) {
      long keep = later.getFirst().index() - entries.getFirst().index();
      if (keep > entries.size()) {
        throw new IllegalArgumentException(
            "a write from " + later.getFirst().id() + " after one up to " + entries.getLast().id());
      }
      entries.subList((int) Math.max(0, keep), entries.size()).clear();
    }
    entries.addAll(later);
  }
}
