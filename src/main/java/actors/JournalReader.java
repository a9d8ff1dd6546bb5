package actors;

import com.typesafe.config.ConfigFactory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.StashBuffer;
import org.apache.pekko.persistence.DeleteMessagesFailure;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import sampo.raft.Entry;
import sampo.raft.journal.JournalDamaged;
import sampo.raft.journal.JournalEvent;
import sampo.raft.journal.JournalIndex;
import sampo.storage.IoFailure;

/// Reads entries from the journal that are no longer in memory: for a follower that is behind, for
/// the applier, and for the end of the log when a member starts. It also has the events of
/// compacted entries deleted, once no read needs them any more.
///
/// 1. [JournalStore] sends a [Fetch] with the segments of the journal that hold the entries.
/// 2. The reader requests a few events at a time from the plugin, because the plugin sends all that
///    was requested without back-pressure.
/// 3. It checks that no event and no entry is missing. If one is, or if an event is damaged, this
///    actor fails with [JournalDamaged].
/// 4. It replies once it has enough entries. Only then it serves the next message.
///
/// The result is always a contiguous part of the log: the first entry that does not fit ends it,
/// also if smaller ones follow.
final class JournalReader {

  sealed interface Message permits Fetch, Delete, Replayed, Deleted {}

  /// The part of the entries that is kept if all of them are too many.
  enum Kept {
    FIRST,
    LAST
  }

  /// Reads entries from adjacent segments of the journal.
  ///
  /// @param fromIndex the index of the first entry
  /// @param maxBytes the maximum size of the result, which has at least one entry
  record Fetch(
      List<JournalIndex.Segment> segments,
      long fromIndex,
      long maxBytes,
      Kept kept,
      ActorRef<? super Journal.EntriesFound> replyTo)
      implements Message {}

  /// Deletes all events up to `lastNumber`.
  record Delete(long lastNumber) implements Message {}

  /// The plugin has taken the request for a deletion. See [JournalPlugin#asyncDeleteMessagesTo].
  private enum Deleted implements Message {
    DELETED
  }

  private record Replayed(JournalProtocol.Response response) implements Message {}

  private static final int MAX_WAITING = 1000;

  private final org.apache.pekko.actor.ActorRef journal;
  private final org.apache.pekko.actor.ActorRef self;
  private final StashBuffer<Message> waiting;
  private final int window;

  private JournalReader(ActorContext<Message> context, StashBuffer<Message> waiting, int window) {
    this.journal = plugin(context.getSystem());
    this.self =
        Adapter.toClassic(context.messageAdapter(JournalProtocol.Response.class, Replayed::new));
    context.messageAdapter(DeleteMessagesSuccess.class, _ -> Deleted.DELETED);
    context.messageAdapter(DeleteMessagesFailure.class, _ -> Deleted.DELETED);
    this.waiting = waiting;
    this.window = window;
  }

  /// @param window the number of events to request at a time
  static Behavior<Message> create(int window) {
    return Behaviors.withStash(
        MAX_WAITING,
        waiting -> Behaviors.setup(ctx -> new JournalReader(ctx, waiting, window).idle()));
  }

  /// The actor of the journal plugin. Its protocol is internal to Pekko, but the public
  /// alternative, a persistence query, never ends if events are missing and always requests a
  /// hundred events, whatever their size.
  static org.apache.pekko.actor.ActorRef plugin(ActorSystem<?> system) {
    return Persistence.get(Adapter.toClassic(system)).journalFor("", ConfigFactory.empty());
  }

  private Behavior<Message> idle() {
    return Behaviors.receiveMessage(message ->
        switch (message) {
          case Fetch fetch -> new Reading(fetch).requestMore();
          case Delete delete -> delete(delete);
          case Replayed _, Deleted _ -> Behaviors.unhandled();
        });
  }

  private Behavior<Message> delete(Delete delete) {
    journal.tell(
        new JournalProtocol.DeleteMessagesTo(
            JournalStore.PERSISTENCE_ID, delete.lastNumber(), self),
        self);
    return Behaviors.receiveMessage(message ->
        switch (message) {
          case Fetch _, Delete _ -> {
            waiting.stash(message);
            yield Behaviors.same();
          }
          case Deleted _ -> waiting.unstash(idle(), 1, next -> next);
          case Replayed _ -> Behaviors.unhandled();
        });
  }

  /// The [Fetch] that is served now.
  private final class Reading {

    private final Fetch fetch;
    private final Iterator<JournalIndex.Segment> segments;
    private final Deque<Entry> found = new ArrayDeque<>();
    private JournalIndex.Segment segment;
    private long nextNumber;
    private long requestedUpTo;
    private long nextIndex;
    private long bytes;
    private boolean full;

    Reading(Fetch fetch) {
      this.fetch = fetch;
      this.segments = fetch.segments().iterator();
      this.segment = segments.next();
      this.nextNumber = segment.firstNumber();
      this.nextIndex = fetch.fromIndex();
    }

    Behavior<Message> requestMore() {
      requestedUpTo = Math.min(nextNumber + window - 1, segment.lastNumber());
      journal.tell(
          new JournalProtocol.ReplayMessages(
              nextNumber, requestedUpTo, window, JournalStore.PERSISTENCE_ID, self),
          self);
      return Behaviors.receiveMessage(this::onMessage);
    }

    private Behavior<Message> onMessage(Message message) {
      return switch (message) {
        case Fetch _, Delete _ -> {
          waiting.stash(message);
          yield Behaviors.same();
        }
        case Replayed(JournalProtocol.ReplayedMessage event) -> {
          take((JournalEvent) event.persistent().payload());
          yield Behaviors.same();
        }
        case Replayed(JournalProtocol.RecoverySuccess _) -> onAllReplayed();
        case Replayed(JournalProtocol.ReplayMessagesFailure failure) ->
            throw unreadable(failure.cause());
        case Replayed _, Deleted _ -> Behaviors.unhandled();
      };
    }

    /// A failure of the operating system says nothing about the files, which must then be kept.
    private RuntimeException unreadable(Throwable cause) {
      String what = "event " + nextNumber + " cannot be read: " + IoFailure.text(cause);
      return JournalFailure.isLossOfLog(cause)
          ? new JournalDamaged(what, cause)
          : new IllegalStateException(what, cause);
    }

    private void take(JournalEvent event) {
      if (event.number() != nextNumber) {
        throw missing();
      }
      nextNumber++;
      for (Entry entry : event.entries()) {
        if (!full && entry.index() >= nextIndex && entry.index() <= segment.lastIndex()) {
          takeEntry(entry);
        }
      }
    }

    private void takeEntry(Entry entry) {
      if (entry.index() != nextIndex) {
        throw missingEntry("found " + entry.id());
      }
      if (!found.isEmpty() && bytes + entry.size() > fetch.maxBytes()) {
        switch (fetch.kept()) {
          case FIRST -> {
            full = true;
            return;
          }
          case LAST -> dropFirst(entry.size());
        }
      }
      found.add(entry);
      bytes += entry.size();
      nextIndex++;
    }

    /// Makes room for another entry.
    private void dropFirst(int size) {
      while (!found.isEmpty() && bytes + size > fetch.maxBytes()) {
        bytes -= found.remove().size();
      }
    }

    private Behavior<Message> onAllReplayed() {
      if (nextNumber <= requestedUpTo) {
        throw missing();
      }
      if (!full && nextNumber <= segment.lastNumber()) {
        return requestMore();
      }
      if (!full && nextIndex <= segment.lastIndex()) {
        throw missingEntry("its events end before it");
      }
      if (!full && segments.hasNext()) {
        segment = segments.next();
        return requestMore();
      }
      fetch.replyTo().tell(new Journal.EntriesFound(List.copyOf(found)));
      return waiting.unstash(idle(), 1, message -> message);
    }

    private JournalDamaged missing() {
      return new JournalDamaged("event " + nextNumber + " is missing");
    }

    private JournalDamaged missingEntry(String instead) {
      return new JournalDamaged("entry " + nextIndex + " is missing, " + instead);
    }
  }
}
