package sampo.state.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import sampo.etcd.EtcdError;
import sampo.etcd.KeyRange;
import sampo.etcd.etcdserverpb.CompactionRequest;
import sampo.etcd.etcdserverpb.CompactionResponse;
import sampo.etcd.etcdserverpb.DeleteRangeRequest;
import sampo.etcd.etcdserverpb.DeleteRangeResponse;
import sampo.etcd.etcdserverpb.PutRequest;
import sampo.etcd.etcdserverpb.PutResponse;
import sampo.etcd.etcdserverpb.RangeRequest;
import sampo.etcd.etcdserverpb.RangeResponse;
import sampo.etcd.etcdserverpb.RequestOp;
import sampo.etcd.etcdserverpb.ResponseOp;
import sampo.etcd.etcdserverpb.TxnRequest;
import sampo.etcd.etcdserverpb.TxnResponse;
import sampo.etcd.mvccpb.KeyValue;
import sampo.history.ClockReading;
import sampo.history.OpenMark;
import sampo.raft.Entry;
import sampo.raft.Lineage;
import sampo.raft.Recovered;
import sampo.raft.TermMarks;
import sampo.raft.proposal.wire.MemberChange;
import sampo.raft.proposal.wire.Proposal;
import sampo.state.mvcc.index.KeyRevision;
import sampo.storage.Backend;
import sampo.storage.BackendException;

/// A batch of consecutive proposals, which are applied one after another and written to disk at
/// once.
///
/// Each method executes one proposal, and sees the effects of those before it. A proposal takes
/// full effect, or raises an [sampo.etcd.EtcdException] and has no effect. Readers see none of it
/// before [#commit]. After any other exception the batch must be given up by [#abandon], except
/// after [ResponseLost].
///
/// The pairs in a response, which are previous values and ranges, are read only if a client waits
/// for it ([#respond]). They have no influence on the effects.
///
/// Requests must have passed the checks that need no state, such as those for empty keys, operation
/// limits, duplicate keys and sort options. The result of an unchecked request is undefined, but it
/// is the same on every member.
public final class Batch {

  /// The heap that the deletion of one of many keys needs until its batch is committed: the change,
  /// and the key's share of the new leaf.
  public static final long DELETION_BYTES = 72;

  /// The approximate memory of a change with its event, beside its key and its value.
  private static final long CHANGE_BYTES = 400;

  private final Store store;
  private final CommittedState base;
  private final LeaseCheck leases;
  private final Writer writer;
  private final List<Backend.Rows> tableChanges = new ArrayList<>();
  private final List<StoreTail.TableChange> forTail = new ArrayList<>();
  private boolean synced;

  /// The revision of the last compaction in this batch that waits for no watcher; -1 for none.
  private long removable = -1;

  private OpenMark time;
  private Lineage lineage;
  private TermMarks termMarks;
  private long lastTerm;
  private final List<Runnable> undo = new ArrayList<>();
  private boolean responding = true;
  private LateReads.@Nullable Allowance allowance;
  private final List<LateReads.Range> late = new ArrayList<>();
  private long responseBytes;
  private @Nullable Throwable responseFailure;

  Batch(Store store, CommittedState base, LeaseCheck leases) {
    this.store = store;
    this.base = base;
    this.leases = leases;
    this.writer = new Writer(base, leases);
    this.time = store.times().newest();
    this.lineage = store.lineage();
    this.termMarks = store.termMarks();
    this.lastTerm = store.appliedTerm();
  }

  /// Sets whether a client of this member waits for the responses to the next proposals. If not,
  /// they contain no pairs.
  public void respond(boolean awaited) {
    responding = awaited;
  }

  /// Lets the next proposal leave its large ranges to [#lateReads].
  ///
  /// @param recorded whether all members record its response unless that has more than 1 KiB
  public void deferLargeReads(boolean recorded) {
    deferBeyond(new LateReads.Allowance(recorded));
  }

  void deferBeyond(LateReads.Allowance inline) {
    allowance = inline;
    late.clear();
  }

  /// Whether the response to the last proposal lacks ranges.
  public boolean hasLateReads() {
    return !late.isEmpty();
  }

  /// The response to the last proposal with the ranges that it lacks, to be read after [#commit].
  public LateReads lateReads(Message response) {
    return new LateReads(store, response, List.copyOf(late));
  }

  /// The state for a range that is left for later; null if it is read now.
  private @Nullable CommittedState defer(RangeRequest range) {
    try {
      return responding && allowance != null && allowance.defers(writer, range)
          ? writer.freeze(store)
          : null;
    } catch (RuntimeException | AssertionError bug) {
      // Other members do not ask, so the proposal must take effect here too.
      responseFailure = bug;
      return null;
    }
  }

  /// The approximate memory of the responses and the changes so far, without their proposals. A
  /// small proposal can delete many keys.
  public long heldBytes() {
    return responseBytes + CHANGE_BYTES * writer.changes().size();
  }

  /// Adds a step that takes back a change of the state outside of the store. To be called before
  /// the change.
  public void onAbandon(Runnable step) {
    undo.add(step);
  }

  /// Gives the batch up. Its changes are lost, and the leases and all other state that belongs to
  /// the store are again as they were before the batch.
  public void abandon() {
    undo.reversed().forEach(Runnable::run);
    writer.restoreLeases();
  }

  /// Executes a put.
  ///
  /// Fails with LEASE_NOT_FOUND, and with KEY_NOT_FOUND if ignore_value or ignore_lease is set for
  /// a missing key.
  public PutResponse put(PutRequest request) {
    return responded(
        writer.propose(() -> {
          if (request.getLease() != 0 && !leases.exists(request.getLease())) {
            throw EtcdError.LEASE_NOT_FOUND.exception();
          }
          return runPut(request);
        }));
  }

  /// Deletes the keys of a range in one revision. If there are none, there is no new revision.
  ///
  /// Fails with READS_TOO_MUCH.
  public DeleteRangeResponse deleteRange(DeleteRangeRequest request) {
    return responded(
        writer.propose(() -> {
          new ReadLimit().respond(writer, request);
          return runDelete(request);
        }));
  }

  /// Deletes existing keys in one revision, in the given order. If there are none, there is no new
  /// revision.
  public void deleteKeys(Collection<ByteString> keys) {
    writer.propose(() -> {
      writer.delete(keys);
      return keys;
    });
  }

  /// Executes a transaction. All its writes have the same revision; without writes there is no new
  /// revision.
  ///
  /// Fails as a whole with the error of any operation, with COMPACTED and FUTURE_REVISION for its
  /// ranges, and with READS_TOO_MUCH.
  public TxnResponse txn(TxnRequest request) {
    return responded(
        writer.propose(() -> {
          ReadLimit limit = new ReadLimit();
          TxnPlan plan = TxnPlan.of(writer, request, limit);
          plan.check(writer, leases);
          limit.respond(writer, plan);
          TxnResponse.Builder response = new TxnRun(this::runOperation).run(plan);
          return response.setHeader(RangeRead.header(writer.revision())).build();
        }));
  }

  /// Returns the response, if all its pairs could be read.
  private <R> R responded(R response) {
    Throwable failure = responseFailure;
    if (failure != null) {
      responseFailure = null;
      throw new ResponseLost(failure);
    }
    return response;
  }

  /// Reads pairs for a response, if a client waits for it. The result must not influence the
  /// effects of the proposal, since other members do not read it. So a failure concerns only the
  /// client, except if the store is damaged.
  private <P extends Message> P read(P none, Supplier<P> pairs) {
    if (!responding || responseFailure != null) {
      return none;
    }
    try {
      var found = pairs.get();
      responseBytes += found.getSerializedSize();
      return found;
    } catch (BackendException damaged) {
      throw damaged;
    } catch (RuntimeException | AssertionError | StackOverflowError bug) {
      responseFailure = bug;
      return none;
    }
  }

  /// Makes all revisions below the given one unreadable. [Store#compactSlice] removes their rows
  /// later.
  ///
  /// Fails with COMPACTED if the revision is not above that of the last compaction, and with
  /// FUTURE_REVISION.
  ///
  /// @param isOwn whether a member has proposed it. The rows then stay for watchers that keep up.
  public CompactionResponse compact(CompactionRequest request, boolean isOwn) {
    if (request.getRevision() <= writer.compactRevision()) {
      throw EtcdError.COMPACTED.exception();
    }
    if (request.getRevision() > writer.revision()) {
      throw EtcdError.FUTURE_REVISION.exception();
    }
    writer.compact(request.getRevision());
    removable = isOwn && !request.getPhysical() ? removable : request.getRevision();
    noteForTail(StoreTail.COMPACTION, ByteString.EMPTY, RowKey.ofId(request.getRevision()));
    return CompactionResponse.newBuilder().setHeader(RangeRead.header(writer.revision())).build();
  }

  /// Writes a row of a table beside the keys. The store revision does not change.
  ///
  /// @param table a name without zero bytes
  public void putRow(String table, ByteString key, ByteString value) {
    synced = true;
    putUnsyncedRow(table, key, value);
    noteForTail(table, key, value);
  }

  private void noteForTail(String table, ByteString key, @Nullable ByteString value) {
    forTail.add(new StoreTail.TableChange(0, revision(), 0, table, key, value));
  }

  /// Writes a row as [#putRow], but does not sync the batch to the disk. This is for rows that
  /// change with each write of a key.
  public void putUnsyncedRow(String table, ByteString key, ByteString value) {
    tableChanges.add(sink -> sink.put(RowKey.inTable(table, key), value.toByteArray()));
  }

  /// Deletes a row of a table, if it exists.
  public void deleteRow(String table, ByteString key) {
    synced = true;
    deleteUnsyncedRow(table, key);
    noteForTail(table, key, null);
  }

  /// Deletes a row as [#deleteRow], but does not sync the batch to the disk.
  public void deleteUnsyncedRow(String table, ByteString key) {
    tableChanges.add(sink -> sink.delete(RowKey.inTable(table, key)));
  }

  /// Records the time and the user of the last proposal in [RevisionTimes].
  ///
  /// @param before the revision before that proposal
  /// @param appended the time at which the leader appended it
  public void recordTime(long before, ClockReading appended, String user) {
    for (int i = forTail.size() - 1; i >= 0 && forTail.get(i).millis() == 0; i--) {
      forTail.set(i, forTail.get(i).at(0, appended.millis()));
    }
    OpenMark previous = time;
    OpenMark next = previous.next(before, revision(), appended, user, deletionsAfter(before));
    if (next.number() != previous.number()) {
      if (!previous.equals(store.times().newest())) {
        tableChanges.add(sink -> RevisionTimes.write(previous, sink));
      }
      tableChanges.add(sink -> RevisionTimes.trim(next.number(), sink));
    }
    time = next;
  }

  /// Adds an entry to the [TermMarks] if it begins a term. To be called for each entry.
  public void recordTerm(Entry entry) {
    termMarks = termMarks.after(entry, lastTerm);
    lastTerm = entry.term();
  }

  /// Adds an entry to the [Lineage], before its proposal is applied.
  public void recordEntry(long index, long term, Proposal proposal) {
    lineage = lineage.after(index, term, proposal, revision());
    if (proposal.getMemberChange().getKind() == MemberChange.Kind.FORCE
        && lineage.recorded() == index
        && lineage.recovered() == null) {
      long millis = time.mark().last() == revision() ? time.mark().lastMillis() : 0;
      lineage = lineage.with(new Recovered(Recovered.Kind.CONTINUATION, revision(), millis));
    }
    store.noteProposal(index);
  }

  /// Adds the first entry of a leader to the [Lineage]. It changes no key and no table.
  public void recordNoOp(long index, long term) {
    lineage = lineage.after(index, term, Proposal.getDefaultInstance(), revision());
  }

  private int deletionsAfter(long revision) {
    List<Change> changes = writer.changes();
    int deletions = 0;
    for (int i = changes.size() - 1; i >= 0 && changes.get(i).main() > revision; i--) {
      deletions += changes.get(i) instanceof Change.Deletion ? 1 : 0;
    }
    return deletions;
  }

  /// The store revision after the proposals so far.
  public long revision() {
    return writer.revision();
  }

  /// Writes all changes and the applied index atomically, and publishes the new [View].
  ///
  /// The write is synced to disk only if a table was changed by [#putRow] or [#deleteRow].
  /// Otherwise the Raft log is the durable copy: changes that a crash of the machine loses are
  /// applied again.
  ///
  /// @param appliedIndex the index of the last Raft entry in this batch, not below that of the
  ///   previous batch
  /// @param appliedTerm the term of that entry
  /// @throws IllegalStateException if the store has changed since this batch was begun
  public void commit(long appliedIndex, long appliedTerm) {
    long compactRevision = writer.compactRevision();
    StoreHead head = new StoreHead(revision(), compactRevision, appliedIndex, appliedTerm);
    CommittedState next = new CommittedState(store, writer.index(), head);
    if (!lineage.equals(store.lineage()) || !termMarks.equals(store.termMarks())) {
      byte[] row = termMarks.appendTo(lineage.toBytes()).toByteArray();
      tableChanges.add(sink -> sink.put(RowKey.LINEAGE, row));
      store.publish(lineage, termMarks);
    }
    store.commit(base, next, this::write, time, synced);
    store.allowRemoval(removable);
    store.tail().committed(head, forTail);
    store.events().append(writer.changes());
  }

  private void write(Backend.Sink sink) {
    for (Change change : writer.changes()) {
      sink.put(RowKey.of(change.keyRevision()), change.row());
    }
    tableChanges.forEach(change -> change.into(sink));
    if (!time.equals(store.times().newest())) {
      RevisionTimes.write(time, sink);
    }
  }

  private ResponseOp runOperation(RequestOp operation) {
    ResponseOp.Builder response = ResponseOp.newBuilder();
    return switch (operation.getRequestCase()) {
      case REQUEST_RANGE ->
          response.setResponseRange(runRange(operation.getRequestRange())).build();
      case REQUEST_PUT -> response.setResponsePut(runPut(operation.getRequestPut())).build();
      case REQUEST_DELETE_RANGE ->
          response.setResponseDeleteRange(runDelete(operation.getRequestDeleteRange())).build();
      case REQUEST_TXN, REQUEST_NOT_SET -> response.build();
    };
  }

  private RangeResponse runRange(RangeRequest request) {
    var state = defer(request);
    if (state == null) {
      return read(RangeResponse.getDefaultInstance(), () -> RangeRead.run(writer, request));
    }
    var placeholder = RangeResponse.newBuilder().build();
    late.add(new LateReads.Range(placeholder, state, request));
    return placeholder;
  }

  private PutResponse runPut(PutRequest request) {
    PutResponse.Builder response = PutResponse.newBuilder();
    ByteString value = request.getValue();
    long lease = request.getLease();
    boolean returned = request.getPrevKv() && responding;
    if (returned || request.getIgnoreValue() || request.getIgnoreLease()) {
      byte[] key = request.getKey().toByteArray();
      KeyRevision keyRevision = writer.newest(key);
      if (keyRevision != null) {
        KeyValue previous = writer.keyValue(key, keyRevision);
        value = request.getIgnoreValue() ? previous.getValue() : value;
        lease = request.getIgnoreLease() ? previous.getLease() : lease;
        if (returned) {
          response.setPrevKv(previous);
          responseBytes += previous.getSerializedSize();
        }
      } else if (request.getIgnoreValue() || request.getIgnoreLease()) {
        throw EtcdError.KEY_NOT_FOUND.exception();
      }
    }
    writer.put(request.getKey(), value, lease);
    return response.setHeader(RangeRead.header(writer.revision())).build();
  }

  private DeleteRangeResponse runDelete(DeleteRangeRequest request) {
    KeyRange range = KeyRange.of(request.getKey(), request.getRangeEnd());
    DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
    var previous =
        RangeRequest.newBuilder()
            .setKey(request.getKey())
            .setRangeEnd(request.getRangeEnd())
            .build();
    var before = request.getPrevKv() ? defer(previous) : null;
    if (request.getPrevKv() && before == null) {
      response.addAllPrevKvs(
          read(RangeResponse.getDefaultInstance(), () -> RangeRead.run(writer, previous))
              .getKvsList());
    }
    response.setDeleted(writer.delete(range));
    var deleted = response.setHeader(RangeRead.header(writer.revision())).build();
    if (before != null) {
      late.add(new LateReads.Range(deleted, before, previous));
    }
    return deleted;
  }
}
