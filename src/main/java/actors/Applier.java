package actors;

import actors.Applier.Message;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ExtensibleBehavior;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.EtcdException;
import sampo.raft.Entry;
import sampo.raft.EntryId;
import sampo.raft.proposal.PendingReplies;
import sampo.raft.proposal.ProposalGate;
import sampo.raft.proposal.ProposalKind;
import sampo.raft.proposal.ReadBatch;
import sampo.raft.proposal.RequestId;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.apply.LaterRelease;
import sampo.state.apply.RefusedEntries;
import sampo.state.apply.StateMachine;
import sampo.state.mvcc.Batch;
import sampo.state.mvcc.LateReads;
import sampo.state.mvcc.ResponseLost;
import sampo.state.mvcc.Store;
import sampo.state.mvcc.View;
import sampo.storage.BackendException;

/// Applies committed entries to the store, and completes the requests of this member's clients.
///
/// 1. The Raft actor sends committed entries with [Apply].
/// 2. The applier applies them in atomic batches, in the order of the log.
/// 3. It writes the batch to the store, together with the index of the last entry.
/// 4. It completes the requests whose proposals were applied. Because the batch is in the store by
///    then, a client can read its own write. Large ranges of a response are read by other threads
///    ([LateReads]).
/// 5. It sends [Raft.Applied] to the Raft actor, and serves the reads that waited for these
///    entries.
///
/// Between these messages the applier removes compacted revisions from the disk, a slice at a time.
public final class Applier extends ExtensibleBehavior<Message> {

  /// The messages of this actor.
  public sealed interface Message permits Apply, Refuse, ReadAt, Sync, WhenSwept, CompactSlice {}

  /// Applies entries, then sends [Raft.Applied] to the Raft actor.
  ///
  /// @param entries contiguous, committed and durable here; the first follows the last applied
  /// @param isAwaited whether the Raft actor has work that waits for the answer; otherwise the
  ///   answer does not wake it
  public record Apply(List<Entry> entries, boolean isAwaited) implements Message {}

  /// Fails a request of this member's clients, because the leader has refused its proposal.
  public record Refuse(RequestId request, EtcdError reason) implements Message {}

  /// Serves reads once the log up to `index`, their read index, is applied (thesis §6.4).
  public record ReadAt(long index, List<ReadBatch> reads) implements Message {

    void serve() {
      reads.forEach(ReadBatch::serve);
    }
  }

  /// Flushes the store to the disk, so that all applied entries survive a crash of the machine.
  /// Then sends [Raft.StoreSynced] to the Raft actor.
  ///
  /// @param synced called with the flushed view of the store, on the thread of this actor
  public record Sync(Consumer<View> synced) implements Message {}

  /// Runs `done` once the disk no longer has any revision that is compacted by now.
  public record WhenSwept(Runnable done) implements Message {}

  /// Removes one slice of the compacted revisions from the disk. The next slice is another message,
  /// so that other messages do not wait for the whole compaction.
  enum CompactSlice implements Message {
    NEXT
  }

  /// The receivers of the applier's results.
  ///
  /// @param raft the way to the Raft actor of this member
  /// @param replies the requests of this member's clients that wait for their proposals
  public record Listeners(RaftOutbox raft, PendingReplies replies, Listener listener) {}

  /// Listens to what is applied. Called on the thread of this actor; must not block.
  public interface Listener {

    /// Called when a proposal was applied or refused.
    ///
    /// @param answer the response of the store; null if the proposal was refused
    /// @param nanos the time that it took
    void applied(Proposal proposal, @Nullable MessageLite answer, long nanos);

    /// Called when an entry was refused on all members because of a bug.
    void refused(EntryId entry, Throwable bug);

    /// Called when the code that waits for a result has failed.
    void callbackFailed(Throwable cause);

    /// Called when a batch was written to the store.
    ///
    /// @param nanos the time that the write took
    void committed(long nanos);
  }

  private static final int COMPACT_SLICE_ROWS = 1000;

  /// A batch ends with the entry at which its proposals, changes and responses reach this size, so
  /// that their memory is bounded.
  private static final long BATCH_BYTES = 16 << 20;

  private final ActorRef<Message> self;
  private final Store store;
  private final StateMachine machine;
  private final Listeners listeners;
  private final Answers answers;

  private static final int MIN_READS_BETWEEN_SCANS = 64;

  /// The reads that may still be added before the expired ones are dropped. It grows with
  /// [#waitingReads], so the scans cost each read a constant time.
  private int readsUntilScan = MIN_READS_BETWEEN_SCANS;

  /// The reads whose index is not applied yet, the lowest index first.
  private final PriorityQueue<ReadAt> waitingReads =
      new PriorityQueue<>((a, b) -> Long.compare(a.index(), b.index()));

  private final List<WhenSwept> waitingForSweep = new ArrayList<>();
  private long lastApplied;

  /// When the current batch began, as [System#nanoTime].
  private long batchBegan;

  private boolean compacting;

  private Applier(ActorRef<Message> self, Store store, StateMachine machine, Listeners listeners) {
    this.self = self;
    this.store = store;
    this.machine = machine;
    this.listeners = listeners;
    this.answers = new Answers(listeners.replies());
    this.lastApplied = store.appliedIndex();
  }

  /// The behavior of an applier that continues after the last entry that `store` has applied.
  public static Behavior<Message> create(Store store, StateMachine machine, Listeners listeners) {
    return Behaviors.setup(context -> {
      var applier = new Applier(context.getSelf(), store, machine, listeners);
      applier.compactLater();
      return applier;
    });
  }

  @Override
  public Behavior<Message> receive(TypedActorContext<Message> context, Message message) {
    switch (message) {
      case Apply(var entries, var isAwaited) -> onApply(entries, isAwaited);
      case Refuse(var request, var reason) ->
          call(() -> listeners.replies().fail(request, reason.exception()));
      case ReadAt read -> onReadAt(read);
      case Sync sync -> onSync(sync);
      case WhenSwept request -> onWhenSwept(request);
      case CompactSlice _ -> onCompactSlice();
    }
    return this;
  }

  @Override
  public Behavior<Message> receiveSignal(TypedActorContext<Message> context, Signal signal) {
    return FailTogether.onSignal(signal);
  }

  private void onApply(List<Entry> entries, boolean isAwaited) {
    if (entries.getFirst().index() <= lastApplied) {
      throw new IllegalStateException(
          "entry " + entries.getFirst().id() + " after " + lastApplied + " was applied");
    }
    for (int next = 0; next < entries.size(); ) {
      next = applyFrom(next, entries);
    }
    var applied = new Raft.Applied(lastApplied);
    if (isAwaited) {
      listeners.raft().tell(applied);
    } else {
      listeners.raft().tellWhenAwake(applied);
    }
    serveReads();
  }

  /// Applies entries in one batch, until it is large enough.
  ///
  /// @return the position of the next entry
  private int applyFrom(int first, List<Entry> entries) {
    Batch batch = store.begin();
    batchBegan = System.nanoTime();
    long bytes = 0;
    int next = first;
    try {
      while (next < entries.size() && bytes + batch.heldBytes() < BATCH_BYTES) {
        Entry entry = entries.get(next++);
        bytes += entry.data().size();
        apply(batch, entry);
      }
    } catch (RuntimeException | AssertionError | StackOverflowError failed) {
      abandon(batch, failed);
      entries.subList(first, next).forEach(this::applyAlone);
      return next;
    }
    commit(batch, entries.subList(first, next));
    return next;
  }

  /// Applies an entry in a batch of its own. If it fails again, the cause is a bug that all members
  /// have in common, and it must not end all of them, now and at each start. So the entry is
  /// refused and recorded, and the log goes on. Should only this member refuse it, the members find
  /// that out by comparing their reports ([sampo.state.integrity.StoreReport]). Asking the others
  /// before the rejection would need a second consensus beside Raft.
  private void applyAlone(Entry entry) {
    Batch batch = store.begin();
    try {
      apply(batch, entry);
    } catch (RuntimeException | AssertionError | StackOverflowError failed) {
      abandon(batch, failed);
      batch = store.begin();
      refuse(batch, entry, failed);
    }
    commit(batch, List.of(entry));
  }

  /// Undoes the changes of a batch. Fails if the cause belongs to this member alone, such as a
  /// damaged disk: the other members have applied the entry, so this one must not go on without it.
  private void abandon(Batch batch, Throwable failed) {
    if (failed instanceof BackendException disk) {
      throw disk;
    }
    if (failed instanceof LaterRelease old) {
      throw old;
    }
    batch.abandon();
    answers.clear();
  }

  private void refuse(Batch batch, Entry entry, Throwable bug) {
    Proposal proposal;
    try {
      proposal = parse(entry);
    } catch (IllegalArgumentException unreadable) {
      proposal = Proposal.getDefaultInstance();
    }
    RefusedEntries.add(store, batch, entry.id(), ProposalKind.of(proposal), bug);
    answers.refuse(proposal, EtcdError.ENTRY_REFUSED.exception());
    listeners.listener().refused(entry.id(), bug);
  }

  private void commit(Batch batch, List<Entry> entries) {
    Entry last = entries.getLast();
    long began = System.nanoTime();
    batch.commit(last.index(), last.term());
    lastApplied = last.index();
    listeners.listener().committed(System.nanoTime() - began);
    call(machine::committed);
    answers.send();
  }

  private void apply(Batch batch, Entry entry) {
    batch.recordTerm(entry);
    switch (entry.kind()) {
      case NO_OP -> batch.recordNoOp(entry.index(), entry.term());
      case PROPOSAL -> applyTimed(batch, entry);
      case MEMBERSHIP -> {
        machine.applyMembership(batch, entry);
        applyTimed(batch, entry);
      }
    }
  }

  private static Proposal parse(Entry entry) {
    try {
      return ProposalGate.read(entry.data());
    } catch (InvalidProtocolBufferException damaged) {
      throw new IllegalArgumentException("entry " + entry.id() + " is no proposal", damaged);
    }
  }

  private void applyTimed(Batch batch, Entry entry) {
    var proposal = parse(entry);
    batch.recordEntry(entry.index(), entry.term(), proposal);
    listeners.replies().applying(proposal, entry.index(), batchBegan);
    long began = System.nanoTime();
    var answer = apply(batch, proposal);
    long nanos = System.nanoTime() - began;
    call(() -> listeners.listener().applied(proposal, answer, nanos));
  }

  private @Nullable MessageLite apply(Batch batch, Proposal proposal) {
    // The response to a write that may be sent again is recorded on all members.
    batch.respond(proposal.hasWrite() || answers.areAwaited(proposal));
    batch.deferLargeReads(proposal.hasWrite());
    try {
      var answer = machine.apply(batch, proposal);
      if (batch.hasLateReads()) {
        answers.add(proposal, batch.lateReads(answer));
      } else {
        answers.add(proposal, answer);
      }
      if (proposal.hasCompaction()) {
        compactLater();
      }
      return answer;
    } catch (EtcdException refused) {
      answers.refuse(proposal, refused);
      return null;
    } catch (ResponseLost lost) {
      listeners.listener().callbackFailed(lost);
      answers.refuse(proposal, EtcdError.RESPONSE_LOST.exception());
      return null;
    }
  }

  /// Runs a callback. If it throws, the applier logs that and goes on.
  private void call(Runnable callback) {
    try {
      callback.run();
    } catch (VirtualMachineError machine) {
      throw machine;
    } catch (Throwable failed) {
      listeners.listener().callbackFailed(failed);
    }
  }

  // -- reads

  private void onReadAt(ReadAt read) {
    read.reads().forEach(ReadBatch::received);
    if (read.index() <= lastApplied) {
      call(read::serve);
    } else {
      waitingReads.add(read);
      if (--readsUntilScan == 0) {
        waitingReads.removeIf(old -> old.reads().stream().allMatch(ReadBatch::isExpired));
        readsUntilScan = Math.max(MIN_READS_BETWEEN_SCANS, waitingReads.size());
      }
    }
  }

  private void serveReads() {
    while (!waitingReads.isEmpty() && waitingReads.peek().index() <= lastApplied) {
      call(waitingReads.remove()::serve);
    }
  }

  private void onSync(Sync sync) {
    store.sync();
    listeners.raft().tell(new Raft.StoreSynced(lastApplied));
    call(() -> sync.synced().accept(store.view()));
  }

  // -- compaction

  private void compactLater() {
    if (!compacting) {
      compacting = true;
      self.tell(CompactSlice.NEXT);
    }
  }

  private void onWhenSwept(WhenSwept request) {
    waitingForSweep.add(request);
    compactLater();
  }

  private void onCompactSlice() {
    compacting = false;
    if (store.compactSlice(COMPACT_SLICE_ROWS)) {
      compactLater();
    } else {
      waitingForSweep.forEach(request -> call(request.done()));
      waitingForSweep.clear();
    }
  }

  /// The responses that are sent once their batch is in the store.
  private final class Answers {
    private final PendingReplies replies;
    private final ArrayList<Runnable> completions = new ArrayList<>();

    Answers(PendingReplies replies) {
      this.replies = replies;
    }

    /// Whether a client of this member waits for the response.
    boolean areAwaited(Proposal proposal) {
      return replies.isAwaited(proposal);
    }

    void add(Proposal proposal, com.google.protobuf.Message response) {
      if (replies.isAwaited(proposal)) {
        completions.add(() -> replies.complete(proposal, response));
      }
    }

    void add(Proposal proposal, LateReads response) {
      if (replies.isAwaited(proposal)) {
        completions.add(() -> replies.complete(proposal, response));
      }
    }

    void refuse(Proposal proposal, EtcdException refused) {
      if (replies.isAwaited(proposal)) {
        completions.add(() -> replies.fail(proposal, refused));
      }
    }

    void send() {
      completions.forEach(Applier.this::call);
      completions.clear();
    }

    void clear() {
      completions.clear();
    }
  }
}
