package actors;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.SnapshotAdapter;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.HardState;
import sampo.raft.Membership;
import sampo.raft.journal.DiskGuard;
import sampo.raft.journal.JournalCheckpoint;
import sampo.raft.journal.JournalDamaged;
import sampo.raft.journal.JournalEvent;
import sampo.raft.journal.JournalFiles;
import sampo.raft.journal.JournalIndex;
import sampo.raft.journal.JournalSettings;
import sampo.storage.Directories;
import sampo.storage.Volumes;

/// Stores the log, the term and the vote on disk with Pekko Persistence: one event for each write
/// of [Journal]. [Journal] explains why there are two actors.
///
/// The state of this event-sourced actor is the [JournalIndex], not the entries. When the member
/// starts:
///
/// 1. Pekko restores the newest checkpoint of the index and replays the events after it. Each event
///    is checked against the index.
/// 2. The [JournalReader] reads the end of the log, up to a size. Entries before it stay on disk,
///    also if the store has not applied them ([ApplierFeed]).
/// 3. If a snapshot has brought the store further than the log, or if the journal was lost, the log
///    begins anew after the last entry that the store has applied. If only older events are lost,
///    whose entries the store has, it begins after these.
/// 4. The Raft actor receives [Raft.Recovered], and may write.
///
/// The log is compacted when the store has its changes durably: an event names the new start, then
/// the [JournalReader] deletes the events before it. [JournalIndex] says why this order is safe.
///
/// While the disk is full, a write waits, and with it everything that must be durable first.
///
/// Any failure of the disk stops this actor, because after a write that failed or timed out it is
/// unknown what the disk holds. The whole member stops with it, and [JournalFailure#explain] gives
/// the reason. The next start reads what is there.
public final class JournalStore
    extends EventSourcedBehavior<JournalStore.Message, JournalEvent, JournalIndex> {

  /// The name of the log in the files of the journal. Never to be changed.
  static final String PERSISTENCE_ID = "raft-log";

  private static final Logger LOGGER = LoggerFactory.getLogger("sampo.node");

  private static final int SNAPSHOTS_KEPT = 2;

  /// The time after which a write to a full disk is tried again.
  private static final Duration FULL_DISK_WAIT = Duration.ofMillis(100);

  /// The messages of this actor.
  public sealed interface Message permits Persist, Read, Compact, ReplaceLog, PassLost, TailFound {}

  /// Makes changes durable, all or none, then replies [Journal.Stored].
  ///
  /// @param hardState the new term and vote; null if unchanged
  /// @param entries contiguous; they replace all entries from their first index on
  public record Persist(
      @Nullable HardState hardState, List<Entry> entries, ActorRef<Journal.Message> replyTo)
      implements Message {}

  /// Reads entries, then replies [Journal.EntriesFound]. There is no reply if the entries were
  /// compacted in the meantime; the Raft actor has received [Raft.LogCompacted] then.
  ///
  /// @param fromIndex the index of the first entry
  /// @param maxBytes the maximum size of the result, which has at least one entry
  public record Read(long fromIndex, int maxBytes, ActorRef<Journal.Message> replyTo)
      implements Message {}

  /// Removes the beginning of the log, except for the last [JournalSettings#keepBytes].
  ///
  /// @param upTo the last index that may be removed
  /// @param lostNumber as in [Raft.EventsLost]; 0 for none
  record Compact(long upTo, long lostNumber) implements Message {}

  /// Begins the log anew after the last entry that the store has applied.
  private record ReplaceLog() implements Message {}

  /// Begins the log after events that the disk has lost.
  private record PassLost(JournalEvent.Start start) implements Message {}

  /// The applied entries of the key-value store when the member starts.
  ///
  /// @param last the last entry that is applied
  /// @param bySnapshot whether an installed snapshot has brought it, so that the log may end before
  /// @param membership the last applied entry that names the members; null if none does
  public record Applied(EntryId last, boolean bySnapshot, @Nullable Entry membership) {

    /// Whether a log has to begin anew after this entry, because it cannot lead up to it. An empty
    /// journal was lost: [Bootstrapping] says how the member goes on then.
    boolean replaces(JournalIndex log) {
      return (bySnapshot || log.number() == 0) && !log.includes(last);
    }

    /// A copy of a running member can have the journal of an earlier moment than the store. That is
    /// no loss for a single member, which has promised nothing to others.
    private boolean isOfSingleMember() {
      return membership != null && Membership.of(membership).members().size() == 1;
    }
  }

  /// The end of the log, read when the member starts.
  private record TailFound(List<Entry> entries) implements Message {}

  /// Listens to writes. Called on the thread of this actor; must not block.
  public interface Listener {

    /// Does nothing.
    Listener NONE = (_, _, _) -> {};

    /// Called when a write is durable.
    ///
    /// @param lastIndex the index of its last entry; 0 if it has none
    /// @param bytes the size of its entries
    /// @param nanos the duration of the write
    void written(long lastIndex, long bytes, long nanos);
  }

  private final JournalSettings settings;
  private final Applied applied;
  private final ActorRef<Raft.Message> raft;
  private final ActorRef<JournalReader.Message> reader;
  private final ActorContext<Message> context;
  private final DiskGuard guard;
  private final Listener listener;
  private final JournalDeadline deadline;

  /// The number of the first event that the disk had at the startup.
  private final long firstEvent;

  private JournalStore(
      ActorContext<Message> context,
      JournalSettings settings,
      long firstEvent,
      Applied applied,
      ActorRef<Raft.Message> raft,
      Listener listener) {
    super(PersistenceId.ofUniqueId(PERSISTENCE_ID));
    this.firstEvent = firstEvent;
    this.context = context;
    this.settings = settings;
    this.applied = applied;
    this.raft = raft;
    this.listener = listener;
    this.reader = context.spawn(JournalReader.create(settings.readWindow()), "reader");
    this.deadline = new JournalDeadline(settings.writeTimeout());
    this.guard = DiskGuard.of(settings.directory(), settings.diskFloor());
  }

  /// The behavior of this actor. It fails with [JournalDamaged] if the files are damaged.
  public static Behavior<Message> create(
      JournalSettings settings, Applied applied, ActorRef<Raft.Message> raft, Listener listener) {
    return Behaviors.setup(context -> {
      Directories.create(settings.directory());
      var volumes = new Volumes(settings.directory());
      JournalFiles.check(volumes.newestLogs());
      long first = volumes.own().keySet().stream().findFirst().orElse(1L);
      var store = new JournalStore(context, settings, first, applied, raft, listener);
      context.watch(store.reader);
      if (settings.writeTimeout().isPositive()) {
        context.watch(context.spawn(store.deadline.watch().unsafeCast(), "deadline"));
      }
      // The plugin stops when it cannot open its files. Without this watch, recovery would
      // only fail after its timeout.
      context.watch(Adapter.toTyped(JournalReader.plugin(context.getSystem())));
      return store;
    });
  }

  @Override
  public JournalIndex emptyState() {
    return new JournalIndex(settings.indexInterval());
  }

  @Override
  public CommandHandler<Message, JournalEvent, JournalIndex> commandHandler() {
    return (index, message) ->
        switch (message) {
          case Persist persist -> onPersist(index, persist);
          case Read read -> onRead(index, read);
          case Compact compact -> onCompact(index, compact);
          case ReplaceLog request -> onReplaceLog(index, request);
          case PassLost request -> onPassLost(index, request);
          case TailFound tail -> onTailFound(index, tail.entries());
        };
  }

  private Effect<JournalEvent, JournalIndex> onPersist(JournalIndex index, Persist persist) {
    long bytes = Entry.sizeOf(persist.entries());
    long lastIndex = persist.entries().isEmpty() ? 0 : persist.entries().getLast().index();
    if (!guard.admits(bytes)) {
      return retryLater(persist);
    }
    long began = System.nanoTime();
    // Each event has the term and the vote, so that the loss of older ones does not lose these.
    return write(
        index.next(
            Objects.requireNonNullElse(persist.hardState(), index.hardState()), persist.entries()),
        () -> {
          listener.written(lastIndex, bytes, System.nanoTime() - began);
          persist.replyTo().tell(new Journal.Stored());
        });
  }

  /// Does nothing while the disk is full. The next sync of the store brings another request.
  private Effect<JournalEvent, JournalIndex> onCompact(JournalIndex index, Compact compact) {
    JournalEvent.Start start =
        index.compaction(compact.upTo(), settings.keepBytes(), compact.lostNumber());
    if (start == null && compact.lostNumber() > 0) {
      // A crash may have come between an earlier compaction and its deletion.
      reader.tell(new JournalReader.Delete(index.lastObsolete()));
    }
    if (start == null || !guard.admits(0)) {
      return Effect().none();
    }
    return write(
        index.next(start),
        () -> {
          raft.tell(new Raft.LogCompacted(start.base()));
          reader.tell(new JournalReader.Delete(start.lastObsolete()));
        });
  }

  private Effect<JournalEvent, JournalIndex> onReplaceLog(JournalIndex index, ReplaceLog request) {
    if (!guard.admits(0)) {
      return retryLater(request);
    }
    JournalEvent.Start start = index.replacement(applied.last(), applied.membership());
    return write(
        index.next(start),
        () -> {
          tellRecovered(index, List.of());
          reader.tell(new JournalReader.Delete(start.lastObsolete()));
        });
  }

  private Effect<JournalEvent, JournalIndex> onPassLost(JournalIndex index, PassLost request) {
    return guard.admits(0)
        ? write(index.next(request.start()), () -> readTail(index))
        : retryLater(request);
  }

  /// Keeps a message until the disk may have space again.
  private Effect<JournalEvent, JournalIndex> retryLater(Message message) {
    context.scheduleOnce(FULL_DISK_WAIT, context.getSelf(), message);
    return Effect().none();
  }

  private Effect<JournalEvent, JournalIndex> write(JournalEvent event, Runnable whenDurable) {
    deadline.start();
    return Effect()
        .persist(event)
        .thenRun(() -> {
          deadline.end();
          whenDurable.run();
        });
  }

  private Effect<JournalEvent, JournalIndex> onRead(JournalIndex index, Read read) {
    if (read.fromIndex() <= index.base().index()) {
      return Effect().none();
    }
    reader.tell(
        new JournalReader.Fetch(
            List.of(index.segmentOf(read.fromIndex())),
            read.fromIndex(),
            read.maxBytes(),
            JournalReader.Kept.FIRST,
            read.replyTo()));
    return Effect().none();
  }

  private Effect<JournalEvent, JournalIndex> onTailFound(JournalIndex index, List<Entry> entries) {
    EntryId end = entries.isEmpty() ? index.base() : entries.getLast().id();
    if (!end.equals(index.last())) {
      throw new JournalDamaged("the log ends at " + end + " and should at " + index.last());
    }
    tellRecovered(index, entries);
    return Effect().none();
  }

  private void tellRecovered(JournalIndex index, List<Entry> entries) {
    EntryId start = entries.isEmpty() ? index.last() : index.idAt(entries.getFirst().index() - 1);
    raft.tell(
        new Raft.Recovered(
            index.hardState(),
            index.base(),
            start,
            index.termsUpTo(start.index()),
            index.membershipsUpTo(start.index()),
            entries,
            applied.last().index()));
  }

  @Override
  public EventHandler<JournalIndex, JournalEvent> eventHandler() {
    return (index, event) -> {
      index.append(event);
      return index;
    };
  }

  @Override
  public SignalHandler<JournalIndex> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), this::onRecoveryCompleted)
        .onSignal(ChildFailed.class, (index, failed) -> onChildFailed(failed))
        .build();
  }

  /// Checks the last event against the sequence number that the plugin has stored, and against the
  /// applied index of the key-value store: lost events at the end of the journal leave no gap.
  private void onRecoveryCompleted(JournalIndex index) {
    var start = index.pastLostEvents(firstEvent, applied.last().index(), applied.membership());
    long written = lastSequenceNumber(context);
    if (written != index.number()) {
      throw new JournalDamaged(
          written + " events were written, the last one there is " + index.number());
    }
    boolean isBehind = applied.last().index() > index.last().index();
    if (applied.replaces(index)) {
      context.getSelf().tell(new ReplaceLog());
      return;
    }
    if (isBehind && applied.isOfSingleMember()) {
      LOGGER.warn(
          "the journal ends at entry {}, and the store at {}, as in a copy of a running member. The"
              + " member continues from the store; any later write is missing",
          index.last(),
          applied.last());
      context.getSelf().tell(new ReplaceLog());
      return;
    }
    if (isBehind) {
      throw new JournalDamaged(
          "the store has applied entry %d, the log ends at %s"
              .formatted(applied.last().index(), index.last()));
    }
    if (start == null) {
      readTail(index);
      return;
    }
    LOGGER.warn(
        "another program has destroyed events of the journal {} before number {}. The store has"
            + " their entries, so the log now begins after {}. Exclude the data directory from"
            + " every cleanup",
        settings.directory(),
        start.number(),
        start.base());
    context.getSelf().tell(new PassLost(start));
  }

  private void readTail(JournalIndex index) {
    List<JournalIndex.Segment> tail = index.tail(settings.tailBytes());
    if (tail.isEmpty()) {
      tellRecovered(index, List.of());
      return;
    }
    reader.tell(
        new JournalReader.Fetch(
            tail,
            tail.getFirst().firstIndex(),
            settings.tailBytes(),
            JournalReader.Kept.LAST,
            context.messageAdapter(
                Journal.EntriesFound.class, found -> new TailFound(found.entries()))));
  }

  private static void onChildFailed(ChildFailed failed) {
    throw failed.getCause() instanceof RuntimeException e
        ? e
        : new IllegalStateException(failed.getCause());
  }

  @Override
  public boolean shouldSnapshot(JournalIndex index, JournalEvent event, long sequenceNr) {
    return index.isCheckpointDue(settings.snapshotBytes());
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(settings.snapshotEvents(), SNAPSHOTS_KEPT);
  }

  @Override
  public SnapshotAdapter<JournalIndex> snapshotAdapter() {
    return new SnapshotAdapter<>() {
      @Override
      public Object toJournal(JournalIndex index) {
        return index.checkpoint();
      }

      @Override
      public JournalIndex fromJournal(Object from) {
        return JournalIndex.restore((JournalCheckpoint) from, settings.indexInterval());
      }
    };
  }
}
